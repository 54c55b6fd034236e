#pragma once
#include "catalog/operator_group.h"
#include "runtime/graph_state.h"
#include "runtime/group_pipeline.h"
#include "runtime/stage_group.h"

namespace varpulis::runtime {

/// Runs streams whose first operators can be run together (catalog::OperatorGroup), and what they do behind them, at once.
///
/// It takes epochs whose rows are in order and has the streams' state meanwhile; for another epoch it gives it back to them, and takes it over again when
/// order has returned for a while.
class FirstOperatorGroup final : public StageGroup {
 public:
  FirstOperatorGroup(GraphState& state, plan::PipelineGroup group);

  void run(EpochTask& task, bool is_idle) override;
  void finish(EpochTask& last) override;
  /// Cost: linear in the streams and what they have open, if anything came since the last time.
  void sync() override;
  /// What they begin with gives something for events only.
  void mark_silent(std::vector<bool>& stages) const override;
  void loaded() override { has_state_ = false; }

 private:
  /// Rows of one of the types that the streams read, since the last sync().
  struct Arrived {
    std::uint64_t rows = 0;
    EventTime last;         // time of the last one
    bool is_new = false;    // the streams' times do not know of it
  };
  [[nodiscard]] bool can_take(const EpochTask& task);
  [[nodiscard]] bool take_over();
  void give_back();
  void observe(const data::Epoch& epoch);
  void catch_up();
  void sample(EpochTask& task) const;
  void run_together(EpochTask& task);
  void run_by_member(const catalog::OperatorGroup::Results& results, EpochTask& task);
  [[nodiscard]] StageRunner& stage(std::size_t member) { return state_.stages[group_.stages[member]]; }

  GraphState& state_;
  plan::PipelineGroup group_;
  GroupPipeline pipeline_;
  std::unique_ptr<catalog::OperatorGroup> first_;
  std::shared_ptr<const std::string> no_type_ = std::make_shared<const std::string>();  // of rows of several streams
  bool has_state_ = true;                         // it, and not the streams
  bool is_synced_ = true;
  std::uint64_t epochs_left_ = 0, epochs_to_wait_ = 1;  // to the streams, before it takes over; the next time
  std::vector<Arrived> arrived_;                  // by type
  EventTime clock_;                               // at the end of the last epoch
  std::vector<std::uint64_t> matched_, passed_on_;  // by member: rows of its first operator, and those of them that the streams took on by themselves
  std::vector<std::uint32_t> number_of_;          // by raw type of the graph: among those that the group reads, or as many as these
  // Of the epoch.
  std::vector<std::uint32_t> numbers_;            // by type: among those that the group reads, or as many as these
};

}  // namespace varpulis::runtime
