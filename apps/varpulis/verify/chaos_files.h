#pragma once
#include <string>

#include "chaos/experiment.h"

namespace varpulis::app {

/// `chaos --save`: for each fault on which alerts depend, the events of the first round that showed it as
/// `FAULT.jsonl`, and the program with the advice as `FAULT.vpl`. The folder is there.
[[nodiscard]] Result<void> save_faults(const std::string& folder, const whynot::Case& program,
                                       const chaos::Experiment& experiment);

}  // namespace varpulis::app
