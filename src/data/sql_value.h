#pragma once
// Values as SQL sees them. Durations are unsigned, so a negative interval is an amount of nanoseconds.
#include <compare>
#include <optional>

#include "data/amount.h"

namespace varpulis::data {

[[nodiscard]] Value interval(std::int64_t ns);
[[nodiscard]] bool is_negative_interval(const Value& value);
/// None: it is no interval, or exceeds 63 bits.
[[nodiscard]] std::optional<std::int64_t> interval_ns(const Value& value);

/// Unordered if SQL cannot compare the types. False precedes true, and NaN follows all other numbers.
[[nodiscard]] std::partial_ordering sql_order(const Value& a, const Value& b);

}  // namespace varpulis::data
