#include "alerts/alert_states.h"

#include <algorithm>

#include "base/time.h"
#include "hosting/alert_cache.h"

namespace varpulis::alerts {
namespace {

// States are separate from the wide rows of `alerts`, so that filters and bulk changes touch few pages. `s0` to `s4`
// count a group's unresolved alerts by severity. One action serves all alerts of a bulk change.
constexpr const char* lifecycle_schema = R"(
CREATE TABLE states (tenant TEXT, number INTEGER, grp INTEGER, severity INTEGER, silenced INTEGER, time INTEGER,
  position INTEGER, state INTEGER DEFAULT 0, acknowledgment INTEGER, resolution INTEGER,
  PRIMARY KEY (tenant, number)) WITHOUT ROWID;
CREATE INDEX states_of_group ON states (grp, state, number);
CREATE TABLE actions (id INTEGER PRIMARY KEY, tenant TEXT, at INTEGER, actor TEXT, comment TEXT, last INTEGER);
CREATE INDEX actions_by_time ON actions (tenant, at);
CREATE INDEX actions_by_alert ON actions (tenant, last);
CREATE TABLE alert_groups (id INTEGER PRIMARY KEY, name TEXT UNIQUE, tenant TEXT, program TEXT, rule TEXT,
  open INTEGER DEFAULT 0, acknowledged INTEGER DEFAULT 0, resolved INTEGER DEFAULT 0,
  s0 INTEGER DEFAULT 0, s1 INTEGER DEFAULT 0, s2 INTEGER DEFAULT 0, s3 INTEGER DEFAULT 0, s4 INTEGER DEFAULT 0,
  last INTEGER, last_severity INTEGER, expires_at INTEGER DEFAULT 0, resolved_at INTEGER DEFAULT 0, key TEXT,
  state INTEGER AS (CASE WHEN open THEN 0 WHEN acknowledged THEN 1 ELSE 2 END),
  severity INTEGER AS (CASE WHEN s4 THEN 4 WHEN s3 THEN 3 WHEN s2 THEN 2 WHEN s1 THEN 1 WHEN s0 THEN 0
                       ELSE last_severity END));
CREATE INDEX groups_in_order ON alert_groups (tenant, state, last);
CREATE INDEX groups_by_expiry ON alert_groups (expires_at, name) WHERE expires_at > 0;
CREATE TABLE tallies (tenant TEXT, program TEXT, rule TEXT, state INTEGER, severity INTEGER, silenced INTEGER,
  count INTEGER, PRIMARY KEY (tenant, program, rule, state, severity, silenced)) WITHOUT ROWID;
CREATE TABLE sent (grp INTEGER, connector TEXT, program TEXT, number INTEGER, UNIQUE (grp, connector));
CREATE INDEX sent_by_program ON sent (program);
CREATE TABLE silences (tenant TEXT, id TEXT, program TEXT, rule TEXT, key TEXT, comment TEXT, created_by TEXT,
  created_at INTEGER, expires_at INTEGER, UNIQUE (tenant, id));
)";

/// Trigger statements that add a row of `states` to the counters, or subtract it. `also` continues the SET list.
std::string counter_updates(std::string_view row, char sign, std::string_view also = {}) {
  std::string severities;
  for (std::size_t level = 0; level < catalog::SeverityLevel::names.size(); ++level)
    severities += fmt::format(", s{2} = s{2} {1} ({0}.state < 2 AND {0}.severity = {2})", row, sign, level);
  return fmt::format(R"(
  UPDATE alert_groups SET open = open {1} ({0}.state = 0), acknowledged = acknowledged {1} ({0}.state = 1),
    resolved = resolved {1} ({0}.state = 2) {2} {3} WHERE id = {0}.grp;
  INSERT INTO tallies VALUES ({0}.tenant, (SELECT program FROM alert_groups WHERE id = {0}.grp),
    (SELECT rule FROM alert_groups WHERE id = {0}.grp), {0}.state, {0}.severity, {0}.silenced, 1)
    ON CONFLICT DO UPDATE SET count = count {1} 1;)",
                     row, sign, severities, also);
}

std::string lifecycle_triggers() {
  return fmt::format(
      R"(
CREATE TRIGGER state_added AFTER INSERT ON states BEGIN {0} END;
CREATE TRIGGER state_changed AFTER UPDATE ON states BEGIN {1} {2} END;
CREATE TRIGGER state_removed AFTER DELETE ON states BEGIN {1}
  DELETE FROM sent WHERE grp = OLD.grp AND number = OLD.number;
  DELETE FROM alert_groups WHERE id = OLD.grp AND open + acknowledged + resolved = 0;
END;
CREATE TRIGGER alert_removed AFTER DELETE ON alerts BEGIN
  DELETE FROM states WHERE tenant = OLD.tenant AND number = OLD.number;
END;)",
      counter_updates("NEW", '+', ", last = NEW.number, last_severity = NEW.severity"), counter_updates("OLD", '-'),
      counter_updates("NEW", '+',
                      ", resolved_at = coalesce((SELECT at FROM actions WHERE id = NEW.resolution), resolved_at)"));
}

/// Every release has written the severity as the first member of the summary.
std::int64_t severity_in(std::string_view summary) {
  const std::string_view member = summary.substr(0, summary.find(','));
  const auto& names = catalog::SeverityLevel::names;
  for (std::size_t level = 0; level < names.size(); ++level) {
    if (member.find(names[level]) != std::string_view::npos) return static_cast<std::int64_t>(level);
  }
  return catalog::SeverityLevel().rank();
}

/// Creates the group if necessary. Its newest alert determines when it expires.
Result<std::int64_t> group_for(Statements& sql, const AlertPlace& place, const hosting::Alert& alert) {
  constexpr std::int64_t delay_max = 36'500 * ns_per_day;
  const std::int64_t expires_at =
      alert.resolve_after > 0 ? place.stored_at + std::min(alert.resolve_after, delay_max) : 0;
  const std::string name = hosting::alert_group_id(place.program, alert.rule, alert.key);
  using Row = std::tuple<std::int64_t, std::int64_t>;
  VARPULIS_TRY(const auto known, sql.select<Row>("SELECT id, expires_at FROM alert_groups WHERE name = ?", name));
  if (known.empty()) {
    VARPULIS_CHECK(
        sql.run("INSERT INTO alert_groups (name, tenant, program, rule, key, expires_at) VALUES (?, ?, ?, ?, ?, ?)",
                name, place.tenant, place.program, alert.rule, alert.key, expires_at));
    return sql.integer("SELECT last_insert_rowid()");
  }
  const auto [id, previous] = known.front();
  if (previous != expires_at)
    VARPULIS_CHECK(sql.run("UPDATE alert_groups SET expires_at = ? WHERE id = ?", expires_at, id));
  return id;
}

/// `last`: no later alert refers to the action.
Result<std::int64_t> action_id(Statements& sql, std::string_view tenant, const AlertAction& action, std::int64_t last) {
  VARPULIS_TRY(const std::int64_t known,
               sql.integer("SELECT id FROM actions WHERE tenant = ? AND at = ? AND actor = ? AND comment = ?", tenant,
                           action.at, action.by, action.comment));
  if (known != 0) {
    VARPULIS_CHECK(sql.run("UPDATE actions SET last = ?1 WHERE id = ?2 AND last < ?1", last, known));
    return known;
  }
  VARPULIS_CHECK(
      sql.run("INSERT INTO actions VALUES (NULL, ?, ?, ?, ?, ?)", tenant, action.at, action.by, action.comment, last));
  return sql.integer("SELECT last_insert_rowid()");
}

/// Runs `head` on the rows of `states` that the transition changes. In `head`, ?1 is the new state and ?2 is `action`.
Result<std::int64_t> on_affected(Statements& sql, std::string_view head, const Transition& change,
                                 std::int64_t action) {
  const char* const groups = change.group.empty() ? "IN (SELECT id FROM alert_groups WHERE tenant = ?3 AND state < ?1 "
                                                    "AND rule = ?5 AND ?6 IN ('', program) AND ?7 IN ('', key))"
                                                  : "= (SELECT id FROM alert_groups WHERE name = ?4 AND tenant = ?3)";
  return sql.integer(fmt::format("{} WHERE grp {} AND state IN (0, ?1 - 1) AND number BETWEEN ?8 AND ?9", head, groups),
                     static_cast<std::int64_t>(change.to), action, change.tenant, change.group, change.rule,
                     change.program, change.key, change.first, change.last);
}

}  // namespace

Result<void> add_lifecycle_tables(Statements& sql) {
  VARPULIS_CHECK(sql.execute(lifecycle_schema + lifecycle_triggers()));
  using Row = std::tuple<std::string, std::int64_t, std::string, std::string, std::string, std::int64_t, std::string>;
  std::string tenant, program;
  for (std::int64_t number = 0;;) {
    VARPULIS_TRY(const auto rows,
                 sql.select<Row>("SELECT tenant, number, program, rule, key, time, summary FROM alerts "
                                 "WHERE (tenant, number) > (?, ?) ORDER BY tenant, number LIMIT 1000",
                                 tenant, number));
    if (rows.empty()) return {};
    for (const Row& row : rows) {
      hosting::Alert alert;
      std::tie(tenant, number, program, alert.rule, alert.key, alert.time, alert.summary) = row;
      VARPULIS_CHECK(add_open_state(sql, {.tenant = tenant, .program = program, .number = number}, alert));
    }
  }
}

Result<void> add_open_state(Statements& sql, const AlertPlace& place, const hosting::Alert& alert) {
  VARPULIS_TRY(const std::int64_t group, group_for(sql, place, alert));
  const std::int64_t severity = severity_in(alert.summary);
  for (const std::string& connector : alert.trackers) {
    VARPULIS_CHECK(sql.run("REPLACE INTO sent VALUES (?, ?, ?, ?)", group, connector, place.program, place.number));
  }
  // OR FAIL avoids a statement journal. The caller discards the transaction after an error.
  return sql.run("INSERT OR FAIL INTO states VALUES (?, ?, ?, ?, ?, ?, ?, 0, NULL, NULL)", place.tenant, place.number,
                 group, severity, alert.is_silenced, alert.time, alert.position);
}

Result<void> read_state(Statements& sql, const std::string& tenant, StoredAlert& stored) {
  using Row = std::tuple<bool, std::uint64_t, AlertAction, AlertAction>;
  VARPULIS_TRY(
      const auto rows,
      sql.select<Row>("SELECT silenced, position, a.at, a.actor, a.comment, r.at, r.actor, r.comment FROM states s "
                      "LEFT JOIN actions a ON a.id = acknowledgment LEFT JOIN actions r ON r.id = resolution "
                      "WHERE s.tenant = ? AND number = ?",
                      tenant, stored.number));
  if (!rows.empty())
    std::tie(stored.alert.is_silenced, stored.alert.position, stored.acknowledged, stored.resolved) = rows.front();
  return {};
}

Result<std::int64_t> count_affected(Statements& sql, const Transition& transition) {
  return on_affected(sql, "SELECT count(*) FROM states", transition, 0);
}

Result<void> apply_transition(Statements& sql, const Transition& transition) {
  VARPULIS_TRY(const std::int64_t action, action_id(sql, transition.tenant, transition.action, transition.last));
  const char* const update = transition.to == AlertState::resolved
                                 ? "UPDATE OR FAIL states SET state = ?1, resolution = ?2"
                                 : "UPDATE OR FAIL states SET state = ?1, acknowledgment = ?2";
  VARPULIS_CHECK(on_affected(sql, update, transition, action));
  return {};
}

Result<void> apply_resolution(Statements& sql, const AlertPlace& newest, std::int64_t earlier,
                              const hosting::AlertResolution& resolution) {
  VARPULIS_TRY(const std::int64_t group,
               sql.integer("SELECT id FROM alert_groups WHERE name = ? AND state < 2",
                           hosting::alert_group_id(newest.program, resolution.rule, resolution.key)));
  if (group == 0) return {};
  // Positions ascend within a batch, so the scan stops at the first alert that follows the resolution.
  VARPULIS_TRY(const std::int64_t following,
               sql.integer("SELECT number FROM states WHERE grp = ? AND state = 0 AND number > ? AND position > ? "
                           "ORDER BY number LIMIT 1",
                           group, earlier, resolution.position));
  const std::int64_t last = following == 0 ? newest.number : following - 1;
  static const std::string affected =
      " WHERE grp = ?1 AND state IN (0, 1) AND number <= ?2 AND (time, position) <= (?3, ?4)";
  VARPULIS_TRY(const std::int64_t any, sql.integer("SELECT 1 FROM states" + affected + " LIMIT 1", group, last,
                                                   resolution.time, resolution.position));
  if (any == 0) return {};
  const AlertAction by_rule{.at = newest.stored_at, .by = "rule"};
  VARPULIS_TRY(const std::int64_t action, action_id(sql, newest.tenant, by_rule, newest.number));
  return sql.run("UPDATE OR FAIL states SET state = 2, resolution = ?5" + affected, group, last, resolution.time,
                 resolution.position, action);
}

Result<bool> has_expirations(Statements& sql, std::int64_t date) {
  VARPULIS_TRY(const std::int64_t found,
               sql.integer("SELECT 1 FROM alert_groups WHERE expires_at > 0 AND expires_at <= ?1 "
                           "UNION ALL SELECT 1 FROM silences WHERE expires_at <= ?1 LIMIT 1",
                           date));
  return found != 0;
}

Result<std::vector<std::string>> apply_expirations(Statements& sql, std::int64_t date) {
  constexpr std::int64_t groups_max = 5'000;
  VARPULIS_TRY(auto tenants,
               sql.select<std::string>("DELETE FROM silences WHERE expires_at <= ? RETURNING tenant", date));
  using Row = std::tuple<std::string, std::string, std::int64_t>;
  VARPULIS_TRY(const auto due,
               sql.select<Row>("SELECT tenant, name, last FROM alert_groups WHERE expires_at > 0 AND expires_at <= ? "
                               "ORDER BY expires_at, name LIMIT ?",
                               date, groups_max));
  for (const auto& [tenant, group, last] : due) {
    const Transition timeout{.tenant = tenant,
                             .to = AlertState::resolved,
                             .action = {.at = date, .by = "timeout"},
                             .group = group,
                             .last = last};
    VARPULIS_CHECK(apply_transition(sql, timeout));
    VARPULIS_CHECK(sql.run("UPDATE alert_groups SET expires_at = 0 WHERE name = ?", group));
    tenants.push_back(tenant);
  }
  return tenants;
}

Result<void> remember_deleted_silence(Statements& sql, const hosting::Silence& silence, std::int64_t date) {
  constexpr std::int64_t deleted_silences_max = 10'000;  // of a tenant
  // Created on demand, so that the format is unchanged: earlier releases ignore the table.
  VARPULIS_CHECK(
      sql.execute("CREATE TABLE IF NOT EXISTS deleted_silences (tenant TEXT, id TEXT, deleted_at INTEGER, "
                  "expires_at INTEGER, PRIMARY KEY (tenant, id)) WITHOUT ROWID"));
  VARPULIS_CHECK(sql.run("REPLACE INTO deleted_silences VALUES (?, ?, ?, ?)", silence.tenant, silence.id, date,
                         silence.expires_at));
  VARPULIS_CHECK(sql.run("DELETE FROM deleted_silences WHERE expires_at <= ?", date));
  return sql.run(
      "DELETE FROM deleted_silences WHERE tenant = ?1 AND id IN "
      "(SELECT id FROM deleted_silences WHERE tenant = ?1 ORDER BY deleted_at DESC, id LIMIT -1 OFFSET ?2)",
      silence.tenant, deleted_silences_max);
}

Result<std::vector<std::string>> deleted_silence_ids(Statements& sql, const std::string& tenant) {
  VARPULIS_TRY(const std::int64_t tables, sql.integer("SELECT 1 FROM sqlite_master WHERE name = 'deleted_silences'"));
  if (tables == 0) return std::vector<std::string>();
  return sql.select<std::string>("SELECT id FROM deleted_silences WHERE tenant = ? ORDER BY id", tenant);
}

Result<void> remove_unused_actions(Statements& sql, const std::string& tenant) {
  return sql.run(
      "DELETE FROM actions WHERE tenant = ?1 AND last < coalesce((SELECT min(number) FROM states WHERE tenant = ?1), "
      "?2)",
      tenant, std::int64_t{INT64_MAX});
}

}  // namespace varpulis::alerts
