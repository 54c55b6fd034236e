#pragma once
// A program over its events with one fault after the other: which alerts depend on it, and what helps.
#include <optional>
#include <string>
#include <vector>

#include "chaos/fault.h"
#include "chaos/remedies.h"
#include "chaos/survey.h"

namespace varpulis::chaos {

inline constexpr std::uint32_t rounds_option_max = 1000;

struct Options {
  std::vector<Fault> faults;
  double share = 0.1;                   // above 0, at most 1
  std::optional<std::int64_t> delay;    // ns, above 0; none: three usual gaps between events
  std::optional<std::uint32_t> rounds;  // none: up to 10; of many events as few as hit those that contribute to alerts
  std::uint64_t seed = 0;
  std::string clock_field;  // empty: each type has a clock; of one type there are two senders
};

/// What a remedy has done in the same rounds.
struct Advice {
  std::vector<Suggestion> suggestions;  // none: the program stays, and restarts from a checkpoint
  std::uint64_t remaining = 0;          // alerts that still depend on the fault
  std::array<std::uint64_t, compare::fates.size()> without_fault = {};  // what it does to the alerts by itself, by fate
  std::string program;  // with it; empty: it also changes imported files
};

/// How much of the input the rounds of one fault have tried.
/// Under Fault::restart an event is tried by a restart before it, so the first one does not count, and the targets
/// are the points at which a restart loses the state of an alert.
struct Coverage {
  std::uint64_t events = 0, events_tried = 0;
  std::uint64_t targets = 0, targets_tried = 0;  // events that contributed to alerts
  bool misses_clock_pairs = false;               // under Fault::clocks, some two clocks may never have differed
  std::uint64_t rounds_needed = 0;               // to try everything

  [[nodiscard]] bool is_complete() const {
    return events_tried == events && targets_tried == targets && !misses_clock_pairs;
  }
};

struct Finding {
  Disturbance disturbance;     // of the first round in which alerts differ
  compare::Difference alerts;  // of all rounds, each once
  Coverage coverage;
  std::optional<Advice> advice;
  std::vector<Advice> tried;  // that do not halve the alerts of any type
  bool has_sql = false;       // for which no fixes are tried
};

struct Experiment {
  Survey calm;
  std::uint32_t rounds = 1;
  std::vector<Finding> findings;  // one for each fault
};

/// Cost: up to two passes to aim, two for each fault and round, and as many for each remedy. Errors: the program is
/// wrong, the input cannot be read, no event has Options::clock_field.
[[nodiscard]] Result<Experiment> experiment(const whynot::Case& program, const compare::Setup& setup,
                                            const Options& options, const compare::RunWatcher& watcher = nullptr);

/// What does not count under the fault: where clocks differ, the times of alerts do as a matter of course.
[[nodiscard]] compare::Ignored ignored_under(Fault fault, compare::Ignored ignored);

}  // namespace varpulis::chaos
