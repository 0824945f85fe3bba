// The harness takes and gives binary data in base64.
#include <string.h>

#include "preload.h"

static const char digits[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

void write_base64(FILE *file, const void *data, size_t length) {
  const unsigned char *bytes = data;
  uint32_t bits = 0;
  int count = 0;
  for (size_t i = 0; i < length; i++) {
    bits = bits << 8 | bytes[i];
    for (count += 8; count >= 6; count -= 6) putc_unlocked(digits[bits >> (count - 6) & 63], file);
  }
  if (count > 0) putc_unlocked(digits[bits << (6 - count) & 63], file);
  for (size_t i = length; i % 3 != 0; i++) putc_unlocked('=', file);
}

size_t decode_base64(char *text) {
  size_t length = 0;
  uint32_t bits = 0;
  int count = 0;
  for (const char *at = text; *at && *at != '='; at++) {
    bits = bits << 6 | (uint32_t)(strchr(digits, *at) - digits);
    if ((count += 6) >= 8) text[length++] = (char)(bits >> (count -= 8));
  }
  return length;
}
