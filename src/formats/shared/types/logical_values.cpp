#include "formats/shared/types/logical_values.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <utility>

#include <fmt/format.h>

#include "base/base64.h"
#include "codec/number.h"
#include "codec/utf8.h"
#include "data/typed_text.h"

namespace varpulis::codec {
namespace {

constexpr int exact_power_max = 22;  // of ten, in a double

data::Value wide_integer(std::string_view digits) {
  return data::typed_text(digits, data::Value::real(nearest_double(digits)));
}

/// `digits` may have a minus sign, but no leading zeros. Missing: below 2^53, where floats hold every whole number.
data::Value large_integer(std::string_view digits) {
  constexpr std::int64_t large_min = std::int64_t{1} << 53U;
  std::int64_t number = 0;
  if (std::from_chars(digits.data(), digits.data() + digits.size(), number).ec != std::errc())
    return wide_integer(digits);
  return number >= large_min || number <= -large_min ? data::Value::integer(number) : data::Value();
}

/// `digits` × 10^-scale, if that is a large_integer().
data::Value large_scaled_integer(std::string digits, std::int64_t scale) {
  const std::size_t last = digits.find_last_not_of('0');
  if (last == std::string::npos || std::cmp_less(digits.size() - 1 - last, scale)) return {};
  digits.resize(static_cast<std::size_t>(std::ssize(digits) - scale), '0');
  return large_integer(digits);
}

std::string twos_complement_digits(std::string_view bytes, bool is_negative) {
  std::vector<std::uint32_t> limbs((bytes.size() + 3) / 4, is_negative ? UINT32_MAX : 0);
  std::memcpy(limbs.data(), bytes.data(), bytes.size());
  bool carry = true;
  for (std::size_t i = 0; is_negative && i < limbs.size(); ++i) {
    limbs[i] = ~limbs[i] + (carry ? 1U : 0U);
    carry = carry && limbs[i] == 0;
  }
  std::string digits;
  do {
    std::uint64_t rest = 0;
    for (std::size_t i = limbs.size(); i-- > 0; rest %= 10) {
      rest = rest << 32U | limbs[i];
      limbs[i] = static_cast<std::uint32_t>(rest / 10);
    }
    digits += static_cast<char>('0' + rest);
  } while (std::ranges::max(limbs) > 0);
  if (is_negative) digits += '-';
  return {digits.rbegin(), digits.rend()};
}

std::string significant_digits(std::string_view number) {
  std::string digits(number.substr(0, number.find('e')));
  std::erase(digits, '.');
  digits.erase(0, digits.find_first_not_of("-0"));
  digits.erase(digits.find_last_not_of('0') + 1);
  return digits;
}

[[gnu::noinline]] double widen_through_text(float number) {
  const auto exact = static_cast<double>(number);
  if (exact == 0 || !std::isfinite(exact)) return exact;
  const double shortest = nearest_double(fmt::format("{}", number));
  return static_cast<float>(shortest) == number ? shortest : exact;  // rounding twice misses 7.038531e-26
}

}  // namespace

double widen_float(float number) {
  const auto bits = std::bit_cast<std::uint32_t>(number);
  const int exponent = static_cast<int>(bits >> 23U & 0xffU) - 127;
  // Steps of this many decimals are wider than those between floats, and the next ones are narrower.
  const int decimals = (23 - exponent) * 3 / 10;
  constexpr int decimals_max = 12;  // up to here the products are exact
  if (exponent > 23 || decimals >= decimals_max) return widen_through_text(number);
  const auto rounded = [exact = static_cast<double>(number)](double power) {
    constexpr double rounder = 0x1.8p52;
    return (exact * power + rounder - rounder) / power;
  };
  const auto identifies = [bits](double each) {
    return std::bit_cast<std::uint32_t>(static_cast<float>(each)) == bits;
  };
  // The choice is unpredictable, so it selects an index instead of a branch.
  const int shortest = decimals + (identifies(rounded(detail::powers_of_ten[decimals])) ? 0 : 1);
  const double candidate = rounded(detail::powers_of_ten[shortest]);
  return identifies(candidate) ? candidate : widen_through_text(number);
}

data::Value unsigned_value(std::uint64_t number) {
  if (number > INT64_MAX) return wide_integer(std::to_string(number));
  return data::Value::integer(static_cast<std::int64_t>(number));
}

data::Value time_as_text(EventTime time) { return data::typed_text(format_time(time), data::Value::timestamp(time)); }

data::Value bytes_as_base64(std::string_view bytes) {
  const std::size_t first = bytes.find_first_not_of(" \t\r\n");
  const bool is_document = first < bytes.size() && (bytes[first] == '{' || bytes[first] == '[') && is_utf8(bytes);
  const std::string text = to_base64(bytes);
  return is_document ? data::typed_text(text, data::Value::text(bytes)) : data::Value::text(text);
}

DecimalValue decimal_of(std::string_view unscaled, std::int64_t scale) {
  constexpr std::int64_t round_trip_max = 1'000'000'000'000'000;  // a double holds any 15 digits
  if (unscaled.empty()) return decimal_of({"\0", 1}, scale);
  const bool is_negative = static_cast<unsigned char>(unscaled.back()) >= 0x80;
  std::int64_t low = is_negative ? -1 : 0;
  std::memcpy(&low, unscaled.data(), std::min(unscaled.size(), sizeof low));
  const bool fits = (low < 0) == is_negative &&
                    unscaled.find_first_not_of(is_negative ? '\xff' : '\0', sizeof low) == std::string_view::npos;
  if (fits && scale == 0) return {data::Value::integer(low)};
  // Both operands are exact, so the division rounds once.
  if (fits && low > -round_trip_max && low < round_trip_max && scale > 0 && scale <= exact_power_max)
    return {data::Value::real(static_cast<double>(low) / detail::powers_of_ten[scale])};
  const std::string digits = twos_complement_digits(unscaled, is_negative);
  if (scale == 0) return {wide_integer(digits)};
  const double nearest = nearest_double(fmt::format("{}e{}", digits, -scale));
  if (std::abs(nearest) >= 0x1p53 && std::isfinite(nearest)) {
    if (data::Value whole = large_scaled_integer(digits, scale); !whole.is_missing()) return {std::move(whole)};
  }
  return {data::Value::real(nearest), significant_digits(fmt::format("{}", nearest)) != significant_digits(digits)};
}

data::Value large_whole_decimal(std::string_view text) {
  const std::string_view whole = text.substr(0, text.find('.')), digits = whole.substr(whole.starts_with('-') ? 1 : 0);
  if (digits.empty() || digits.starts_with('0') || !std::ranges::all_of(digits, is_digit)) return {};
  return text.find_first_not_of('0', whole.size() + 1) == std::string_view::npos ? large_integer(whole) : data::Value();
}

}  // namespace varpulis::codec
