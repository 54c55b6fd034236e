#pragma once
#include <array>
#include <cstdint>

#include "data/value.h"
#include "pattern/program.h"

namespace varpulis::pattern {

/// The sums from which the variance of numbers follows, in fixed point and therefore exact: the difference of two
/// prefixes is the same whatever came before. It takes numbers up to 7e13 whose last bit is worth at least 2^-80, which
/// includes all floats from 4e-9 on.
class Spread {
 public:
  void add(const data::Value& value);
  /// Without a prefix of its values.
  [[nodiscard]] Spread operator-(const Spread& prefix) const;
  /// Missing if the aggregate function has to compute it: there are few numbers, or a value that it does not take.
  [[nodiscard]] data::Value result(SequenceValue::Moment moment) const;

  /// Up to this many numbers, the aggregate function is as fast, and keeps the last digit of its results.
  static constexpr std::uint32_t few = 16;
  using Wide = std::array<std::uint64_t, 5>;  // modulo 2^320, lowest word first

 private:
  Wide sum_{}, squares_{};
  std::uint32_t numbers_ = 0, others_ = 0;
};

}  // namespace varpulis::pattern
