#pragma once
// Divides the memory budget by use. An operator may fill its equal share, or a part of the whole budget in proportion to
// its size, whichever is larger. The limits therefore add up to less than twice the budget.
//
// Operators process an epoch one after another or concurrently, so their current sizes depend on epoch boundaries. The
// limit at a position uses the sizes of at least `lag_positions` earlier, which every operator has passed.
#include <cstdint>
#include <memory>
#include <span>

#include "catalog/operator.h"

namespace varpulis::catalog {

/// The part of one operator in the memory budget. Accounts of one pool may be used on different threads.
/// Positions are offsets in the current epoch. Sizes are those of one task, and limits those of all tasks together.
class BudgetAccount {
 public:
  /// The epochs in progress must not have more positions together.
  static constexpr std::uint64_t lag_positions = 65'536;

  /// Pools `shares` equal shares, before any state is loaded. An account without a pool has one equal share.
  static void pool(std::span<BudgetAccount* const> accounts, std::size_t shares);

  /// Both the size and the position must be independent of epoch boundaries and restarts.
  void record(std::uint64_t bytes, std::uint32_t position, const OperatorContext& context) {
    if (bytes / unit_bytes != units_) publish(bytes / unit_bytes, period_of(position, context) + lag_periods + 1);
  }
  /// The size above which the operator evicts.
  [[nodiscard]] std::uint64_t limit(std::uint32_t position, const OperatorContext& context);
  /// The budget of the whole pool.
  [[nodiscard]] std::uint64_t total(const OperatorContext& context) const {
    return context.evaluation.memory_budget * shares_;
  }

  /// Appends an optional section, which earlier releases ignore, to the end of the operator's state.
  void save(state::SnapshotWriter& to) const;
  /// Without the section, as after resharding, the size is taken to have always been `bytes`.
  [[nodiscard]] Result<void> load(state::SnapshotReader& from, std::uint64_t bytes);

 private:
  struct Pool;
  static constexpr std::uint64_t unit_bytes = 65'536;
  static constexpr std::uint64_t lag_periods = 4;

  /// Limits are constant within a period.
  [[nodiscard]] static std::uint64_t period_of(std::uint32_t position, const OperatorContext& context) {
    return (context.epoch.first_position + position) / (lag_positions / lag_periods);
  }
  void publish(std::uint64_t units, std::uint64_t first_period);

  std::shared_ptr<Pool> pool_;
  std::size_t index_ = 0, shares_ = 1;
  std::uint64_t units_ = 0;
  std::uint64_t limit_ = 0, limit_period_ = UINT64_MAX;
};

}  // namespace varpulis::catalog
