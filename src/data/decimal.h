#pragma once
// A SQL decimal is the float nearest to it, which identifies up to 15 significant digits.
#include <algorithm>
#include <array>
#include <cmath>
#include <cstdint>
#include <optional>

namespace varpulis::data {

inline constexpr std::int64_t decimal_digits_max = 15;
inline constexpr double decimal_unscaled_end = 1e15;

[[nodiscard]] inline double decimal_factor(std::int64_t scale) {
  static constexpr std::array exact{1e0, 1e1, 1e2,  1e3,  1e4,  1e5,  1e6,  1e7,
                                    1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15};
  return scale <= decimal_digits_max ? exact[static_cast<std::size_t>(scale)]
                                     : std::pow(10.0, static_cast<double>(std::min<std::int64_t>(scale, 308)));
}

/// Halves, such as the float nearest to 1.005, are rounded away from zero. `factor` is a power of ten.
[[nodiscard]] inline double rounded_decimal(double x, double factor) {
  const double size = std::fabs(x), scaled = size * factor;
  if (!(scaled < 0x1p52)) return x;
  const auto below = static_cast<double>(static_cast<std::int64_t>(scaled));
  const double half = (below + 0.5) / factor;
  const bool is_up = size >= half && size != below / factor;
  return std::copysign((is_up ? below + 1 : below) / factor, x) + 0.0;
}

/// The fewest digits after the point with which a decimal gives `x`. None if it needs more than 15 digits.
[[nodiscard]] inline std::optional<std::int64_t> decimal_scale_of(double x) {
  constexpr std::int64_t scale_max = 22;  // greater powers of ten are not exact
  for (std::int64_t scale = 0; scale <= scale_max; ++scale) {
    const double factor = decimal_factor(scale), unscaled = std::round(x * factor);
    if (!(std::fabs(unscaled) < decimal_unscaled_end)) break;
    if (unscaled / factor == x) return scale;
  }
  return std::nullopt;
}

}  // namespace varpulis::data
