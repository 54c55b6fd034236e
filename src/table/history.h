#pragma once
#include <optional>
#include <vector>

#include "base/result.h"
#include "state/snapshot.h"
#include "table/point.h"
#include "table/row_store.h"

namespace varpulis::table {

struct Version {
  Row row;
  Point point;
};

/// The versions of one key that a lookup may still need. It owns their rows. There are two orders: readers with a
/// watermark see the versions by time, and all others by arrival.
class History {
 public:
  /// Starts again with a row that every lookup sees.
  void reset(const Row& row);
  /// `watermark`: versions before it are late; none: no lookup is by time.
  void add(Version version, std::optional<std::int64_t> watermark);
  [[nodiscard]] const Row& select(const Reading& reading) const;

  /// Keeps the last version to arrive, and those that a lookup by time at or after `horizon` can see.
  void prune(std::optional<std::int64_t> horizon, RowStore& rows);
  /// Whether both orders end with the same row, and no other is left.
  [[nodiscard]] bool is_trivial() const;

  /// By arrival; the last is the current row.
  [[nodiscard]] std::span<const Version> versions() const { return versions_; }
  [[nodiscard]] std::uint64_t resident_bytes() const;

  /// Everything but the rows, which the caller has written before.
  void save_order(state::SnapshotWriter& to) const;
  [[nodiscard]] Result<void> load_order(std::span<const Row> rows, state::SnapshotReader& from);

 private:
  void add_late(std::uint32_t index, std::int64_t watermark);

  std::vector<Version> versions_;
  std::vector<std::uint32_t> by_time_;  // ascending by Point::as_of; every lookup sees the first
};

}  // namespace varpulis::table
