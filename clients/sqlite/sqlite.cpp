// The part that asks SQLite: the first row of a query with the key as a bound parameter. Values are what is stored: SQLite has no types of
// columns, and a time may be a text or a number.
#include <chrono>

#include <sqlite3.h>

#include "clients/database/database_sink.h"
#include "clients/database/database_source.h"
#include "clients/sqlite/sqlite_session.h"

namespace varpulis::clients {
namespace {

using Clock = std::chrono::steady_clock;

class Connection {
 public:
  Connection(const Settings& settings, const varpulis_egress* egress)
      : path_(sqlite_path(settings.get("url"))), query_(settings.get("query")), is_limited_(egress != nullptr) {}

  varpulis_outcome request(const varpulis_key& key, std::int64_t timeout_ms, Answer answer) {
    deadline_ = Clock::now() + std::chrono::milliseconds(timeout_ms);
    // A new file may have taken the place of the one that is open.
    int has_moved = 0;
    if (statement_ != nullptr) sqlite3_file_control(database_.get(), nullptr, SQLITE_FCNTL_HAS_MOVED, &has_moved);
    if (has_moved != 0) statement_.reset();
    if (statement_ == nullptr && !open()) return failed(answer);
    const varpulis_outcome outcome = ask(key, answer);
    sqlite3_reset(statement_.get());  // lets go of the file
    return outcome;
  }

 private:
  bool open() {
    sqlite3* opened = nullptr;
    const int code = sqlite3_open_v2(path_.c_str(), &opened, SQLITE_OPEN_READONLY | (is_limited_ ? SQLITE_OPEN_NOFOLLOW : 0), nullptr);
    database_.reset(opened);
    if (code != SQLITE_OK) return false;
    if (is_limited_) sqlite3_set_authorizer(opened, &is_question, nullptr);
    sqlite3_busy_handler(opened, &Connection::wait_for_lock, this);
    sqlite3_progress_handler(opened, 1000, [](void* self) { return static_cast<Connection*>(self)->is_overdue() ? 1 : 0; }, this);
    sqlite3_stmt* prepared = nullptr;
    const bool done = sqlite3_prepare_v2(opened, query_.c_str(), static_cast<int>(query_.size() + 1), &prepared, nullptr) == SQLITE_OK;
    statement_.reset(prepared);
    return done && prepared != nullptr;
  }

  varpulis_outcome ask(const varpulis_key& key, Answer answer) {
    sqlite3_stmt* const statement = statement_.get();
    const int place = sqlite3_bind_parameter_index(statement, "$1");
    switch (key.kind) {
      case varpulis_key_integer: sqlite3_bind_int64(statement, place, key.integer); break;
      case varpulis_key_real: sqlite3_bind_double(statement, place, key.real); break;
      case varpulis_key_text:
        sqlite3_bind_text(statement, place, key.text.data, static_cast<int>(key.text.size), SQLITE_TRANSIENT);
        break;
    }
    const int code = sqlite3_step(statement);
    if (code == SQLITE_DONE) return varpulis_missing;
    if (code != SQLITE_ROW) return failed(answer);
    Json fields = Json::object();
    for (int column = 0; column < sqlite3_column_count(statement); ++column)
      fields[sqlite3_column_name(statement, column)] = sqlite_cell(statement, column, ColumnKind::other);
    return answer.found(as_answer(fields));
  }

  [[nodiscard]] varpulis_outcome failed(Answer answer) const {
    return is_overdue() ? varpulis_timed_out : answer.failed(sqlite3_errmsg(database_.get()));
  }

  [[nodiscard]] bool is_overdue() const { return Clock::now() >= deadline_; }

  /// Another process holds the file: try again after a millisecond, until the deadline.
  static int wait_for_lock(void* self, int) {
    if (static_cast<Connection*>(self)->is_overdue()) return 0;
    sqlite3_sleep(1);
    return 1;
  }

  std::string path_, query_;
  bool is_limited_;  // to that file
  Handle<sqlite3, &sqlite3_close> database_;
  Handle<sqlite3_stmt, &sqlite3_finalize> statement_;  // goes before the database
  Clock::time_point deadline_;
};

constexpr varpulis_lookup_client client = lookup_client<Connection>();
constexpr varpulis_connector database_connector = {.source = &source_client<SourceOf<SqliteSession>>,
                                                   .sink = &sink_client<SinkOf<SqliteSession>>,
                                                   .reach = &reach_database<SqliteSession>};

}  // namespace
}  // namespace varpulis::clients

extern "C" const varpulis_lookup_client* varpulis_lookup_2() { return &varpulis::clients::client; }

extern "C" const varpulis_connector* varpulis_connector_4(varpulis_text type) {
  return varpulis::clients::view(type) == "database" ? &varpulis::clients::database_connector : nullptr;
}
