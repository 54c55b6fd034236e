#pragma once
// Puts the results of all tasks into the order of one process.
#include <span>

#include "runtime/tasks/messages.h"

namespace varpulis::runtime {

/// Completes a decoded reply. Each task numbers the roots of its results from zero, so they get its number.
/// False: the reply refers to a stream, an operator or a sink that the plan does not have.
[[nodiscard]] bool adopt_reply(TaskReply& reply, std::uint32_t task, const plan::Plan& plan);

/// Merges one member of the tasks' outputs of a stage, and numbers the lists from `next_list`. With `joins_windows`,
/// the windows of all keys that have the same end become one list.
[[nodiscard]] Produced merge_produced(std::span<const StageOutput* const> outputs, Produced StageOutput::* member,
                                      bool joins_windows, std::uint32_t& next_list);

/// Both by task. `lower_bounds`: those before the epoch. The entries of the result have the minimum of all tasks.
[[nodiscard]] std::vector<TraceEntry> merge_traces(std::vector<std::vector<TraceEntry>> traces,
                                                   std::vector<std::vector<EventTime>> lower_bounds);

}  // namespace varpulis::runtime
