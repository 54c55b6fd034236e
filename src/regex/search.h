#pragma once
// For patterns that are used too rarely to keep them compiled.
#include <string>
#include <string_view>

namespace varpulis::regex {

/// Whether the pattern matches anywhere in the text. An invalid pattern matches nothing.
[[nodiscard]] bool search(std::string_view pattern, std::string_view text);
/// Empty if the pattern is valid.
[[nodiscard]] std::string syntax_error(std::string_view pattern);

}  // namespace varpulis::regex
