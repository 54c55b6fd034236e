#pragma once
// Earlier releases translated a Sigma correlation to a repeated step, a sequence with `.selection(last)`, or a sliding
// window, over rows with the grouping fields and `value`.
#include "ops/correlations/settings.h"

namespace varpulis::ops::correlations {

[[nodiscard]] bool is_earlier_state(const Settings& settings, const state::BlobName& stored);
/// The events in such a state, in time order.
[[nodiscard]] Result<std::vector<Observation>> read_earlier_state(const Settings& settings,
                                                                  state::SnapshotReader& from);

}  // namespace varpulis::ops::correlations
