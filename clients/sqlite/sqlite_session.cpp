#include "clients/sqlite/sqlite_session.h"

#include <algorithm>

namespace varpulis::clients {
namespace {

constexpr int lock_patience_ms = 2000;

/// Types of columns are those that SQLite keeps texts and numbers apart by: JSON alone would turn "1.0" into 1.
constexpr Dialect sqlite = {
    .quote = '"',
    .integer = "INTEGER",
    .real = "REAL",
    .boolean = "BOOLEAN",
    .text = "TEXT",
    .key_text = "TEXT",
    .time = "TIMESTAMP",
    .json = "JSON TEXT",
    // Two that begin to read and then want to write would wait for each other.
    .begin = "BEGIN IMMEDIATE",
    .lock_row = "",
    .ignores_case = true,
};

/// By the words in its declaration.
ColumnKind kind_of_column(const char* declaration) {
  std::string type = declaration == nullptr ? "" : declaration;
  std::ranges::transform(type, type.begin(), [](unsigned char c) { return static_cast<char>(std::toupper(c)); });
  const auto has = [&](std::string_view word) { return type.find(word) != std::string::npos; };
  if (has("JSON")) return ColumnKind::json;
  if (has("BOOL")) return ColumnKind::boolean;
  if (has("DATE") || has("TIME")) return ColumnKind::time;
  if (has("INT")) return ColumnKind::integer;
  if (has("CHAR") || has("CLOB") || has("TEXT")) return ColumnKind::text;
  return has("REAL") || has("FLOA") || has("DOUB") ? ColumnKind::real : ColumnKind::other;
}

void bind(sqlite3_stmt* statement, int place, const Json& value) {
  if (value.is_null()) sqlite3_bind_null(statement, place);
  else if (value.is_boolean()) sqlite3_bind_int(statement, place, value.get<bool>() ? 1 : 0);
  else if (value.is_number_integer()) sqlite3_bind_int64(statement, place, value.get<std::int64_t>());
  else if (value.is_number()) sqlite3_bind_double(statement, place, value.get<double>());
  else {
    const std::string text = value_text(value);
    sqlite3_bind_text64(statement, place, text.data(), text.size(), SQLITE_TRANSIENT, SQLITE_UTF8);
  }
}

}  // namespace

Json sqlite_cell(sqlite3_stmt* row, int column, ColumnKind kind) {
  switch (sqlite3_column_type(row, column)) {
    case SQLITE_INTEGER: {
      const std::int64_t number = sqlite3_column_int64(row, column);
      return kind == ColumnKind::boolean && (number == 0 || number == 1) ? Json(number == 1) : Json(number);
    }
    case SQLITE_FLOAT: return sqlite3_column_double(row, column);
    case SQLITE_NULL: return nullptr;
    default: break;
  }
  const void* const data = sqlite3_column_blob(row, column);
  const std::string_view text(data == nullptr ? "" : static_cast<const char*>(data), static_cast<std::size_t>(sqlite3_column_bytes(row, column)));
  if (kind != ColumnKind::json) return text;
  Json value = Json::parse(text, nullptr, false);
  return value.is_discarded() ? Json(text) : value;
}

int is_question(void*, int action, const char*, const char*, const char*, const char*) {
  return action == SQLITE_SELECT || action == SQLITE_READ || action == SQLITE_FUNCTION || action == SQLITE_RECURSIVE ? SQLITE_OK : SQLITE_DENY;
}

const Dialect& SqliteSession::dialect() const { return sqlite; }

/// A new file may have taken the place of the one that is open.
bool SqliteSession::was_replaced() const {
  int has_moved = 0;
  sqlite3_file_control(database_.get(), nullptr, SQLITE_FCNTL_HAS_MOVED, &has_moved);
  return has_moved != 0;
}

std::string SqliteSession::connect() {
  if (is_connected()) return {};
  sqlite3* opened = nullptr;
  const int access = writes_ ? SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE : SQLITE_OPEN_READONLY;
  const int code = sqlite3_open_v2(path_.c_str(), &opened, access | (is_limited_ ? SQLITE_OPEN_NOFOLLOW : 0), nullptr);
  database_.reset(opened);
  if (code != SQLITE_OK) {
    std::string cause = path_ + ": " + sqlite3_errmsg(opened);
    if (code == SQLITE_CANTOPEN) cause += ". Hint: check that the path in `url` exists and is accessible";
    database_.reset();
    return cause;
  }
  sqlite3_busy_timeout(opened, lock_patience_ms);
  // On macOS, fsync() alone is not durable. Setting this flag cannot fail.
  sqlite3_exec(opened, "PRAGMA fullfsync = ON", nullptr, nullptr, nullptr);
  // Else a quoted name that is none counts as a text.
  sqlite3_db_config(opened, SQLITE_DBCONFIG_DQS_DML, 0, nullptr);
  sqlite3_db_config(opened, SQLITE_DBCONFIG_DQS_DDL, 0, nullptr);
  // Of those that write, all statements are ours.
  if (is_limited_ && !writes_) sqlite3_set_authorizer(opened, &is_question, nullptr);
  // The file is looked at now, not with the first statement.
  const Ran ran = run("SELECT count(*) FROM sqlite_master");
  if (!ran.is_fine()) database_.reset();
  return ran.is_fine() ? std::string() : path_ + ": " + ran.cause;
}

Ran SqliteSession::failed() const {
  switch (sqlite3_errcode(database_.get())) {
    case SQLITE_CONSTRAINT:
    case SQLITE_MISMATCH:
    case SQLITE_TOOBIG: return {.how = Ran::How::refused, .cause = sqlite3_errmsg(database_.get())};
    default: break;
  }
  const std::string cause = sqlite3_errmsg(database_.get());
  return {.how = cause.starts_with("no such table") ? Ran::How::no_table : Ran::How::failed, .cause = cause};
}

Ran SqliteSession::run(const Statement& statement, Rows* rows) {
  std::string text = statement.pieces().front();
  for (std::size_t i = 1; i < statement.pieces().size(); ++i) text += "?" + statement.pieces()[i];
  sqlite3_stmt* made = nullptr;
  const char* rest = nullptr;
  const int code = sqlite3_prepare_v2(database_.get(), text.c_str(), static_cast<int>(text.size() + 1), &made, &rest);
  const Handle<sqlite3_stmt, &sqlite3_finalize> prepared(made);
  if (code != SQLITE_OK || made == nullptr) return failed();
  if (rest != nullptr && *rest != '\0')
    return {.how = Ran::How::failed,
            .cause =
                "`query` contains more than one SQL statement. Hint: use a "
                "single statement"};
  for (std::size_t i = 0; i < statement.values().size(); ++i) bind(made, static_cast<int>(i + 1), statement.values()[i]);
  std::vector<DatabaseColumn> columns;
  for (int i = 0; i < sqlite3_column_count(made); ++i) columns.push_back({.name = sqlite3_column_name(made, i), .kind = kind_of_column(sqlite3_column_decltype(made, i))});
  std::vector<std::vector<Json>> cells;
  int step = sqlite3_step(made);
  for (; step == SQLITE_ROW; step = sqlite3_step(made)) {
    if (rows == nullptr) continue;
    std::vector<Json>& row = cells.emplace_back();
    for (std::size_t i = 0; i < columns.size(); ++i)
      row.push_back(sqlite_cell(made, static_cast<int>(i), columns[i].kind));
  }
  if (step != SQLITE_DONE) return failed();
  if (rows != nullptr) *rows = {.columns = std::move(columns), .cells = std::move(cells)};
  return {.changed = static_cast<std::uint64_t>(sqlite3_changes(database_.get()))};
}

}  // namespace varpulis::clients
