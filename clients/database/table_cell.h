#pragma once
// Cells of database tables, from the text that the server writes to a member of the answer.
#include <charconv>
#include <cmath>
#include <cstdint>
#include <string>
#include <string_view>

#include <nlohmann/json.hpp>

namespace varpulis::clients {

using Json = nlohmann::ordered_json;

/// What lookups in databases need from one end to the other.
inline std::string as_answer(const Json& fields) { return fields.dump(-1, ' ', false, Json::error_handler_t::replace); }

template <typename Number>
bool read_number(std::string_view text, Number& number) {
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  return error == std::errc() && end == text.data() + text.size();
}

/// A key of this kind as the text of a number.
inline std::string number_text(double number) {
  char text[32];
  return {text, std::to_chars(text, text + sizeof text, number).ptr};
}

/// An int, or a text where it does not fit 64 bits.
inline Json integer_cell(std::string_view text) {
  std::int64_t number = 0;
  return read_number(text, number) ? Json(number) : Json(text);
}

/// A float; null where it is infinite or no number, which JSON cannot say.
inline Json real_cell(std::string_view text) {
  double number = 0;
  return read_number(text, number) && std::isfinite(number) ? Json(number) : Json(nullptr);
}

/// Whether a float has exactly these digits, which have no zeros at the end of a fraction.
inline bool has_digits(double number, std::string_view digits) {
  char buffer[400];  // the longest float has 309 digits before the point
  const auto [end, error] = std::to_chars(buffer, buffer + sizeof buffer, number, std::chars_format::fixed);
  return error == std::errc() && std::string_view(buffer, end) == digits;
}

/// A whole decimal number from 2^53 is an int, or a text beyond 64 bits. Any other is a float if that reads back as the same number, and
/// else a text. `has_scale`: the column says how many places there are; without that they are those of a division, and the
/// nearest float will do as long as it keeps what is before the point.
inline Json decimal_cell(std::string_view text, bool has_scale) {
  constexpr double exact_max = 9'007'199'254'740'992;  // 2^53
  const auto shortened = [](std::string_view digits) {
    if (digits.find('.') == std::string_view::npos) return digits;
    digits = digits.substr(0, digits.find_last_not_of('0') + 1);
    if (digits.ends_with('.')) digits.remove_suffix(1);
    return digits;
  };
  double number = 0;
  if (!read_number(text, number) || !std::isfinite(number)) return nullptr;  // NaN and Infinity of PostgreSQL
  const std::string_view digits = shortened(text);
  if (digits.find('.') == std::string_view::npos && std::abs(number) >= exact_max) return integer_cell(digits);
  if (has_digits(number, digits) || (!has_scale && std::abs(number) < exact_max)) return number;
  return text;
}

/// `2026-03-02 09:00:00.5`: a fraction without zeros at its end.
inline std::string time_cell(std::string_view text) {
  if (text.find('.') != std::string_view::npos) {
    text = text.substr(0, text.find_last_not_of('0') + 1);
    if (text.ends_with('.')) text.remove_suffix(1);
  }
  return std::string(text);
}

/// A date is the time at which it begins.
inline std::string date_cell(std::string_view text) { return std::string(text) + " 00:00:00"; }

}  // namespace varpulis::clients
