#pragma once
#include <memory>
#include <string>

#include "catalog/evaluation.h"
#include "table/row_store.h"

namespace varpulis::table {
class Table;
}

namespace varpulis::expr {

/// A lookup in a table: `T[key]`, `T[key].field`, `key in T` or `key not in T`.
struct TableSite {
  enum class Asks : std::uint8_t { row, field, is_in, is_not_in };

  std::string name;                          // of the table
  std::shared_ptr<const table::Table> file;  // null: the table changes with the input
  catalog::TableRead read;                   // of a table that changes
  Asks asks = Asks::row;
  std::string field;
};

/// Evaluates a site for some rows. All three arguments outlive the reader.
class TableReader {
 public:
  TableReader(const TableSite& site, const data::Rows& rows, const catalog::EvaluationContext& context);

  /// The result for the i-th row. `key` is not missing.
  [[nodiscard]] data::Value value(const data::Value& key, std::size_t i);
  /// The results of all rows; missing where the key is.
  [[nodiscard]] data::ColumnPtr values(const data::ColumnPtr& keys);
  /// The rows whose key has a value, but no row in the table.
  [[nodiscard]] data::Bitmap absent(const data::ColumnPtr& keys) const;
  /// Why value() is missing.
  [[nodiscard]] catalog::NoValue why(const data::Value& key, std::size_t i) const;

 private:
  [[nodiscard]] std::uint32_t id_of(const data::Value& key) const;
  [[nodiscard]] data::Buffer<std::uint32_t> ids_of(const data::ColumnPtr& keys) const;
  [[nodiscard]] table::Row row_of(std::uint32_t id, std::size_t i) const;
  [[nodiscard]] data::Value result(std::uint32_t id, const table::Row& row);

  const TableSite& site_;
  const data::Rows& rows_;
  const catalog::TableAccess* access_;                                  // null for a file
  const table::Table* table_;                                           // null: the evaluation belongs to no run
  std::uint32_t layout_ = table::Row::none, field_ = table::Row::none;  // where the last row had the field
};

/// `key` is an expression of this library.
[[nodiscard]] catalog::ExpressionPtr table_lookup(TableSite site, catalog::ExpressionPtr key);

}  // namespace varpulis::expr
