// The server takes its random numbers from OpenSSL, and the extension uuid-ossp takes its own from libuuid. Both
// libraries mix in values that do not follow the seed.
#include <endian.h>
#include <string.h>

#include "postgres.h"

enum { UUID_BYTES = 16 };
// A UUID of version 1 counts tenths of a microsecond since 15 October 1582.
static const uint64_t TICKS_BEFORE_1970 = 0x01b21dd213814000;

REPLACES int RAND_bytes(unsigned char *buffer, int length) {
  random_fill(buffer, (size_t)length);
  return 1;
}

// With the real versions of these two, each backend would take time to seed a generator that it never uses.
REPLACES int RAND_status(void) { return 1; }

REPLACES int RAND_poll(void) { return 1; }

// The fields are those of RFC 9562, section 5.
REPLACES void uuid_generate_random(unsigned char *uuid) {
  random_fill(uuid, UUID_BYTES);
  uuid[6] = (uuid[6] & 0x0f) | 0x40;
  uuid[8] = (uuid[8] & 0x3f) | 0x80;
}

REPLACES void uuid_generate_time(unsigned char *uuid) {
  uuid_generate_random(uuid);
  uint64_t ticks = TICKS_BEFORE_1970 + 10 * (uint64_t)read_wall_clock();
  uint64_t fields = htobe64(ticks << 32 | (ticks >> 32 & 0xffff) << 16 | 0x1000 | ticks >> 48);
  memcpy(uuid, &fields, sizeof fields);
}
