#pragma once
// The parameter `start_time` of sources that retain their messages.
#include "connect/parameters.h"

namespace varpulis::connect {

inline constexpr catalog::ConnectorParameter start_time_parameter =
    source_only("start_time", catalog::ParameterKind::constant,
                "Initial position for a pipeline without saved offsets: a timestamp, or a duration before the start "
                "such as `7d`. It overrides other initial positions.");

/// Converts it to the form that plugins expect. Errors: it is neither a time nor a duration.
[[nodiscard]] Result<void> resolve_start_times(std::vector<catalog::ConnectorSettings>& subscriptions);

}  // namespace varpulis::connect
