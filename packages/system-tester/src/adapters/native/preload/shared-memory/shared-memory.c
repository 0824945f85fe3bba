// PostgreSQL creates one small segment of System V shared memory, which would stay in the kernel after a kill. Only the
// children that inherit the segment use it, so an anonymous mapping does the same job.
#include <sys/mman.h>
#include <sys/shm.h>

#include "../preload.h"

static size_t segment_bytes;

REPLACES int shmget(key_t key, size_t bytes, int flags) {
  (void)key, (void)flags;
  segment_bytes = bytes;
  return 1;
}

REPLACES void *shmat(int id, const void *address, int flags) {
  (void)id, (void)address, (void)flags;
  return mmap(NULL, segment_bytes, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
}

REPLACES int shmdt(const void *address) { return munmap((void *)address, segment_bytes); }

REPLACES int shmctl(int id, int command, struct shmid_ds *status) {
  (void)id, (void)command, (void)status;
  return 0;
}
