#include "runtime/tasks/task_failure.h"

#include <fmt/format.h>

#include "base/hinted_message.h"

namespace varpulis::runtime {
namespace {

constexpr std::string_view task_failure_prefix = "the pipeline has lost the state of task ";

}  // namespace

Error task_failure(std::uint32_t task, const Error& cause) {
  return {
      ErrorCode::unavailable,
      fmt::format("{}{}: {}. Hint: the pipeline restarts from its checkpoint and journal; if this recurs, check the "
                  "disk of --state-dir and the network between the workers",
                  task_failure_prefix, task, without_hint(cause.message()))};
}

bool mentions_task_failure(std::string_view message) {
  return message.find(task_failure_prefix) != std::string_view::npos;
}

}  // namespace varpulis::runtime
