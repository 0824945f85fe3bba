// The part of the library that only Rust programs need: what their standard library and tokio use.
#pragma once

#include "../preload.h"

// files.c. Without an offset, which is -1, the data ends at the file's position.
void report_write(int fd, const void *data, ssize_t length, off64_t offset);
