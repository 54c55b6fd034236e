#include "formats/shared/schema/logical_types.h"

#include <chrono>
#include <cmath>

#include <fmt/format.h>

#include "base/base64.h"
#include "codec/annotation.h"
#include "data/text.h"
#include "data/typed_text.h"
#include "formats/shared/types/logical_values.h"

namespace varpulis::schema {
namespace {

/// number = number * factor + addend, big-endian and modulo its size.
void multiply_add(std::string& number, unsigned factor, unsigned addend) {
  for (std::size_t i = number.size(); i-- > 0; addend >>= 8U) {
    addend += static_cast<unsigned char>(number[i]) * factor;
    number[i] = static_cast<char>(addend);
  }
}

void negate_bytes(std::string& number) {
  for (char& byte : number) byte = static_cast<char>(~byte);
  multiply_add(number, 1, 1);
}

bool has_sign_bit(char byte) { return static_cast<unsigned char>(byte) >= 0x80; }

}  // namespace

void set_time(Cell& cell, std::int64_t count, std::int64_t unit_ns, std::int64_t extra_ns) {
  std::int64_t ns = 0;
  if (!__builtin_mul_overflow(count, unit_ns, &ns) && !__builtin_add_overflow(ns, extra_ns, &ns))
    return cell.set(Cell::Kind::time, static_cast<std::uint64_t>(ns));
  // Databases use 9999-12-31 for "never", which nanoseconds cannot hold.
  constexpr std::int64_t day_min = -719'528, day_max = 2'932'896;
  const std::int64_t per_day = ns_per_day / unit_ns, day = floor_divide(count, per_day);
  if (day < day_min || day > day_max) return cell.set_integer(count);
  const std::chrono::year_month_day date{std::chrono::sys_days(std::chrono::days(day))};
  const std::string clock = format_time({floor_remainder(count, per_day) * unit_ns + extra_ns});
  cell.set_value(data::Value::text(fmt::format("{:04}-{:02}-{:02}{}", static_cast<int>(date.year()),
                                               static_cast<unsigned>(date.month()), static_cast<unsigned>(date.day()),
                                               clock.substr(clock.find('T')))));
}

data::Value decimal_value(std::string_view unscaled, std::int64_t scale, Cursor& from) {
  codec::DecimalValue decimal = codec::decimal_of(std::string(unscaled.rbegin(), unscaled.rend()), scale);
  if (from.target == Target::identity) {
    const data::Value& number = data::for_calculation(decimal.value);
    return scale == 0 ? number : data::Value::real(number.as_double());
  }
  if (!decimal.is_rounded) return std::move(decimal.value);
  ++from.decimals_rounded;
  if (from.target == Target::columns) return std::move(decimal.value);
  return codec::Annotation{data::Value::text(codec::Annotation::rounded), decimal.value}.as_map();
}

std::optional<std::string> decimal_bytes(const data::Value& number, std::size_t scale, std::size_t precision) {
  const std::optional<double> nearest = double_in(number);
  if (!nearest || !std::isfinite(*nearest)) return std::nullopt;
  std::string digits = number.kind() == data::Kind::real ? fmt::format("{}", *nearest) : data::display(number);
  // Padding the shortest form keeps 0.1 exact at any scale.
  const std::size_t point = digits.find('.'), decimals = point == std::string::npos ? 0 : digits.size() - point - 1;
  if (decimals <= scale && digits.find('e') == std::string::npos) digits.append(scale - decimals, '0');
  else digits = fmt::format("{:.{}f}", number.as_real(), scale);
  std::erase(digits, '.');
  digits.erase(0, digits.find_first_not_of("-0"));
  if (digits.size() > precision) return std::nullopt;
  std::string bytes(digits.size() / 2 + 2, '\0');
  for (const char digit : digits) multiply_add(bytes, 10, static_cast<unsigned>(digit - '0'));
  if (*nearest < 0) negate_bytes(bytes);
  while (bytes.size() > 1 && bytes[0] == (has_sign_bit(bytes[1]) ? '\xff' : '\0')) bytes.erase(0, 1);
  return bytes;
}

std::optional<EventTime> time_in(const data::Value& value) {
  if (value.kind() == data::Kind::timestamp) return value.as_time();
  return value.kind() == data::Kind::text ? parse_time(value.as_text()) : std::nullopt;
}

std::optional<std::int64_t> integer_in(const data::Value& value, std::int64_t min, std::int64_t max) {
  const data::Kind kind = value.kind();
  std::int64_t number = value.as_integer();
  if (kind == data::Kind::real && std::abs(value.as_real()) < 0x1p63 && std::trunc(value.as_real()) == value.as_real())
    number = static_cast<std::int64_t>(value.as_real());
  else if (kind != data::Kind::integer && kind != data::Kind::timestamp && kind != data::Kind::duration)
    return std::nullopt;
  return number >= min && number <= max ? std::optional(number) : std::nullopt;
}

std::optional<double> double_in(const data::Value& value) {
  if (!value.is_number() && !data::is_wide_integer(value)) return std::nullopt;
  return data::for_calculation(value).as_double();
}

std::optional<float> float_in(const data::Value& value) {
  const std::optional<double> number = double_in(value);
  if (!number || (std::isfinite(*number) && std::abs(*number) >= 0x1.ffffffp127)) return std::nullopt;
  return static_cast<float>(*number);
}

std::optional<std::string> string_in(const data::Value& value) {
  if (value.kind() == data::Kind::timestamp) return format_time(value.as_time());
  return value.kind() == data::Kind::text ? std::optional(std::string(value.as_text())) : std::nullopt;
}

std::optional<std::string> bytes_in(const data::Value& value) {
  if (value.kind() != data::Kind::text) return std::nullopt;
  return from_base64(value.as_text(), {.strictness = Base64Form::Strictness::exact});
}

}  // namespace varpulis::schema
