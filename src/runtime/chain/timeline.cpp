#include "runtime/chain/timeline.h"

#include <numeric>

namespace varpulis::runtime {

void Timeline::reset(std::uint32_t begin, std::uint32_t end) {
  begin_ = begin;
  events_ = end - begin;
  moments_.clear();
  origins_.clear();
  moments_.resize(events_);
  for (std::uint32_t event = 0; event < events_; ++event) moments_[event].position = begin + event;
  order_.resize(events_);
  std::iota(order_.begin(), order_.end(), 0U);
  indices_ = order_;
}

data::Rows Timeline::with_deadlines(data::Rows rows) const {
  replace_deadline_keys(
      rows, [&](std::size_t i, std::int64_t key) { return moments_[moment_of(rows.position(i), key)].key; });
  return rows;
}

void Timeline::commit() {
  if (inserted_at_.empty()) return;
  merged_.resize(moments_.size());
  auto added = static_cast<MomentId>(order_.size());
  std::uint32_t from = 0, to = 0;
  for (const std::uint32_t at : inserted_at_) {
    while (from < at) merged_[to++] = order_[from++];
    merged_[to++] = added++;
  }
  while (from < order_.size()) merged_[to++] = order_[from++];
  order_.swap(merged_);
  indices_.resize(order_.size());
  for (std::uint32_t i = inserted_at_.front(); i < order_.size(); ++i) indices_[order_[i]] = i;
  inserted_at_.clear();
}

}  // namespace varpulis::runtime
