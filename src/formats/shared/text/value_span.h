#pragma once
// Values as they stand in a line: what they are is told by a few instructions, not by a loop over their bytes.
#include <array>
#include <bit>
#include <cmath>
#include <cstdint>
#include <cstring>
#include <string_view>

#include "codec/byte_block.h"
#include "codec/number.h"
#include "data/column_builder.h"

namespace varpulis::codec {

/// A value as it stands in a line.
struct ValueSpan {
  enum class Shape : std::uint8_t {
    other,    // anything that is none of the following; it may be no JSON
    text,     // ASCII in quotes, without escapes
    integer,  // up to 16 digits, perhaps with a sign
    decimal   // up to 16 digits and a point, perhaps with a sign
  };
  const char* begin = nullptr;
  std::uint32_t size = 0;
  Shape shape = Shape::other;
  [[nodiscard]] std::string_view view() const { return {begin, size}; }
};

/// The values of a line, in its order.
struct LineValues {
  static constexpr std::size_t count_max = 64;
  std::array<ValueSpan, count_max> spans;
  bool has_others = false;    // some span has the shape `other`
  std::uint32_t longest = 0;  // bytes; only of `.evt`
};

/// What most values are, told without a loop. Reads up to 16 bytes behind `begin`, or behind `end`.
[[nodiscard]] ValueSpan::Shape shape_of(const char* begin, const char* end);
/// The value at `begin`, whose end is not known. The shape `other` is for texts beyond ASCII and for words (`true`); anything else has the size 0. What
/// follows a number is for the caller to judge. Reads up to 16 bytes behind the value.
[[nodiscard]] ValueSpan plain_value_at(const char* begin);

namespace detail {

inline std::uint64_t load8(const char* at) {
  std::uint64_t word = 0;
  std::memcpy(&word, at, sizeof word);
  return word;
}
/// The number of eight digits, the last of which is in the highest byte; a byte of 0 counts as a digit 0.
inline std::uint64_t eight_digits(std::uint64_t word) {
  word = (word & 0x0f0f0f0f0f0f0f0fU) * (10 * 256 + 1) >> 8U;
  word = (word & 0x00ff00ff00ff00ffU) * (100 * 65536 + 1) >> 16U;
  return (word & 0x0000ffff0000ffffU) * (10000 * (std::uint64_t{1} << 32U) + 1) >> 32U;
}

}  // namespace detail

/// The value of an integer or decimal: as read_number() has it, without a loop over its digits.
[[nodiscard, gnu::always_inline]] inline Number number_of(const ValueSpan& span) {
  const bool is_negative = *span.begin == '-';
  const char* const digits = span.begin + (is_negative ? 1 : 0);
  const std::size_t size = span.size - (is_negative ? 1U : 0U);
  if constexpr (std::endian::native == std::endian::little) {
    using detail::eight_digits, detail::load8;
    if (span.shape == ValueSpan::Shape::integer) {
      const auto value = static_cast<std::int64_t>(
          size <= 8 ? eight_digits(load8(digits) << (8 * (8 - size)))
                    : eight_digits(load8(digits) << (8 * (16 - size))) * 100'000'000 + eight_digits(load8(digits + size - 8)));
      return Number::integer(is_negative ? -value : value);
    }
    if (size <= 8) {
      const std::uint64_t word = load8(digits) << (8 * (8 - size));
      const std::uint64_t no_point = word ^ 0x2e2e2e2e2e2e2e2eU;
      const std::uint64_t points = (no_point - 0x0101010101010101U) & ~no_point & 0x8080808080808080U;
      const std::uint64_t point = points & -points;             // the lowest bit is right
      const std::uint64_t before = (point - 1) >> 7U;           // the bytes before the point
      const auto places = static_cast<unsigned>(std::countl_zero(point)) / 8;
      // Moves what is before the point over it.
      const auto mantissa = static_cast<double>(eight_digits(((word & before) << 8U) | (word & ~((before << 8U) | 0xffU))));
      const double value = mantissa / detail::powers_of_ten[places];
      return Number::real(is_negative ? -value : value);
    }
  }
  Number number;
  static_cast<void>(read_number(span.begin, number));
  return number;
}

/// Whether an integer has `size` digits, 9 to 15, of which the first eight are the bytes of `front`.
[[nodiscard]] inline bool begins_with_digits(const ValueSpan& span, std::uint64_t front, std::uint32_t size) {
  return std::endian::native == std::endian::little && span.size == size && detail::load8(span.begin) == front;
}
/// The number that the other digits of such an integer make.
[[nodiscard]] inline std::int64_t digits_behind_eight(const ValueSpan& span) {
  const std::uint32_t known_bits = 8 * (16 - span.size);  // of the last eight digits, those that are in front too
  const std::uint64_t last = detail::load8(span.begin + span.size - 8);
  return static_cast<std::int64_t>(detail::eight_digits(last >> known_bits << known_bits));
}

[[nodiscard]] inline bool may_begin_number(char c) { return is_digit(c) || c == '-' || c == '+' || c == '.'; }

inline void write_number(data::ColumnBuilder& column, std::size_t row, Number number) {
  if (number.is_integer) column.integer(row, number.as_integer());
  else column.real(row, number.as_real());
}

/// More than two.
[[nodiscard]] inline bool has_many_places(const ValueSpan& decimal) {
  return decimal.begin[decimal.size - 2] != '.' && decimal.begin[decimal.size - 3] != '.';
}
/// Whether a decimal is to be written as it is where it is written again: that takes less than to write it anew, which with up to two places is as
/// quick, and data::write_real() would write it just so, in its shortest way and plain notation.
[[nodiscard]] inline bool is_worth_keeping(const ValueSpan& decimal, double value) {
  const char* const last = decimal.begin + decimal.size - 1;
  return has_many_places(decimal) && *last != '0' && decimal.size <= data::NumberText::size_max &&
         std::abs(value) >= data::plain_real_min;
}
/// Writes an integer or decimal to the row that comes next.
[[gnu::always_inline]] inline void write_number_of(const ValueSpan& span, data::ColumnBuilder& column, std::size_t row) {
  if (span.shape == ValueSpan::Shape::integer) return column.integer(row, number_of(span).as_integer());
  const double value = number_of(span).as_real();
  column.real(row, value);
  if (column.keeps_number_texts() && is_worth_keeping(span, value)) column.written(span.begin, span.size);
}

inline ValueSpan::Shape shape_of(const char* begin, const char* end) {
#if VARPULIS_HAS_BLOCKS
  if (*begin == '"') {
    const char* at = begin + 1;
    const char* const last = end - 1;
    if (last < at || *last != '"') return ValueSpan::Shape::other;
    for (;; at += block::size) {
      const block::Bytes bytes = block::load(at);
      const block::Places special =
          block::places(block::is_control_or_beyond_ascii(bytes) | block::is_quote_or_backslash(bytes));
      const auto left = static_cast<std::size_t>(last - at);
      if (left < block::size)
        return (special & block::before(left)) == 0 ? ValueSpan::Shape::text : ValueSpan::Shape::other;
      if (special != 0) return ValueSpan::Shape::other;
    }
  }
  const char* const digits = begin + (*begin == '-' ? 1 : 0);
  const std::ptrdiff_t size = end - digits;
  if (size <= 0 || size > block::size) return ValueSpan::Shape::other;
  const block::Places no_digits =
      ~block::places(block::is_between(block::load(digits), '0', '9')) & block::before(static_cast<std::size_t>(size));
  if (no_digits == 0) return *digits != '0' || size == 1 ? ValueSpan::Shape::integer : ValueSpan::Shape::other;
  // One byte is no digit: a point, neither the first nor the last one.
  const std::ptrdiff_t point = block::first(no_digits);
  const bool is_decimal = digits[point] == '.' && block::but_first(no_digits) == 0 && point > 0 && point + 1 < size &&
                          (*digits != '0' || point == 1);
  return is_decimal ? ValueSpan::Shape::decimal : ValueSpan::Shape::other;
#else
  static_cast<void>(begin);
  static_cast<void>(end);
  return ValueSpan::Shape::other;
#endif
}

inline ValueSpan plain_value_at(const char* begin) {
#if VARPULIS_HAS_BLOCKS
  const auto span = [begin](std::ptrdiff_t size, ValueSpan::Shape shape) { return ValueSpan{.begin = begin, .size = static_cast<std::uint32_t>(size), .shape = shape}; };
  if (*begin == '"') {
    block::Places beyond_ascii = 0;
    for (const char* at = begin + 1;; at += block::size) {
      const block::Bytes bytes = block::load(at);
      const block::Places special = block::places(block::is_control(bytes) | block::is_quote_or_backslash(bytes));
      if (special == 0) {
        beyond_ascii |= block::beyond_ascii(bytes);
        continue;
      }
      const std::uint32_t place = block::first(special);
      beyond_ascii |= block::beyond_ascii(bytes) & block::before(place);
      if (at[place] != '"') return span(0, ValueSpan::Shape::other);
      return span(at + place + 1 - begin, beyond_ascii == 0 ? ValueSpan::Shape::text : ValueSpan::Shape::other);
    }
  }
  const char* const digits = begin + (*begin == '-' ? 1 : 0);
  const block::Places others = ~block::places(block::is_between(block::load(digits), '0', '9'));
  const std::uint32_t whole = block::first(others);
  if (whole == 0) {
    const std::uint32_t letters = block::first(~block::places(block::is_between(block::load(begin), 'a', 'z')));
    return span(letters < block::size ? letters : 0, ValueSpan::Shape::other);
  }
  if (*digits == '0' && whole > 1) return span(0, ValueSpan::Shape::other);
  if (whole == block::size || digits[whole] != '.') return span(digits + whole - begin, ValueSpan::Shape::integer);
  const std::uint32_t end = block::first(block::but_first(others));
  return span(end > whole + 1 ? digits + end - begin : 0, ValueSpan::Shape::decimal);
#else
  return {.begin = begin};
#endif
}

}  // namespace varpulis::codec
