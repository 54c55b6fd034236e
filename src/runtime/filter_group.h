#pragma once
#include "runtime/shared_filters.h"
#include "runtime/stage_group.h"

namespace varpulis::runtime {

/// Stages that begin with `field == constant`: only those whose constant a row holds look at it, and those that differ in constants only are run at once.
/// Rows for which the comparison has no value go to all of them, so that nothing changes in what they count and warn of.
class FilterGroup final : public StageGroup {
 public:
  FilterGroup(GraphState& state, plan::FilterGroup filters);

  void run(EpochTask& task, bool is_idle) override;
  void sync() override;

 private:
  /// Advances the time of all stages that follow it, once for those that are alike.
  void share_time(EpochTask& task);

  GraphState& state_;
  std::vector<std::uint32_t> timed_;  // ranks
  plan::FilterGroup filters_;
  std::uint32_t type_;  // in RawTypes
  ConstantIndex index_;
  std::vector<std::unique_ptr<SharedFilters>> shared_;
  std::size_t others_;  // stages that always run by themselves
};

}  // namespace varpulis::runtime
