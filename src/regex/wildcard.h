#pragma once
#include "regex/literal_search.h"

namespace varpulis::regex {

/// A pattern for a whole string: `*` matches any characters, and `?` one UTF-8 character. A backslash escapes `*`, `?`
/// and itself, and is literal elsewhere. Every string is a valid pattern.
class Wildcard {
 public:
  explicit Wildcard(std::string_view pattern);

  /// Worst case: the product of the two lengths.
  [[nodiscard]] bool matches(std::string_view text) const;
  /// Every matching string contains all of these. Never empty.
  [[nodiscard]] Literals literals() const;
  /// Whether there is one literal, and every string that contains it matches.
  [[nodiscard]] bool is_literal() const;

 private:
  std::u16string tokens_;  // bytes, and two larger values for the wildcards
};

}  // namespace varpulis::regex
