#pragma once
#include "data/kept_events.h"
#include "ops/rowpatterns/plan.h"

namespace varpulis::ops::rowpatterns {

/// Evaluates the row expressions by column, and stores their values. Copies only the rows that outlive their batch.
class RowStore {
 public:
  explicit RowStore(const Plan& plan);

  /// Returns the partition columns. `rows` must not be empty.
  std::vector<data::ColumnPtr> begin_batch(const data::Rows& rows, catalog::OperatorContext& context);
  /// Stores the i-th row of the batch.
  void add(std::uint32_t i, Row& row) {
    row.possible = possible_[i];
    row.certain = possible_[i] & unconditional_;
    row.values = data::KeptRows::id_of(i);
    row.event = event_ids_.empty() ? Plan::none : event_ids_[i];
    row.bytes = row_bytes_.empty() ? fixed_bytes_ : row_bytes_[i];
    bytes_ += row.bytes;
  }
  /// The row stays readable until end_batch().
  void erase(const Row& row) {
    values_.erase(row.values);
    if (row.event != Plan::none) events_.erase(row.event);
    bytes_ -= row.bytes;
  }
  /// `survivors`: the rows of the batch that were not erased.
  void end_batch(std::span<Row* const> survivors);

  [[nodiscard]] data::Value value(std::uint32_t expression, const Row& row) const {
    return values_.value(plan_.field_of[expression], row.values);
  }
  /// `ids` are Row::values, or Plan::none for null.
  [[nodiscard]] data::ColumnPtr gather(std::uint32_t expression, std::span<const std::uint32_t> ids) const;
  /// Sorts rows of equal time by the further keys of ORDER BY, then by arrival.
  void sort(std::span<Row> rows) const;
  [[nodiscard]] const data::KeptEvents& events() const { return events_; }

  /// Depends only on the content, so that eviction is repeatable.
  [[nodiscard]] std::uint64_t state_bytes() const { return bytes_; }
  [[nodiscard]] catalog::StateUsage usage() const {
    return {.rows = values_.size(), .bytes = values_.resident_bytes() + events_.resident_bytes()};
  }
  void save(const Row& row, state::SnapshotWriter& to) const;
  [[nodiscard]] Result<void> load(Row& row, state::SnapshotReader& from);

 private:
  void apply_filters(const data::Rows& rows, catalog::OperatorContext& context);
  void measure_rows(const data::Batch& values, const data::Rows& rows);

  const Plan& plan_;
  data::SchemaPtr schema_;
  data::KeptRows values_;
  data::KeptEvents events_;
  Variables unfiltered_ = 0, unconditional_ = 0;
  std::uint32_t fixed_bytes_;
  std::uint64_t bytes_ = 0;
  // By row of the batch:
  std::vector<Variables> possible_;
  std::vector<std::uint32_t> event_ids_, row_bytes_;
};

}  // namespace varpulis::ops::rowpatterns
