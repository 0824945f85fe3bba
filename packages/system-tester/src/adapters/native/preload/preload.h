// A library for LD_PRELOAD that gives a dynamically linked program virtual time. It replaces the functions of the
// C library that the program uses. preload-library.ts lists the folders from which it is built for each kind of
// program. Only one thread runs at a time, so nothing here needs a lock.
#pragma once

#include <dlfcn.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/types.h>
#include <time.h>

// Marks a function that replaces the C library's.
#define REPLACES __attribute__((visibility("default")))
// The C library's own version of such a function.
#define REAL(name)                                  \
  __extension__({                                   \
    static __typeof__(name) *real;                  \
    if (!real) *(void **)&real = dlsym(RTLD_NEXT, #name); \
    real;                                           \
  })

// Replaces a function by one that stops the program. It does not return, so its parameters do not matter.
#define FORBID(name, action) \
  REPLACES void name##_escape(void) __asm__(#name); \
  void name##_escape(void) { link_escape(action); }

#define NEVER INT64_MAX
// The priority of the constructor in start.c. A constructor without a priority runs after it.
#define FIRST_PRIORITY 101

// buffer.c
typedef struct {
  char *bytes;
  size_t length, capacity;
} Buffer;
void buffer_append(Buffer *buffer, const void *data, size_t length);
// Both remove bytes from the front.
void buffer_drop(Buffer *buffer, size_t length);
size_t buffer_take(Buffer *buffer, void *target, size_t max_length);

// link.c: the connection to the harness.
enum { LINK_DESCRIPTOR = 3 };
extern int64_t monotonic_micros, wall_micros;
extern bool reports_files;
// The lines that the harness has sent, and that the program has not read.
extern Buffer link_input;
uint64_t link_start(void);
// Returns when the next step begins.
void link_next_step(int64_t wake_micros);
bool link_has_input(void);
void link_write_stream(int fd, const void *data, size_t length);
// A file operation is its kind, any number of fields, and its end.
void link_begin_operation(const char *kind);
void link_add_text(const char *name, const char *text);
void link_add_number(const char *name, int64_t number);
void link_add_data(const void *data, size_t length);
void link_end_operation(void);
// Any other report is an object under a name. It has its event, any number of fields, and its end.
void link_begin_event(const char *name, const char *event);
void link_end_event(void);
_Noreturn void link_escape(const char *action);
// A stream that leads to the harness, as the node's standard output or standard error.
FILE *open_link_stream(int fd);

// threads/scheduler.c: one thread at a time. PostgreSQL has no threads, and defines in waits.c what it needs of this.
// Runtimes size their thread pools by this, and a seed must give the same run on every machine.
enum { PROCESSORS = 2 };
// Threads wait for this address until a line arrives or another thread writes to a descriptor.
extern const char descriptors_changed;
void scheduler_start(void);
// False before the library has started, and in a thread that has ended.
bool is_scheduled(void);
// Returns false if the deadline has passed first.
bool wait_for(const void *address, int64_t deadline_micros);
int wake(const void *address, int max_threads);
void charge_polling(int polls);

// base64.c
void write_base64(FILE *file, const void *data, size_t length);
// Decodes a string in place, and returns the number of bytes.
size_t decode_base64(char *text);

// clocks.c
// Whether a thread that keeps reading the clock is put to sleep. Each kind of program defines this.
extern const bool clock_reads_are_polls;
// A kind of program may define its own version.
int64_t read_wall_clock(void);
int64_t deadline_after(int timeout_ms);
int64_t deadline_of(const struct timespec *time, clockid_t clock, bool is_absolute);

// randomness.c
extern pid_t process_id;
void random_start(uint64_t seed);
uint64_t random_next(void);
void random_fill(void *buffer, size_t length);
bool is_random_device(int fd);
