#pragma once
// Reads the times of incidents and of `--split` with the parser, formats, zone and date order of the events.
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "input/ordering.h"

namespace varpulis::backtest {

/// How the events write their times.
struct TimeNotation {
  std::vector<codec::TimeWords> words;  // the options and the `@time` declarations, by precedence; not empty
  codec::TimeUnit unit = codec::TimeUnit::automatic;
  std::vector<DateOrder> orders = {DateOrder::unknown};  // that the inputs use for dates such as 3/2/2026
  codec::TimeSpan span = {};                             // of the events: supplies missing years

  /// This notation after the first read: with the date orders that `reader` found, and only the words that apply to
  /// the event types in `types`.
  [[nodiscard]] TimeNotation narrowed(const codec::EventReader& reader, const std::vector<std::string>& types,
                                      codec::TimeSpan of_events) const;
};

/// What a text denotes, both ends included: one instant, or the whole local day for a date without a time.
struct Period {
  EventTime first, last;
  friend bool operator==(const Period&, const Period&) = default;
};

struct ParsedTimes {
  std::vector<Period> periods;            // by text; empty if one is unreadable
  std::optional<std::size_t> unreadable;  // the number of that text
  DateOrder order = DateOrder::unknown;   // in which dates such as 3/2/2026 were read; unknown: there are none
  std::vector<std::string> warnings;      // about what had to be assumed
};

/// Parses texts of one source, all in the same way. If they do not fit the format of the events, the formats that need
/// no option are tried. Errors: a format or a zone of the notation is invalid.
[[nodiscard]] Result<ParsedTimes> parse_times(std::span<const std::string> texts, const TimeNotation& notation);

}  // namespace varpulis::backtest
