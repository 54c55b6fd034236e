#pragma once
#include <array>

#include "data/quantity.h"
#include "functions/window/ring.h"
#include "state/snapshot.h"

namespace varpulis::functions {

/// What the rows of one window are to an aggregate of numbers, oldest first, as runs of one kind.
class RowKinds {
 public:
  void add(data::Quantity kind, std::uint64_t rows);
  /// The oldest rows leave; tells how many of them are durations.
  std::uint64_t evict(std::uint64_t rows);
  [[nodiscard]] std::uint64_t rows_of(data::Quantity kind) const { return rows_[static_cast<std::size_t>(kind)]; }
  /// As data::Quantities::kind() over these rows.
  [[nodiscard]] data::Quantity kind() const;
  [[nodiscard]] std::uint64_t heap_bytes() const { return runs_.capacity() * sizeof(Run); }
  void save(state::SnapshotWriter& to) const;
  [[nodiscard]] Result<void> load(state::SnapshotReader& from);

 private:
  struct Run {
    data::Quantity kind = data::Quantity::other;
    std::uint64_t rows = 0;
  };
  Ring<Run> runs_;
  std::array<std::uint64_t, 4> rows_{};  // by kind
};

}  // namespace varpulis::functions
