#pragma once
// The equalities by which an index can find the partial matches that an event may continue.
#include <vector>

#include "catalog/pattern.h"

namespace varpulis::catalog {

/// The operands of the outermost `and`s of a condition, in order.
[[nodiscard]] std::vector<ExpressionPtr> conjuncts_of(const ExpressionPtr& condition);

/// `candidate == earlier`. A null side stands for `true`: the other one is a condition.
struct KeyPair {
  ExpressionPtr candidate;  // of the candidate alone
  ExpressionPtr earlier;    // of captured values that never change once they are set; null with a slot: its value
  std::vector<std::uint32_t> slots;  // that `earlier` reads
};
/// All of these pairs are equal.
using KeyAlternative = std::vector<KeyPair>;
inline constexpr std::size_t key_alternatives_max = 8;

/// Alternatives of which one holds whenever the residual of the condition does. Empty: there are none.
[[nodiscard]] std::vector<KeyAlternative> key_alternatives(const PatternDescription& pattern,
                                                           const StepCondition& condition);

/// Whether a slot holds a field of a step that takes one event.
[[nodiscard]] bool is_stable_slot(const PatternDescription& pattern, std::uint32_t slot);

/// The stable slot that an equality with a repeated step implies: if all events of `b` have `k == a.k`, then
/// `b.k` equals `a.k`.
[[nodiscard]] std::optional<std::uint32_t> stable_equal_of(const PatternDescription& pattern, std::uint32_t slot);

/// A step or negation whose events are compared with every partial match.
struct ScanningItem {
  bool is_negation = false;
  std::uint32_t number = 0;
};
/// Those of a pattern without `.partition_by` that refer to earlier steps and have no index.
[[nodiscard]] std::vector<ScanningItem> scanning_items(const PatternDescription& pattern);

}  // namespace varpulis::catalog
