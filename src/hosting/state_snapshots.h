#pragma once
#include <functional>
#include <memory>

#include "hosting/memory_budget.h"
#include "hosting/task_group.h"
#include "live/engine_snapshot.h"

namespace varpulis::hosting {

/// Decides whether the state of a pipeline or a task is saved from a snapshot, and accounts for the memory of its
/// snapshots. On the thread that owns the state.
class StateSnapshots {
 public:
  using Warn = std::function<void(std::string_view text)>;
  /// The account outlives all calls of EngineSnapshot::save(), on whose thread `warn` may be called.
  StateSnapshots(const MemoryBudget& budget, MemoryBudget::Account& account, Warn warn)
      : budget_(budget), account_(account), warn_(std::move(warn)) {}

  /// Null: save the engine directly. Copied pages may use the `claimed_bytes` that the caller holds.
  [[nodiscard]] std::shared_ptr<live::EngineSnapshot> take(const engine::Engine& engine, TaskGroup* tasks,
                                                           std::uint64_t claimed_bytes);
  [[nodiscard]] std::shared_ptr<live::EngineSnapshot> take(const engine::PartitionTask& task);
  [[nodiscard]] bool is_worth_a_fork() const;
  /// A snapshot copies the pages that any pipeline writes meanwhile, which may be all of them.
  [[nodiscard]] std::uint64_t page_bytes_max() const { return is_worth_a_fork() ? budget_.used() : 0; }
  [[nodiscard]] bool is_active() const;
  void cancel();

 private:
  [[nodiscard]] live::EngineSnapshot::Options options(std::uint64_t claimed_bytes);
  [[nodiscard]] std::shared_ptr<live::EngineSnapshot> track(
      const Result<std::shared_ptr<live::EngineSnapshot>>& snapshot);

  const MemoryBudget& budget_;
  MemoryBudget::Account& account_;
  const Warn warn_;
  std::vector<std::weak_ptr<live::EngineSnapshot>> taken_;
  bool is_supported_ = true;  // by the system; otherwise capturing the tasks would be wasted
};

}  // namespace varpulis::hosting
