#pragma once
// Alerts on their way from a program to where they are stored.
#include <cstdint>
#include <memory>
#include <string>
#include <tuple>
#include <vector>

namespace varpulis::hosting {

class AlertCache;
class AlertQueue;

/// Of a match with more events only an outline is kept: catalog::PatternDescription::recorded_events_max.
inline constexpr std::uint32_t alert_events_max = 100;

/// What `.alert` said about a row, or a match of which something came out.
struct Alert {
  std::string rule, key;         // the stream; the partition as a text, or empty
  std::int64_t time = 0;         // event time
  std::string fingerprint;       // the same when the journal gives it again
  std::string summary, details;  // JSON objects: what a list shows of it, and the rest
  std::string values;            // for searches: a line `field=value` for each, in small letters
  std::uint64_t position = 0;    // of the event that raised it; 0 in earlier releases
  bool is_silenced = false;
  std::int64_t resolve_after = 0;          // ns; 0: never
  std::vector<std::string> trackers = {};  // connectors that received it and track open alerts

  /// Determines eviction, so coordinators of all releases must agree on it.
  [[nodiscard]] std::size_t bytes() const {
    constexpr std::size_t overhead = 200;
    return overhead + rule.size() + key.size() + summary.size() + details.size() + values.size();
  }
};

/// Resolves the alerts of a rule and key up to its time and position, so a replay resolves no later ones.
struct AlertResolution {
  std::string rule, key;
  std::int64_t time = 0;
  std::uint64_t position = 0;

  [[nodiscard]] std::size_t bytes() const { return sizeof(AlertResolution) + rule.size() + key.size(); }
  static auto wire_members(auto& of) { return std::tie(of.rule, of.key, of.time, of.position); }
};

/// The pipeline or source task that raises alerts.
struct AlertSource {
  std::string id, name, tenant;
};

/// Those of one epoch.
struct Alerts {
  std::string program;
  std::vector<Alert> list = {};
  std::uint64_t missed = 0;                       // further ones, beyond the limits of AlertCollector
  bool may_be_repeated = false;                   // they may have been given before
  std::vector<AlertResolution> resolutions = {};  // applied after `list`
  std::uint64_t version = 0;                      // of the program; 0: its current one. Not sent to other nodes

  [[nodiscard]] std::size_t count() const { return list.size() + resolutions.size(); }
  [[nodiscard]] std::size_t bytes() const {
    std::size_t sum = 0;
    for (const Alert& each : list) sum += each.bytes();
    for (const AlertResolution& each : resolutions) sum += each.bytes();
    return sum;
  }
};

/// Any thread.
class AlertOutlet {
 public:
  /// Queues them for the store. Does not wait.
  virtual void add(Alerts alerts) = 0;
  /// Waits briefly for the store to acknowledge what is queued, unless the store is failing.
  virtual void flush() = 0;
  [[nodiscard]] virtual const AlertQueue& queue() const = 0;
  [[nodiscard]] virtual std::shared_ptr<AlertCache> cache() const = 0;

 protected:
  ~AlertOutlet() = default;
};

}  // namespace varpulis::hosting
