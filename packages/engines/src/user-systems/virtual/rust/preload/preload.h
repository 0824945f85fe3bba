// A library for LD_PRELOAD that gives a dynamically linked program virtual time. It replaces the functions of the
// C library that Rust's standard library and tokio use. Only one thread runs at a time, so nothing here needs a lock.
#pragma once

#include <dlfcn.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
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

#define NEVER INT64_MAX

// link.c: the connection to the harness.
extern int64_t monotonic_micros, wall_micros;
extern bool reports_files;
uint64_t link_start(void);
// Returns when the next step begins.
void link_next_step(int64_t wake_micros);
bool link_has_input(void);
size_t link_take_input(void *buffer, size_t length);
void link_write_stream(int fd, const void *data, size_t length);
// A file operation is its kind, any number of fields, and its end.
void link_begin_operation(const char *kind);
void link_add_text(const char *name, const char *text);
void link_add_number(const char *name, int64_t number);
void link_add_data(const void *data, size_t length);
void link_end_operation(void);
_Noreturn void link_escape(const char *action);

// scheduler.c: one thread at a time.
// Threads wait for this address until a line arrives or another thread writes to a descriptor.
extern const char descriptors_changed;
void scheduler_start(void);
// False before the library has started, and in a thread that has ended.
bool is_scheduled(void);
// Returns false if the deadline has passed first.
bool wait_for(const void *address, int64_t deadline_micros);
int wake(const void *address, int max_threads);
void charge_polling(int polls);

// clocks.c
int64_t deadline_of(const struct timespec *time, clockid_t clock, bool is_absolute);

// randomness.c
void random_start(uint64_t seed);
uint64_t random_next(void);
void random_fill(void *buffer, size_t length);
bool is_random_device(int fd);

// files.c. Without an offset, which is -1, the data ends at the file's position.
void report_write(int fd, const void *data, ssize_t length, off64_t offset);
