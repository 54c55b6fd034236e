#pragma once
// One pass over recorded events with all combinations of some constants, scored against incidents.
#include <functional>

#include "backtest/outcome.h"
#include "backtest/variants.h"
#include "codec/ordering.h"

namespace varpulis::backtest {

/// Of combinations times incidents: each pair keeps the time of its first hit.
inline constexpr std::size_t first_hits_max = 50'000'000;

struct Question {
  const Program& program;
  std::shared_ptr<const plan::Plan> written;  // the program as it is
  Grid grid;
  Incidents incidents;
  std::vector<std::string> rules;  // the streams whose alerts count; empty: all
  std::optional<EventTime> split;  // where the later half begins; none: in the middle of the time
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

/// Errors: the program does not take some values or gives no alerts, the events cannot be read or take no time, no
/// incident lies in their time, a limit is exceeded.
[[nodiscard]] Result<Outcome> run_backtest(Question question, const History& history);

}  // namespace varpulis::backtest
