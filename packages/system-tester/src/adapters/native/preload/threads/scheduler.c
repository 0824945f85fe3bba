// Runs one thread at a time, until it waits. The seed picks the next one; if all wait, the step ends.
#include <errno.h>
#include <limits.h>
#include <linux/futex.h>
#include <pthread.h>
#include <sched.h>
#include <semaphore.h>
#include <stdarg.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "../preload.h"

// These are the figures of polling-cost.ts, which explains them.
enum { POLLS_PER_CHARGE = 1000, MIN_CHARGE_MICROS = 1000, MAX_CHARGE_MICROS = 10000 };

typedef struct Thread {
  // The thread blocks on this real semaphore until it is its turn.
  sem_t turn;
  pthread_t handle;
  void *(*body)(void *), *argument;
  // What it waits for; NULL if it can run.
  const void *address;
  int64_t deadline_micros, polling_micros;
  bool is_late;
  int polls, destructor_rounds;
  struct Thread *next;
} Thread;

const char descriptors_changed;
static const char thread_ended;
// The threads that have not ended, the oldest first.
static Thread *threads;
static __thread Thread *self;
static pthread_key_t ending_key;

bool is_scheduled(void) { return self != NULL; }

int wake(const void *address, int max_threads) {
  int woken = 0;
  for (Thread *thread = threads; thread && woken < max_threads; thread = thread->next) {
    if (thread->address != address) continue;
    thread->address = NULL;
    woken++;
  }
  return woken;
}

static Thread *choose(void) {
  for (;;) {
    Thread *chosen = NULL;
    uint64_t runnable = 0;
    int64_t wake_micros = NEVER;
    for (Thread *thread = threads; thread; thread = thread->next) {
      if (!thread->address && random_next() % ++runnable == 0) chosen = thread;
      if (thread->address && thread->deadline_micros < wake_micros) wake_micros = thread->deadline_micros;
    }
    if (chosen) return chosen;
    link_next_step(wake_micros);
    if (link_has_input()) wake(&descriptors_changed, INT_MAX);
    for (Thread *thread = threads; thread; thread = thread->next) {
      if (!thread->address || thread->deadline_micros > monotonic_micros) continue;
      thread->address = NULL;
      thread->is_late = true;
    }
  }
}

static void await_turn(void) {
  while (sem_wait(&self->turn) != 0) continue;
}

static void switch_thread(void) {
  int error = errno;
  Thread *next = choose();
  if (next != self) {
    sem_post(&next->turn);
    await_turn();
  }
  errno = error;
}

static bool block(const void *address, int64_t deadline_micros) {
  self->address = address;
  self->deadline_micros = deadline_micros;
  self->is_late = false;
  switch_thread();
  return !self->is_late;
}

bool wait_for(const void *address, int64_t deadline_micros) {
  if (deadline_micros <= monotonic_micros) {
    charge_polling(1);
    return false;
  }
  self->polls = 0;
  self->polling_micros = 0;
  return block(address, deadline_micros);
}

// Busy polling would never end while the clock stands still.
void charge_polling(int polls) {
  if (!self || (self->polls += polls) < POLLS_PER_CHARGE) return;
  int64_t micros = self->polling_micros / 10;
  if (micros < MIN_CHARGE_MICROS) micros = MIN_CHARGE_MICROS;
  if (micros > MAX_CHARGE_MICROS) micros = MAX_CHARGE_MICROS;
  self->polls = 0;
  self->polling_micros += micros;
  block(self, monotonic_micros + micros);
}

static Thread **link_to(const Thread *thread) {
  Thread **link = &threads;
  while (*link != thread) link = &(*link)->next;
  return link;
}

static Thread *add_thread(void) {
  Thread *thread = calloc(1, sizeof *thread);
  if (!thread) abort();
  sem_init(&thread->turn, 0, 0);
  return *link_to(NULL) = thread;
}

static void remove_thread(Thread *thread) {
  *link_to(thread) = thread->next;
  free(thread);
}

// The destructors of thread-local values take locks and wake threads, so the turn passes on only in their last round.
static void end_thread(void *thread) {
  if (++self->destructor_rounds < PTHREAD_DESTRUCTOR_ITERATIONS) {
    pthread_setspecific(ending_key, thread);
    return;
  }
  remove_thread(self);
  self = NULL;
  wake(&thread_ended, INT_MAX);
  sem_post(&choose()->turn);
}

static void *run_thread(void *thread) {
  self = thread;
  await_turn();
  pthread_setspecific(ending_key, thread);
  return self->body(self->argument);
}

void scheduler_start(void) {
  pthread_key_create(&ending_key, end_thread);
  self = add_thread();
  self->handle = pthread_self();
}

REPLACES int pthread_create(pthread_t *handle, const pthread_attr_t *options, void *(*body)(void *), void *argument) {
  if (!self) return REAL(pthread_create)(handle, options, body, argument);
  Thread *thread = add_thread();
  thread->body = body;
  thread->argument = argument;
  int error = REAL(pthread_create)(handle, options, run_thread, thread);
  if (error) remove_thread(thread);
  else thread->handle = *handle;
  return error;
}

static bool is_alive(pthread_t handle) {
  for (Thread *thread = threads; thread; thread = thread->next)
    if (pthread_equal(thread->handle, handle)) return true;
  return false;
}

REPLACES int pthread_join(pthread_t handle, void **result) {
  while (self && is_alive(handle)) wait_for(&thread_ended, NEVER);
  return REAL(pthread_join)(handle, result);
}

REPLACES int sched_yield(void) {
  charge_polling(1);
  if (self) switch_thread();
  return 0;
}

REPLACES int sched_getaffinity(pid_t process, size_t size, cpu_set_t *set) {
  (void)process;
  CPU_ZERO_S(size, set);
  for (size_t processor = 0; processor < PROCESSORS; processor++) CPU_SET_S(processor, size, set);
  return 0;
}

// Rust's locks, channels and parking are all built on this.
static long futex(const int *address, int operation, int value, const struct timespec *timeout) {
  int command = operation & FUTEX_CMD_MASK;
  if (command == FUTEX_WAKE || command == FUTEX_WAKE_BITSET) return wake(address, value < 0 ? INT_MAX : value);
  if (command != FUTEX_WAIT && command != FUTEX_WAIT_BITSET) link_escape("used a futex in an unusual way");
  clockid_t clock = operation & FUTEX_CLOCK_REALTIME ? CLOCK_REALTIME : CLOCK_MONOTONIC;
  if (*address != value) errno = EAGAIN;
  else if (wait_for(address, deadline_of(timeout, clock, command == FUTEX_WAIT_BITSET))) return 0;
  else errno = ETIMEDOUT;
  return -1;
}

REPLACES long syscall(long number, ...) {
  long args[6];
  va_list list;
  va_start(list, number);
  for (int i = 0; i < 6; i++) args[i] = va_arg(list, long);
  va_end(list);
  if (self && number == SYS_futex) return futex((int *)args[0], (int)args[1], (int)args[2], (void *)args[3]);
  if (number == SYS_io_uring_setup) link_escape("used io_uring");
  if (number == SYS_getrandom) {
    random_fill((void *)args[0], (size_t)args[1]);
    return args[1];
  }
  if (number == SYS_copy_file_range) return copy_file_range(-1, NULL, -1, NULL, 0, 0);
  return REAL(syscall)(number, args[0], args[1], args[2], args[3], args[4], args[5]);
}
