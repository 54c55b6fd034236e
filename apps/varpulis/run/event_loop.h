#pragma once
// Drives a deployed program until its input ends, Ctrl-C, or its output is closed.
#include <chrono>
#include <functional>

#include "apps/varpulis/cli/session.h"
#include "apps/varpulis/input/input_findings.h"
#include "apps/varpulis/input/progress_line.h"
#include "live/deployment.h"

namespace varpulis::app {

struct LoopOptions {
  const live::CheckpointFolder* checkpoints = nullptr;  // of the deployment
  InputFindings* findings = nullptr;                    // told while a live input goes on
  std::function<Result<void>()> between_steps =
      nullptr;  // when nothing is on its way in: a changed program may take over
  std::function<void()> after_resume = nullptr;         // before anything is read
  std::function<bool()> stays_open = nullptr;           // at the end of the input: more was to come, and what is open is not closed
  bool tells_absent_types = true;                       // that the program reads and the input does not have
  bool draws_progress = true;                           // false: the user types on that terminal
  ProgressLine* line = nullptr;                         // where progress is drawn; null: one of its own
  std::function<std::string()> status = nullptr;        // what stands there; null: how many events were read
};

struct LoopResult {
  std::uint64_t events = 0;         // fed by this run; those before a restored checkpoint do not count
  std::uint64_t resumed_after = 0;  // events, of all runs before, in the checkpoint from which this one went on
  std::uint64_t passed_over = 0;    // events of the input that the checkpoint had seen
  bool interrupted = false;         // by Ctrl-C
  bool finished = false;            // the end-of-input step ran
};

/// Goes on from the newest checkpoint, if there is a folder; of an input that it does not know all events are taken, which is told. Ctrl-C is the
/// end of the input unless there is a folder: then what is open stays open for the run that goes on from there. The last checkpoint is saved by
/// live::Deployment::close().
[[nodiscard]] Result<LoopResult> run_loop(live::Deployment& deployment, codec::EventReader& reader, const LoopOptions& options, Session& session);

}  // namespace varpulis::app
