#pragma once
// Issues with the order of a pipeline's input: disorder, unread sources, and splits that delay the merge.
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "hosting/worker_values.h"
#include "server/health/issue.h"

namespace varpulis::server {

/// For the split that has blocked the merge longest, or else for one whose `max_wait` has expired.
[[nodiscard]] std::optional<HealthIssue> split_issue(const live::IntakeStatistics::Connector& source);

class OrderWatch {
 public:
  void observe(const hosting::Numbers& numbers, std::int64_t date);
  void add_issues(std::vector<HealthIssue>& issues, const hosting::Numbers& numbers, std::int64_t date) const;

 private:
  struct Overflows {
    std::uint64_t count = 0;
    std::int64_t date = 0;  // of the last change
  };

  std::map<std::string, Overflows> overflows_;  // by connector
};

}  // namespace varpulis::server
