#pragma once
// Warnings about open alerts that retention has deleted.
#include <map>
#include <span>
#include <string>
#include <vector>

#include "alerts/open_alerts.h"
#include "tenancy/directory.h"

namespace varpulis::server {

class AlertEvictionLog {
 public:
  /// Returns a warning for each pipeline with new deletions, at most once per `OpenAlerts::eviction_issue_duration`.
  [[nodiscard]] std::vector<std::string> warnings(std::span<const alerts::OpenAlerts> all,
                                                  const tenancy::Directory& directory, std::int64_t date);

 private:
  std::map<std::string, std::int64_t> logged_;  // by pipeline id: `evicted_at` as of its latest warning
};

}  // namespace varpulis::server
