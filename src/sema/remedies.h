#pragma once
// Sentences that several diagnostics share. A remedy never proposes a time or a count, which the program cannot know: it
// says what to choose it by.
#include <string_view>

namespace varpulis::sema::remedy {

inline constexpr std::string_view absence_bound =
    "add `.within(...)`, or `within ...` to a named pattern, with the maximum time to wait for the event";
inline constexpr std::string_view join_window = "the maximum time between two events to be joined";

}  // namespace varpulis::sema::remedy
