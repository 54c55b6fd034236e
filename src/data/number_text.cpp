#include "data/number_text.h"

#include <charconv>
#include <cmath>
#include <cstring>

namespace varpulis::data {
namespace {

constexpr double plain_max = 1e16;

struct PairsOfDigits {
  char text[200];
  constexpr PairsOfDigits() : text() {
    for (int i = 0; i < 100; ++i) {
      text[2 * i] = static_cast<char>('0' + i / 10);
      text[2 * i + 1] = static_cast<char>('0' + i % 10);
    }
  }
};
constexpr PairsOfDigits pairs;

char* write_pair(char* to, std::uint64_t below_100) {
  std::memcpy(to, pairs.text + 2 * below_100, 2);
  return to + 2;
}

[[gnu::noinline]] char* write_long_whole(char* to, std::uint64_t value);

/// Most numbers are small.
[[gnu::always_inline]] inline char* write_whole(char* to, std::uint64_t value) {
  if (value >= 10'000) return write_long_whole(to, value);
  if (value >= 100) {
    if (value >= 1'000) to = write_pair(to, value / 100);
    else *to++ = static_cast<char>('0' + value / 100);
    return write_pair(to, value % 100);
  }
  if (value >= 10) return write_pair(to, value);
  *to = static_cast<char>('0' + value);
  return to + 1;
}

char* write_long_whole(char* to, std::uint64_t value) {
  to = write_whole(to, value / 10'000);
  const std::uint64_t rest = value % 10'000;
  return write_pair(write_pair(to, rest / 100), rest % 100);
}

/// Tries to write a value as a decimal with `digits` places, `scale` = 10^digits. The decimal is right when dividing it out gives the
/// value again; it is then the shortest, because no two decimals of at most 15 digits are the same double. Null: it is not that short.
template <std::uint64_t scale, int digits>
char* write_short_decimal(char* to, double value) {
  // Signed numbers are converted by one instruction.
  const double above = value * static_cast<double>(scale) + 0.5;
  const auto rounded = static_cast<std::int64_t>(above);
  if (static_cast<double>(rounded) / static_cast<double>(scale) != value) return nullptr;
  const auto scaled = static_cast<std::uint64_t>(rounded);
  to = write_whole(to, scaled / scale);
  *to++ = '.';
  std::uint64_t fraction = scaled % scale;
  if constexpr (digits == 2) {
    write_pair(to, fraction);
    return to + (fraction % 10 == 0 ? 1 : 2);
  }
  int places = digits;
  if (fraction == 0) {
    *to++ = '0';
    return to;
  }
  while (fraction % 10 == 0) {
    fraction /= 10;
    --places;
  }
  for (int i = places - 1; i >= 0; --i, fraction /= 10) to[i] = static_cast<char>('0' + fraction % 10);
  return to + places;
}

}  // namespace

char* write_integer(char* to, std::int64_t value) {
  if (value >= 0) return write_whole(to, static_cast<std::uint64_t>(value));
  return std::to_chars(to, to + number_text_bytes_max, value).ptr;
}

char* write_unsigned(char* to, std::uint64_t value) { return write_whole(to, value); }

char* write_real(char* to, double value) {
  if (std::signbit(value)) {
    *to++ = '-';
    value = -value;
  }
  if (value == 0 || (value >= plain_real_min && value < 1e9)) {
    if (char* const end = write_short_decimal<100, 2>(to, value)) return end;  // amounts of money, and much else
    if (char* const end = write_short_decimal<1'000'000, 6>(to, value)) return end;
  } else if (value >= 1e9 && value < 1e12) {
    if (char* const end = write_short_decimal<1'000, 3>(to, value)) return end;
  }
  const bool is_plain = value >= plain_real_min && value < plain_max;
  const auto format = is_plain ? std::chars_format::fixed : std::chars_format::scientific;
  char* end = std::to_chars(to, to + number_text_bytes_max, value, format).ptr;
  if (is_plain && std::memchr(to, '.', static_cast<std::size_t>(end - to)) == nullptr) {
    *end++ = '.';
    *end++ = '0';
  }
  return end;
}

double read_beyond_range(std::string_view text) {
  const bool is_negative = text.starts_with('-');
  if (is_negative) text.remove_prefix(1);
  constexpr std::int64_t far = 1'000'000'000'000;  // any text is shorter
  std::int64_t exponent = 0;
  const std::size_t mark = text.find_first_of("eE");
  if (mark != std::string_view::npos) {
    std::string_view digits = text.substr(mark + 1);
    const bool is_small = digits.starts_with('-');
    if (is_small || digits.starts_with('+')) digits.remove_prefix(1);
    for (const char c : digits) exponent = std::min(far, exponent * 10 + (c - '0'));
    if (is_small) exponent = -exponent;
    text = text.substr(0, mark);
  }
  // The first digit that is not 0 stands for 10 to the power of `exponent` plus its place.
  const std::size_t point = std::min(text.find('.'), text.size());
  const std::size_t first = text.find_first_of("123456789");
  if (first == std::string_view::npos) return is_negative ? -0.0 : 0.0;
  exponent += static_cast<std::int64_t>(point) - static_cast<std::int64_t>(first);
  const double value = exponent > 0 ? std::numeric_limits<double>::infinity() : 0.0;
  return is_negative ? -value : value;
}

}  // namespace varpulis::data
