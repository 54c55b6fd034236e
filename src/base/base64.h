#pragma once
// Bytes as text (RFC 4648).
#include <optional>
#include <string>
#include <string_view>

namespace varpulis {

/// How the text is written, and what is accepted when it is read. No form accepts white space or other letters.
struct Base64Form {
  enum class Alphabet {
    standard,  // ends with `+` and `/`
    url,       // ends with `-` and `_`
  };
  enum class Strictness {
    lenient,       // any number of `=` at the end, and any value in the bits that stand for no byte
    whole_groups,  // padded to groups of four; those bits may still have any value
    exact,         // only what to_base64() writes: one value has one text
  };
  Alphabet alphabet = Alphabet::standard;
  bool is_padded = true;
  Strictness strictness = Strictness::lenient;
};

/// Of tokens and keys (RFC 7515).
inline constexpr Base64Form base64_url = {
    .alphabet = Base64Form::Alphabet::url, .is_padded = false, .strictness = Base64Form::Strictness::exact};

[[nodiscard]] bool is_base64_digit(char c, Base64Form::Alphabet alphabet);
void append_base64(std::string& out, std::string_view bytes, Base64Form form = {});
[[nodiscard]] std::string to_base64(std::string_view bytes, Base64Form form = {});
/// No result for a text that the form does not accept.
[[nodiscard]] std::optional<std::string> from_base64(std::string_view text, Base64Form form = {});

}  // namespace varpulis
