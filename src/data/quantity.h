#pragma once
// Which values count for aggregates of numbers, and of what kind the result is: one rule for windows, lists, steps of patterns and trends.
#include <cstdint>

#include "data/value.h"

namespace varpulis::data {

/// What a value is to an aggregate of numbers. Amounts are numbers; NaN is `other`.
enum class Quantity : std::uint8_t { other, number, duration, text };
[[nodiscard]] Quantity quantity_of(const Value& value);

/// The nanoseconds of a duration: an int, or a float where they do not fit one.
[[nodiscard]] Value nanoseconds_of(const Value& duration);
/// The nearest duration; null where there is none.
[[nodiscard]] Value duration_near(double ns);

/// Every int up to this magnitude is a float too.
inline constexpr std::int64_t exact_integer_max = std::int64_t{1} << 53U;
[[nodiscard]] constexpr bool is_small_integer(std::int64_t value) {
  return value >= -exact_integer_max && value <= exact_integer_max;
}
/// A number as `sum`, `min` and `max` return it: a float, unless it is an int that no float holds.
[[nodiscard]] Value real_unless_rounded(const Value& number);

/// Follows the values of one list. Of numbers and durations those of the first one's kind count.
class Quantities {
 public:
  /// The number to calculate with, NaN included; null for a value that does not count.
  [[nodiscard]] Value take(const Value& value);
  /// `number`, `duration`, `text` where there are texts and neither of these, else `other`.
  [[nodiscard]] Quantity kind() const { return kind_; }
  /// The aggregate from what was computed of the numbers: a duration of durations, null of texts.
  [[nodiscard]] Value result(Value computed) const { return result(kind_, std::move(computed)); }
  [[nodiscard]] static Value result(Quantity kind, Value computed);

  Quantities() = default;
  explicit Quantities(Quantity kind) : kind_(kind) {}

 private:
  Quantity kind_ = Quantity::other;
};

}  // namespace varpulis::data
