#pragma once
// What sql.over and sql.group share: they decide which rows a key holds, and the aggregates of `.window` do the rest.
#include "catalog/budget_account.h"
#include "ops/rows/budget_warning.h"
#include "ops/windows/window_fold.h"
#include "ops/windows/window_keys.h"

namespace varpulis::ops {

/// Of the saved state. WindowFold would read version 1 in its former layout.
inline constexpr std::uint32_t keyed_aggregates_version = 2;

struct KeyedAggregatesPlan {
  /// The argument `by` is the key. Arguments that are not among `parameters` are aggregates.
  KeyedAggregatesPlan(const catalog::BoundCall& call, std::span<const catalog::Parameter> parameters,
                      Diagnostics& diagnostics);

  [[nodiscard]] std::string describe() const;
  void collect_fields(catalog::FieldUse& use) const;

  std::shared_ptr<const AggregatePlan> aggregates;
  std::optional<catalog::PartitionKey> key;
  RootNumbers roots;
};

struct KeyedAggregates {
  /// `evicts`: rows leave other than by clearing a key.
  KeyedAggregates(const KeyedAggregatesPlan& plan, bool evicts);

  void add_step(std::uint32_t slot, std::uint8_t what, std::uint32_t evictions = 0);
  /// Forgets the steps, but not their memory.
  void clear_script();

  WindowKeys keys;
  WindowFold fold;
  catalog::WindowScript script;
  catalog::BudgetAccount account;
  BudgetWarning warning{account,
                        "GROUP BY and OVER store each key regardless of the budget. Hint: use fewer keys or a window"};
};

}  // namespace varpulis::ops
