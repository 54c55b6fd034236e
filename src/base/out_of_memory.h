#pragma once

namespace varpulis {

/// Reports that a C library could not allocate memory, like a failed `new`: calls the new-handler, then throws
/// std::bad_alloc. It is not an Error, because callers would skip or delete the input as corrupt.
[[noreturn]] void allocation_failed();

}  // namespace varpulis
