#pragma once
#include "verify/recommendation.h"

namespace varpulis::verify {

struct Options {
  std::size_t positions_max = 2'000'000;           // the input is held in memory; the rest is not verified
  std::function<bool()> is_out_of_time = nullptr;  // as in Search
};

struct Verification {
  std::uint64_t events = 0;  // that the program reads
  EventTime from, until;     // the period of event time, if there are events
  /// From event-time order to arrival order.
  compare::Difference difference;
  compare::Ignored ignored;
  std::vector<std::vector<Cause>> causes;  // for each alert that differs
  std::vector<Sender> senders;
  std::optional<Recommendation> recommendation;
  std::vector<std::string> notes;

  [[nodiscard]] bool is_verified() const { return events > 0 && difference.alerts.empty(); }
};

/// `program.open_events` is called once, and replays the input as it arrived.
[[nodiscard]] Result<Verification> verify(const whynot::Case& program, const compare::Setup& setup,
                                          const Options& options = {});

}  // namespace varpulis::verify
