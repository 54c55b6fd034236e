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

/// Merges the timelines of the tasks, and makes the rows in StageOutput::produced refer to the result.
/// `events`: the number of moments that are events.
[[nodiscard]] ChainTrace merge_traces(std::span<RegionOutput* const> outputs, std::uint32_t events,
                                      const plan::Plan& plan);
/// Whether all moments that an output refers to exist.
[[nodiscard]] bool has_valid_moments(const RegionOutput& output, std::uint32_t events);

}  // namespace varpulis::runtime
