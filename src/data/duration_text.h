#pragma once
#include <string>

#include "data/value.h"

namespace varpulis::data {

/// A duration as people read it, with nothing cut off: `1d12h`, `2m30s`, `1.5s`, `250ms`, `0s`.
[[nodiscard]] std::string whole_duration(std::uint64_t ns);

/// As a program writes it, in one unit: `133s`.
[[nodiscard]] std::string duration_literal(std::uint64_t ns);

/// whole_duration() in the description of an operator, where zero is `0ns`.
[[nodiscard]] std::string described_duration(std::uint64_t ns);
/// A description as releases up to 0.2 wrote it into stored state: each described_duration() cut to its largest unit. What programs
/// write themselves (`90s`) has one unit and no fraction, and stays.
[[nodiscard]] std::string with_durations_cut(std::string_view description);

/// display() of a setting as it stands in the names and fingerprints of stored state: a duration in its largest unit. Checkpoints are
/// found by these texts, so they never change.
[[nodiscard]] std::string stored_setting(const Value& value);

}  // namespace varpulis::data
