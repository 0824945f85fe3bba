// A queue of bytes that grows as needed.
#include <stdlib.h>
#include <string.h>

#include "preload.h"

void buffer_append(Buffer *buffer, const void *data, size_t length) {
  if (buffer->length + length >= buffer->capacity) {
    buffer->capacity = 2 * (buffer->length + length) + 64;
    buffer->bytes = realloc(buffer->bytes, buffer->capacity);
    if (!buffer->bytes) abort();
  }
  memcpy(buffer->bytes + buffer->length, data, length);
  buffer->length += length;
}

void buffer_drop(Buffer *buffer, size_t length) {
  buffer->length -= length;
  memmove(buffer->bytes, buffer->bytes + length, buffer->length);
}

size_t buffer_take(Buffer *buffer, void *target, size_t max_length) {
  size_t length = max_length < buffer->length ? max_length : buffer->length;
  memcpy(target, buffer->bytes, length);
  buffer_drop(buffer, length);
  return length;
}
