#pragma once
#include <optional>
#include <string>
#include <vector>

#include "catalog/table.h"
#include "ops/rows/derived_rows.h"

namespace varpulis::ops {

struct TablePlan {
  std::shared_ptr<const std::string> name;
  std::vector<catalog::BoundOperator> row_wise;  // the operators before `.key` that a delete has to bypass
  catalog::ExpressionPtr key;                    // an array if it has several parts
  catalog::ExpressionPtr delete_when;            // null: none
  std::optional<std::uint64_t> expiry;           // ns
  catalog::TableUse use;
  RootNumbers roots;

  /// Aggregates have to learn of each row that expires.
  [[nodiscard]] bool emits_expiries() const { return expiry && use.has_aggregates; }
};

[[nodiscard]] std::unique_ptr<catalog::Operator> make_table_operator(std::shared_ptr<const TablePlan> plan);

}  // namespace varpulis::ops
