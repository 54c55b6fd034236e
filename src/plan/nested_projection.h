#pragma once
#include <vector>

#include "plan/plan.h"

namespace varpulis::plan {

/// Adds paths (data/member_paths.h) for the fields of which the program reads only some members. A field that may be
/// kept in an operator's state stays whole, because a later version of the program may read its other members.
void add_member_paths(data::Projection& projection, const std::vector<Stage>& stages);

}  // namespace varpulis::plan
