#pragma once
// Finds `\t`, `\n` and `\r` in strings whose backslashes were probably meant literally, as in "c:\temp\new.exe".
#include <optional>
#include <string_view>

namespace varpulis::vpl {

struct UnintendedEscape {
  char letter = 't';
  bool in_path = true;  // false: in a regular expression
};

/// The first such escape of `content`, the text between the quotes of an ordinary string. A heuristic; linear time.
[[nodiscard]] std::optional<UnintendedEscape> unintended_escape(std::string_view content);

}  // namespace varpulis::vpl
