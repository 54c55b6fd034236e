#pragma once

// xxHash with the same settings in every file: in a compilation group, the first inclusion decides for all.

#ifndef NDEBUG
#define XXH_NO_INLINE_HINTS 1  // xxHash 0.8.3 forces inlining that g++ rejects at -Og
#endif
#define XXH_INLINE_ALL
#include <xxhash.h>
