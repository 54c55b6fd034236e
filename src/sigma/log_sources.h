#pragma once
// The built-in mapping of log sources to channels and event IDs, after the taxonomy of the Sigma specification.
#include "sigma/document.h"

namespace varpulis::sigma {

/// Selects the events of a log source for a rule with this detection; empty if all events qualify. Fails for an unknown Windows log source.
[[nodiscard]] Result<Detection> built_in_condition(const SourceName& source, const Detection& detection);
/// Separates the categories that share Sysmon's event 12; empty for other log sources.
[[nodiscard]] Detection registry_condition(const SourceName& source, const Detection& detection);
/// The fields that every alert of a log source carries.
[[nodiscard]] Strings context_fields(const SourceName& source);

}  // namespace varpulis::sigma
