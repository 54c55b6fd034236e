#include "ops/joins/latest_rows.h"

#include <algorithm>

namespace varpulis::ops {

void LatestRows::keep_copies(std::uint32_t source) {
  rows_[source].keep(ids_);
  for (std::size_t i = 0; i < keys_.size(); ++i) {
    Row& row = latest_[keys_[i] * sources_ + source];
    row.row = ids_[i];
    by_time_[source].push({.time = row.time, .id = keys_[i]});
  }
}

void LatestRows::hold(const Held& held) {
  replace(of(held.key), held.source, {.time = held.time, .row = held.row});
  by_time_[held.source].push({.time = held.time, .id = held.key});
}

void LatestRows::expire(std::int64_t horizon, std::vector<std::uint32_t>& idle) {
  for (std::uint32_t source = 0; source < sources_; ++source) {
    TimeQueue& queue = by_time_[source];
    while (!queue.empty() && queue.front().time < horizon) {
      const TimeQueue::Item due = queue.front();
      queue.pop();
      Row& row = latest_[due.id * sources_ + source];
      if (row.row == none || row.time != due.time) continue;  // another one has come since
      rows_[source].erase(row.row);
      row.row = none;  // the time stays for expired()
      --size_;
      if (has_rows(due.id)) continue;
      --key_count_;
      idle.push_back(due.id);
    }
  }
}

std::vector<LatestRows::Held> LatestRows::all() const {
  std::vector<Held> all;
  for (std::size_t i = 0; i < latest_.size(); ++i) {
    if (latest_[i].row == none) continue;
    all.push_back({.time = latest_[i].time,
                   .key = static_cast<std::uint32_t>(i / sources_),
                   .source = static_cast<std::uint32_t>(i % sources_),
                   .row = latest_[i].row});
  }
  std::ranges::stable_sort(all, {}, &Held::time);
  return all;
}

std::vector<LatestRows::Held> LatestRows::expired() const {
  std::vector<Held> found;
  for (std::size_t i = 0; i < latest_.size(); ++i) {
    if (latest_[i].row != none || latest_[i].time == Row().time) continue;
    found.push_back({.time = latest_[i].time,
                     .key = static_cast<std::uint32_t>(i / sources_),
                     .source = static_cast<std::uint32_t>(i % sources_),
                     .row = none});
  }
  return found;
}

void LatestRows::forget(std::span<const std::uint32_t> keys) {
  for (const std::uint32_t key : keys) {
    if (key * sources_ < latest_.size()) std::fill_n(of(key), sources_, Row());
  }
}

std::size_t LatestRows::size_max() const {
  std::size_t rows = 0;
  for (const TimeQueue& queue : by_time_) rows += queue.size();
  return rows;
}

void LatestRows::clear() {
  latest_.clear();
  size_ = key_count_ = 0;
  for (TimeQueue& queue : by_time_) queue = TimeQueue();
}

}  // namespace varpulis::ops
