#pragma once
#include "runtime/epoch_task.h"

namespace varpulis::runtime {

/// Stages of streams that are alike, run together (docs/adr/0010, 0011). What each gives, counts and keeps is what it would by itself: the graph does not
/// run the stages that a group has marked as done, and calls sync() before a stage is read.
class StageGroup {
 public:
  StageGroup() = default;
  StageGroup(const StageGroup&) = delete;
  StageGroup& operator=(const StageGroup&) = delete;
  virtual ~StageGroup() = default;

  /// Does what it can of an epoch, before any stage runs, and marks the stages that have nothing left to do (EpochTask::set_done). `is_idle`: no
  /// earlier epoch is on its way, so that it may take over what its stages have come to.
  virtual void run(EpochTask& task, bool is_idle) = 0;
  /// The same for the end of input; `last` holds an epoch of one position at which nothing arrives.
  virtual void finish(EpochTask& /*last*/) {}
  /// After all stages have run, or have finished: adds the effects that are still missing.
  virtual void complete(EpochTask& /*task*/) {}
  /// Lets the stages know what they have counted and what they have come to.
  virtual void sync() = 0;
  /// Marks, by rank, the stages that need not be asked when time alone makes something come out: nothing does, or what comes out of another one at the
  /// same moments. Their own state may not be up to date.
  virtual void mark_silent(std::vector<bool>& /*stages*/) const {}
  /// The stages have loaded a state of their own.
  virtual void loaded() {}
};

}  // namespace varpulis::runtime
