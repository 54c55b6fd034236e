#pragma once
// Texts as JSON writes them. Loadable parts compile this in, so it needs the standard library and code_point.h alone.
#include <string>
#include <string_view>

namespace varpulis {

/// A quoted, escaped JSON string; `text` is UTF-8 and stays as it is apart from the escapes JSON demands.
void append_json_text(std::string& out, std::string_view text);

/// What is done beyond that, for readers with needs of their own.
struct JsonEscapes {
  /// Characters that are written as `\uXXXX` too; asked for those up to U+FFFF. A byte that begins no character
  /// counts as U+FFFD.
  bool (*is_escaped)(char32_t character) = nullptr;
  /// Each byte of malformed UTF-8 becomes U+FFFD, so that the result is valid JSON whatever the text is.
  bool replaces_malformed = false;
  /// `\n`, `\r` and `\t`; else these are written by number, as the other control characters are.
  bool has_short_forms = true;
};
/// Slower: it goes character by character.
void append_json_text(std::string& out, std::string_view text, const JsonEscapes& escapes);

}  // namespace varpulis
