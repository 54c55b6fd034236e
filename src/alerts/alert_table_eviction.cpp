// Evicts alerts at the size limit, and records the deletion of alerts that still need attention.
#include "alerts/alert_table.h"
#include "alerts/open_alerts.h"

namespace varpulis::alerts {
namespace {

/// Of a row of `states`; the lowest is evicted first. A change needs a new index name, and a new record prefix in
/// alert_file.cpp.
constexpr std::string_view eviction_rank =
    "CASE WHEN state = 2 THEN 0 ELSE 1 + 2 * severity + (state = 0 AND NOT silenced) END";

/// Points whatever refers to an alert to its predecessor in the group. Triggers expect the oldest alert to go first.
Result<void> refer_to_predecessor(Statements& sql, const std::string& tenant, std::int64_t group, std::int64_t number) {
  VARPULIS_TRY(const std::int64_t previous,
               sql.integer("SELECT max((SELECT max(number) FROM states WHERE grp = ?1 AND state = column1 "
                           "AND number < ?2)) FROM (VALUES (0), (1), (2))",
                           group, number));
  if (previous == 0) return {};
  VARPULIS_CHECK(sql.run("UPDATE sent SET number = ? WHERE grp = ? AND number = ?", previous, group, number));
  return sql.run(
      "UPDATE alert_groups SET last = ?1, last_severity = (SELECT severity FROM states WHERE tenant = ?2 "
      "AND number = ?1) WHERE id = ?3 AND last = ?4",
      previous, tenant, group, number);
}

}  // namespace

Result<void> AlertTable::set_up_eviction() {
  // The format is unchanged, because earlier releases maintain the index and ignore the table.
  return database_.execute(
      fmt::format("CREATE INDEX IF NOT EXISTS states_by_rank ON states (tenant, {}, number);"
                  "CREATE TABLE IF NOT EXISTS evictions (tenant TEXT, program TEXT, count INTEGER, at INTEGER, "
                  "PRIMARY KEY (tenant, program)) WITHOUT ROWID",
                  eviction_rank));
}

Result<void> AlertTable::count_evicted(const std::string& tenant, std::int64_t first, std::int64_t last,
                                       std::int64_t date) {
  return database_.run(
      "INSERT INTO evictions SELECT ?1, program, 1, ?4 FROM states s CROSS JOIN alert_groups g ON g.id = grp "
      "WHERE s.tenant = ?1 AND number BETWEEN ?2 AND ?3 AND s.state = 0 AND NOT silenced AND s.severity > 0 "
      "ON CONFLICT DO UPDATE SET count = iif(?4 - at < ?5, count, 0) + 1, at = ?4",
      tenant, first, last, date, OpenAlerts::eviction_issue_duration);
}

Result<void> AlertTable::evict(const std::string& tenant, std::uint64_t bytes_max, std::int64_t date) {
  static const std::string least_important = fmt::format(
      "SELECT number, grp, bytes FROM states INDEXED BY states_by_rank CROSS JOIN alerts USING (tenant, number) "
      "WHERE tenant = ? ORDER BY {}, number LIMIT 1",
      eviction_rank);
  using Row = std::tuple<std::int64_t, std::int64_t, std::uint64_t>;
  Totals& totals = change(tenant);
  while (totals.bytes > bytes_max) {
    VARPULIS_TRY(const auto rows, database_.select<Row>(least_important, tenant));
    if (rows.empty()) break;
    const auto [number, group, bytes] = rows.front();
    VARPULIS_CHECK(count_evicted(tenant, number, number, date));
    VARPULIS_CHECK(refer_to_predecessor(database_, tenant, group, number));
    VARPULIS_CHECK(database_.run("DELETE FROM alerts WHERE tenant = ? AND number = ?", tenant, number));
    totals.bytes -= bytes;
    totals.evicted_bytes += bytes;
    ++totals.removed;
  }
  // An old alert that stays would retain all later actions. One scan per turnover has a constant cost per alert.
  if (totals.evicted_bytes > bytes_max) {
    totals.evicted_bytes = 0;
    VARPULIS_CHECK(database_.run(
        "DELETE FROM actions WHERE tenant = ?1 AND id NOT IN (SELECT coalesce(acknowledgment, 0) FROM states "
        "WHERE tenant = ?1 UNION SELECT coalesce(resolution, 0) FROM states WHERE tenant = ?1)",
        tenant));
  }
  return shrink(tenant, UINT64_MAX, INT64_MIN, 0);  // finds the oldest one that is left
}

}  // namespace varpulis::alerts
