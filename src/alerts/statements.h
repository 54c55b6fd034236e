#pragma once
#include <map>
#include <tuple>
#include <vector>

#include "tenancy/database.h"

namespace varpulis::alerts {

/// A database that prepares each statement once. Compiling the triggers costs far more than running them.
class Statements : public tenancy::Database {
 public:
  explicit Statements(tenancy::Database database) : tenancy::Database(std::move(database)) {}

  /// `Row` is a single value, a tuple, or a struct whose wire_members() are the columns.
  template <typename Row, typename... Values>
  [[nodiscard]] Result<std::vector<Row>> select(std::string_view text, const Values&... values) {
    VARPULIS_TRY(tenancy::Statement* const statement, cached(text));
    (statement->put(values), ...);
    for (std::vector<Row> rows;;) {
      VARPULIS_TRY(const bool has_row, statement->step());
      if (!has_row) return rows;
      VARPULIS_CHECK(read(*statement, rows.emplace_back()));
    }
  }
  /// The first column of the first row; 0 if that is null or there is no row.
  template <typename... Values>
  [[nodiscard]] Result<std::int64_t> integer(std::string_view text, const Values&... values) {
    VARPULIS_TRY(const auto rows, select<std::int64_t>(text, values...));
    return rows.empty() ? std::int64_t{0} : rows.front();
  }
  template <typename... Values>
  [[nodiscard]] Result<void> run(std::string_view text, const Values&... values) {
    VARPULIS_CHECK(select<std::int64_t>(text, values...));
    return {};
  }

 private:
  [[nodiscard]] Result<tenancy::Statement*> cached(std::string_view text) {
    if (const auto found = cache_.find(text); found != cache_.end()) return &found->second;
    VARPULIS_TRY(tenancy::Statement statement, prepare(text));
    return &cache_.emplace(text, std::move(statement)).first->second;
  }

  template <typename Row>
  [[nodiscard]] static Result<void> read(tenancy::Statement& statement, Row& row) {
    if constexpr (requires { statement.get(row); }) {
      return statement.get(row);
    } else if constexpr (requires { Row::wire_members(row); }) {
      auto columns = Row::wire_members(row);
      return read(statement, columns);
    } else {
      Result<void> done;
      std::apply([&](auto&... each) { static_cast<void>(((done = read(statement, each), done.ok()) && ...)); }, row);
      return done;
    }
  }

  std::map<std::string, tenancy::Statement, std::less<>> cache_;
};

}  // namespace varpulis::alerts
