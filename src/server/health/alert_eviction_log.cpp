#include "server/health/alert_eviction_log.h"

#include <utility>

#include <fmt/format.h>

#include "base/digits.h"

namespace varpulis::server {

std::vector<std::string> AlertEvictionLog::warnings(std::span<const alerts::OpenAlerts> all,
                                                    const tenancy::Directory& directory, std::int64_t date) {
  std::vector<std::string> lines;
  const auto former = std::exchange(logged_, {});
  for (const alerts::OpenAlerts& each : all) {
    const auto program = each.has_recent_evictions(date) ? directory.program(each.program) : nullptr;
    if (!program) continue;
    const auto known = former.find(each.program);
    const bool is_due =
        known == former.end() || each.evicted_at - known->second >= alerts::OpenAlerts::eviction_issue_duration;
    logged_[each.program] = is_due ? each.evicted_at : known->second;
    if (!is_due) continue;
    lines.push_back(
        fmt::format("pipeline {}: retention deleted {}. Hint: acknowledge or resolve alerts sooner, or raise "
                    "--max-alerts or --alert-retention-days",
                    program->name, counted(each.evicted, "open alert")));
  }
  return lines;
}

}  // namespace varpulis::server
