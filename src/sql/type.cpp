#include "sql/type.h"

#include <algorithm>

namespace varpulis::sql {

Type Type::decimal(std::int64_t scale, bool is_open) {
  // With more digits after the point, ordinary values exceed the 15 digits of a float, and rounding has no effect.
  constexpr std::int64_t rounded_scale_max = 9;
  return {.kind = Kind::number,
          .form = is_open || scale > rounded_scale_max ? Form::open_decimal : Form::decimal,
          .scale = static_cast<std::uint8_t>(std::clamp<std::int64_t>(scale, 0, decimal_scale_max))};
}

Type common_type(Type a, Type b) {
  if (a == b) return a;
  const std::uint8_t scale = std::max(a.scale, b.scale);
  const bool has_known_scale = a.has_known_scale() && b.has_known_scale();
  const auto may_be_number = [](Type type) { return type.kind == Type::Kind::number || type == Type::unknown; };
  if ((a.is_decimal() || b.is_decimal()) && may_be_number(a) && may_be_number(b))
    return Type::decimal(scale, !has_known_scale);
  if (has_known_scale) return {.kind = Type::Kind::number, .form = Type::Form::exact, .scale = scale};
  return a.kind == b.kind ? Type{.kind = a.kind} : Type::unknown;
}

}  // namespace varpulis::sql
