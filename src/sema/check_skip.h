#pragma once
#include "sema/analysis.h"

namespace varpulis::sema {

/// Warns of a `.skip` in a pattern that has no other runs for it to drop. `bound` is the stream with all its operators.
void check_skip(Analysis& analysis, const vpl::StreamDeclaration& stream, const BoundStream& bound);

}  // namespace varpulis::sema
