#pragma once
// What the sinks and sources of all databases need of one: statements with bound values, and how it writes what SQL leaves open.
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "clients/connector.h"
#include "clients/database/table_cell.h"

namespace varpulis::clients {

/// What a column holds, as far as values are written differently for it.
enum class ColumnKind : std::uint8_t { integer, real, boolean, text, time, json, other };

struct DatabaseColumn {
  std::string name;
  ColumnKind kind = ColumnKind::other;
};

/// SQL text with values between its pieces. The database gets them beside the text, never in it.
class Statement {
 public:
  explicit Statement(std::string text) : pieces_{std::move(text)} {}
  Statement& add(std::string_view text) {
    pieces_.back() += text;
    return *this;
  }
  /// A null, number, boolean or text. Lists and objects are bound as JSON.
  Statement& bind(Json value) {
    values_.push_back(std::move(value));
    pieces_.emplace_back();
    return *this;
  }
  /// One more than values.
  [[nodiscard]] const std::vector<std::string>& pieces() const { return pieces_; }
  [[nodiscard]] const std::vector<Json>& values() const { return values_; }

 private:
  std::vector<std::string> pieces_;
  std::vector<Json> values_;
};

/// A bound value as a text; lists and objects as JSON.
[[nodiscard]] inline std::string value_text(const Json& value) { return value.is_string() ? value.get<std::string>() : as_answer(value); }

struct Rows {
  std::vector<DatabaseColumn> columns;
  std::vector<std::vector<Json>> cells;  // of each row
};

struct Ran {
  enum class How : std::uint8_t {
    fine,
    refused,   // because of its values: it would be every time
    no_table,  // a table that it names is not there
    failed,    // another time it may be fine
  };
  How how = How::fine;
  std::string cause = {};     // in the database's words
  std::uint64_t changed = 0;  // rows
  [[nodiscard]] bool is_fine() const { return how == How::fine; }
};

/// How a database writes what others write differently.
struct Dialect {
  char quote = '"';  // around names
  // Types of columns for new tables.
  std::string_view integer, real, boolean, text, key_text, time, json;
  std::string_view table_options = {};
  std::string_view begin = "BEGIN";
  std::string_view lock_row = " FOR UPDATE";
  bool aborts_transactions = false;  // a statement that fails spoils its transaction: savepoints save it
  bool ignores_case = false;         // of names
  bool rounds = false;               // a number with a fraction for a column without, where others refuse it
  bool has_upsert_keys = true;       // ON CONFLICT names the key; else ON DUPLICATE KEY takes any
  /// The oldest transaction that may still write, and the number of the next one. Empty: it does not tell.
  std::string_view oldest_writer = {}, next_writer = {};
  std::int64_t delay_default_ms = 0;  // within which transactions are expected to end, where it does not tell

  /// A name that may have a schema before a point.
  [[nodiscard]] std::string table(std::string_view name) const {
    const std::size_t point = name.find('.');
    return point == std::string_view::npos ? column(name) : column(name.substr(0, point)) + "." + column(name.substr(point + 1));
  }
  [[nodiscard]] std::string column(std::string_view name) const {
    std::string quoted(1, quote);
    for (const char c : name) quoted.append(c == quote ? 2 : 1, c);
    return quoted + quote;
  }
};

/// A connection to a database. Calls wait, but not for ever.
class DatabaseSession {
 public:
  DatabaseSession() = default;
  DatabaseSession(const DatabaseSession&) = delete;
  DatabaseSession& operator=(const DatabaseSession&) = delete;
  virtual ~DatabaseSession() = default;

  [[nodiscard]] virtual const Dialect& dialect() const = 0;
  /// Connects if it is not. Returns why it cannot; else nothing.
  [[nodiscard]] virtual std::string connect() = 0;
  [[nodiscard]] virtual bool is_connected() const = 0;
  virtual void disconnect() = 0;
  /// Where it is connected to, for people: "127.0.0.1:5432".
  [[nodiscard]] virtual std::string peer() const = 0;
  /// Runs it on the open connection, which is closed where it is of no more use. `rows`: what it gives; null: nothing is expected.
  [[nodiscard]] virtual Ran run(const Statement& statement, Rows* rows) = 0;
  [[nodiscard]] Ran run(std::string text) { return run(Statement(std::move(text)), nullptr); }
};

/// `reach` in the tables of connector.h.
template <typename Session>
varpulis_result reach_database(const varpulis_settings* settings, const varpulis_host* host, varpulis_take_text take, void* to) {
  Session session(Settings(settings->settings, settings->count), Host(*host).egress, false);
  const std::string cause = session.connect();
  return detail::give(cause.empty() ? Outcome{.text = "connected to " + session.peer()} : not_now(cause), take, to);
}

/// Marks a time or a long decimal, which JSON has as a string, so that it keeps its type (codec/annotation.h).
[[nodiscard]] inline Json annotated(ColumnKind kind, Json cell) {
  if (!cell.is_string()) return cell;
  if (kind == ColumnKind::time) return {{"$varpulis", "time"}, {"value", std::move(cell)}};
  const auto& digits = cell.get_ref<const std::string&>();
  double number = 0;
  if (kind != ColumnKind::real || !read_number(digits, number)) return cell;
  // Wide integers are documented as plain strings, unless a float holds them.
  if (digits.find('.') == std::string::npos && !has_digits(number, digits)) return cell;
  return {{"$varpulis", number}, {"value", digits}};
}

/// A row as an event of that type, whatever its columns are called. The decoder takes the fields from an object `data`, if there is one: so a column of
/// that name goes into another.
[[nodiscard]] inline std::string event_text(const std::string& type, const Json& row) {
  Json event = {{"_event_type", type}};
  if (const auto data = row.find("data"); data == row.end() || !data->is_object()) {
    event.update(row);
    return as_answer(event);
  }
  if (const auto time = row.find("timestamp"); time != row.end()) event["timestamp"] = *time;
  event["data"] = row;
  return as_answer(event);
}

/// Names in a parameter, as a list comes from the program.
[[nodiscard]] inline std::vector<std::string> names_in(std::string_view list) {
  std::vector<std::string> names;
  while (!list.empty()) {
    std::string_view name = list.substr(0, list.find(','));
    list.remove_prefix(std::min(list.size(), name.size() + 1));
    while (name.starts_with(' ')) name.remove_prefix(1);
    while (name.ends_with(' ')) name.remove_suffix(1);
    if (!name.empty()) names.emplace_back(name);
  }
  return names;
}

}  // namespace varpulis::clients
