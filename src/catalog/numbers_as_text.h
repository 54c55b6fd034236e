#pragma once
// Numbers that arrive as strings are ordered as text. Operators warn where that changes a result.
#include <optional>
#include <string>
#include <string_view>

namespace varpulis::catalog {

[[nodiscard]] std::optional<double> number_spelled_by(std::string_view text);

/// Whether both strings are numbers, and their order as text is not that of the numbers.
[[nodiscard]] bool misorders_numbers(std::string_view left, std::string_view right);

/// The warning that `first` is ordered before `second` although it is the greater number. `is_field`: `subject` is the name of a field.
[[nodiscard]] std::string numbers_as_text_warning(std::string_view subject, bool is_field, std::string_view first,
                                                  std::string_view second);

}  // namespace varpulis::catalog
