// Tells the harness of every file operation. Files are known by their inodes, which also covers duplicated descriptors.
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <unistd.h>

#include "rust.h"

// Begins the report, unless the descriptor is a pipe or a device.
static bool begin_on_file(const char *kind, int fd, struct stat *status) {
  if (!reports_files || fstat(fd, status) != 0) return false;
  if (!S_ISREG(status->st_mode) && !S_ISDIR(status->st_mode)) return false;
  char inode[24];
  snprintf(inode, sizeof inode, "%" PRIu64, (uint64_t)status->st_ino);
  link_begin_operation(kind);
  link_add_text("inode", inode);
  return true;
}

static void add_path(const char *name, int directory_fd, const char *path) {
  char link[32] = "/proc/self/cwd", directory[PATH_MAX] = "", absolute[2 * PATH_MAX];
  if (directory_fd != AT_FDCWD) snprintf(link, sizeof link, "/proc/self/fd/%d", directory_fd);
  if (path[0] != '/' && readlink(link, directory, sizeof directory - 1) < 0) directory[0] = 0;
  snprintf(absolute, sizeof absolute, "%s/%s", directory, path);
  link_add_text(name, absolute);
}

// Each of these takes the result of a call and returns it. It reports only a call that has succeeded.

static int resized(int result, int fd) {
  struct stat status;
  if (result != 0 || !begin_on_file("truncate", fd, &status)) return result;
  link_add_number("size", status.st_size);
  link_end_operation();
  return result;
}

static int named(int result, const char *kind, int directory_fd, const char *path) {
  if (result != 0 || !reports_files) return result;
  link_begin_operation(kind);
  add_path("path", directory_fd, path);
  link_end_operation();
  return result;
}

static int moved(int result, const char *kind, int from_fd, const char *from, int to_fd, const char *to) {
  if (result != 0 || !reports_files) return result;
  link_begin_operation(kind);
  add_path("from", from_fd, from);
  add_path("path", to_fd, to);
  link_end_operation();
  return result;
}

static int open_at(int directory_fd, const char *path, int flags, va_list rest) {
  bool is_unnamed = (flags & O_TMPFILE) == O_TMPFILE;
  mode_t mode = flags & O_CREAT || is_unnamed ? va_arg(rest, mode_t) : 0;
  int fd = REAL(openat64)(directory_fd, path, flags, mode);
  struct stat status;
  if (fd < 0 || is_unnamed || !begin_on_file("open", fd, &status)) return fd;
  add_path("path", directory_fd, path);
  link_end_operation();
  if (flags & O_TRUNC) resized(0, fd);
  return fd;
}

REPLACES int open64(const char *path, int flags, ...) {
  va_list rest;
  va_start(rest, flags);
  int fd = open_at(AT_FDCWD, path, flags, rest);
  va_end(rest);
  return fd;
}

REPLACES int openat64(int directory_fd, const char *path, int flags, ...) {
  va_list rest;
  va_start(rest, flags);
  int fd = open_at(directory_fd, path, flags, rest);
  va_end(rest);
  return fd;
}

// The real call would only cost time.
REPLACES int fsync(int fd) {
  struct stat status;
  if (begin_on_file("sync", fd, &status)) link_end_operation();
  return fcntl(fd, F_GETFL) < 0 ? -1 : 0;
}

void report_write(int fd, const void *data, ssize_t length, off64_t offset) {
  struct stat status;
  if (length <= 0 || !begin_on_file("write", fd, &status)) return;
  int flags = fcntl(fd, F_GETFL);
  if (!(flags & O_APPEND)) link_add_number("offset", offset >= 0 ? offset : lseek64(fd, 0, SEEK_CUR) - length);
  link_add_data(data, (size_t)length);
  link_end_operation();
  if (flags & O_DSYNC) fsync(fd);
}

REPLACES ssize_t pwrite64(int fd, const void *data, size_t length, off64_t offset) {
  ssize_t written = REAL(pwrite64)(fd, data, length, offset);
  report_write(fd, data, written, offset);
  return written;
}

REPLACES int ftruncate64(int fd, off64_t size) { return resized(REAL(ftruncate64)(fd, size), fd); }

REPLACES int fallocate64(int fd, int mode, off64_t offset, off64_t length) {
  return resized(REAL(fallocate64)(fd, mode, offset, length), fd);
}

REPLACES int posix_fallocate64(int fd, off64_t offset, off64_t length) {
  return resized(REAL(posix_fallocate64)(fd, offset, length), fd);
}

REPLACES int mkdirat(int fd, const char *path, mode_t mode) {
  return named(REAL(mkdirat)(fd, path, mode), "mkdir", fd, path);
}

REPLACES int unlinkat(int fd, const char *path, int flags) {
  return named(REAL(unlinkat)(fd, path, flags), "remove", fd, path);
}

REPLACES int renameat(int from_fd, const char *from, int to_fd, const char *to) {
  return moved(REAL(renameat)(from_fd, from, to_fd, to), "rename", from_fd, from, to_fd, to);
}

REPLACES int linkat(int from_fd, const char *from, int to_fd, const char *to, int flags) {
  return moved(REAL(linkat)(from_fd, from, to_fd, to, flags), "link", from_fd, from, to_fd, to);
}

REPLACES int mkdir(const char *path, mode_t mode) { return mkdirat(AT_FDCWD, path, mode); }
REPLACES int unlink(const char *path) { return unlinkat(AT_FDCWD, path, 0); }
REPLACES int rmdir(const char *path) { return unlinkat(AT_FDCWD, path, AT_REMOVEDIR); }
REPLACES int rename(const char *from, const char *to) { return renameat(AT_FDCWD, from, AT_FDCWD, to); }

// Other names of the same functions, on a 64-bit system.
#define SAME_AS(name) __attribute__((alias(#name)))
REPLACES int open(const char *path, int flags, ...) SAME_AS(open64);
REPLACES int openat(int directory_fd, const char *path, int flags, ...) SAME_AS(openat64);
REPLACES int fdatasync(int fd) SAME_AS(fsync);
REPLACES ssize_t pwrite(int fd, const void *data, size_t length, off_t offset) SAME_AS(pwrite64);
REPLACES int ftruncate(int fd, off_t size) SAME_AS(ftruncate64);
REPLACES int fallocate(int fd, int mode, off_t offset, off_t length) SAME_AS(fallocate64);
REPLACES int posix_fallocate(int fd, off_t offset, off_t length) SAME_AS(posix_fallocate64);

// These copy within the kernel. Without them, Rust reads and writes.
#pragma GCC diagnostic ignored "-Wunused-parameter"
static ssize_t unsupported(void) {
  errno = ENOSYS;
  return -1;
}
REPLACES ssize_t copy_file_range(int from, off64_t *from_at, int to, off64_t *to_at, size_t length, unsigned flags) {
  return unsupported();
}
REPLACES ssize_t splice(int from, off64_t *from_at, int to, off64_t *to_at, size_t length, unsigned flags) {
  return unsupported();
}
REPLACES ssize_t sendfile64(int to, int from, off64_t *from_at, size_t length) { return unsupported(); }
