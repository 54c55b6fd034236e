#pragma once
// The values of numeric types that the language lacks. Formats share these, so that a rule gives the same result on each.
#include <string_view>

#include "data/value.h"

namespace varpulis::codec {

/// The double nearest to the shortest decimal that identifies `number`, so that a stored 0.7 equals the literal 0.7.
/// It is strictly monotonic, and converts back to `number`.
[[nodiscard]] double widen_float(float number);

/// An int, or else a wide integer (data/typed_text.h).
[[nodiscard]] data::Value unsigned_value(std::uint64_t number);

struct DecimalValue {
  data::Value value;
  bool is_rounded = false;  // the float does not print as the decimal
};
/// `unscaled` × 10^-scale, where `unscaled` is two's complement of any width, with the least significant byte first.
/// Scale 0 gives an int or a wide integer, and other scales the nearest float.
[[nodiscard]] DecimalValue decimal_of(std::string_view unscaled, std::int64_t scale);

}  // namespace varpulis::codec
