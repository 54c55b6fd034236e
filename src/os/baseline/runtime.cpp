// The functions that newer compilers call and the shared libstdc++ of GCC 11 lacks (ADR 0067).
// Each library that loads the system's libstdc++ gets its own copy.
#include <exception>
#include <ios>
#include <string>

#include <cxxabi.h>

#if _GLIBCXX_RELEASE >= 13

template void std::string::_M_replace_cold(char*, std::size_t, const char*, std::size_t, std::size_t);

// NOLINTBEGIN(bugprone-reserved-identifier, readability-identifier-naming)
extern "C" {

/// Called when an exception leaves a `noexcept` function. The handler of std::terminate() can then name it.
[[noreturn]] void __cxa_call_terminate(void* exception) noexcept {
  if (exception != nullptr) abi::__cxa_begin_catch(exception);
  std::terminate();
}

/// <iostream> refers to std::ios_base_library_init() to demand a library that initializes the standard streams.
void _ZSt21ios_base_library_initv() {}
}
// NOLINTEND(bugprone-reserved-identifier, readability-identifier-naming)

namespace {
/// Older libraries leave that to their users.
const std::ios_base::Init standard_streams;  // NOLINT(bugprone-throwing-static-initialization)
}  // namespace

#endif
