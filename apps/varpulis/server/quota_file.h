#pragma once
#include <string>

#include "base/result.h"
#include "tenancy/tiers.h"

namespace varpulis::app {

/// The file of `--quotas`: `tiers:` with limits by name, `{free: {max_pipelines: 5}}`. What it does not name stays as it is built in; `default` are
/// all names that it does not have. Errors name the line, and what to write there.
[[nodiscard]] Result<tenancy::Tiers> parse_quotas(const std::string& text);
/// Errors name the path, too.
[[nodiscard]] Result<tenancy::Tiers> read_quotas(const std::string& path);

}  // namespace varpulis::app
