// The part of the library that only redis-server and valkey-server need.
#pragma once

#include "../sockets/sockets.h"

// Completes the words with which the library stops the server.
#define IS_REFUSED ", which Redis may not do in a test"

// descriptors.c. False until the server has finished its start, and enters its event loop.
extern bool has_polled;

// persistence.c. Returns false if the server has no save points, and so has another reason to fork.
bool save_instead_of_fork(void);
void save_if_due(void);
