#pragma once
// Types that a program reads and the input does not have, while it has others that no stream reads: mostly a name
// written in two ways.
#include <string>
#include <vector>

#include "data/epoch_builder.h"

namespace varpulis::app {

/// A sentence for each type that `read` names, that did not occur, and that is called much like one that did and is not read; when nothing
/// that is read occurred, one sentence about all; and one for each unread type that differs from a read one only in letter case, blanks or stops. `occurred`: the types of all events of an input that has ended.
[[nodiscard]] std::vector<std::string> absent_types(const data::Projection& read,
                                                    const std::vector<std::string>& occurred);

}  // namespace varpulis::app
