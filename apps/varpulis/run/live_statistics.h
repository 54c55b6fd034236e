#pragma once
// What a live run tells about its way in and out: connectors, journal, checkpoints.
#include <optional>
#include <string>

#include "telemetry/program_numbers.h"

namespace varpulis::app {

using telemetry::LiveStatistics;

/// The age of the newest file in a folder of checkpoints.
[[nodiscard]] std::optional<std::int64_t> newest_age(const std::string& folder);

[[nodiscard]] std::string live_statistics_text(const LiveStatistics& statistics);
/// One JSON object on one line.
[[nodiscard]] std::string live_statistics_json(const LiveStatistics& statistics);

}  // namespace varpulis::app
