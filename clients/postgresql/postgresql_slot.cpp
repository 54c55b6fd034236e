#include "clients/postgresql/postgresql_slot.h"

#include <algorithm>

namespace varpulis::clients {
namespace {

using Texts = std::vector<std::vector<std::string>>;

std::string doubled(std::string_view text, char quote) {
  std::string quoted(1, quote);
  for (const char c : text) quoted.append(c == quote ? 2 : 1, c);
  return quoted + quote;
}
std::string identifier(std::string_view text) { return doubled(text, '"'); }

/// `orders` and `sales.orders` as SQL.
std::string table_identifier(std::string_view table) {
  const std::size_t point = table.find('.');
  return point == std::string_view::npos ? identifier(table) : identifier(table.substr(0, point)) + "." + identifier(table.substr(point + 1));
}

std::string list_of(const std::vector<std::string>& tables) {
  std::string list;
  for (const std::string& table : tables) list += (list.empty() ? "" : ", ") + table_identifier(table);
  return list;
}

/// In a publication the server would refuse updates and deletions to every client. Partitions do not inherit REPLICA IDENTITY.
std::string lack_of_identity(const PostgresTables& catalog, const PostgresTables::Table& table) {
  std::vector<const PostgresTables::Table*> all = catalog.below(table);
  std::erase_if(all, [](const PostgresTables::Table* each) { return each->is_partitioned; });
  all.insert(all.begin(), &table);
  std::erase_if(all, [](const PostgresTables::Table* each) { return each->has_identity; });
  if (all.empty()) return {};
  std::string statements;
  for (const PostgresTables::Table* const each : all) statements += (statements.empty() ? "ALTER TABLE " : "; ALTER TABLE ") + table_identifier(each->name) + " REPLICA IDENTITY FULL";
  return "table " + all.front()->name +
         " has no primary key, so publishing its changes would make UPDATE and DELETE fail. Hint: first run " +
         statements;
}

}  // namespace

std::string sql_literal(std::string_view text) { return doubled(text, '\''); }

Outcome ask_server(PostgresConnection& connection, const std::string& statement, Texts& rows) {
  rows.clear();
  PostgresConnection::Result result;
  if (PQsendQuery(connection.get(), statement.c_str()) == 0 || !connection.take_result(result) || result == nullptr) {
    connection.lose();
    return not_now(connection.cause().empty() ? connection.peer() + " did not respond in time" : connection.cause());
  }
  const ExecStatusType status = PQresultStatus(result.get());
  if (status != PGRES_TUPLES_OK && status != PGRES_COMMAND_OK && status != PGRES_COPY_BOTH) {
    const char* const hint = PQresultErrorField(result.get(), PG_DIAG_MESSAGE_HINT);
    return not_now(PostgresConnection::cause_of(result.get()) + (hint == nullptr ? "" : std::string(": ") + hint));
  }
  for (int row = 0; row < PQntuples(result.get()); ++row) {
    std::vector<std::string>& cells = rows.emplace_back();
    for (int column = 0; column < PQnfields(result.get()); ++column) cells.emplace_back(PQgetvalue(result.get(), row, column));
  }
  return {};
}

Outcome PostgresSlot::prepare(PostgresConnection& connection, bool knows_place, bool& is_new, LogPlace& begin) {
  Texts rows;
  if (Outcome outcome = ask_server(connection, "SHOW wal_level", rows); outcome.result != varpulis_fine) return outcome;
  if (rows.empty() || rows[0][0] != "logical")
    return not_now(
        "logical replication is not enabled. Hint: set `wal_level = logical` in "
        "postgresql.conf and restart PostgreSQL");
  // First, because the slot looks back at the publication as it was at the time of each change.
  if (Outcome outcome = prepare_publication(connection); outcome.result != varpulis_fine) return outcome;

  if (Outcome outcome = ask_server(connection, "SELECT row_to_json(s) FROM pg_replication_slots s WHERE slot_name = " + sql_literal(slot_), rows); outcome.result != varpulis_fine) return outcome;
  const std::string again = "SELECT pg_create_logical_replication_slot(" + sql_literal(slot_) + ", 'pgoutput')", drop = "SELECT pg_drop_replication_slot(" + sql_literal(slot_) + ")";
  if (!rows.empty()) {
    const Json slot = Json::parse(rows[0][0], nullptr, false);
    if (slot.value("plugin", Json()) != "pgoutput")
      return never("replication slot " + slot_ + " does not use `pgoutput`. Hint: set `slot_name` to another slot");
    if (slot.value("wal_status", Json()) == "lost") {
      return never(
          "PostgreSQL discarded unread changes because the pipeline lagged by more than max_slot_wal_keep_size. Hint: "
          "to resume without "
          "them, run " +
          drop + "; " + again);
    }
    return {};
  }
  if (knows_place)
    return never("replication slot " + slot_ +
                 " no longer exists, so its unread changes are lost. Hint: to resume without "
                 "them, run " +
                 again);
  if (Outcome outcome = ask_server(connection, "CREATE_REPLICATION_SLOT " + identifier(slot_) + " LOGICAL pgoutput NOEXPORT_SNAPSHOT", rows); outcome.result != varpulis_fine) return outcome;
  is_new = !rows.empty() && rows[0].size() > 1 && read_log_place(rows[0][1], begin);
  return {};
}

Outcome PostgresSlot::prepare_publication(PostgresConnection& connection) {
  Texts rows;
  if (Outcome outcome = ask_server(connection, "SELECT pubname FROM pg_publication WHERE pubname = " + sql_literal(publication_), rows); outcome.result != varpulis_fine) return outcome;
  const bool is_there = !rows.empty();
  PostgresTables catalog;
  if (Outcome outcome = catalog.read(connection, publication_); outcome.result != varpulis_fine) return outcome;
  bool has_partitions = false, reads_a_part = false;
  has_parts_ = false;
  for (const std::string& name : tables_) {
    const PostgresTables::Table* const table = catalog.find(name);
    if (table == nullptr) return not_now("the database has no table " + name + ". Hint: check `table` and `dbname`");
    if (const std::string lack = is_there ? lack_of_publication(catalog, *table) : lack_of_identity(catalog, *table); !lack.empty()) return not_now(lack);
    has_partitions = has_partitions || table->is_partitioned;
    has_parts_ = has_parts_ || table->is_partitioned || !catalog.below(*table).empty();
    for (const PostgresTables::Table* const whole : catalog.above(*table)) reads_a_part = reads_a_part || std::ranges::count(tables_, whole->name) > 0;
  }
  if (is_there) return {};
  // Under the name of the whole table the changes of a partition can still be placed when it is dropped. They no longer say of which partition they
  // are, though, which a program needs that reads one beside the whole.
  const std::string creation = "CREATE PUBLICATION " + identifier(publication_) + " FOR TABLE " + list_of(tables_) + (has_partitions && !reads_a_part ? " WITH (publish_via_partition_root = true)" : "");
  Outcome outcome = ask_server(connection, creation, rows);
  if (outcome.result != varpulis_fine) outcome.text += ". Hint: ask a database administrator to run " + creation;
  return outcome;
}

std::string PostgresSlot::lack_of_publication(const PostgresTables& catalog, const PostgresTables::Table& table) const {
  if (table.is_listed) return {};
  bool is_covered = table.is_named;
  for (const PostgresTables::Table* const whole : catalog.above(table)) {
    if (whole->is_partitioned && whole->is_listed) {
      return "publication " + publication_ + " publishes the changes to " + table.name + " under the name of " +
             whole->name +
             " "
             "(publish_via_partition_root). Hint: read that table, or set another `publication`";
    }
    is_covered = is_covered || whole->is_named;
  }
  // Its changes come under the names of its partitions, also of those that are made later.
  if (table.is_partitioned && is_covered) return {};
  return "publication " + publication_ + " does not include table " + table.name + ". Hint: run ALTER PUBLICATION " +
         identifier(publication_) + " ADD TABLE " + table_identifier(table.name);
}

Outcome PostgresSlot::start(PostgresConnection& connection, LogPlace from) const {
  Texts rows;
  Outcome outcome = ask_server(connection, "START_REPLICATION SLOT " + identifier(slot_) + " LOGICAL " + log_place_text(from) + " (proto_version '1', publication_names " + sql_literal(identifier(publication_)) + ")", rows);
  if (outcome.text.find("is active for") != std::string::npos)
    outcome.text += ". Hint: give each pipeline a unique `slot_name`";
  return outcome;
}

}  // namespace varpulis::clients
