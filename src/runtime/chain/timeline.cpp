#include "runtime/chain/timeline.h"

#include <algorithm>
#include <numeric>
#include <tuple>

namespace varpulis::runtime {

bool fires_before(const catalog::Deadline& a, std::uint32_t rank_a, const catalog::Deadline& b, std::uint32_t rank_b) {
  const auto key = [](const catalog::Deadline& of, std::uint32_t rank) {
    return std::make_tuple(of.time, !of.release, rank, of.first, std::string_view(of.first_text));
  };
  return key(a, rank_a) < key(b, rank_b);
}

Timeline::Timeline(std::uint32_t positions) : positions_(positions), moments_(positions), index_(positions) {
  std::iota(moments_.begin(), moments_.end(), 0U);
  std::iota(index_.begin(), index_.end(), 0U);
}

Moment Timeline::insert(std::uint32_t index, Fired fired) {
  inserted_at_.push_back(index);
  fired_.push_back(std::move(fired));
  return positions_ + static_cast<Moment>(fired_.size() - 1);
}

void Timeline::commit() {
  if (inserted_at_.empty()) return;
  std::vector<Moment> merged;
  merged.reserve(moments_.size() + inserted_at_.size());
  auto added = static_cast<Moment>(moments_.size());
  std::uint32_t copied = 0;
  for (const std::uint32_t at : inserted_at_) {
    merged.insert(merged.end(), moments_.begin() + copied, moments_.begin() + at);
    merged.push_back(added++);
    copied = at;
  }
  merged.insert(merged.end(), moments_.begin() + copied, moments_.end());
  moments_ = std::move(merged);
  index_.resize(moments_.size());
  for (std::uint32_t i = inserted_at_.front(); i < moments_.size(); ++i) index_[moments_[i]] = i;
  inserted_at_.clear();
}

void BoundReader::seek(std::uint32_t index, const Timeline& timeline) {
  minimum_ = EventTime::max();
  valid_until_ = UINT32_MAX;
  for (Cursor& cursor : cursors_) {
    const auto& changes = cursor.history->changes;
    while (cursor.next < changes.size() && timeline.index(changes[cursor.next].first) < index)
      cursor.value = changes[cursor.next++].second;
    if (cursor.next < changes.size())
      valid_until_ = std::min(valid_until_, timeline.index(changes[cursor.next].first) + 1);
    minimum_ = std::min(minimum_, cursor.value);
  }
}

}  // namespace varpulis::runtime
