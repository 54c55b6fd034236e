#include "alerts/alert_groups.h"

#include <algorithm>

namespace varpulis::alerts {
namespace {

using GroupRow = std::tuple<std::int64_t, std::int64_t, AlertCounts>;  // last number, row id

/// Up to one more than a page for each state, each from one range of the index.
Result<std::vector<GroupRow>> group_rows(Statements& sql, const std::string& tenant, const AlertQuery& query) {
  const std::string text = fmt::format(
      "SELECT last, id, open, acknowledged, resolved, severity FROM alert_groups WHERE {} tenant = ?2 AND state = ?3 "
      "AND last < ?4 AND ?5 IN ('', program) AND ?6 IN ('', rule) AND ?7 IN ('', key) AND ?8 >> severity & 1 "
      "ORDER BY last DESC LIMIT ?9",
      query.group.empty() ? "" : "name = ?1 AND");
  std::vector<GroupRow> all;
  for (std::int64_t state = 0; state < std::ssize(state_names); ++state) {
    if (((query.states >> state) & 1) == 0) continue;
    VARPULIS_TRY(const auto rows,
                 sql.select<GroupRow>(text, query.group, tenant, state, query.before, query.program, query.rule,
                                      query.key, query.severities, std::uint64_t{query.alerts_max + 1}));
    all.insert(all.end(), rows.begin(), rows.end());
  }
  std::ranges::sort(all, std::greater<>(), [](const GroupRow& row) { return std::get<0>(row); });
  return all;
}

Result<std::int64_t> first_time_of(Statements& sql, const std::string& tenant, std::int64_t group) {
  return sql.integer(
      "SELECT time FROM states WHERE tenant = ?1 AND number = (SELECT min((SELECT min(number) FROM states "
      "WHERE grp = ?2 AND state = column1)) FROM (VALUES (0), (1), (2)))",
      tenant, group);
}

}  // namespace

Result<GroupPage> search_groups(AlertTable& table, const std::string& tenant, const AlertQuery& query) {
  GroupPage page{.groups = {}, .newest = table.last_number(tenant)};
  VARPULIS_TRY(const auto rows, group_rows(table.sql(), tenant, query));
  for (const auto& [last, id, counts] : rows) {
    if (page.groups.size() == query.alerts_max) {
      page.next = last + 1;
      break;
    }
    VARPULIS_TRY(std::optional<StoredAlert> latest, table.find(tenant, last, AlertTable::Details::omit));
    VARPULIS_TRY(const std::int64_t first_time, first_time_of(table.sql(), tenant, id));
    if (latest) page.groups.push_back({.counts = counts, .first_time = first_time, .latest = std::move(*latest)});
  }
  return page;
}

Result<RuleList> list_rules(AlertTable& table, const std::string& tenant) {
  VARPULIS_TRY(
      auto rules,
      table.sql().select<RuleSummary>(
          "SELECT program, rule, sum(count * (state = 0)), sum(count * (state = 1)), sum(count * (state = 2)), "
          "coalesce(max(severity) FILTER (WHERE state < 2), max(severity)) AS level FROM tallies "
          "WHERE tenant = ? AND count > 0 GROUP BY program, rule ORDER BY min(state), level DESC, rule, program",
          tenant));
  return RuleList{.rules = std::move(rules), .newest = table.last_number(tenant)};
}

Result<std::vector<OpenAlerts>> count_open(AlertTable& table, const std::string& tenant) {
  using Row = std::tuple<std::string, std::uint64_t, std::uint64_t>;
  VARPULIS_TRY(const auto rows,
               table.sql().select<Row>("SELECT program, severity, count FROM tallies WHERE tenant = ? AND state = 0 "
                                       "AND NOT silenced AND count > 0 ORDER BY program",
                                       tenant));
  std::vector<OpenAlerts> all;
  for (const auto& [program, severity, count] : rows) {
    if (all.empty() || all.back().program != program) all.push_back({.tenant = tenant, .program = program});
    all.back().by_severity.at(severity) += count;
  }
  using Evicted = std::tuple<std::string, std::uint64_t, std::int64_t>;
  VARPULIS_TRY(const auto evictions,
               table.sql().select<Evicted>("SELECT program, count, at FROM evictions WHERE tenant = ?", tenant));
  const auto sorted = std::ssize(all);
  for (const auto& [program, count, at] : evictions) {
    const auto found = std::ranges::lower_bound(all.begin(), all.begin() + sorted, program, {}, &OpenAlerts::program);
    const bool is_listed = found != all.begin() + sorted && found->program == program;
    OpenAlerts& own = is_listed ? *found : all.emplace_back(OpenAlerts{.tenant = tenant, .program = program});
    own.evicted = count;
    own.evicted_at = at;
  }
  return all;
}

Result<std::vector<catalog::SentAlertGroup>> list_sent(AlertTable& table, const std::string& program,
                                                       std::int64_t resolved_since, std::uint64_t limit) {
  // Alerts that the connector never received, such as silenced ones, do not keep a group firing.
  return table.sql().select<catalog::SentAlertGroup>(
      "SELECT connector, rule, key, iif(EXISTS (SELECT 1 FROM states s "
      "WHERE s.grp = g.id AND s.state < 2 AND s.number <= sent.number AND NOT silenced), 0, resolved_at) AS ended "
      "FROM sent CROSS JOIN alert_groups g ON g.id = sent.grp WHERE sent.program = ?1 "
      "AND (g.state < 2 OR resolved_at >= ?2) AND (ended = 0 OR ended >= ?2) "
      "ORDER BY ended > 0, ended DESC, sent.number DESC LIMIT ?3",
      program, resolved_since, limit);
}

}  // namespace varpulis::alerts
