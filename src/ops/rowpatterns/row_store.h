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
    if (plan_.link_of_row != Plan::none) row.link = link(plan_.link_of_row, row);
    row.event = event_ids_.empty() ? Plan::none : event_ids_[i];
    row.bytes = row_bytes_.empty() ? fixed_bytes_ : row_bytes_[i];
    bytes_ += row.bytes;
  }
  [[nodiscard]] Variables possible(std::uint32_t i) const { return possible_[i]; }
  /// Instead of add().
  void skip(std::uint32_t i) {
    if (!event_ids_.empty()) events_.erase(event_ids_[i]);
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
    const std::uint32_t field = plan_.field_of[expression];
    if (!data::KeptRows::is_of_epoch(row.values)) return values_.value(field, row.values);
    const data::Column& column = *batch_->columns[field];
    const std::uint32_t i = row.values - data::KeptRows::id_of(0);
    // Conditions mostly compare these kinds, so they avoid a call.
    switch (kinds_[field]) {
      case data::Kind::integer: return data::Value::integer(column.as_integers()[i]);
      case data::Kind::real: return data::Value::real(column.as_reals()[i]);
      case data::Kind::timestamp: return data::Value::timestamp({column.as_integers()[i]});
      default: return column.value(i);
    }
  }
  /// The hash of a value for rowpattern::Dependencies::linked.
  [[nodiscard]] std::uint16_t link(std::uint32_t expression, const Row& row) const;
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
  const data::Batch* batch_ = nullptr;  // `values_` owns it until end_batch()
  std::vector<data::Kind> kinds_;       // of its columns, where they are uniform
  // By row of the batch:
  std::vector<Variables> possible_;
  std::vector<std::uint32_t> event_ids_, row_bytes_;
};

}  // namespace varpulis::ops::rowpatterns
