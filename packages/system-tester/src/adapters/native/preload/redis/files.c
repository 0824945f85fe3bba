// Outside its working directory, the server sees only two files, its configuration and /dev/urandom, and may create none.
// So nothing that it reads in /proc or /sys can differ between runs. In its working directory it keeps its data, and
// redis-link.ts reads the reports about those files.
#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "redis.h"

static const char wrote_file[] = "tried to write a file other than its data" IS_REFUSED;
// The append-only file is the only one that the server opens with O_APPEND.
static ino_t append_only_inode;

static bool is_own(const char *path) { return path[0] != '/' && !strstr(path, "../"); }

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

// The size of stdio's own buffer depends on the file system, and INFO shows the server's use of memory.
static FILE *open_own_stream(const char *path, const char *mode) {
  enum { MAX_OPEN_STREAMS = 4 };
  static char buffers[MAX_OPEN_STREAMS][BUFSIZ];
  static unsigned count;
  if (mode[0] == 'r' && access(path, F_OK) != 0) return NULL;
  FILE *file = REAL(fopen64)(path, mode);
  if (file) setvbuf(file, buffers[count++ % MAX_OPEN_STREAMS], _IOFBF, BUFSIZ);
  return file;
}

static FILE *open_stream(const char *path, const char *mode) {
  if (is_own(path)) return open_own_stream(path, mode);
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

REPLACES int open64(const char *path, int flags, ...) {
  if (!is_own(path)) {
    if (flags & O_CREAT) link_escape(wrote_file);
    errno = ENOENT;
    return -1;
  }
  va_list rest;
  va_start(rest, flags);
  int fd = REAL(open64)(path, flags, flags & O_CREAT ? va_arg(rest, mode_t) : 0);
  va_end(rest);
  struct stat status;
  if (fd < 0 || !(flags & O_APPEND) || fstat(fd, &status) != 0) return fd;
  append_only_inode = status.st_ino;
  link_begin_event("dataFile", "opened");
  link_add_text("path", path);
  link_add_number("bytes", status.st_size);
  link_end_event();
  return fd;
}

// The real call would only cost time.
REPLACES int fsync(int fd) {
  struct stat status;
  if (fstat(fd, &status) != 0) return -1;
  if (status.st_ino != append_only_inode) return 0;
  link_begin_event("dataFile", "synced");
  link_add_number("bytes", status.st_size);
  link_end_event();
  return 0;
}

// Other names of the same functions, on a 64-bit system.
REPLACES int open(const char *path, int flags, ...) __attribute__((alias("open64")));
REPLACES int fdatasync(int fd) __attribute__((alias("fsync")));

REPLACES int rename(const char *from, const char *to) {
  if (!is_own(from) || !is_own(to)) link_escape(wrote_file);
  if (REAL(rename)(from, to) != 0) return -1;
  link_begin_event("dataFile", "renamed");
  link_add_text("path", to);
  link_end_event();
  return 0;
}

REPLACES int mkdir(const char *path, mode_t mode) {
  if (!is_own(path)) link_escape(wrote_file);
  return REAL(mkdir)(path, mode);
}

// The real directory has a random name, and INFO and CONFIG GET would show it.
REPLACES char *getcwd(char *buffer, size_t size) {
  static const char directory[] = "/data";
  if (!buffer) return strdup(directory);
  snprintf(buffer, size, "%s", directory);
  return buffer;
}

FORBID(mkstemp, wrote_file)
FORBID(mkstemp64, wrote_file)
FORBID(mkostemp, wrote_file)
FORBID(mkostemp64, wrote_file)
