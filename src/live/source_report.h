#pragma once
// Splits and disorder as the API, the metrics and the statistics of `run` show them.
#include <span>
#include <string_view>
#include <vector>

#include "base/json_writer.h"
#include "live/intake_statistics.h"
#include "live/source_quality.h"

namespace varpulis::live {

inline constexpr std::size_t reported_splits_max = 100;  // per connector

[[nodiscard]] std::string_view split_state_name(catalog::SplitState state);

/// At most `count` splits, in their given order. Prefers those that delay the merge, then those with the greatest lag.
[[nodiscard]] std::vector<const SplitStatus*> reported_splits(std::span<const SplitStatus> splits,
                                                              std::size_t count = reported_splits_max);

/// Adds the members that describe a source's splits and disorder. Omits those that are empty or 0.
void add_order_members(JsonObject& to, const IntakeStatistics::Connector& source,
                       std::span<const SourceQuality> qualities);

}  // namespace varpulis::live
