#pragma once
// The options that `deploy` and `scale` share.
#include "apps/varpulis/remote/remote_options.h"

namespace varpulis::app {

[[nodiscard]] std::vector<Option> with_partition_options(std::vector<Option> own);
/// The given options as members of a request.
[[nodiscard]] JsonObject partition_settings(const Invocation& invocation);
/// Whether the options require independent tasks, but this response of `/scaling` has another mode.
[[nodiscard]] bool lacks_independent_mode(const data::Map& scaling, const Invocation& invocation);
/// Applies the given options to a deployed pipeline. Does nothing without any.
[[nodiscard]] Result<void> apply_partition_options(api_client::Client& server, const Pipeline& pipeline,
                                                   const Invocation& invocation);

}  // namespace varpulis::app
