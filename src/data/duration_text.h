#pragma once
#include <string>

#include "data/value.h"

namespace varpulis::data {

/// A duration as people read it, with nothing cut off: `1d12h`, `2m30s`, `1.5s`, `250ms`, `0s`.
[[nodiscard]] std::string whole_duration(std::uint64_t ns);

/// display() of a setting as it stands in the names and fingerprints of stored state: a duration in its largest unit. Checkpoints are
/// found by these texts, so they never change.
[[nodiscard]] std::string stored_setting(const Value& value);

}  // namespace varpulis::data
