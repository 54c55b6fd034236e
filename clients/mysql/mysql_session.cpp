#include "clients/mysql/mysql_session.h"

#include <algorithm>

#include "clients/mysql/mysql_cells.h"

namespace varpulis::clients {
namespace {

constexpr std::int64_t patience_ms = 30'000;

constexpr Dialect mysql = {
    .quote = '`',
    .integer = "BIGINT",
    .real = "DOUBLE",
    .boolean = "BOOLEAN",
    .text = "LONGTEXT",
    .key_text = "VARCHAR(255)",
    .time = "DATETIME(6)",
    .json = "JSON",
    // Otherwise `a` and `A` are one key.
    .table_options = " DEFAULT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin",
    .ignores_case = true,
    .rounds = true,
    .has_upsert_keys = false,
    .delay_default_ms = 1000,
};

/// By the classes of the SQL standard, and the numbers of those errors about values that have none.
Ran::How how_failed(unsigned number, std::string_view state) {
  constexpr unsigned no_table = 1146;
  constexpr unsigned of_values[] = {1110 /* a column twice */, 1265 /* cut off */, 1364 /* no default */, 1366 /* wrong value */, 3819 /* a check */, 4025 /* the same */};
  if (number == no_table) return Ran::How::no_table;
  if (std::ranges::find(of_values, number) != std::end(of_values)) return Ran::How::refused;
  for (const std::string_view begin : {"21", "22", "23", "44", "45"}) {
    if (state.starts_with(begin)) return Ran::How::refused;
  }
  return Ran::How::failed;
}

Json event_cell(ColumnKind kind, const MYSQL_FIELD& column, const char* data, std::size_t size) {
  if (kind != ColumnKind::json || data == nullptr) return mysql_cell(column, data, size);
  Json value = Json::parse(std::string_view(data, size), nullptr, false);
  return value.is_discarded() ? Json(std::string_view(data, size)) : value;
}

}  // namespace

const Dialect& MysqlSession::dialect() const { return mysql; }

std::string MysqlSession::connect() {
  if (connection_.is_open()) return {};
  if (std::string cause = connection_.connect(patience_ms); !cause.empty()) return cause;
  // Without the mode, values that a column cannot hold are cut to fit.
  if (connection_.run("SET SESSION sql_mode = CONCAT_WS(',', NULLIF(@@sql_mode, ''), 'STRICT_ALL_TABLES')") && connection_.run("SET SESSION innodb_lock_wait_timeout = 5")) {
    // A machine that stands still in a transaction must not hold up its successor. MySQL lacks this setting of MariaDB.
    static_cast<void>(connection_.run("SET SESSION idle_transaction_timeout = 10"));
    Rows limit;
    const Ran ran = ask(Statement("SELECT @@max_allowed_packet"), &limit);
    packet_bytes_max_ = limit.cells.empty() || !limit.cells[0][0].is_number() ? UINT64_MAX : limit.cells[0][0].get<std::uint64_t>();
    if (!ran.is_fine()) connection_.close();
    return ran.cause;
  }
  std::string cause = mysql_error(connection_.get());
  connection_.close();
  return cause;
}

Ran MysqlSession::run(const Statement& statement, Rows* rows) { return rows == nullptr && !statement.values().empty() ? change(statement) : ask(statement, rows); }

Ran MysqlSession::failed(unsigned number, std::string_view state, std::string cause) {
  const Ran::How how = how_failed(number, state);  // `state` may point into the connection, which closing frees
  if (MysqlConnection::is_broken(number)) connection_.close();
  return {.how = how, .cause = std::move(cause)};
}

Ran MysqlSession::change(const Statement& statement) {
  std::string text = statement.pieces().front();
  for (std::size_t i = 1; i < statement.pieces().size(); ++i) text += "?" + statement.pieces()[i];
  const std::vector<Json>& values = statement.values();
  std::vector<MYSQL_BIND> places(values.size());
  std::vector<std::int64_t> integers(values.size());
  std::vector<double> reals(values.size());
  std::vector<std::string> texts(values.size());
  for (std::size_t i = 0; i < values.size(); ++i) {
    MYSQL_BIND& place = places[i];
    if (values[i].is_null()) {
      place.buffer_type = MYSQL_TYPE_NULL;
    } else if (values[i].is_number_integer() || values[i].is_boolean()) {
      integers[i] = values[i].is_boolean() ? static_cast<std::int64_t>(values[i].get<bool>()) : values[i].get<std::int64_t>();
      place.buffer_type = MYSQL_TYPE_LONGLONG;
      place.buffer = &integers[i];
    } else if (values[i].is_number()) {
      reals[i] = values[i].get<double>();
      place.buffer_type = MYSQL_TYPE_DOUBLE;
      place.buffer = &reals[i];
    } else {
      texts[i] = value_text(values[i]);
      place.buffer_type = MYSQL_TYPE_STRING;
      place.buffer = texts[i].data();
      place.buffer_length = texts[i].size();
    }
  }
  // The server would close the connection, at every attempt. Refused here, rows are stored one by one.
  constexpr std::size_t head_bytes = 64, value_head_bytes = 12;  // at most: type, length or number, and a bit for null
  std::size_t bytes = head_bytes;
  for (const std::string& each : texts) bytes += value_head_bytes + each.size();
  if (bytes > packet_bytes_max_) {
    return {.how = Ran::How::refused,
            .cause = "the statement has about " + std::to_string(bytes) +
                     " bytes, which exceeds the server's limit of " + std::to_string(packet_bytes_max_) +
                     ". Hint: raise `max_allowed_packet` on the database server"};
  }
  Handle<MYSQL_STMT, &mysql_stmt_close> prepared(mysql_stmt_init(connection_.get()));
  if (prepared == nullptr) return {.how = Ran::How::failed, .cause = "out of memory"};
  if (mysql_stmt_prepare(prepared.get(), text.data(), text.size()) == 0 && mysql_stmt_bind_param(prepared.get(), places.data()) == 0 && mysql_stmt_execute(prepared.get()) == 0) {
    return {.changed = mysql_stmt_affected_rows(prepared.get())};
  }
  const unsigned number = mysql_stmt_errno(prepared.get());
  const std::string state = mysql_stmt_sqlstate(prepared.get()), cause = mysql_stmt_error(prepared.get());
  prepared.reset();  // before the connection
  return failed(number, state, cause);
}

/// Values are those of a cursor, which came from this database. They stand in the text as literals that the library has quoted: results of
/// prepared statements have other forms, in which some numbers lose digits.
Ran MysqlSession::ask(const Statement& statement, Rows* rows) {
  std::string text = statement.pieces().front();
  for (std::size_t i = 0; i < statement.values().size(); ++i) {
    const Json& value = statement.values()[i];
    text += (value.is_number() ? as_answer(value) : connection_.quoted(value_text(value))) + statement.pieces()[i + 1];
  }
  const auto fails = [&] { return failed(mysql_errno(connection_.get()), mysql_sqlstate(connection_.get()), mysql_error(connection_.get())); };
  if (!connection_.run(text)) return fails();
  const Handle<MYSQL_RES, &mysql_free_result> result(mysql_store_result(connection_.get()));
  if (result == nullptr) return mysql_errno(connection_.get()) == 0 ? Ran{} : fails();
  if (rows == nullptr) return {};
  *rows = {};
  const MYSQL_FIELD* const columns = mysql_fetch_fields(result.get());
  const unsigned count = mysql_num_fields(result.get());
  for (unsigned i = 0; i < count; ++i) rows->columns.push_back({.name = columns[i].name, .kind = kind_of_column(columns[i])});
  while (const char* const* const row = mysql_fetch_row(result.get())) {
    const unsigned long* const sizes = mysql_fetch_lengths(result.get());
    std::vector<Json>& cells = rows->cells.emplace_back();
    for (unsigned i = 0; i < count; ++i) cells.push_back(event_cell(rows->columns[i].kind, columns[i], row[i], sizes[i]));
  }
  return {};
}

}  // namespace varpulis::clients
