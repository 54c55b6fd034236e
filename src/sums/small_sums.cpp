#include "sums/small_sums.h"

#include <algorithm>
#include <limits>

#include "data/container_bytes.h"
#include "state/keyed_items.h"

namespace varpulis::sums {
namespace {

using WideInteger = decltype(ExactSum::integers);

/// Requires that it has not moved.
ExactSum as_exact_sum(const SmallSums::Small& sum) {
  ExactSum exact;
  exact.high = sum.high;
  exact.low = sum.low;
  exact.integers = sum.integers;
  exact.count = sum.count;
  return exact;
}

bool fits_64_bits(WideInteger number) { return static_cast<std::int64_t>(number) == number; }

/// Several at once where each fits into 32 bits, as most do: 64 bits hold their sum.
WideInteger sum_of(const std::int64_t* numbers, std::size_t count) {
  constexpr std::uint64_t half = std::uint64_t{1} << 31U;
  std::uint64_t wrapped = 0, beyond = count;
  for (std::size_t i = 0; i < count; ++i) {
    wrapped += static_cast<std::uint64_t>(numbers[i]);
    beyond |= static_cast<std::uint64_t>(numbers[i]) + half;
  }
  if (beyond < 2 * half) return static_cast<std::int64_t>(wrapped);
  WideInteger sum = 0;
  for (std::size_t i = 0; i < count; ++i) sum += numbers[i];
  return sum;
}

}  // namespace

ExactSum& SmallSums::large(Small& sum) {
  if (sum.has_moved()) return large_[place_of(sum)];
  if (free_.empty()) {
    free_.push_back(large_.size());
    large_.emplace_back();
  }
  const std::size_t place = free_.back();
  free_.pop_back();
  large_[place] = as_exact_sum(sum);
  sum = {.high = std::numeric_limits<double>::quiet_NaN(), .integers = static_cast<std::int64_t>(place)};
  return large_[place];
}

void SmallSums::add(std::uint32_t slot, double number) {
  if (!sums_[slot].add(number) && !std::isnan(number)) large(sums_[slot]).add(number);
}

void SmallSums::add(std::uint32_t slot, std::int64_t number) {
  if (!sums_[slot].add(number)) large(sums_[slot]).add(number);
}

void SmallSums::add(std::uint32_t slot, const double* numbers, std::size_t count) {
  constexpr std::size_t piece_max = 256;  // so many are added again one by one where one of them is unusual
  Small& sum = sums_[slot];
  for (std::size_t begin = 0; begin < count; begin += piece_max) {
    const std::size_t piece = std::min(piece_max, count - begin);
    if (ExactSum::accumulate(sum.high, sum.low, numbers + begin, piece)) {
      sum.count += piece;
    } else {
      for (std::size_t i = 0; i < piece; ++i) add(slot, numbers[begin + i]);
    }
  }
}

void SmallSums::add(std::uint32_t slot, const std::int64_t* numbers, std::size_t count) {
  const WideInteger added = sum_of(numbers, count);
  Small& sum = sums_[slot];
  if (!sum.has_moved() && fits_64_bits(added + sum.integers)) {
    sum.integers = static_cast<std::int64_t>(added + sum.integers);
    sum.count += count;
    return;
  }
  ExactSum& exact = large(sum);
  exact.integers += added;
  exact.count += count;
}

double SmallSums::total(std::uint32_t slot) const {
  const Small& sum = sums_[slot];
  if (sum.has_moved()) return large_[place_of(sum)].total();
  if (sum.integers == 0) return sum.high + sum.low;
  // Ints that a double holds are one float more.
  constexpr std::int64_t exact_max = std::int64_t{1} << 53U;
  double high = sum.high, low = sum.low;
  const bool is_exact = sum.integers >= -exact_max && sum.integers <= exact_max;
  if (is_exact && ExactSum::accumulate(high, low, static_cast<double>(sum.integers))) return high + low;
  return as_exact_sum(sum).total();
}

data::Value SmallSums::value(std::uint32_t slot) const {
  const Small& sum = sums_[slot];
  return sum.has_moved() ? large_[place_of(sum)].value() : as_exact_sum(sum).value();
}

std::uint64_t SmallSums::count(std::uint32_t slot) const {
  const Small& sum = sums_[slot];
  return sum.has_moved() ? large_[place_of(sum)].count : sum.count;
}

void SmallSums::clear(std::uint32_t slot) {
  Small& sum = sums_[slot];
  if (sum.has_moved()) {
    large_[place_of(sum)].release();
    free_.push_back(place_of(sum));
  }
  sum = {};
}

void SmallSums::forget_all() {
  for (ExactSum& sum : large_) sum.release();
  large_.clear();
  free_.clear();
  sums_.clear();
}

std::uint64_t SmallSums::bytes() const {
  return sums_.size() * sizeof(Small) + (large_.size() - free_.size()) * sizeof(ExactSum) +
         data::sampled_sum(large_, [](const ExactSum& sum) { return sum.heap_bytes(); });
}

void SmallSums::save(state::SnapshotWriter& to) const {
  state::put_slots(to, sums_, [&](const Small& sum) {
    if (sum.has_moved()) large_[place_of(sum)].save(to);
    else as_exact_sum(sum).save(to);
  });
}

Result<void> SmallSums::load(state::SnapshotReader& from) {
  forget_all();
  std::uint64_t slots = 0;
  VARPULIS_CHECK(from.get(slots));
  from.reserve(sums_, slots);
  for (; slots > 0; --slots) {
    ExactSum exact;
    if (Result<void> loaded = exact.load(from); !loaded) {
      exact.release();
      return loaded;
    }
    if (!ExactSum::is_usual(exact.rest, exact.infinities) || !fits_64_bits(exact.integers) || std::isnan(exact.high)) {
      large(sums_.emplace_back()) = exact;
      continue;
    }
    sums_.push_back({.high = exact.high,
                     .low = exact.low,
                     .integers = static_cast<std::int64_t>(exact.integers),
                     .count = exact.count});
  }
  return {};
}

}  // namespace varpulis::sums
