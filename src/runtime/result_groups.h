#pragma once
// Releases the memory of the results that were filtered out of a group (catalog::GroupEmitter).
#include "plan/plan.h"
#include "runtime/effect_buffer.h"

namespace varpulis::runtime {

/// Whether the operator gives the same results if it receives the lists of one call in several calls.
[[nodiscard]] bool accepts_groups(const catalog::BoundOperator& op);

/// Copies a sparse selection, so that it no longer keeps its batch alive.
[[nodiscard]] data::Rows detach_if_sparse(data::Rows rows);

/// The list numbers [first, end).
struct ListRange {
  std::uint32_t first = 0, end = 0;
};

/// Renumbers, in order, those of the stage's last `lists` that `rows` or `effects` refer to, and removes the turns of
/// the others. Returns the next free number.
[[nodiscard]] std::uint32_t drop_unused_lists(ListRange lists, data::Rows& rows, EffectBuffer& effects,
                                              catalog::ShardNotes& notes);

}  // namespace varpulis::runtime
