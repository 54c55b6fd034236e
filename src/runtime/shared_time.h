#pragma once
#include <span>
#include <vector>

#include "runtime/stage_runner.h"
#include "runtime/stage_time.h"

namespace varpulis::runtime {

/// The course of stream time in one epoch, found once for all stages that read one type alike.
class SharedTime {
 public:
  /// Advances `time` by the epoch. `own`: the rows that move it.
  SharedTime(StageTime& time, const Arrivals& arrivals, const RawRows::List& own);

  [[nodiscard]] EventTime before() const { return before_; }
  [[nodiscard]] bool stays() const { return steps_.empty(); }
  [[nodiscard]] bool has_late_rows() const { return has_late_rows_; }
  /// The steps that a stage with these rows can observe: the last one before each row, and all from its first deadline on.
  [[nodiscard]] std::vector<catalog::TimeStep> steps_for(const data::Rows& rows, StageRunner& runner) const;

 private:
  EventTime before_;
  std::vector<catalog::TimeStep> steps_;
  std::vector<std::uint32_t> reached_;  // by position: the number of steps up to it
  bool has_late_rows_ = false;
};

}  // namespace varpulis::runtime
