#pragma once
// TaskSpec::settings.
#include <string>
#include <string_view>

#include "runtime/graph_state.h"

namespace varpulis::engine {

struct TaskSettings {
  runtime::GraphOptions options;
  std::vector<std::string> time_marked_types;  // plan/time_marks.h
};

[[nodiscard]] std::string task_settings(const plan::Plan& plan, const runtime::GraphOptions& options);

/// Rejects the settings of another plan or protocol version.
[[nodiscard]] Result<TaskSettings> parse_task_settings(const plan::Plan& plan, std::string_view settings);

}  // namespace varpulis::engine
