#include "alerts/alert_table.h"

#include <algorithm>

#include "alerts/alert_filter.h"
#include "alerts/alert_states.h"

namespace varpulis::alerts {
namespace {

/// Long columns stand last, so that a search does not read them.
constexpr std::string_view alert_schema = R"(
CREATE TABLE alerts (tenant TEXT, number INTEGER, program TEXT, version INTEGER, stored_at INTEGER, bytes INTEGER,
                     rule TEXT, key TEXT, time INTEGER, fingerprint TEXT, summary TEXT, words TEXT, details TEXT);
CREATE UNIQUE INDEX alerts_in_order ON alerts (tenant, number);
CREATE INDEX alerts_of_program ON alerts (program, time, fingerprint);
CREATE TABLE programs (id TEXT PRIMARY KEY, tenant TEXT);
CREATE TABLE tenants (id TEXT PRIMARY KEY, last INTEGER, bytes INTEGER, removed INTEGER, missed INTEGER, oldest_at INTEGER);
)";
constexpr std::string_view listed_columns = "number, program, version, stored_at, rule, key, alerts.time, summary";

template <typename... Values>
Result<tenancy::Statement> statement_with(tenancy::Database& database, std::string_view text, const Values&... values) {
  VARPULIS_TRY(tenancy::Statement statement, database.prepare(text));
  (statement.put(values), ...);
  return statement;
}

/// False: there is no further row.
template <typename... Values>
Result<bool> next_row(tenancy::Statement& statement, Values&... values) {
  VARPULIS_TRY(const bool has_row, statement.step());
  Result<void> read;
  if (has_row) static_cast<void>(((read = statement.get(values), read.ok()) && ...));
  VARPULIS_CHECK(read);
  return has_row;
}

Result<bool> next_alert(tenancy::Statement& statement, StoredAlert& into, std::string& further) {
  return next_row(statement, into.number, into.program, into.version, into.stored_at, into.alert.rule, into.alert.key,
                  into.alert.time, into.alert.summary, further);
}

}  // namespace

Result<AlertTable> AlertTable::open(const std::string& path) {
  VARPULIS_TRY(tenancy::Database database, tenancy::Database::open(path));
  AlertTable table(std::move(database));
  VARPULIS_CHECK(table.set_up());
  VARPULIS_CHECK(table.load());
  return table;
}

Result<void> AlertTable::set_up() {
  VARPULIS_TRY(const std::int64_t found, database_.number("PRAGMA user_version"));
  if (found > format) {
    return Error(
        ErrorCode::unsupported,
        fmt::format(
            "the alert store has format version {}, but this release supports version {}. Hint: upgrade Varpulis",
            found, format));
  }
  if (found == 0) {
    // Opening has written the first page, so it takes a VACUUM until the file can shrink.
    VARPULIS_CHECK(database_.execute(
        fmt::format("PRAGMA auto_vacuum = FULL; VACUUM; BEGIN; {} PRAGMA user_version = 1; COMMIT", alert_schema)));
  }
  // Triggers need temporary storage, and the system may have no writable directory for it.
  VARPULIS_CHECK(database_.execute("PRAGMA temp_store = MEMORY"));
  if (found < format) {
    VARPULIS_CHECK(begin());
    VARPULIS_CHECK(add_lifecycle_tables(database_));
    VARPULIS_CHECK(database_.execute(fmt::format("PRAGMA user_version = {}; COMMIT", format)));
  }
  VARPULIS_CHECK(set_up_eviction());
  return database_.execute(
      "PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL; PRAGMA journal_size_limit = 8388608");
}

Result<void> AlertTable::load() {
  VARPULIS_TRY(tenancy::Statement tenants,
               database_.prepare("SELECT id, last, bytes, removed, missed, oldest_at FROM tenants"));
  for (;;) {
    std::string id;
    Totals totals;
    VARPULIS_TRY(const bool has_row,
                 next_row(tenants, id, totals.last, totals.bytes, totals.removed, totals.missed, totals.oldest_at));
    if (!has_row) break;
    tenants_.emplace(std::move(id), totals);
  }
  VARPULIS_TRY(tenancy::Statement programs, database_.prepare("SELECT id, tenant FROM programs"));
  for (;;) {
    std::string id, tenant;
    VARPULIS_TRY(const bool has_row, next_row(programs, id, tenant));
    if (!has_row) return {};
    programs_.emplace(std::move(id), std::move(tenant));
  }
}

AlertTable::Totals& AlertTable::change(const std::string& tenant) {
  if (std::ranges::find(changed_, tenant) == changed_.end()) changed_.push_back(tenant);
  return tenants_[tenant];
}

Result<void> AlertTable::commit() {
  for (const std::string& tenant : std::exchange(changed_, {})) {
    const Totals& totals = tenants_.at(tenant);
    VARPULIS_CHECK(database_.run("REPLACE INTO tenants VALUES (?, ?, ?, ?, ?, ?)", tenant, totals.last, totals.bytes,
                                 totals.removed, totals.missed, totals.oldest_at));
  }
  return database_.execute("COMMIT");
}

Result<void> AlertTable::add(const std::string& tenant, const hosting::Alerts& alerts, std::uint64_t version,
                             std::int64_t now) {
  // A move or restore can give a pipeline to another tenant before its old alerts are removed.
  if (const auto known = programs_.find(alerts.program); known != programs_.end() && known->second != tenant)
    VARPULIS_CHECK(remove_program(alerts.program, INT32_MAX));
  Totals& totals = change(tenant);
  totals.missed += alerts.missed;
  if (programs_.emplace(alerts.program, tenant).second)
    VARPULIS_CHECK(database_.run("INSERT INTO programs VALUES (?, ?)", alerts.program, tenant));
  const std::int64_t earlier = totals.last;
  AlertPlace newest{.tenant = tenant, .program = alerts.program, .number = earlier, .stored_at = now};
  for (const hosting::Alert& alert : alerts.list) {
    if (alerts.may_be_repeated) {
      VARPULIS_TRY(const std::int64_t known,
                   database_.integer("SELECT 1 FROM alerts WHERE program = ? AND time = ? AND fingerprint = ?",
                                     alerts.program, alert.time, alert.fingerprint));
      if (known != 0) continue;
    }
    const std::uint64_t bytes = alert.bytes();
    newest.number = ++totals.last;
    VARPULIS_CHECK(database_.run("INSERT INTO alerts VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)", tenant,
                                 newest.number, alerts.program, version, now, bytes, alert.rule, alert.key, alert.time,
                                 alert.fingerprint, alert.summary, alert.values, alert.details));
    VARPULIS_CHECK(add_open_state(database_, newest, alert));
    totals.bytes += bytes;
    if (totals.oldest_at == 0) totals.oldest_at = now;
  }
  for (const hosting::AlertResolution& each : alerts.resolutions)
    VARPULIS_CHECK(apply_resolution(database_, newest, earlier, each));
  return {};
}

void AlertTable::skip_to(const std::string& tenant, std::int64_t number) {
  if (Totals& totals = change(tenant); number > totals.last) totals.last = number - 1;
}

std::int64_t AlertTable::last_number(const std::string& tenant) const {
  const auto found = tenants_.find(tenant);
  return found == tenants_.end() ? 0 : found->second.last;
}

Result<void> AlertTable::advance(const Transition& transition) {
  change(transition.tenant);
  return apply_transition(database_, transition);
}

Result<void> AlertTable::expire(std::int64_t date) {
  VARPULIS_TRY(const std::vector<std::string> concerned, apply_expirations(database_, date));
  for (const std::string& tenant : concerned) change(tenant);
  return {};
}

Result<void> AlertTable::add_silence(const hosting::Silence& silence) {
  change(silence.tenant);
  const auto insert = [this](const auto&... columns) {
    return database_.run("INSERT OR IGNORE INTO silences VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)", columns...);
  };
  return std::apply(insert, hosting::Silence::wire_members(silence));
}

Result<void> AlertTable::remove_silence(const hosting::Silence& silence) {
  change(silence.tenant);
  return database_.run("DELETE FROM silences WHERE tenant = ? AND id = ?", silence.tenant, silence.id);
}

Result<std::vector<hosting::Silence>> AlertTable::silences(const std::string& tenant) {
  return database_.select<hosting::Silence>(
      "SELECT * FROM silences WHERE ? IN ('', tenant) ORDER BY created_at DESC, id", tenant);
}

Result<void> AlertTable::shrink(const std::string& tenant, std::uint64_t bytes_max, std::int64_t stored_since,
                                std::size_t alerts_max, std::int64_t date) {
  Totals& totals = change(tenant);
  std::int64_t last_removed = 0;
  {
    VARPULIS_TRY(
        tenancy::Statement oldest,
        statement_with(database_, "SELECT number, stored_at, bytes FROM alerts WHERE tenant = ? ORDER BY number",
                       tenant));
    for (std::size_t count = 0;; ++count) {
      std::int64_t number = 0, stored_at = 0;
      std::uint64_t bytes = 0;
      VARPULIS_TRY(const bool has_row, next_row(oldest, number, stored_at, bytes));
      totals.oldest_at = stored_at;
      if (!has_row || count == alerts_max || (totals.bytes <= bytes_max && stored_at >= stored_since)) break;
      last_removed = number;
      totals.bytes -= bytes;
      ++totals.removed;
    }
  }
  VARPULIS_CHECK(count_evicted(tenant, 0, last_removed, date));
  VARPULIS_CHECK(database_.run("DELETE FROM alerts WHERE tenant = ? AND number <= ?", tenant, last_removed));
  return remove_unused_actions(database_, tenant);
}

Result<void> AlertTable::remove_program(const std::string& program, std::size_t alerts_max) {
  Totals& totals = change(programs_.at(program));
  VARPULIS_TRY(
      tenancy::Statement removal,
      statement_with(
          database_,
          "DELETE FROM alerts WHERE rowid IN (SELECT rowid FROM alerts WHERE program = ? LIMIT ?) RETURNING bytes",
          program, std::uint64_t{alerts_max}));
  std::size_t count = 0;
  for (;; ++count) {
    std::uint64_t bytes = 0;
    VARPULIS_TRY(const bool has_row, next_row(removal, bytes));
    if (!has_row) break;
    totals.bytes -= bytes;
  }
  VARPULIS_CHECK(shrink(programs_.at(program), UINT64_MAX, INT64_MIN, 0));  // finds the oldest one that is left
  if (count == alerts_max) return {};
  VARPULIS_CHECK(database_.run("DELETE FROM tallies WHERE tenant = ? AND program = ?", programs_.at(program), program));
  VARPULIS_CHECK(
      database_.run("DELETE FROM evictions WHERE tenant = ? AND program = ?", programs_.at(program), program));
  programs_.erase(program);
  return database_.run("DELETE FROM programs WHERE id = ?", program);
}

Result<void> AlertTable::remove_tenant(const std::string& tenant) {
  std::erase(changed_, tenant);
  tenants_.erase(tenant);
  VARPULIS_CHECK(database_.run("DELETE FROM silences WHERE tenant = ?", tenant));
  return database_.run("DELETE FROM tenants WHERE id = ?", tenant);
}

Result<cluster::Replica::Place> AlertTable::place() {
  cluster::Replica::Place place;
  VARPULIS_TRY(const std::int64_t tables, database_.number("SELECT count(*) FROM sqlite_master WHERE name = 'place'"));
  if (tables == 0) return place;
  VARPULIS_TRY(tenancy::Statement row, database_.prepare("SELECT log, number FROM place"));
  VARPULIS_CHECK(next_row(row, place.log, place.number));
  return place;
}

Result<void> AlertTable::set_place(const cluster::Replica::Place& place) {
  VARPULIS_CHECK(database_.execute("CREATE TABLE IF NOT EXISTS place (log TEXT, number INTEGER); DELETE FROM place"));
  return database_.run("INSERT INTO place VALUES (?, ?)", place.log, place.number);
}

Result<AlertTable::Page> AlertTable::search(const std::string& tenant, const AlertQuery& query) {
  Page page;
  const auto totals = tenants_.find(tenant);
  if (totals == tenants_.end()) return page;
  std::int64_t first = 0;
  VARPULIS_TRY(tenancy::Statement oldest,
               statement_with(database_, "SELECT min(number) FROM alerts WHERE tenant = ?", tenant));
  VARPULIS_CHECK(next_row(oldest, first));
  const std::int64_t after = std::max(query.after, first - 1), before = std::min(query.before, totals->second.last + 1);
  // Scanning `states` alone is fast enough to need no limit.
  const bool filters_rows = !(query.program + query.rule + query.key + query.value).empty() ||
                            query.from != INT64_MIN || query.until != INT64_MAX;
  std::int64_t searched_after = after;
  if (filters_rows && before - 1 - searched_max > after) {
    // Eviction leaves gaps in the numbers, so the limit counts rows.
    VARPULIS_TRY(const std::int64_t first_skipped,
                 database_.integer("SELECT number FROM alerts WHERE tenant = ? AND number < ? ORDER BY number DESC "
                                   "LIMIT 1 OFFSET ?",
                                   tenant, before, searched_max));
    searched_after = std::max(after, first_skipped);
  }
  const std::string value = searched_value(query);
  const std::string text = fmt::format(
      "SELECT {}, iif(?9 = '', '', words) FROM {} USING (tenant, number) WHERE {} ORDER BY number DESC", listed_columns,
      filters_rows ? "alerts INDEXED BY alerts_in_order CROSS JOIN states" : "states CROSS JOIN alerts",
      filter_condition);
  VARPULIS_TRY(tenancy::Statement rows,
               statement_with(database_, text, tenant, searched_after, before, query.from, query.until, query.program,
                              query.rule, query.key, value, query.states, query.severities, query.group));
  for (std::string values;;) {
    StoredAlert found;
    VARPULIS_TRY(const bool has_row, next_alert(rows, found, values));
    if (!has_row) break;
    if (!value.empty() && !has_value(values, value)) continue;
    if (page.alerts.size() == query.alerts_max) {
      page.next = found.number + 1;
      return page;
    }
    VARPULIS_CHECK(read_state(database_, tenant, found));
    page.alerts.push_back(std::move(found));
  }
  if (first > 0 && searched_after > after) page.next = searched_after + 1;
  return page;
}

Result<std::optional<StoredAlert>> AlertTable::find(const std::string& tenant, std::int64_t number, Details details) {
  const std::string text = fmt::format("SELECT {}, {} FROM alerts WHERE tenant = ? AND number = ?", listed_columns,
                                       details == Details::include ? "details" : "''");
  VARPULIS_TRY(tenancy::Statement rows, statement_with(database_, text, tenant, number));
  StoredAlert found;
  VARPULIS_TRY(const bool has_row, next_alert(rows, found, found.alert.details));
  if (has_row) VARPULIS_CHECK(read_state(database_, tenant, found));
  return has_row ? std::optional(std::move(found)) : std::nullopt;
}

}  // namespace varpulis::alerts
