#pragma once
// A pipeline group in a YAML or JSON file: the body of the API request, in which a `file` may replace a `source`.
#include "apps/varpulis/remote/remote_options.h"

namespace varpulis::app {

[[nodiscard]] bool is_group_file(std::string_view path);
/// Both return the text to print.
[[nodiscard]] Result<std::string> deploy_group_file(const Invocation& invocation, const std::string& path,
                                                    Session& session);
[[nodiscard]] Result<std::string> undeploy_group_file(const Invocation& invocation, const std::string& path,
                                                      Session& session);

}  // namespace varpulis::app
