#pragma once
// Alerts on their way from a program to where they are stored.
#include <cstdint>
#include <string>
#include <vector>

namespace varpulis::hosting {

/// Of a match with more events only an outline is kept: catalog::PatternDescription::recorded_events_max.
inline constexpr std::uint32_t alert_events_max = 100;

/// What `.alert` said about a row, or a match of which something came out.
struct Alert {
  std::string rule, key;         // the stream; the partition as a text, or empty
  std::int64_t time = 0;         // event time
  std::string fingerprint;       // the same when the journal gives it again
  std::string summary, details;  // JSON objects: what a list shows of it, and the rest
  std::string values;            // for searches: a line `field=value` for each, in small letters

  [[nodiscard]] std::size_t bytes() const {
    return sizeof(Alert) + rule.size() + key.size() + summary.size() + details.size() + values.size();
  }
};

/// Those of one epoch.
struct Alerts {
  std::string program;
  std::vector<Alert> list = {};
  std::uint64_t missed = 0;      // further ones, for which there was no room
  bool may_be_repeated = false;  // they may have been given before
};

/// Any thread.
class AlertOutlet {
 public:
  /// False: alerts are only to be counted at the moment.
  [[nodiscard]] virtual bool has_room() const = 0;
  /// Does not wait.
  virtual void add(Alerts alerts) = 0;
  /// A checkpoint follows, after which the journal does not give again what was added. May wait for a disk.
  /// False: some are only in memory for now, and the checkpoint should be postponed.
  [[nodiscard]] virtual bool secure() = 0;

 protected:
  ~AlertOutlet() = default;
};

}  // namespace varpulis::hosting
