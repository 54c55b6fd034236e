#include "ops/rowpatterns/match_index.h"

#include "data/resident_bytes.h"

namespace varpulis::ops::rowpatterns {

void Fold::add(const data::Value& value, bool may_rewind) {
  // Large snapshots are rare, so that all of them together are linear in the rows.
  constexpr std::size_t interval_min = 8, bytes_per_row = 16;
  const std::size_t last =
      snapshots_.empty() ? 0 : snapshots_.back().size + snapshots_.back().bytes.size() / bytes_per_row;
  if (may_rewind && size_ >= last + interval_min) {
    state::SnapshotWriter to;
    accumulator_->save(to);
    snapshots_.push_back({.size = size_, .bytes = to.take()});
  }
  accumulator_->add({&value, 1});
  ++size_;
}

void Fold::rewind(std::uint32_t size) {
  if (size >= size_) return;
  while (!snapshots_.empty() && snapshots_.back().size > size) snapshots_.pop_back();
  accumulator_->reset();
  size_ = 0;
  if (snapshots_.empty()) return;
  state::SnapshotReader from(snapshots_.back().bytes);
  if (accumulator_->load(from).ok()) size_ = snapshots_.back().size;
  else accumulator_->reset();  // a value is nested too deeply for a snapshot
}

std::uint64_t Fold::resident_bytes() const {
  return sizeof(Fold) + data::array_bytes(snapshots_) + data::sampled_bytes(snapshots_.size(), [&](std::size_t i) {
           return data::allocation_bytes(snapshots_[i].bytes.capacity());
         });
}

void MatchIndex::update(std::span<const Row> match, std::uint32_t unchanged) {
  unchanged = std::min(unchanged, length_);
  length_ = static_cast<std::uint32_t>(match.size());
  for (auto& [reading, fold] : folds_) fold.rewind(count(reading, unchanged));
  for (std::size_t set = 0; set < offsets_.size(); ++set) {
    std::vector<std::uint32_t>& offsets = offsets_[set];
    if (unchanged == 0) offsets.clear();
    while (!offsets.empty() && offsets.back() >= unchanged) offsets.pop_back();
    for (std::uint32_t i = unchanged; i < length_; ++i) {
      if ((plan_.sets[set] & rowpattern::only(match[i].variable)) != 0) offsets.push_back(i);
    }
  }
}

std::uint32_t MatchIndex::count(std::uint32_t reading, std::uint32_t length) const {
  if (plan_.set_of[reading] == Plan::none) return length;
  const std::vector<std::uint32_t>& offsets = offsets_[plan_.set_of[reading]];
  const auto end =
      offsets.empty() || offsets.back() < length ? offsets.end() : std::ranges::lower_bound(offsets, length);
  return static_cast<std::uint32_t>(end - offsets.begin());
}

std::uint64_t MatchIndex::resident_bytes() const {
  std::uint64_t bytes = sizeof(MatchIndex) + data::array_bytes(offsets_);
  for (const std::vector<std::uint32_t>& offsets : offsets_) bytes += data::array_bytes(offsets);
  for (const auto& [reading, fold] : folds_) bytes += fold.resident_bytes();
  return bytes;
}

}  // namespace varpulis::ops::rowpatterns
