#pragma once
// One pass over recorded events with all combinations of some constants, scored against incidents.
#include <functional>

#include "backtest/outcome.h"
#include "backtest/variants.h"
#include "input/ordering.h"

namespace varpulis::backtest {

/// Of combinations times incidents: each pair keeps the time of its first hit.
inline constexpr std::size_t first_hits_max = 50'000'000;

struct Question {
  const Program& program;
  std::shared_ptr<const plan::Plan> written;  // the program as it is
  Grid grid;
  Incidents incidents;
  std::vector<std::string> rules;    // the streams whose alerts count; empty: all
  std::optional<std::string> split;  // where the later half begins, as written; none: in the middle of the time
  TimeNotation notation;             // of the events, as far as the options and declarations say
};

struct History {
  codec::EventReader& reader;     // in the order of time
  const codec::TimeSpan& span;    // known after the first read
  std::function<bool()> goes_on;  // asked between epochs; false ends the backtest with an error
  /// Told before the events are read that they will take long, and why.
  std::function<void(std::string_view)> note;
  /// Told at the end what the program reads, and which types the events had.
  std::function<void(const data::Projection&, const std::vector<std::string>&)> types;
};

/// Errors: the program does not take some values or gives no alerts, the events cannot be read or take no time, the
/// time of an incident or of the split cannot be read, no incident lies in the time of the events, a limit is exceeded.
[[nodiscard]] Result<Outcome> run_backtest(Question question, const History& history);

/// The message for a split that is not a time.
[[nodiscard]] std::string unreadable_split(std::string_view text);

}  // namespace varpulis::backtest
