#pragma once
#include <string>

#include "compare/comparison.h"

namespace varpulis::compare {

/// `{"event_type", "timestamp", "fields"?, "message"?, "severity"?, "sinks"?, "partial"?}`; of one that has
/// changed also `before` and `values`.
[[nodiscard]] data::Map alert_json(const Differing& alert, const Ignored& ignored);
/// As outputs are written.
[[nodiscard]] std::string json_text(data::Map object);

/// `"gained": [...], "lost": [...], "changed": [...]`, to stand in an object: of each the first `listed_max`, with
/// their causes and timelines.
[[nodiscard]] std::string json_members(const Comparison& comparison, std::size_t listed_max);

}  // namespace varpulis::compare
