#pragma once
// Two versions of a program over the same events: which alerts differ, and why.
#include <string>
#include <vector>

#include "compare/changes.h"
#include "compare/difference.h"
#include "compare/version.h"
#include "whynot/answer.h"

namespace varpulis::compare {

/// What kept an alert from coming in the version that lacks it.
struct Hindrance {
  std::string what;                     // "stopped by `where(celsius > 90)` of Hot"
  std::vector<whynot::Reason> reasons;  // the conditions that did not hold, with their values
};

struct Explanation {
  std::vector<std::size_t> changes;    // in Comparison::changes: those that make the difference
  bool is_proved = true;               // false: it is one or several of them, which no run has told apart
  std::optional<Hindrance> hindrance;  // of gained and lost alerts, where one was seen
  /// The events of Differing::alert(): of its match, in its window, or the one that it was made of or at. May be null.
  std::shared_ptr<const catalog::MatchRecord> timeline;
};

struct Comparison {
  std::string before, after;  // names of the programs
  std::uint64_t events = 0;
  Ignored ignored;
  Difference difference;
  std::vector<Explanation> explanations;  // for each of difference.alerts
  std::vector<Change> changes;
  std::vector<std::string> notes;  // what the programs have dropped, and what was left untried
};

/// One of the two, with the way to its events.
struct Contender {
  const whynot::Case& program;
  const Version& version;
};

/// Is shown the first run of each version when it is over: for what there is to say about the input.
using RunWatcher = std::function<void(const Run& run, const plan::Plan& plan)>;

/// Cost: a pass of each version; where alerts differ two more of each, one for each pattern that lacks some, and two for
/// each change among several that alerts may depend on. Errors: a program is wrong, the input cannot be read.
[[nodiscard]] Result<Comparison> compare_versions(const whynot::Case& before, const whynot::Case& after,
                                                  const Setup& setup, const RunWatcher& watcher = nullptr);

}  // namespace varpulis::compare
