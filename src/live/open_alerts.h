#pragma once
// The alerts that Alertmanager must keep firing, and which of them are due to be sent. Times are ns since 1970.
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <tuple>

#include "base/result.h"
#include "catalog/alert_lifecycle.h"

namespace varpulis::live {

class OpenAlerts {
 public:
  static constexpr std::size_t bytes_max = std::size_t{8} << 20U;
  /// How long the store may omit an alert before it counts as deleted. During a move it arrives after the pipeline.
  static constexpr std::int64_t unlisted_max = 300 * ns_per_s;
  /// How long an end is resent, because Alertmanager forgets it if it restarts before it has notified its receivers.
  static constexpr std::int64_t end_resent_for = 300 * ns_per_s;

  struct Raised {
    std::string record;  // an alert of Alertmanager's API, without times
    EventTime time = {};
    std::int64_t ends_at = INT64_MAX;
    std::optional<std::uint64_t> sequence = {};  // of catalog::AlertIdentity; none: the store does not have it
    bool may_be_replayed = true;                 // so its resolution may precede its start
  };
  /// Replaces an alert with equal labels. False: the record does not fit in bytes_max.
  [[nodiscard]] bool raise(const Raised& raised, std::int64_t now);
  /// Ends the alerts of this name and key, unless they were raised after the event time `time`.
  void resolve(const std::string& name, const std::string& key, EventTime time, std::int64_t now);
  /// Ends the alerts that the store has resolved or deleted. Returns the number of deleted ones.
  std::size_t follow(const catalog::AlertSnapshot& snapshot, std::int64_t now);
  void make_all_due();
  /// About `bytes_wanted` of due records, a line each, valid for `lifetime`.
  [[nodiscard]] std::string take_due(std::int64_t now, std::int64_t lifetime, std::size_t bytes_wanted);
  /// The record as a line with both times.
  [[nodiscard]] static std::string timed(std::string_view record, std::int64_t starts_at, std::int64_t ends_at);

  [[nodiscard]] std::size_t size() const { return alerts_.size(); }
  [[nodiscard]] bool resends_ends() const { return !ended_.empty(); }
  [[nodiscard]] std::size_t due() const { return changed_.size() + repeated_.size(); }

  [[nodiscard]] std::string save() const;
  /// All loaded alerts are due.
  [[nodiscard]] static Result<OpenAlerts> load(std::string_view bytes);

 private:
  using Identity = std::tuple<std::string, std::string, std::string>;  // name, key, all labels
  struct Entry : Raised {
    std::int64_t starts_at = 0, unlisted_since = INT64_MAX;
  };
  [[nodiscard]] static Identity identity_of(std::string_view record);
  void note_change(const Identity& identity);
  [[nodiscard]] std::string take_line(const Identity& identity, std::int64_t now, std::int64_t lifetime);
  void forget_end(const Identity& identity);

  std::map<Identity, Entry> alerts_;
  std::set<Identity> changed_, repeated_;  // disjoint; changes are sent first
  std::size_t bytes_ = 0;                  // of the records
  // Their end was sent at least once. They are not saved, and have their own bytes_max so as not to displace alerts.
  std::map<Identity, Entry> ended_;
  std::size_t ended_bytes_ = 0;
};

}  // namespace varpulis::live
