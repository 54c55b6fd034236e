#pragma once
// Sentences that several diagnostics share. A remedy never proposes a time or a count, which the program cannot know: it
// says what to choose it by.
#include <string_view>

namespace varpulis::sema::remedy {

inline constexpr std::string_view absence_bound =
    "add `.within(...)`, or `within ...` to a named pattern, with the longest time that the awaited event may take";
inline constexpr std::string_view join_window = "the longest time that may lie between two events that belong together";

}  // namespace varpulis::sema::remedy
