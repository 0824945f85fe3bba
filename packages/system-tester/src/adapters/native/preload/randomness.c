// Everything random comes from the node's seed.
#include <sys/random.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "preload.h"

static uint64_t state;
pid_t process_id = 1;

void random_start(uint64_t seed) {
  state = seed;
  process_id = (pid_t)(2 + random_next() % 32000);
}

// The generator SplitMix64.
uint64_t random_next(void) {
  uint64_t bits = state += 0x9e3779b97f4a7c15;
  bits = (bits ^ bits >> 30) * 0xbf58476d1ce4e5b9;
  bits = (bits ^ bits >> 27) * 0x94d049bb133111eb;
  return bits ^ bits >> 31;
}

void random_fill(void *buffer, size_t length) {
  for (size_t i = 0; i < length; i++) ((unsigned char *)buffer)[i] = (unsigned char)random_next();
}

// Whether it is /dev/random or /dev/urandom.
bool is_random_device(int fd) {
  struct stat status;
  if (fstat(fd, &status) != 0 || !S_ISCHR(status.st_mode)) return false;
  return status.st_rdev == makedev(1, 8) || status.st_rdev == makedev(1, 9);
}

REPLACES ssize_t getrandom(void *buffer, size_t length, unsigned flags) {
  (void)flags;
  random_fill(buffer, length);
  return (ssize_t)length;
}

REPLACES pid_t getpid(void) { return process_id; }
