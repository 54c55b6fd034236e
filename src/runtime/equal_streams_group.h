#pragma once
#include "plan/pipeline_groups.h"
#include "runtime/graph_state.h"
#include "runtime/stage_group.h"

namespace varpulis::runtime {

/// Runs the first of some equal streams; the others get copies of its events, and on request, of its counters and its
/// state.
class EqualStreamsGroup final : public StageGroup {
 public:
  EqualStreamsGroup(GraphState& state, plan::EqualStreams streams);

  void run(EpochTask& task, bool is_idle) override;
  void finish(EpochTask& last) override { run(last, true); }
  void complete(EpochTask& task) override;
  /// Cost: linear in the streams and what they keep, if anything came since the last time.
  void sync() override;
  void mark_silent(std::vector<bool>& stages) const override;
  void loaded() override;

 private:
  GraphState& state_;
  std::uint32_t first_;
  std::vector<std::uint32_t> others_;
  std::vector<std::shared_ptr<const std::string>> types_;  // of the others' events
  bool are_equal_ = true;   // in what they have counted and keep as well: a loaded state may differ
  bool is_synced_ = true;
};

}  // namespace varpulis::runtime
