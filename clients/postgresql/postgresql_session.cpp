#include "clients/postgresql/postgresql_session.h"

#include "clients/postgresql/postgresql_cells.h"

namespace varpulis::clients {
namespace {

constexpr std::chrono::seconds connect_patience{5}, statement_patience{60};

constexpr Dialect postgres = {
    .quote = '"',
    .integer = "bigint",
    .real = "double precision",
    .boolean = "boolean",
    .text = "text",
    .key_text = "text",
    .time = "timestamptz",
    .json = "jsonb",
    // Deferred constraints would fail with COMMIT, when the row at fault is unknown.
    .begin = "BEGIN; SET CONSTRAINTS ALL IMMEDIATE",
    .aborts_transactions = true,
    .oldest_writer = "txid_snapshot_xmin(txid_current_snapshot())",
    .next_writer = "txid_snapshot_xmax(txid_current_snapshot())",
};

/// By the classes of the SQL standard: data that cannot be converted, broken constraints, and what triggers refuse.
Ran::How how_failed(std::string_view state) {
  constexpr std::string_view no_table = "42P01", wrong_type = "42804";
  if (state == no_table) return Ran::How::no_table;
  for (const std::string_view of_values : {std::string_view("21"), std::string_view("22"), std::string_view("23"), std::string_view("44"), std::string_view("P0"), wrong_type}) {
    if (state.starts_with(of_values)) return Ran::How::refused;
  }
  return Ran::How::failed;
}

Rows rows_of(const PGresult* result) {
  Rows rows;
  for (int column = 0; column < PQnfields(result); ++column) rows.columns.push_back({.name = PQfname(result, column), .kind = kind_of_column(PQftype(result, column))});
  for (int row = 0; row < PQntuples(result); ++row) {
    std::vector<Json>& cells = rows.cells.emplace_back();
    for (int column = 0; column < PQnfields(result); ++column) {
      const std::string_view text(PQgetvalue(result, row, column), static_cast<std::size_t>(PQgetlength(result, row, column)));
      cells.push_back(PQgetisnull(result, row, column) != 0 ? Json() : event_cell(PQftype(result, column), text, PQfmod(result, column)));
    }
  }
  return rows;
}

}  // namespace

const Dialect& PostgresSession::dialect() const { return postgres; }

std::string PostgresSession::connect() {
  if (connection_.is_open()) return {};
  connection_.set_deadline(PostgresConnection::Clock::now() + connect_patience);
  // A machine that stands still in a transaction must not hold up its successor.
  const std::string settings =
      "SET lock_timeout = '5s'; SET idle_in_transaction_session_timeout = '10s'; SET statement_timeout = " +
      std::to_string(std::chrono::milliseconds(statement_patience).count());
  return connection_.connect(settings) == PostgresConnection::End::fine ? std::string() : connection_.cause();
}

Ran PostgresSession::run(const Statement& statement, Rows* rows) {
  connection_.set_deadline(PostgresConnection::Clock::now() + statement_patience);
  std::string text = statement.pieces().front();
  std::vector<std::string> texts;
  texts.reserve(statement.values().size());
  for (std::size_t i = 0; i < statement.values().size(); ++i) {
    text += "$" + std::to_string(i + 1) + statement.pieces()[i + 1];
    texts.push_back(value_text(statement.values()[i]));
    // No text of PostgreSQL has such a byte, and the library would read the value up to there.
    if (texts.back().find('\0') != std::string::npos)
      return {.how = Ran::How::refused,
              .cause =
                  "a string contains a NUL byte, which PostgreSQL "
                  "cannot store. Hint: remove NUL bytes from the field"};
  }
  std::vector<const char*> values;
  for (std::size_t i = 0; i < texts.size(); ++i) values.push_back(statement.values()[i].is_null() ? nullptr : texts[i].c_str());
  // Without types the server takes those of the columns.
  const int is_sent = values.empty() ? PQsendQuery(connection_.get(), text.c_str())
                                     : PQsendQueryParams(connection_.get(), text.c_str(), static_cast<int>(values.size()), nullptr, values.data(), nullptr, nullptr, 0);
  PostgresConnection::Result result;
  if (is_sent == 0 || !connection_.take_result(result)) {
    if (is_sent == 0) connection_.lose();
    else connection_.close();
    return {.how = Ran::How::failed,
            .cause = is_sent == 0 ? connection_.cause() : connection_.peer() + " did not respond in time"};
  }
  if (result == nullptr || PQstatus(connection_.get()) == CONNECTION_BAD) {
    connection_.lose();
    return {.how = Ran::How::failed, .cause = connection_.cause()};
  }
  const ExecStatusType status = PQresultStatus(result.get());
  if (status != PGRES_COMMAND_OK && status != PGRES_TUPLES_OK) {
    const char* const state = PQresultErrorField(result.get(), PG_DIAG_SQLSTATE);
    const char* const detail = PQresultErrorField(result.get(), PG_DIAG_MESSAGE_DETAIL);
    return {.how = how_failed(state == nullptr ? "" : state), .cause = PostgresConnection::cause_of(result.get()) + (detail == nullptr ? "" : std::string(": ") + detail)};
  }
  if (rows != nullptr) *rows = rows_of(result.get());
  std::uint64_t changed = 0;
  static_cast<void>(read_number(std::string_view(PQcmdTuples(result.get())), changed));
  return {.changed = changed};
}

}  // namespace varpulis::clients
