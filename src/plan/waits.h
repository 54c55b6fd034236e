#pragma once
// How long the results of each stream can wait, and where that delay affects a reader
// (docs/reference/semantics.md#time-between-streams). All times assume sorted input whose types are never quiet.
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "plan/plan.h"

namespace varpulis::plan {

/// An operator of a plan.
struct OperatorPlace {
  const Stage* stage = nullptr;
  const catalog::BoundOperator* op = nullptr;  // null: the stream as a whole
};

/// A delay or disorder that arises at `cause` and affects `reader`.
struct WaitHazard {
  enum class Kind : std::uint8_t {
    events_wait_for_window,  // for `duration`
    within_below_delay,      // the step of type `type` is delayed by `duration`
    rows_out_of_order,       // by `duration`; the cause is a stream with `.watermark`
    rows_wait_without_limit,
  };
  Kind kind = Kind::events_wait_for_window;
  OperatorPlace reader, cause;
  std::uint64_t duration = 0;  // ns
  std::string type = {};
};

struct Waits {
  /// By rank, in ns: an upper bound on the time from a result's timestamp to its emission, or catalog::unbounded_wait.
  /// 0: results wait only until time passes their timestamp. None: they never wait.
  std::vector<std::optional<std::uint64_t>> longest;
  /// Only the first affected operator of each path. They point into the plan.
  std::vector<WaitHazard> hazards;
};

[[nodiscard]] Waits find_waits(const Plan& plan);

/// Warns of each hazard.
void report_waits(const Plan& plan, Diagnostics& diagnostics);

}  // namespace varpulis::plan
