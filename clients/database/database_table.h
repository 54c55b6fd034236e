#pragma once
// The table that rows of a program go to: which field belongs into which column, and as what.
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "clients/database/database_session.h"

namespace varpulis::clients {

/// A row with its values in the order of `columns`, which are places in the table.
struct PlacedRow {
  std::vector<std::size_t> columns;
  std::vector<Json> values;
  std::string key;  // what its key fields have, if the table has any
};

class DatabaseTable {
 public:
  /// `keys`: fields by which a row replaces an earlier one; none: every row is a new one.
  DatabaseTable(const Dialect& dialect, std::string name, std::vector<std::string> keys) : dialect_(dialect), name_(std::move(name)), keys_(std::move(keys)) {}

  [[nodiscard]] bool is_known() const { return !columns_.empty(); }
  void forget() { columns_.clear(); }
  /// Looks up its columns. Where it is not there, `may_create` makes it for these rows.
  [[nodiscard]] Ran look_up(DatabaseSession& session, std::span<const Json> rows, bool may_create);
  /// Returns why the table cannot take it; else nothing.
  [[nodiscard]] std::string place(const Json& row, PlacedRow& placed) const;
  /// What the key lacks where the database does not know it as one.
  [[nodiscard]] std::string unique_index() const;
  /// Puts rows that have the same columns into the table.
  [[nodiscard]] Statement insertion(std::span<const PlacedRow> rows) const;

 private:
  [[nodiscard]] std::string creation(std::span<const Json> rows) const;
  [[nodiscard]] std::size_t find(std::string_view column) const;
  [[nodiscard]] std::string missing_column(std::string_view field, const Json& value) const;
  [[nodiscard]] Ran check_keys(DatabaseSession& session) const;

  const Dialect& dialect_;
  std::string name_;
  std::vector<std::string> keys_;
  std::vector<DatabaseColumn> columns_;
  std::size_t rest_ = 0;  // the column for fields that have none; the number of columns: there is none
};

}  // namespace varpulis::clients
