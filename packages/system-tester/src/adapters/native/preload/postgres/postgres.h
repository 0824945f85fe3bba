// The part of the library that only PostgreSQL needs. Each process of the server has a link of its own, and runs only
// during a step on that link. server-processes.ts decides which process gets the next step.
#pragma once

#include <signal.h>

#include "../sockets/sockets.h"

// Completes the words with which the library stops the server.
#define IS_REFUSED ", which PostgreSQL may not do in a test"

// processes.c. Memory that all processes of the server share. It must be allocated before the first fork.
void *allocate_shared(size_t bytes);
// Reports an event that concerns another process, by its virtual id.
void report_process(const char *event, pid_t process);
// A process that is not running holds back all signals, so that no handler runs out of turn. Returns the old mask.
sigset_t block_signals(void);

// clock.c. When a wait of this length ends, on the monotonic clock.
int64_t deadline_in(int64_t micros);

// waits.c
void sleep_until(int64_t deadline_micros);

// statements.c. The backend has read more of its client's input.
void begin_text(void);

// server-state.c
bool holds_advisory_lock(void);
void refuse_asynchronous_commit(void);
// If this process waits for a lock, reports the processes that block it.
void report_blockers(void);
