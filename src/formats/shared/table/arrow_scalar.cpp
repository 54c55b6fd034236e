#include "formats/shared/table/arrow_scalar.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <cmath>

#include "codec/number.h"
#include "formats/shared/table/random_access_file.h"

namespace varpulis::codec {
namespace {

double half_float(std::uint16_t bits) {
  const int exponent = (bits >> 10) & 0x1f, fraction = bits & 0x3ff;
  double value = exponent == 0 ? std::ldexp(fraction, -24) : std::ldexp(fraction + 1024, exponent - 25);
  if (exponent == 0x1f) value = fraction == 0 ? HUGE_VAL : std::nan("");
  return bits >= 0x8000 ? -value : value;
}

/// The digits of a little-endian two's complement integer.
std::string wide_integer_digits(std::string_view bytes, bool is_negative) {
  std::vector<std::uint32_t> limbs(bytes.size() / 4);  // the most significant first
  std::uint64_t carry = is_negative ? 1 : 0;
  for (std::size_t i = 0; i < limbs.size(); ++i, carry >>= 32U) {
    carry += load_element<std::uint32_t>(bytes.data(), i) ^ (is_negative ? ~0U : 0U);
    limbs[limbs.size() - 1 - i] = static_cast<std::uint32_t>(carry);
  }
  std::string digits;
  do {
    std::uint64_t rest = 0;
    for (std::uint32_t& limb : limbs) {
      rest = rest << 32U | limb;
      limb = static_cast<std::uint32_t>(rest / 10);
      rest %= 10;
    }
    digits += static_cast<char>('0' + rest);
  } while (std::ranges::max(limbs) > 0);
  if (is_negative) digits += '-';
  return {digits.rbegin(), digits.rend()};
}

data::Value arrow_decimal(std::string_view bytes, int scale) {
  constexpr std::int64_t exact_max = std::int64_t{1} << 53;
  constexpr int exact_scale_max = 22;
  const std::int64_t low = load_integer(bytes.data(), std::min<std::size_t>(bytes.size(), 8), 0);
  const bool fits = bytes.find_first_not_of(low < 0 ? '\xff' : '\0', 8) == std::string_view::npos;
  if (fits && scale == 0) return data::Value::integer(low);
  if (fits && low > -exact_max && low < exact_max && scale > 0 && scale <= exact_scale_max) {
    double divisor = 1;
    for (int i = 0; i < scale; ++i) divisor *= 10;
    return data::Value::real(static_cast<double>(low) / divisor);  // both are exact, so this rounds once
  }
  const std::string digits = wide_integer_digits(bytes, static_cast<unsigned char>(bytes.back()) >= 0x80);
  return data::Value::real(loose_number(fmt::format("{}.0e{}", digits, -scale))->as_real());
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
      if (value > INT64_MAX) return data::Value::real(static_cast<double>(value));
      return data::Value::integer(static_cast<std::int64_t>(value));
    }
    case ArrowType::real:
      if (field.width == 2) return data::Value::real(half_float(load_element<std::uint16_t>(bytes)));
      return data::Value::real(field.width == 4 ? double{load_element<float>(bytes)} : load_element<double>(bytes));
    case ArrowType::decimal: return arrow_decimal({bytes, field.width}, field.scale);
    case ArrowType::interval: return arrow_interval(bytes, field.width);
    default: return arrow_temporal(field, load_integer(bytes, field.width, 0));
  }
}

}  // namespace varpulis::codec
