// The node's end of its connection to the harness. wire-format.ts defines what they send.
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "preload.h"

enum { MAX_HELD_BYTES = 65536 };

int64_t monotonic_micros, wall_micros;
bool reports_files;
Buffer link_input;

// The C library's streams do not go through the functions that we replace.
static FILE *steps, *reports;
// For standard output and standard error: the start of a character whose rest has not been written yet.
static Buffer unfinished[2];
// The lines of standard output in this step.
static int64_t lines;

static const char *next_command(void) {
  static char *text;
  static size_t capacity;
  if (getline(&text, &capacity, steps) < 0) _exit(0);
  return text;
}

// A quote within a JSON string is escaped, so a name with its quotes can only be a field.
static const char *value_of(const char *command, const char *quoted_name) {
  const char *at = strstr(command, quoted_name);
  return at ? at + strlen(quoted_name) : NULL;
}

static int64_t number_of(const char *command, const char *quoted_name) {
  const char *digits = value_of(command, quoted_name);
  return digits ? atoll(digits) : 0;
}

static void begin_step(void) {
  char *rest;
  monotonic_micros = strtoll(next_command(), &rest, 10);
  wall_micros = strtoll(rest, &rest, 10);
  if (*rest == ' ') buffer_append(&link_input, rest + 1, strlen(rest + 1));
  lines = 0;
}

uint64_t link_start(void) {
  steps = fdopen(LINK_DESCRIPTOR, "r");
  reports = fdopen(LINK_DESCRIPTOR, "w");
  if (!steps || !reports) _exit(1);
  setvbuf(reports, NULL, _IOFBF, MAX_HELD_BYTES);
  const char *settings = next_command();
  uint64_t seed = (uint64_t)number_of(settings, "\"seed\":");
  reports_files = value_of(settings, "\"reportsFiles\":true") != NULL;
  begin_step();
  return seed;
}

void link_next_step(int64_t wake_micros) {
  if (wake_micros == NEVER) fputs("{\"endsStep\":true}\n", reports);
  else fprintf(reports, "{\"endsStep\":true,\"wakeMicros\":%" PRId64 "}\n", wake_micros);
  fflush(reports);
  begin_step();
}

bool link_has_input(void) { return link_input.length > 0; }

static void put_string(const char *text, size_t length) {
  putc_unlocked('"', reports);
  for (size_t i = 0; i < length; i++) {
    unsigned char byte = (unsigned char)text[i];
    if (byte == '"' || byte == '\\') putc_unlocked('\\', reports);
    if (byte < ' ') fprintf(reports, "\\u%04x", byte);
    else putc_unlocked(byte, reports);
  }
  putc_unlocked('"', reports);
}

// The length without a last character that may be incomplete.
static size_t whole_characters(const Buffer *text) {
  for (size_t back = 1; back <= 3 && back <= text->length; back++) {
    unsigned char byte = (unsigned char)text->bytes[text->length - back];
    size_t needed = byte >= 0xf0 ? 4 : byte >= 0xe0 ? 3 : 2;
    if (byte >= 0xc0) return needed > back ? text->length - back : text->length;
  }
  return text->length;
}

void link_write_stream(int fd, const void *data, size_t length) {
  Buffer *text = &unfinished[fd - STDOUT_FILENO];
  buffer_append(text, data, length);
  size_t whole = whole_characters(text);
  fputs(fd == STDOUT_FILENO ? "{\"stdout\":" : "{\"stderr\":", reports);
  put_string(text->bytes, whole);
  fputs("}\n", reports);
  bool ends_line = false;
  for (size_t i = 0; i < whole; i++) {
    if (text->bytes[i] != '\n') continue;
    ends_line = true;
    if (fd == STDOUT_FILENO) lines++;
  }
  buffer_drop(text, whole);
  // The log is passed on at once, since the program may be about to spin or abort.
  if (fd == STDERR_FILENO && ends_line) fflush(reports);
}

static ssize_t write_to_link(void *fd, const char *data, size_t length) {
  link_write_stream((int)(intptr_t)fd, data, length);
  return (ssize_t)length;
}

FILE *open_link_stream(int fd) {
  return fopencookie((void *)(intptr_t)fd, "w", (cookie_io_functions_t){.write = write_to_link});
}

void link_begin_operation(const char *kind) {
  fprintf(reports, "{\"fileOperations\":[{\"kind\":\"%s\"", kind);
  link_add_number("linesBefore", lines);
}

void link_add_text(const char *name, const char *text) {
  fprintf(reports, ",\"%s\":", name);
  put_string(text, strlen(text));
}

void link_add_number(const char *name, int64_t number) { fprintf(reports, ",\"%s\":%" PRId64, name, number); }

void link_add_data(const void *data, size_t length) {
  fputs(",\"data\":\"", reports);
  write_base64(reports, data, length);
  putc_unlocked('"', reports);
}

void link_end_operation(void) { fputs("}]}\n", reports); }

void link_begin_event(const char *name, const char *event) {
  fprintf(reports, "{\"%s\":{\"event\":\"%s\"", name, event);
}

void link_end_event(void) { fputs("}}\n", reports); }

void link_escape(const char *action) {
  fprintf(reports, "{\"escape\":\"%s\"}\n", action);
  fflush(reports);
  _exit(1);
}
