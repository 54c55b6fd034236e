#include "functions/window/row_kinds.h"

namespace varpulis::functions {

using data::Quantity;

void RowKinds::add(Quantity kind, std::uint64_t rows) {
  if (rows == 0) return;
  rows_[static_cast<std::size_t>(kind)] += rows;
  if (runs_.size() > 0 && runs_[runs_.size() - 1].kind == kind) runs_[runs_.size() - 1].rows += rows;
  else runs_.push_back({.kind = kind, .rows = rows});
}

std::uint64_t RowKinds::evict(std::uint64_t rows) {
  const std::uint64_t durations = rows_of(Quantity::duration);
  while (rows > 0 && runs_.size() > 0) {
    Run& oldest = runs_[0];
    const std::uint64_t leaving = std::min(rows, oldest.rows);
    rows -= leaving;
    oldest.rows -= leaving;
    rows_[static_cast<std::size_t>(oldest.kind)] -= leaving;
    if (oldest.rows == 0) runs_.pop_front(1);
  }
  return durations - rows_of(Quantity::duration);
}

Quantity RowKinds::kind() const {
  const bool has_numbers = rows_of(Quantity::number) > 0, has_durations = rows_of(Quantity::duration) > 0;
  if (has_numbers != has_durations) return has_numbers ? Quantity::number : Quantity::duration;
  if (!has_numbers) return rows_of(Quantity::text) > 0 ? Quantity::text : Quantity::other;
  std::uint64_t i = 0;
  while (runs_[i].kind != Quantity::number && runs_[i].kind != Quantity::duration) ++i;
  return runs_[i].kind;
}

void RowKinds::save(state::SnapshotWriter& to) const {
  to.put(runs_.size());
  for (std::uint64_t i = 0; i < runs_.size(); ++i) {
    to.put(static_cast<std::uint64_t>(runs_[i].kind));
    to.put(runs_[i].rows);
  }
}

Result<void> RowKinds::load(state::SnapshotReader& from) {
  std::uint64_t runs = 0;
  VARPULIS_CHECK(from.get(runs));
  for (; runs > 0; --runs) {
    std::uint64_t kind = 0, rows = 0;
    VARPULIS_CHECK(from.get(kind));
    VARPULIS_CHECK(from.get(rows));
    if (kind >= rows_.size())
      return Error(ErrorCode::invalid_data, "corrupt snapshot: unknown row type in the state of an aggregate");
    add(static_cast<Quantity>(kind), rows);
  }
  return {};
}

}  // namespace varpulis::functions
