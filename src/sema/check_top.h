#pragma once
#include <span>

#include "sema/check_pipeline.h"

namespace varpulis::sema {

/// Rejects a `.top` that would not get the rows of a whole window. `before`: the operators that precede it.
void check_top(Analysis& analysis, const PipelineFacts& facts, std::span<const vpl::Call* const> before,
               const vpl::Call& top);

}  // namespace varpulis::sema
