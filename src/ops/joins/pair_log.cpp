#include "ops/joins/pair_log.h"

#include <algorithm>

#include "data/compare.h"
#include "data/resident_bytes.h"

namespace varpulis::ops {

bool PairLog::announce(std::span<const std::uint64_t> hashes, std::uint32_t rows_max) {
  announced_.resize(classes);
  std::uint32_t most = 0;
  for (const std::uint64_t hash : hashes) most = std::max(most, ++announced_[short_hash(hash) % classes]);
  return most <= rows_max;
}

/// The newest row of the key knows the newest one of both sources.
void PairLog::link(Row& row, std::uint64_t number) {
  row.before = std::exchange(newest_[row.hash & (newest_.size() - 1)], number);
  row.older = row.partner = 0;
  for (std::uint64_t at = row.before; is_live(at); at = (*this)[at].before) {
    Row& other = (*this)[at];
    if (other.hash != row.hash || !data::same_key(other.key, row.key)) continue;
    row.older = other.source == row.source ? at : other.partner;
    row.partner = other.source == row.source ? other.partner : at;
    other.is_newest = false;
    return;
  }
  ++keys_;
}

void PairLog::grow() {
  constexpr std::size_t rows_min = 16;
  data::LargeVector<Row> rows(std::max(rows_min, 2 * rows_.size()));
  for (std::uint64_t number = begin_; number < end_; ++number)
    rows[number & (rows.size() - 1)] = std::move((*this)[number]);
  rows_ = std::move(rows);
  newest_.assign(rows_.size() * buckets_per_row, 0);
  for (std::uint64_t number = begin_; number < end_; ++number) {
    Row& row = (*this)[number];
    row.before = std::exchange(newest_[row.hash & (newest_.size() - 1)], number);
  }
}

std::uint64_t PairLog::bytes() const {
  return data::array_bytes(rows_) + data::array_bytes(newest_) +
         data::sampled_bytes(size(), [this](std::size_t i) { return data::owned_bytes((*this)[begin_ + i].key); });
}

}  // namespace varpulis::ops
