#pragma once
// The values of types that the language lacks. Formats share these, so that a rule gives the same result on each.
#include <string_view>

#include "data/value.h"

namespace varpulis::codec {

/// The double nearest to the shortest decimal that identifies `number`, so that a stored 0.7 equals the literal 0.7.
/// It is strictly monotonic, and converts back to `number`.
[[nodiscard]] double widen_float(float number);

/// An int, or else a wide integer (data/typed_text.h).
[[nodiscard]] data::Value unsigned_value(std::uint64_t number);

/// For formats whose timestamps are documented as strings: a typed text in RFC 3339.
[[nodiscard]] data::Value time_as_text(EventTime time);

/// For formats whose bytes are documented as Base64. If they resemble a JSON document, parse_json() can read the result.
[[nodiscard]] data::Value bytes_as_base64(std::string_view bytes);

struct DecimalValue {
  data::Value value;
  bool is_rounded = false;  // the float does not print as the decimal
};
/// `unscaled` × 10^-scale, where `unscaled` is two's complement of any width, with the least significant byte first.
/// Scale 0 gives an int or a wide integer. So does a whole number from 2^53 in magnitude, where floats begin to merge
/// neighbors. Any other number is the nearest float.
[[nodiscard]] DecimalValue decimal_of(std::string_view unscaled, std::int64_t scale);
/// Such a whole number from its text, as in `9007199254740993.00`. Missing: the text is something else.
[[nodiscard]] data::Value large_whole_decimal(std::string_view text);

}  // namespace varpulis::codec
