#pragma once
#include "input/parallel/part_source.h"

namespace varpulis::codec {

/// Merges the inputs by time, each in its own order, and assigns the positions. Of equal times, the earlier input comes
/// first. Requires that enable_parallel_reading() has accepted them.
[[nodiscard]] std::unique_ptr<EventReader> make_part_reader(PartSources inputs);

}  // namespace varpulis::codec
