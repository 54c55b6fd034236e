#pragma once
#include "data/column_builder.h"
#include "ops/tables/result_keys.h"
#include "ops/tables/table_plan.h"
#include "table/row_batch.h"

namespace varpulis::ops {

/// The rows that a table passes on: its inserts and updates and, for aggregates, the rows that it removes.
class TableOutput {
 public:
  /// Both outlive this.
  TableOutput(const TablePlan& plan, const table::Table& table) : plan_(plan), table_(table), roots_(plan.roots) {}

  /// The current row of a key. Without `root`, it is an event of its own.
  void add_current(std::uint32_t id, const ResultCause& cause, std::optional<std::uint64_t> root,
                   catalog::OperatorContext& context);
  /// The current row of a key, if it has one, before it is removed or replaced at `time`.
  void add_removed(std::uint32_t id, const ResultCause& cause, std::int64_t time, bool is_replaced,
                   catalog::OperatorContext& context);
  void emit(const catalog::OperatorContext& context, catalog::Emitter& out);

  [[nodiscard]] RootNumbers& roots() { return roots_; }
  [[nodiscard]] const RootNumbers& roots() const { return roots_; }

 private:
  void add(std::uint32_t id, ResultCause cause, std::uint64_t root, catalog::OperatorContext& context);

  const TablePlan& plan_;
  const table::Table& table_;
  RootNumbers roots_;
  table::RowBatch rows_;
  ResultKeys keys_;
  data::ColumnBuilder removed_, replaced_;
};

}  // namespace varpulis::ops
