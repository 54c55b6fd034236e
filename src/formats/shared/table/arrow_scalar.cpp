#include "formats/shared/table/arrow_scalar.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <cmath>

#include "formats/shared/table/random_access_file.h"
#include "formats/shared/types/logical_values.h"

namespace varpulis::codec {
namespace {

double half_float(std::uint16_t bits) {
  const int exponent = (bits >> 10) & 0x1f, fraction = bits & 0x3ff;
  double value = exponent == 0 ? std::ldexp(fraction, -24) : std::ldexp(fraction + 1024, exponent - 25);
  if (exponent == 0x1f) value = fraction == 0 ? HUGE_VAL : std::nan("");
  return bits >= 0x8000 ? -value : value;
}

data::Value arrow_date(std::int64_t days) {
  constexpr std::int64_t year_0 = -719'528, year_10000 = 2'932'897;
  if (days < year_0 || days >= year_10000) return {};
  const std::chrono::year_month_day date{std::chrono::sys_days(std::chrono::days(days))};
  return data::Value::text(
      fmt::format("{:04}-{:02}-{:02}", int{date.year()}, unsigned{date.month()}, unsigned{date.day()}));
}

data::Value arrow_temporal(const ArrowField& field, std::int64_t count) {
  if (field.type == ArrowType::date) return arrow_date(count / (ns_per_day / field.unit_ns));
  std::int64_t ns = 0;
  if (__builtin_mul_overflow(count, field.unit_ns, &ns) || ns == EventTime::min().ns) return {};
  if (field.type == ArrowType::timestamp) return data::Value::timestamp({ns});
  if (field.type == ArrowType::duration)
    return ns < 0 ? data::Value::integer(ns) : data::Value::duration(static_cast<std::uint64_t>(ns));
  if (ns < 0 || ns >= ns_per_day) return {};
  std::string text = format_time({ns});
  text.pop_back();
  return data::Value::text(text.substr(text.find('T') + 1));
}

data::Value arrow_interval(const char* bytes, std::size_t width) {
  const auto part = [bytes](std::size_t index) { return load_integer(bytes, 4, index); };
  std::array<std::int64_t, 3> parts = {part(0), 0, 0};
  if (width == 8) parts = {0, part(0), part(1) * ns_per_ms};
  if (width == 16) parts = {part(0), part(1), load_integer(bytes, 8, 1)};
  data::Map map;
  map.set("months", data::Value::integer(parts[0]));
  map.set("days", data::Value::integer(parts[1]));
  map.set("nanoseconds", data::Value::integer(parts[2]));
  return data::Value::map(std::move(map));
}

}  // namespace

data::Value arrow_scalar(const ArrowField& field, const void* values, std::size_t index) {
  const char* const bytes = static_cast<const char*>(values) + index * field.width;
  switch (field.type) {
    case ArrowType::signed_integer: return data::Value::integer(load_integer(bytes, field.width, 0));
    case ArrowType::unsigned_integer: {
      std::uint64_t value = 0;
      std::memcpy(&value, bytes, field.width);
      return unsigned_value(value);
    }
    case ArrowType::real:
      if (field.width == 2) return data::Value::real(half_float(load_element<std::uint16_t>(bytes)));
      return data::Value::real(field.width == 4 ? widen_float(load_element<float>(bytes))
                                                : load_element<double>(bytes));
    case ArrowType::decimal: return decimal_of({bytes, field.width}, field.scale).value;
    case ArrowType::interval: return arrow_interval(bytes, field.width);
    default: return arrow_temporal(field, load_integer(bytes, field.width, 0));
  }
}

data::Value marked_duration(const ArrowField& field, const data::Value& count) {
  return count.is_absent() ? count : arrow_temporal(field.as_duration.front(), count.as_integer());
}

}  // namespace varpulis::codec
