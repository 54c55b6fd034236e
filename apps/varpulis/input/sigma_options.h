#pragma once
// The options of the commands that accept Sigma rules.
#include "apps/options/invocation.h"

namespace varpulis::detect {
struct SigmaSettings;
}

namespace varpulis::app {

/// Appends the options that translate and select rules.
[[nodiscard]] std::vector<Option> with_sigma_options(std::vector<Option> own);
/// Also appends the destinations of alerts, for commands that open connectors.
[[nodiscard]] std::vector<Option> with_live_sigma_options(std::vector<Option> own);

/// The name of one of those options that the user passed, or empty.
[[nodiscard]] std::string_view given_sigma_option(const Invocation& invocation);

/// The values of --pipeline other than `auto` and `none`.
[[nodiscard]] std::vector<std::string> sigma_pipeline_files(const Invocation& invocation);

[[nodiscard]] Result<detect::SigmaSettings> sigma_settings_of(const Invocation& invocation);

}  // namespace varpulis::app
