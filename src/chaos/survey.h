#pragma once
// The run without faults: what the events are like, by which faults get their size.
#include <string>
#include <vector>

#include "chaos/provenance.h"
#include "compare/comparison.h"

namespace varpulis::chaos {

struct Survey {
  std::uint64_t events = 0, alerts = 0;
  std::size_t types = 0;
  std::int64_t usual_gap = 0;  // ns: the median of the first steps of the clock; 0: it never moves
  std::int64_t disorder = 0;   // ns by which an event is behind the clock at most
  bool has_field = false;      // some event has the one that was asked for
  std::vector<std::string> losses;
};

/// `provenance` receives all epochs and alerts.
[[nodiscard]] Result<Survey> survey(const compare::Contender& of, const compare::Setup& setup, std::string_view field,
                                    Provenance& provenance, const compare::RunWatcher& watcher);

/// The next duration, in ns, that people would write: 300ms, 5s, 15m.
[[nodiscard]] std::int64_t round_duration(std::int64_t ns);

}  // namespace varpulis::chaos
