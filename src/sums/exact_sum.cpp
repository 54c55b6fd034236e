#include "sums/exact_sum.h"

#include <bit>
#include <cstring>
#include <limits>
#include <span>

#include "data/quantity.h"

namespace varpulis::sums {
namespace {

constexpr double nan = std::numeric_limits<double>::quiet_NaN();

/// The sum of a few finite doubles, rounded once. Zero parts are fine.
double rounded_sum(std::span<const double> parts) {
  WideSum sum;
  for (const double part : parts) sum.add(part);
  return sum.total();
}

/// Several sums side by side, which are added in the end: exact sums do not depend on the order. Doubles and Bits are
/// vectors of one length.
template <typename Doubles, typename Bits>
[[gnu::always_inline]] inline bool accumulate_side_by_side(double& high, double& low, const double* numbers,
                                                           std::size_t count) {
  constexpr std::size_t lanes = sizeof(Doubles) / sizeof(double);
  Doubles highs = {high}, lows = {low};
  Bits any_lost = {};
  const std::size_t whole = count / lanes * lanes;
  for (std::size_t i = 0; i < whole; i += lanes) {
    Doubles x;
    std::memcpy(&x, numbers + i, sizeof x);
    // two_sum(), twice.
    const Doubles next_highs = highs + x, high_shadow = next_highs - highs;
    const Doubles error = (highs - (next_highs - high_shadow)) + (x - high_shadow);
    const Doubles next_lows = lows + error, low_shadow = next_lows - lows;
    any_lost |= (lows - (next_lows - low_shadow)) + (error - low_shadow) != Doubles{};  // also for NaN
    highs = next_highs;
    lows = next_lows;
  }
  double next_high = highs[0], next_low = lows[0];
  bool is_exact = any_lost[0] == 0;
  for (std::size_t lane = 1; lane < lanes; ++lane) {
    double lost = 0;
    two_sum(next_low, lows[lane], next_low, lost);
    is_exact = is_exact && any_lost[lane] == 0 && lost == 0 && ExactSum::accumulate(next_high, next_low, highs[lane]);
  }
  for (std::size_t i = whole; i < count; ++i)
    is_exact = is_exact && ExactSum::accumulate(next_high, next_low, numbers[i]);
  if (!is_exact) return false;
  high = next_high;
  low = next_low;
  return true;
}

#if defined(__x86_64__) && defined(__GNUC__)
[[gnu::target("avx2")]] bool accumulate_by_avx2(double& high, double& low, const double* numbers, std::size_t count) {
  using Four [[gnu::vector_size(32)]] = double;
  using FourMasks [[gnu::vector_size(32)]] = std::int64_t;
  return accumulate_side_by_side<Four, FourMasks>(high, low, numbers, count);
}
#endif

}  // namespace

bool ExactSum::accumulate(double& high, double& low, const double* numbers, std::size_t count) {
#if defined(__x86_64__) && defined(__GNUC__)
  constexpr std::size_t for_four_min = 32;  // fewer do not pay for adding four sums up
  if (count >= for_four_min && __builtin_cpu_supports("avx2") != 0)
    return accumulate_by_avx2(high, low, numbers, count);
#endif
  using Pair [[gnu::vector_size(16)]] = double;
  using PairMasks [[gnu::vector_size(16)]] = std::int64_t;
  return accumulate_side_by_side<Pair, PairMasks>(high, low, numbers, count);
}

namespace {

/// What two_sum() of numbers loses whose rounded sum is known.
double lost_in(double sum, double x, double high) {
  const double shadow = high - sum;
  return (sum - (high - shadow)) + (x - shadow);
}

/// ExactSum::slide() of all pairs together; false, and nothing but `totals` changed, where it does not do for one of them. Each pair costs the sum one
/// addition that waits for the one before; all else is done for several pairs at once.
bool slide_together(double& high, double& low, const double* joining, const double* leaving, std::size_t count, double* totals) {
  constexpr std::size_t count_max = 64;
  double difference[count_max], rest[count_max], highs[count_max + 1], lows[count_max + 1];
  for (std::size_t i = 0; i < count; ++i) two_sum(joining[i], -leaving[i], difference[i], rest[i]);
  highs[0] = high;
  for (std::size_t i = 0; i < count; ++i) highs[i + 1] = highs[i] + difference[i];
  std::uint64_t lost = 0;  // the bits of all that is, but for signs: compilers take several at once for that
  const auto note = [&lost](double error) { lost |= std::bit_cast<std::uint64_t>(error) << 1U; };
  for (std::size_t i = 0; i < count; ++i) {
    double error = 0;
    two_sum(lost_in(highs[i], difference[i], highs[i + 1]), rest[i], rest[i], error);
    note(error);
  }
  lows[0] = low;
  for (std::size_t i = 0; i < count; ++i) lows[i + 1] = lows[i] + rest[i];
  for (std::size_t i = 0; i < count; ++i) {
    note(lost_in(lows[i], rest[i], lows[i + 1]));
    totals[i] = highs[i + 1] + lows[i + 1];
  }
  if (lost != 0) return false;
  high = highs[count];
  low = lows[count];
  return true;
}

}  // namespace

std::size_t ExactSum::slide(double& high, double& low, const double* joining, const double* leaving, std::size_t count, double* totals) {
  constexpr std::size_t together = 64, together_min = 4;
  double own_high = high, own_low = low;
  std::size_t i = 0;
  while (count - i >= together_min) {
    const std::size_t some = std::min(together, count - i);
    if (!slide_together(own_high, own_low, joining + i, leaving + i, some, totals + i)) break;
    i += some;
  }
  for (; i < count; ++i) {
    double next_high = own_high, next_low = own_low;
    if (!accumulate(next_high, next_low, joining[i]) || !accumulate(next_high, next_low, -leaving[i])) break;
    own_high = next_high;
    own_low = next_low;
    totals[i] = own_high + own_low;
  }
  high = own_high;
  low = own_low;
  return i;
}

void ExactSum::add_unusual(double x) {
  if (std::isnan(x)) return;
  ++count;
  if (std::isinf(x)) ++infinities[x < 0 ? 1 : 0];
  else add_finite(x);
}

void ExactSum::remove_unusual(double x) {
  if (std::isnan(x)) return;
  --count;
  if (std::isinf(x)) {
    --infinities[x < 0 ? 1 : 0];
    return;
  }
  add_finite(-x);
  // Large numbers that leave take the reason for the wide sum along, most of the time.
  if (wide != nullptr && count % 32 == 0) narrow();
}

void ExactSum::add_finite(double x) {
  if (wide == nullptr) {
    if (add_to_three(x)) return;
    // Long runs of additions make the three overlap: once they are apart again there may be room.
    double upper = 0, middle = 0, lower = 0, lost = 0;
    two_sum(low, rest, middle, lower);
    two_sum(high, middle, upper, middle);
    two_sum(middle, lower, middle, lower);
    if (std::isfinite(upper)) {
      high = upper;
      low = middle;
      rest = lower;
      two_sum(high, low, upper, lost);
      high = upper;
      low = lost;
    }
    if (add_to_three(x)) return;
    widen();
  }
  wide->add(x);
}

bool ExactSum::add_to_three(double x) {
  double next_high = 0, next_low = 0, next_rest = 0, error = 0, lost = 0;
  two_sum(high, x, next_high, error);
  two_sum(low, error, next_low, error);
  two_sum(rest, error, next_rest, lost);
  if (lost != 0) return false;  // also for NaN, which overflow leaves
  high = next_high;
  low = next_low;
  rest = next_rest;
  return true;
}

void ExactSum::widen() {
  wide = new WideSum;
  for (const double part : {high, low, rest}) wide->add(part);
  high = low = rest = nan;
}

void ExactSum::narrow() {
  WideSum remainder = *wide;
  double parts[3] = {0, 0, 0};
  for (double& part : parts) {
    part = remainder.total();
    if (!std::isfinite(part)) return;
    remainder.add(-part);
  }
  if (!remainder.is_zero()) return;
  delete wide;
  wide = nullptr;
  high = parts[0];
  low = parts[1];
  rest = parts[2];
}

double ExactSum::total_unusual() const {
  constexpr double infinity = std::numeric_limits<double>::infinity();
  if (infinities[0] != 0 || infinities[1] != 0) return infinities[0] == 0 ? -infinity : infinities[1] == 0 ? infinity : nan;
  if (wide == nullptr && high == 0 && low == 0 && rest == 0) return static_cast<double>(integers);
  // Ints in parts of 43 bits, which doubles hold.
  const auto lower = static_cast<std::uint64_t>(integers);
  const auto upper = static_cast<std::int64_t>(integers >> 64);
  const double ints[4] = {static_cast<double>(lower & 0xffffffff), std::ldexp(static_cast<double>(lower >> 32), 32),
                          std::ldexp(static_cast<double>(upper & 0xffffffff), 64), std::ldexp(static_cast<double>(upper >> 32), 96)};
  if (wide == nullptr) return rounded_sum(std::array{high, low, rest, ints[0], ints[1], ints[2], ints[3]});
  WideSum sum = *wide;
  for (const double part : ints) sum.add(part);
  return sum.total();
}

data::Value ExactSum::value() const {
  if (integers >= -data::exact_integer_max && integers <= data::exact_integer_max) return data::Value::real(total());
  ExactSum floats = *this;  // owns nothing
  floats.integers = 0;
  if (floats.total() != 0) return data::Value::real(total());
  const auto narrow_sum = static_cast<std::int64_t>(integers);
  return narrow_sum == integers ? data::real_unless_rounded(data::Value::integer(narrow_sum)) : data::Value();
}

void ExactSum::release() {
  delete wide;
  *this = ExactSum();
}

void ExactSum::save(state::SnapshotWriter& to) const {
  to.put(count);
  to.put(static_cast<std::int64_t>(integers >> 64));
  to.put(static_cast<std::uint64_t>(integers));
  to.put(std::uint64_t{infinities[0]});
  to.put(std::uint64_t{infinities[1]});
  to.put(wide != nullptr);
  if (wide != nullptr) return wide->save(to);
  for (const double part : {high, low, rest}) to.put(part);
}

Result<void> ExactSum::load(state::SnapshotReader& from) {
  release();
  std::int64_t upper = 0;
  std::uint64_t lower = 0, first_infinities = 0, second_infinities = 0;
  VARPULIS_CHECK(from.get_numbers(count, upper, lower, first_infinities, second_infinities));
  infinities[0] = static_cast<std::uint32_t>(first_infinities);
  infinities[1] = static_cast<std::uint32_t>(second_infinities);
  integers = static_cast<decltype(integers)>(upper) * (static_cast<decltype(integers)>(1) << 64) + static_cast<decltype(integers)>(lower);
  bool is_wide = false;
  VARPULIS_CHECK(from.get(is_wide));
  if (is_wide) {
    widen();
    return wide->load(from);
  }
  return from.get_numbers(high, low, rest);
}

}  // namespace varpulis::sums
