#include "formats/csv/csv_number.h"

#include <algorithm>
#include <cmath>
#include <string>

namespace varpulis::codec {
namespace {

std::string_view without_sign(std::string_view text) {
  if (!text.empty() && (text.front() == '-' || text.front() == '+')) text.remove_prefix(1);
  return text;
}

/// What may stand between thousands besides a point or comma, at the front of `text`: its bytes, or 0.
std::size_t blank_mark(std::string_view text) {
  for (const std::string_view mark : {" ", "'", "\u00a0", "\u202f", "\u2009", "\u2019"}) {
    if (text.starts_with(mark)) return mark.size();
  }
  return 0;
}

}  // namespace

std::optional<Number> plain_cell_number(std::string_view text) {
  const std::string_view digits = without_sign(text);
  if (digits.size() > 1 && digits[0] == '0' && is_digit(digits[1])) return std::nullopt;
  const auto number = loose_number(text);
  if (!number || number->is_integer) return number;
  constexpr std::size_t digits_of_64_bits = 19;
  const bool is_beyond_64_bits = digits.size() >= digits_of_64_bits && std::ranges::all_of(digits, is_digit);
  return is_beyond_64_bits || std::isnan(number->as_real()) ? std::nullopt : number;
}

std::optional<Number> local_cell_number(std::string_view text, char decimal) {
  static constexpr std::size_t size_max = 64;
  static constexpr std::string_view minus = "\u2212";
  if (text.empty() || text.size() > size_max) return std::nullopt;
  if (std::ranges::all_of(text, is_digit)) return plain_cell_number(text);
  std::string plain;
  if (text.starts_with(minus)) {
    plain = "-";
    text.remove_prefix(minus.size());
  } else if (text.front() == '-' || text.front() == '+') {
    plain = text.front();
    text.remove_prefix(1);
  }
  const char separator = decimal == ',' ? '.' : ',';
  std::string_view mark;  // between thousands
  std::size_t group = 0;  // digits since the last mark
  std::size_t marks = 0;
  std::size_t i = 0;
  while (i < text.size()) {
    if (is_digit(text[i])) {
      plain += text[i++];
      ++group;
      continue;
    }
    const std::size_t size = text[i] == separator ? 1 : blank_mark(text.substr(i));
    if (size == 0) break;
    const std::string_view found = text.substr(i, size);
    const bool fits = mark.empty() ? group >= 1 && group <= 3 && text.front() != '0' : group == 3 && found == mark;
    if (!fits) return std::nullopt;
    mark = found;
    ++marks;
    group = 0;
    i += size;
  }
  if (!mark.empty() && group != 3) return std::nullopt;
  if (mark == "." && marks == 3 && i == text.size()) return std::nullopt;  // may as well be an address: 192.168.100.200
  if (i < text.size() && text[i] == decimal) {
    plain += '.';
    ++i;
  } else if (mark == " ") {
    return std::nullopt;  // may as well be a telephone number
  }
  // What is left is digits and an exponent.
  if (text.substr(i).find_first_of(".,") != std::string_view::npos) return std::nullopt;
  plain += text.substr(i);
  return plain_cell_number(plain);
}

bool is_bare_exponent(std::string_view text) {
  const std::size_t exponent = text.find_first_of("eE");
  if (exponent == 0 || exponent == std::string_view::npos || exponent + 1 == text.size()) return false;
  return std::ranges::all_of(text.substr(0, exponent), is_digit) &&
         std::ranges::all_of(text.substr(exponent + 1), is_digit);
}

}  // namespace varpulis::codec
