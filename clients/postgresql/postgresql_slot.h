#pragma once
// What a server needs before it tells of changes: a publication, which says of which tables, and a replication slot, by which it keeps them.
#include <string>
#include <vector>

#include "clients/database/database_session.h"
#include "clients/postgresql/postgresql_changes.h"
#include "clients/postgresql/postgresql_connection.h"
#include "clients/postgresql/postgresql_tables.h"

namespace varpulis::clients {

class PostgresSlot {
 public:
  PostgresSlot(std::string slot, std::string publication, std::vector<std::string> tables) : slot_(std::move(slot)), publication_(std::move(publication)), tables_(std::move(tables)) {}

  /// Makes what is not there. `is_new` becomes whether that is the slot, and `begin` where it begins then. `knows_place`: an earlier run has read from
  /// it, so that changes are lost if it is gone.
  [[nodiscard]] Outcome prepare(PostgresConnection& connection, bool knows_place, bool& is_new, LogPlace& begin);
  /// Lets the server tell of the changes behind `from`.
  [[nodiscard]] Outcome start(PostgresConnection& connection, LogPlace from) const;
  /// After prepare(): one of the tables is partitioned or inherited from, so that its changes may come under other names.
  [[nodiscard]] bool has_parts() const { return has_parts_; }
  [[nodiscard]] const std::string& publication() const { return publication_; }

 private:
  [[nodiscard]] Outcome prepare_publication(PostgresConnection& connection);
  /// Why the changes of the table would not come, with the remedy; empty: they come.
  [[nodiscard]] std::string lack_of_publication(const PostgresTables& catalog, const PostgresTables::Table& table) const;

  std::string slot_, publication_;
  std::vector<std::string> tables_;  // with their schema, unless that is `public`
  bool has_parts_ = false;
};

/// A text as SQL writes it.
[[nodiscard]] std::string sql_literal(std::string_view text);
/// Runs a statement, and gives its rows as texts.
[[nodiscard]] Outcome ask_server(PostgresConnection& connection, const std::string& statement, std::vector<std::vector<std::string>>& rows);

}  // namespace varpulis::clients
