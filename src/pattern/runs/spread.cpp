#include "pattern/runs/spread.h"

#include <cmath>

namespace varpulis::pattern {
namespace {

using Wide = Spread::Wide;
__extension__ using Double = unsigned __int128;

// With fewer than 2^32 numbers below 2^46, n * squares and sum^2 stay below 2^316.
constexpr int fraction_bits = 80, whole_bits = 46, word_bits = 64;

Wide plus(const Wide& a, const Wide& b) {
  Wide sum{};
  Double carry = 0;
  for (std::size_t i = 0; i < sum.size(); ++i, carry >>= word_bits) {
    carry += Double{a[i]} + b[i];
    sum[i] = static_cast<std::uint64_t>(carry);
  }
  return sum;
}

Wide minus(const Wide& a, Wide b) {
  for (std::uint64_t& word : b) word = ~word;
  return plus(plus(a, b), {1});
}

Wide times(const Wide& a, const Wide& b) {
  Wide product{};
  for (std::size_t i = 0; i < a.size(); ++i) {
    Double carry = 0;
    for (std::size_t j = 0; a[i] != 0 && i + j < b.size(); ++j, carry >>= word_bits) {
      carry += Double{a[i]} * b[j] + product[i + j];
      product[i + j] = static_cast<std::uint64_t>(carry);
    }
  }
  return product;
}

double to_double(const Wide& number) {
  std::size_t top = number.size() - 1;
  while (top > 1 && number[top] == 0) --top;
  const Double leading = Double{number[top]} << word_bits | number[top - 1];
  return std::ldexp(static_cast<double>(leading), static_cast<int>(top - 1) * word_bits);
}

}  // namespace

void Spread::add(const data::Value& value) {
  if (value.is_absent()) return;
  const double scaled = value.is_number() ? std::ldexp(std::fabs(value.as_double()), fraction_bits) : NAN;
  if (!(scaled < std::ldexp(1.0, fraction_bits + whole_bits)) || scaled != std::floor(scaled)) {
    ++others_;
    return;
  }
  const auto bits = static_cast<Double>(scaled);
  const Wide magnitude{static_cast<std::uint64_t>(bits), static_cast<std::uint64_t>(bits >> word_bits)};
  sum_ = value.as_double() < 0 ? minus(sum_, magnitude) : plus(sum_, magnitude);
  squares_ = plus(squares_, times(magnitude, magnitude));
  ++numbers_;
}

Spread Spread::operator-(const Spread& prefix) const {
  Spread rest;
  rest.sum_ = minus(sum_, prefix.sum_);
  rest.squares_ = minus(squares_, prefix.squares_);
  rest.numbers_ = numbers_ - prefix.numbers_;
  rest.others_ = others_ - prefix.others_;
  return rest;
}

data::Value Spread::result(SequenceValue::Moment moment) const {
  if (others_ > 0 || numbers_ <= few) return {};
  const Wide deviations = minus(times({numbers_}, squares_), times(sum_, sum_));
  const double count = numbers_;
  const double variance = std::ldexp(to_double(deviations), -2 * fraction_bits) / (count * (count - 1));
  return data::Value::real(moment == SequenceValue::Moment::variance ? variance : std::sqrt(variance));
}

}  // namespace varpulis::pattern
