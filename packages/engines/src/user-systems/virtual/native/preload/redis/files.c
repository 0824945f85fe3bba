// The server sees only two files, its configuration and /dev/urandom, and may create none. So nothing that it reads
// in /proc or /sys can differ between runs.
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "redis.h"

static const char wrote_file[] = "tried to write a file" IS_REFUSED;

static ssize_t write_to_link(void *fd, const char *data, size_t length) {
  link_write_stream((int)(intptr_t)fd, data, length);
  return (ssize_t)length;
}

FILE *open_link_stream(int fd) {
  return fopencookie((void *)(intptr_t)fd, "w", (cookie_io_functions_t){.write = write_to_link});
}

// stdio does not go through the `write` that we replace.
__attribute__((constructor)) static void redirect_log(void) {
  stdout = stderr = open_link_stream(STDERR_FILENO);
  setvbuf(stdout, NULL, _IOLBF, 0);
}

static ssize_t read_random(void *cookie, char *buffer, size_t length) {
  (void)cookie;
  random_fill(buffer, length);
  return (ssize_t)length;
}

static FILE *open_stream(const char *path, const char *mode) {
  if (strpbrk(mode, "wa+")) link_escape(wrote_file);
  if (strcmp(path, "/dev/urandom") == 0) return fopencookie(NULL, "r", (cookie_io_functions_t){.read = read_random});
  char *config = getenv("QUORATE_REDIS_CONFIG");
  // redis-adapter.ts gives the server this path.
  if (config && strcmp(path, "/proc/quorate/redis.conf") == 0) return fmemopen(config, strlen(config), "r");
  errno = ENOENT;
  return NULL;
}

REPLACES FILE *fopen(const char *restrict path, const char *restrict mode) { return open_stream(path, mode); }

REPLACES FILE *fopen64(const char *restrict path, const char *restrict mode) { return open_stream(path, mode); }

REPLACES int open(const char *path, int flags, ...) {
  (void)path;
  if (flags & O_CREAT) link_escape(wrote_file);
  errno = ENOENT;
  return -1;
}

REPLACES int open64(const char *path, int flags, ...) { return open(path, flags); }

// The real directory has a random name, and INFO and CONFIG GET would show it.
REPLACES char *getcwd(char *buffer, size_t size) {
  static const char directory[] = "/data";
  if (!buffer) return strdup(directory);
  snprintf(buffer, size, "%s", directory);
  return buffer;
}

FORBID(mkdir, wrote_file)
FORBID(mkstemp, wrote_file)
FORBID(mkstemp64, wrote_file)
FORBID(mkostemp, wrote_file)
FORBID(mkostemp64, wrote_file)
