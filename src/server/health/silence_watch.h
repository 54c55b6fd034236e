#pragma once
// Detects the silent sources of one pipeline from successive samples of its metrics.
#include <map>
#include <string>
#include <vector>

#include "hosting/worker_values.h"
#include "server/health/cadence.h"
#include "server/health/issue.h"

namespace varpulis::server {

class SilenceWatch {
 public:
  /// After this time, a source without `expect_every` and without history has the level `unknown`.
  static constexpr std::int64_t idle_after = 5 * ns_per_minute;

  void observe(const hosting::Numbers& numbers, std::int64_t date);
  void add_issues(std::vector<HealthIssue>& issues, std::int64_t date) const;

  static auto wire_members(auto& of) { return std::tie(of.sources_); }

 private:
  /// The connector, empty for the HTTP API, and the event type if the connector delivers several.
  using Key = std::pair<std::string, std::string>;
  struct Source {
    Cadence cadence;
    std::optional<std::int64_t> expected = {};  // `expect_every`
    bool is_required = false;                   // false: it may never deliver anything
    std::int64_t unread_ns = 0;                 // how far back its messages may be waiting unread
    bool is_stored = true;                      // it was loaded, and its connector has not delivered anything since

    static auto wire_members(auto& of) { return std::tie(of.cadence); }
  };
  [[nodiscard]] static std::optional<HealthIssue> issue_of(const Key& key, const Source& source, std::int64_t date);

  std::map<Key, Source> sources_;
};

}  // namespace varpulis::server
