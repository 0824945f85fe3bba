// Reads the server's state through the symbols that it exports for extensions. A session of our own could ask in SQL,
// but it would take a connection, and show in pg_stat_activity.
#include "postgres.h"

typedef uintptr_t Datum;

// A one-dimensional ArrayType of int4 without nulls, as in utils/array.h.
typedef struct {
  int32_t bytes, dimensions, data_offset, element_type, length, lower_bound;
  int32_t elements[];
} IntegerArray;

// LockInstanceData and LockData, as in storage/lock.h.
typedef struct {
  uint8_t key[14], type, method;
  int32_t held_modes, awaited_mode, transaction[2];
  int64_t wait_start;
  int32_t process, leader;
  bool is_fast_path;
} Lock;

typedef struct {
  int32_t count;
  Lock *locks;
} Locks;

// From storage/lock.h, access/xact.h and utils/wait_event.h.
enum { ADVISORY_LOCK_METHOD = 2 };
enum { SYNCHRONOUS_COMMIT_OFF = 0, WAIT_CLASS_MASK = 0x7f000000, WAIT_CLASS_LOCK = 0x03000000 };

extern void *MyProc;
extern int synchronous_commit;
extern uint32_t *my_wait_event_info;
Locks *GetLockStatusData(void);
void pfree(void *memory);
Datum pg_blocking_pids(void *call);
Datum DirectFunctionCall1Coll(Datum (*function)(void *), uint32_t collation, Datum argument);

void refuse_asynchronous_commit(void) {
  if (synchronous_commit == SYNCHRONOUS_COMMIT_OFF)
    link_escape("got the setting synchronous_commit = off, but the test does not model the loss of commits: leave it on");
}

bool holds_advisory_lock(void) {
  // The postmaster, and a backend that has only just started, may not touch the table of locks.
  if (!MyProc) return false;
  Locks *all = GetLockStatusData();
  bool is_held = false;
  for (const Lock *lock = all->locks; lock < all->locks + all->count; lock++)
    is_held |= lock->method == ADVISORY_LOCK_METHOD && lock->process == process_id;
  pfree(all->locks);
  pfree(all);
  return is_held;
}

void report_blockers(void) {
  if ((*my_wait_event_info & WAIT_CLASS_MASK) != WAIT_CLASS_LOCK) return;
  const IntegerArray *blockers = (void *)DirectFunctionCall1Coll(pg_blocking_pids, 0, (Datum)process_id);
  for (int index = 0; blockers->dimensions > 0 && index < blockers->length; index++)
    report_process("blocks", blockers->elements[index]);
}
