#pragma once
// The arguments of `.window` that say where windows of time begin, and what empty ones give.
#include <optional>

#include "catalog/operator.h"

namespace varpulis::ops {

/// A duration in the largest unit, up to days, that divides it.
[[nodiscard]] std::string exact_duration(std::uint64_t ns);
/// A size, slide or offset for plans; months, years and weeks keep their unit.
[[nodiscard]] std::string extent_text(const catalog::BoundArgument& extent);

/// The grid of a window whose `size` and `sliding` are positive durations, whether or not it is aligned. No result after an error.
[[nodiscard]] std::optional<catalog::AlignedWindows> bind_alignment(const catalog::BoundCall& call,
                                                                    const TimeZone* zone, Diagnostics& diagnostics);

}  // namespace varpulis::ops
