#pragma once
// A pattern is a Sigma string with its escapes resolved: UTF-8, plus markers that cannot occur in UTF-8.
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"

namespace re2 {
class RE2;
}

namespace varpulis::sigma {

inline constexpr char any_text = '\xff';          // *
inline constexpr char any_character = '\xfe';     // ?
inline constexpr char placeholder_mark = '\xfd';  // before and after the name

[[nodiscard]] std::string parse_pattern(std::string_view text, bool has_placeholders = false);
/// The pattern in the notation of Sigma and of VPL's wildcard_match, with as few escapes as possible.
[[nodiscard]] std::string written_pattern(std::string_view pattern);
[[nodiscard]] bool has_markers(std::string_view pattern);
/// Adds any_text to the chosen ends.
void open_ends(std::string& pattern, bool front, bool back);
[[nodiscard]] Result<std::shared_ptr<const re2::RE2>> checked_regex(const std::string& text);

[[nodiscard]] bool is_ascii_alphanumeric(char c);
[[nodiscard]] bool is_digits(std::string_view text);
[[nodiscard]] std::string ascii_lower(std::string text);
[[nodiscard]] std::string ascii_upper(std::string text);
/// A decimal or hexadecimal number as VPL displays it; no result for other text.
[[nodiscard]] std::optional<std::string> canonical_number(const std::string& text);

}  // namespace varpulis::sigma
