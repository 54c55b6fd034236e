#include "catalog/numbers_as_text.h"

#include <charconv>

#include <fmt/format.h>

namespace varpulis::catalog {

std::optional<double> number_spelled_by(std::string_view text) {
  // Dates and names are rejected without parsing.
  if (text.empty() || (text.front() != '-' && (text.front() < '0' || text.front() > '9')) ||
      (text.size() > 4 && text[4] == '-'))
    return std::nullopt;
  double value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  return error == std::errc() && end == text.data() + text.size() ? std::optional(value) : std::nullopt;
}

bool misorders_numbers(std::string_view left, std::string_view right) {
  const std::optional<double> a = number_spelled_by(left);
  const std::optional<double> b = a ? number_spelled_by(right) : std::nullopt;
  // Long ids may be equal as floats, so equality says nothing.
  return b && *a != *b && (*a < *b) != (left < right);
}

std::string numbers_as_text_warning(std::string_view subject, bool is_field, std::string_view first,
                                    std::string_view second) {
  const std::string hint = is_field
                               ? fmt::format("declare `{0}: float` in the event type, or write `float({0})`", subject)
                               : std::string("convert the strings with `float(...)`");
  return fmt::format("`{}` is ordered as text, not as numbers: \"{}\" sorts before \"{}\". Hint: {}", subject, first,
                     second, hint);
}

}  // namespace varpulis::catalog
