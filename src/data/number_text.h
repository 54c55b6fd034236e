#pragma once
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace varpulis::data {

/// Room that a number's text needs at most.
inline constexpr std::size_t number_text_bytes_max = 32;

/// How a float was written where it was read, kept only if write_real() would write it alike: the output writer copies
/// this.
struct NumberText {
  static constexpr std::size_t size_max = 15;
  char bytes[size_max];  // behind the text whatever stood there
  std::uint8_t size;     // 0: not kept
};
static_assert(sizeof(NumberText) == 16);

/// The smallest float that is written in plain notation, but for 0.
inline constexpr double plain_real_min = 1e-4;

/// Writes a number to `to` and returns the end of its text.
[[nodiscard]] char* write_integer(char* to, std::int64_t value);
[[nodiscard]] char* write_unsigned(char* to, std::uint64_t value);
/// The shortest text that reads back as the same double, always with a point or an exponent; plain notation from plain_real_min to 10^16.
/// Requires a finite value. Decimals of up to 15 digits, six of them behind the point, take a tenth of the time of others.
[[nodiscard]] char* write_real(char* to, double value);

/// What a decimal number beyond the range of a double reads as, infinity or 0: for texts of which std::from_chars says that they are out of
/// range. The C library's own functions go by the locale of the program around us.
[[nodiscard]] double read_beyond_range(std::string_view text);

}  // namespace varpulis::data
