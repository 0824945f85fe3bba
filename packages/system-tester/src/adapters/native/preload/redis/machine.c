// What the server learns about its machine and its process. INFO shows it, and clients such as ioredis send INFO on
// every connection, so it must be the same in every run.
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/utsname.h>
#include <unistd.h>

#include "redis.h"

static const long MEMORY_BYTES = 8L << 30;
static const rlim_t MAX_DESCRIPTORS = 1 << 20;
// The kernel puts nothing here by itself, and even an address space of 39 bits has room after it.
static const uintptr_t HEAP_ADDRESS = (uintptr_t)1 << 37;

// jemalloc reads the clock while it holds a lock, so no other thread may run then. And a script that never ends would
// pass virtual time too slowly to finish the test, but fast enough to escape the limit on a step.
const bool clock_reads_are_polls = false;

static uint64_t read_monotonic_micros(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return (uint64_t)(now.tv_sec * 1000000 + now.tv_nsec / 1000);
}

__attribute__((constructor)) static void hide_machine(int argc, char **argv) {
  static char name[] = "redis-server";
  (void)argc;
  argv[0] = name;
  // The server copies its environment to the heap, and these paths differ between users.
  unsetenv("LD_PRELOAD");
  unsetenv("LD_LIBRARY_PATH");
  // Some builds read the processor's own counter, but only if they find no clock in this variable.
  uint64_t (**monotonic_clock)(void) = dlsym(RTLD_DEFAULT, "getMonotonicUs");
  if (monotonic_clock) *monotonic_clock = read_monotonic_micros;
}

// Gives jemalloc the same addresses even in a container, where start.c may not turn off their randomization. It calls
// this before it can allocate, so this cannot use `dlsym`.
REPLACES void *mmap(void *address, size_t length, int protection, int flags, int fd, off_t offset) {
  static size_t mapped_bytes;
  if (!address && flags & MAP_ANONYMOUS) {
    address = (void *)(HEAP_ADDRESS + mapped_bytes);
    mapped_bytes += length;
  }
  return mmap64(address, length, protection, flags, fd, offset);
}

// glibc's other name for its own version. jemalloc calls this function too before it can allocate.
long __sysconf(int name);

REPLACES long sysconf(int name) {
  if (name == _SC_PHYS_PAGES) return MEMORY_BYTES / __sysconf(_SC_PAGESIZE);
  return name == _SC_NPROCESSORS_ONLN || name == _SC_NPROCESSORS_CONF ? PROCESSORS : __sysconf(name);
}

REPLACES int uname(struct utsname *names) {
  *names = (struct utsname){.sysname = "Linux", .release = "quorate", .machine = "virtual"};
  return 0;
}

// With a low limit on descriptors, the server would lower its `maxclients`.
REPLACES int getrlimit64(__rlimit_resource_t resource, struct rlimit64 *limit) {
  if (resource != RLIMIT_NOFILE) return REAL(getrlimit64)(resource, limit);
  *limit = (struct rlimit64){MAX_DESCRIPTORS, MAX_DESCRIPTORS};
  return 0;
}

// Computation takes no virtual time.
REPLACES int getrusage(__rusage_who_t who, struct rusage *usage) {
  (void)who;
  memset(usage, 0, sizeof *usage);
  return 0;
}

REPLACES clock_t clock(void) { return 0; }
