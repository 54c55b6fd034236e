#pragma once
#include <deque>
#include <memory>

#include "runtime/tasks/key_sample.h"
#include "runtime/tasks/region_merger.h"

namespace varpulis::runtime {

/// Reaches the tasks, as engine::TaskLink does.
class TaskChannel {
 public:
  virtual ~TaskChannel() = default;
  [[nodiscard]] virtual std::uint32_t count() const = 0;
  virtual void send(std::uint32_t task, std::string request) = 0;
  [[nodiscard]] virtual Result<std::string> receive(std::uint32_t task) = 0;
};

/// The tasks of a partitioned program, as the graph of the merging task uses them.
class TaskSet {
 public:
  struct Load {
    std::uint64_t events = 0;
    KeySample keys;
  };

  TaskSet(plan::TaskSplit split, std::unique_ptr<TaskChannel> channel);
  /// Once, before the calls below. `schedulers`: by component. Both outlive this.
  void attach(GraphState& state, std::vector<std::vector<ChainScheduler>>& schedulers);

  [[nodiscard]] std::uint32_t count() const { return channel_->count(); }
  /// Null: the merging task runs the whole component.
  [[nodiscard]] const plan::TaskRegion* region_of(std::uint32_t component) const;

  /// Runs the components that have a region, and marks their stages as done. An epoch without positions is the end of
  /// input. The effects must be delivered before the next call.
  [[nodiscard]] Result<void> run(EpochTask& task);
  /// Fails after a task was lost or has sent an invalid reply. No request is sent from then on.
  [[nodiscard]] const Result<void>& check() const { return health_; }
  void note_changed_variables() { has_new_environment_ = true; }

  /// Fetches the state of all operators, unless it has been fetched since the last epoch.
  void gather();
  /// By task; valid until the next epoch. Empty if check() fails afterwards.
  [[nodiscard]] const std::vector<std::string>& saved(std::uint32_t rank, std::size_t op);
  /// Collects state for scatter().
  void add_state(std::uint32_t task, OperatorState state) { loading_[task].push_back(std::move(state)); }
  [[nodiscard]] Result<void> scatter();

  [[nodiscard]] const Load& load_of(std::uint32_t task) const { return loads_[task]; }
  [[nodiscard]] std::uint64_t state_bytes(std::uint32_t task) const;

 private:
  [[nodiscard]] TaskRequest common_request(const EpochTask& task);
  void add_clock(std::vector<TaskRequest>& requests, const data::Epoch& epoch);
  void sample_keys();
  /// Sends all requests, then waits for all replies.
  [[nodiscard]] Result<void> call(std::vector<TaskRequest> requests);
  /// `sent` has the kind and the epoch of the request.
  [[nodiscard]] Result<void> receive(std::uint32_t task, const TaskRequest& sent);
  [[nodiscard]] bool fits(const TaskReply& reply, const TaskRequest& sent) const;
  [[nodiscard]] bool has_all_states(const TaskReply& reply) const;
  void notify_observers(const EpochTask& task) const;
  [[nodiscard]] std::vector<RegionOutput*> outputs_of(std::size_t region);

  plan::TaskSplit split_;
  std::unique_ptr<TaskChannel> channel_;
  GraphState* state_ = nullptr;
  std::deque<RegionMerger> regions_;
  std::set<std::string_view> timeline_types_;  // that move the time of stepped regions; the plan owns the names
  bool evaluates_foreign_rows_ = false;
  WireNames known_;
  std::vector<TaskReply> replies_;  // the latest
  Result<void> health_;
  bool reports_stage_rows_ = false;  // in the current epoch
  bool has_new_environment_ = true;
  std::shared_ptr<const data::TimeParser> time_parser_;                              // that the tasks have
  std::map<std::pair<std::uint32_t, std::size_t>, std::vector<std::string>> saved_;  // by rank and operator
  bool is_gathered_ = false;
  std::vector<std::vector<OperatorState>> loading_;
  std::vector<Load> loads_;
};

}  // namespace varpulis::runtime
