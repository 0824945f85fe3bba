// Loaded into a node with LD_PRELOAD. It counts the writes and syncs of the node's files, and makes one of
// them fail. The environment says which:
//
//   FAULT_PATH       the beginning of the paths that count
//   FAULT_NUMBER     the write or sync that fails, counted from 1
//   FAULT_KIND       "once", "full" (all later writes fail too) or "kill"
//   FAULT_JOURNAL    a file that gets a line for the fault, and for the length of a file at each sync

#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

static atomic_long calls;
static atomic_bool is_full;

static bool kind_is(const char *kind) { return strcmp(getenv("FAULT_KIND"), kind) == 0; }

static void journal(const char *line) {
  int file = open(getenv("FAULT_JOURNAL"), O_WRONLY | O_APPEND | O_CREAT, 0600);
  syscall(SYS_write, file, line, strlen(line));
  close(file);
}

static bool is_watched(int file, char path[PATH_MAX]) {
  const char *prefix = getenv("FAULT_PATH");
  char link[32];
  snprintf(link, sizeof link, "/proc/self/fd/%d", file);
  ssize_t length = readlink(link, path, PATH_MAX - 1);
  if (length < 0) return false;
  path[length] = '\0';
  return strncmp(path, prefix, strlen(prefix)) == 0;
}

static bool strikes(const char *call, const char *path) {
  if (++calls != atol(getenv("FAULT_NUMBER"))) return false;
  char line[PATH_MAX + 32];
  snprintf(line, sizeof line, "fault %s %s\n", call, path);
  journal(line);
  is_full = kind_is("full");
  return true;
}

static ssize_t write_at(int file, const void *bytes, size_t length, off_t offset) {
  if (offset < 0) return syscall(SYS_write, file, bytes, length);
  return syscall(SYS_pwrite64, file, bytes, length, offset);
}

static ssize_t faulty_write(int file, const void *bytes, size_t length, off_t offset) {
  char path[PATH_MAX];
  if (!is_watched(file, path)) return write_at(file, bytes, length, offset);
  if (strikes("write", path)) {
    write_at(file, bytes, length / 2, offset);
    if (kind_is("kill")) raise(SIGKILL);
  } else if (!is_full) {
    return write_at(file, bytes, length, offset);
  }
  errno = ENOSPC;
  return -1;
}

static int faulty_sync(int file) {
  char path[PATH_MAX];
  if (is_watched(file, path) && strikes("sync", path)) {
    // A node that announces a payment without waiting for the sync does so during this pause.
    usleep(200 * 1000);
    if (kind_is("kill")) raise(SIGKILL);
    errno = kind_is("full") ? ENOSPC : EIO;
    return -1;
  }
  // The judge simulates the power cut, so the disk itself need not be waited for.
  struct stat status;
  char line[64];
  fstat(file, &status);
  snprintf(line, sizeof line, "synced %lu %ld\n", status.st_ino, status.st_size);
  journal(line);
  return 0;
}

ssize_t write(int file, const void *bytes, size_t length) { return faulty_write(file, bytes, length, -1); }

ssize_t pwrite64(int file, const void *bytes, size_t length, off_t offset) {
  return faulty_write(file, bytes, length, offset);
}

int fsync(int file) { return faulty_sync(file); }

int fdatasync(int file) { return faulty_sync(file); }
