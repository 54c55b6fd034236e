#pragma once
// The remarks that only SQL makes.
#include "catalog/evaluation.h"
#include "catalog/numbers_as_text.h"

namespace varpulis::catalog::sql_remark {

[[nodiscard]] inline bool is_for_first_row(Remark::Kind kind) { return kind >= Remark::Kind::quoted_number; }

/// Numbers with leading zeros are meant to be ordered as text.
[[nodiscard]] inline bool is_quoted_number(std::string_view text) {
  const bool has_leading_zero = text.size() > 1 && text[0] == '0' && text[1] != '.';
  return !has_leading_zero && number_spelled_by(text).has_value();
}

/// Whether an expression, by its text, has an explicit type.
[[nodiscard]] inline bool is_cast(std::string_view subject) { return subject.starts_with("cast("); }

/// `example` continues the sentence.
[[nodiscard]] inline std::string text_order_warning(std::string_view subject, std::string_view example) {
  return "`" + std::string(subject) + "` is ordered as text, not as numbers: " + std::string(example) +
         ". Hint: write CAST(x AS DOUBLE), or CAST(x AS VARCHAR) to keep this order";
}

[[nodiscard]] inline std::string quoted_number_warning(std::string_view subject, std::string_view value) {
  constexpr std::size_t shown_bytes_max = 40;
  return text_order_warning(subject, "it has strings such as \"" + std::string(value.substr(0, shown_bytes_max)) + '"');
}

}  // namespace varpulis::catalog::sql_remark
