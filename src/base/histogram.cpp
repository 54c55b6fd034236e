#include "base/histogram.h"

#include "base/assert.h"

namespace varpulis {

void Histogram::add(double value) {
  for (std::size_t i = 0; i < bounds_.size(); ++i) counts_[i] += value <= bounds_[i] ? 1U : 0U;
  ++count_;
  sum_ += value;
}

void Histogram::add(const Histogram& other) {
  VARPULIS_ASSERT(std::ranges::equal(bounds_, other.bounds_));
  for (std::size_t i = 0; i < counts_.size(); ++i) counts_[i] += other.counts_[i];
  count_ += other.count_;
  sum_ += other.sum_;
}

bool Histogram::set(Counts counts) {
  if (counts.up_to.size() != bounds_.size()) return false;
  counts_ = std::move(counts.up_to);
  count_ = counts.count;
  sum_ = counts.sum;
  return true;
}

}  // namespace varpulis
