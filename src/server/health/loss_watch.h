#pragma once
// Detects bad records, dropped rows and rejected rows of one pipeline from successive samples of its metrics.
#include <map>
#include <string>
#include <vector>

#include "catalog/effects.h"
#include "hosting/worker_values.h"
#include "server/health/issue.h"
#include "server/health/loss_window.h"

namespace varpulis::server {

class LossWatch {
 public:
  void observe(const hosting::Numbers& numbers, std::int64_t date);
  void add_issues(std::vector<HealthIssue>& issues, std::int64_t date) const;

 private:
  struct Stream {
    LossWindow input;                              // without losses; each window of `drops` starts as a copy
    std::map<catalog::Counter, LossWindow> drops;  // only counters that have been above 0
  };

  LossWindow records_;
  std::map<std::string, Stream> streams_;
  std::map<std::string, LossWindow> sinks_;
};

}  // namespace varpulis::server
