#pragma once
// The recorded events of one key around an alert.
#include <functional>

#include "live/recent_events.h"
#include "server/alert_values/rule_outline.h"

namespace varpulis::server::alert_values {

struct KeyEvents {
  static constexpr std::size_t context = 100;        // events on each side, unless the period is longer than those
  static constexpr std::size_t events_max = 10'000;  // up to the alert; a fifth of that after it

  std::vector<FlatEvent> events;  // in time order
  bool is_truncated = false;      // the period has more

  using Reader = std::function<Result<live::RecentEvents>(const live::Stretch&)>;
  /// Covers the period from `begin` to `end`, and as much time again on each side. A response of `read` holds the
  /// events of all keys, so one that is cut off is requested again in halves.
  [[nodiscard]] static Result<KeyEvents> read(const Reader& read, std::span<const Selection> selections,
                                              std::int64_t begin, std::int64_t end);
};

/// An alert without a pattern is stored with only the fields that the program reads, which may omit its key. Adds the
/// other fields if the recording identifies the event.
void complete_event(const KeyEvents::Reader& read, FlatEvent& event);

}  // namespace varpulis::server::alert_values
