#pragma once
#include "ops/tables/row_wise_chain.h"
#include "ops/tables/table_plan.h"
#include "table/table.h"

namespace varpulis::ops {

/// What the rows of one batch mean for a table. Expressions are evaluated once, for all of them.
class TableChanges {
 public:
  enum class Kind : std::uint8_t { ignored, upsert, remove, tombstone };
  struct Change {
    Kind kind = Kind::ignored;
    // Of an upsert or a removal:
    const data::Rows* rows = nullptr;  // after the row-wise operators
    std::uint32_t index = 0;           // in `rows` and `key`
    std::span<const data::ColumnPtr> key = {};
    std::uint64_t hash = 0;
  };

  /// `plan` outlives this.
  explicit TableChanges(const TablePlan& plan) : plan_(plan), row_wise_(plan.row_wise) {}

  /// Counts and reports the rows without a key.
  void read(const data::Rows& rows, const table::Table& table, catalog::OperatorContext& context);
  [[nodiscard]] Change of(std::size_t i) const;
  /// Releases the batch.
  void clear() { upserts_ = deletes_ = {}; }

 private:
  struct Part {
    RowWiseChain::Results results;
    data::ColumnPtr key;
    data::Buffer<std::uint64_t> hashes;
    data::Bitmap has_key, is_deleted;
  };

  void evaluate_key(Part& part, const table::Table& table, catalog::OperatorContext& context) const;
  [[nodiscard]] data::Bitmap evaluate_deletion(const data::Rows& rows, catalog::OperatorContext& context) const;

  const TablePlan& plan_;
  RowWiseChain row_wise_;
  Part upserts_, deletes_;  // the second are those of Debezium
  data::Bitmap tombstones_;
};

}  // namespace varpulis::ops
