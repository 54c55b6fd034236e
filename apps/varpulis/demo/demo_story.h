#pragma once
// What `varpulis demo` ends with: a rule that finds what no limit can, with its events.
#include <string>

#include "apps/varpulis/cli/session.h"

namespace varpulis::app {

/// Runs the rule and shows its match as a timeline.
[[nodiscard]] Result<void> show_story(Session& session);
/// Both as files in a folder, which is made if it is not there. A file of these names that says something else stays as it is: that is an error.
[[nodiscard]] Result<void> write_story(const std::string& folder);
/// Commands to go on with, a line each, for a program that is installed and `folder` below the current one.
[[nodiscard]] std::string next_steps(std::string_view folder);

}  // namespace varpulis::app
