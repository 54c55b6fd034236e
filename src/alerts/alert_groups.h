#pragma once
// Queries for groups and rules. They read counters, so their cost does not depend on the number of alerts.
#include "alerts/alert_table.h"
#include "alerts/open_alerts.h"

namespace varpulis::alerts {

struct AlertCounts {
  std::uint64_t open = 0, acknowledged = 0, resolved = 0;
  std::uint64_t severity = 0;  // the highest level among the unresolved alerts, if there are any

  [[nodiscard]] AlertState state() const {
    if (open > 0) return AlertState::open;
    return acknowledged > 0 ? AlertState::acknowledged : AlertState::resolved;
  }
  static auto wire_members(auto& of) { return std::tie(of.open, of.acknowledged, of.resolved, of.severity); }
};

/// The stored alerts of one pipeline, rule and key.
struct AlertGroup {
  AlertCounts counts;
  std::int64_t first_time = 0;  // of the first stored alert
  StoredAlert latest;           // without details
};
struct GroupPage {
  std::vector<AlertGroup> groups;  // by their latest alert, descending
  std::int64_t next = 0;           // `before` of the next page; 0: there is none
  std::int64_t newest = 0;         // the tenant's last number
};
/// Ignores the query's `value`, `from`, `until` and `after`.
[[nodiscard]] Result<GroupPage> search_groups(AlertTable& table, const std::string& tenant, const AlertQuery& query);

struct RuleSummary {
  std::string program, rule;
  AlertCounts counts;

  static auto wire_members(auto& of) { return std::tie(of.program, of.rule, of.counts); }
};
struct RuleList {
  std::vector<RuleSummary> rules;  // by state, then the most severe first
  std::int64_t newest = 0;
};
[[nodiscard]] Result<RuleList> list_rules(AlertTable& table, const std::string& tenant);

[[nodiscard]] Result<std::vector<OpenAlerts>> count_open(AlertTable& table, const std::string& tenant);

/// The groups that tracking connectors received: first the unresolved ones, then those resolved since a time.
[[nodiscard]] Result<std::vector<catalog::SentAlertGroup>> list_sent(AlertTable& table, const std::string& program,
                                                                     std::int64_t resolved_since, std::uint64_t limit);

}  // namespace varpulis::alerts
