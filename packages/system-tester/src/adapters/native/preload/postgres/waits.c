// How a process of the server waits. Each wait ends its step.
#include <errno.h>
#include <semaphore.h>
#include <sys/select.h>
#include <sys/time.h>

#include "postgres.h"

enum { SEMAPHORE_POLL_MICROS = 1000 };

// When SIGALRM is due. Every timeout of a backend uses this one timer.
static int64_t alarm_micros = NEVER;

static int64_t micros_in(const struct timeval *time) { return time->tv_sec * 1000000 + time->tv_usec; }

// Returns after the handlers of the pending signals have run.
static void await_step(int64_t deadline_micros) {
  sigset_t mask = block_signals();
  link_next_step(deadline_micros < alarm_micros ? deadline_micros : alarm_micros);
  sockets_receive();
  if (alarm_micros <= monotonic_micros) {
    alarm_micros = NEVER;
    raise(SIGALRM);
  }
  sigprocmask(SIG_SETMASK, &mask, NULL);
}

// Unlike a process that waits for an event, a process that sleeps is in the middle of some work.
void sleep_until(int64_t deadline_micros) {
  while (monotonic_micros < deadline_micros) {
    report_process("sleeps", process_id);
    await_step(deadline_micros);
  }
}

// PostgreSQL repeats a wait that a signal has interrupted, so this is a safe result after any step.
static int end_of_wait(int64_t deadline_micros) {
  if (deadline_micros <= monotonic_micros) return 0;
  errno = EINTR;
  return -1;
}

REPLACES int setitimer(__itimer_which_t which, const struct itimerval *restrict timer, struct itimerval *restrict old) {
  (void)which, (void)old;
  int64_t micros = micros_in(&timer->it_value);
  alarm_micros = micros == 0 ? NEVER : deadline_in(micros);
  return 0;
}

REPLACES int epoll_wait(int fd, struct epoll_event *events, int max_events, int timeout_ms) {
  int ready = sockets_poll(fd, events, max_events);
  if (ready > 0 || timeout_ms == 0) return ready;
  if (sockets_await_input(fd)) report_process(holds_advisory_lock() ? "reads with lock" : "reads", process_id);
  report_blockers();
  int64_t deadline_micros = timeout_ms < 0 ? NEVER : deadline_in(timeout_ms * (int64_t)1000);
  await_step(deadline_micros);
  return end_of_wait(deadline_micros);
}

// PostgreSQL 15 sleeps with this function, and its postmaster waits here for a connection to its one socket.
REPLACES int select(int count, fd_set *restrict readable, fd_set *restrict writable, fd_set *restrict failed,
                    struct timeval *restrict timeout) {
  (void)count, (void)writable, (void)failed;
  if (readable && sockets_have_caller()) return 1;
  int64_t deadline_micros = timeout ? deadline_in(micros_in(timeout)) : NEVER;
  if (readable) await_step(deadline_micros);
  else sleep_until(deadline_micros);
  return end_of_wait(deadline_micros);
}

// A backend waits here for a lightweight lock. That is rare, since the holder of such a lock hardly ever waits.
REPLACES int sem_wait(sem_t *semaphore) {
  while (sem_trywait(semaphore) != 0) sleep_until(deadline_in(SEMAPHORE_POLL_MICROS));
  return 0;
}

// The rest is what the common files need of a scheduler.

void scheduler_start(void) {}

bool is_scheduled(void) { return true; }

void charge_polling(int polls) { (void)polls; }

bool wait_for(const void *address, int64_t deadline_micros) {
  (void)address;
  sleep_until(deadline_micros);
  return false;
}
