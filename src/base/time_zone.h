#pragma once
// Local time in the zones of the system's data (the package tzdata), the same for everything that asks.
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "base/time.h"

namespace varpulis {

/// The offsets of one zone, for all of EventTime. Immutable; a look-up is a binary search.
class TimeZone {
 public:
  /// How far local time is ahead of UTC at a moment: one or two hours in Copenhagen.
  [[nodiscard]] std::int64_t offset_ns(EventTime utc) const;
  /// The moment at which clocks show `local`, a local time written as if it were UTC. Where clocks go forward over it, the time that
  /// they show instead (02:30 is 03:30); where they show it twice, the first.
  [[nodiscard]] EventTime to_utc(EventTime local) const;
  /// The second moment at which clocks show `local`, where they go back over it.
  [[nodiscard]] std::optional<EventTime> repetition_of(EventTime local) const;
  /// Whether clocks go forward over `local`.
  [[nodiscard]] bool skips(EventTime local) const;
  /// What clocks show at a moment, written as if it were UTC.
  [[nodiscard]] EventTime to_local(EventTime utc) const;
  [[nodiscard]] const std::string& name() const { return name_; }

  /// From the contents of a file in the format TZif (RFC 8536).
  [[nodiscard]] static Result<TimeZone> from_tzif(std::string_view name, std::string_view bytes);

 private:
  struct Change {
    std::int64_t utc_s;    // from this second on
    std::int64_t local_s;  // local times from here on are behind the change: no earlier ones, and none shown twice
    std::int32_t offset_s;
  };
  void add(std::int64_t utc_s, std::int32_t offset_s);
  [[nodiscard]] Result<void> continue_by_rule(std::string_view rule);

  std::string name_;
  std::int32_t first_offset_s_ = 0;
  std::vector<Change> changes_;  // ascending
};

/// `Europe/Copenhagen`, `UTC`, or a fixed offset such as `+01:00`. Valid for ever. Errors name near names, or what to install.
[[nodiscard]] Result<const TimeZone*> find_time_zone(std::string_view name);

/// The version of the zone data in use, such as `2025b`; empty where there is none.
[[nodiscard]] std::string time_zone_data_version();

}  // namespace varpulis
