#pragma once
#include <functional>
#include <memory>

#include "hosting/memory_budget.h"
#include "live/engine_snapshot.h"

namespace varpulis::hosting {

/// Decides whether a pipeline's state is saved from a snapshot, and accounts for the memory of its snapshots.
/// On the pipeline's thread.
class StateSnapshots {
 public:
  using Warn = std::function<void(std::string_view text)>;
  /// The account outlives all calls of EngineSnapshot::save(), on whose thread `warn` may be called.
  StateSnapshots(const MemoryBudget& budget, MemoryBudget::Account& account, Warn warn)
      : budget_(budget), account_(account), warn_(std::move(warn)) {}

  /// Null: save the engine directly. Copied pages may use the `claimed_bytes` that the caller holds.
  [[nodiscard]] std::shared_ptr<live::EngineSnapshot> take(const engine::Engine& engine, std::uint64_t claimed_bytes);
  [[nodiscard]] bool is_active() const;
  void cancel();

 private:
  const MemoryBudget& budget_;
  MemoryBudget::Account& account_;
  const Warn warn_;
  std::vector<std::weak_ptr<live::EngineSnapshot>> taken_;
};

}  // namespace varpulis::hosting
