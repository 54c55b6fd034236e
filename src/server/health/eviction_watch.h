#pragma once
// Detects the evictions of one pipeline that can change its results, from successive samples of its metrics.
#include <map>
#include <string>
#include <vector>

#include "base/time.h"
#include "catalog/effects.h"
#include "hosting/worker_values.h"
#include "server/health/issue.h"

namespace varpulis::server {

/// A single eviction is an issue, however large the input is: it can cause a wrong result much later.
class EvictionWatch {
 public:
  static constexpr std::int64_t issue_duration = 15 * ns_per_minute;  // after the last eviction

  void observe(const hosting::Numbers& numbers, std::int64_t date);
  void add_issues(std::vector<HealthIssue>& issues, std::int64_t date) const;
  /// For the log: a message for each stream and counter with new evictions, at most once per `issue_duration`.
  [[nodiscard]] std::vector<std::string> take_warnings();

  static auto wire_members(auto& of) { return std::tie(of.evictions_); }

 private:
  using Key = std::pair<std::string, catalog::Counter>;  // the stream
  struct Evictions {
    std::uint64_t count = 0;
    std::int64_t last_at = 0, logged_at = 0;  // `logged_at` is `last_at` as of the latest warning

    static auto wire_members(auto& of) { return std::tie(of.count, of.last_at, of.logged_at); }
  };

  std::map<Key, Evictions> evictions_;
};

}  // namespace varpulis::server
