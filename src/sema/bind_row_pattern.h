#pragma once
#include "sema/pipeline.h"

namespace varpulis::sema {

/// Binds a call that has vpl::Call::row_pattern, and sets the shape of the pipeline to its output. None after an error.
[[nodiscard]] std::optional<catalog::BoundOperator> bind_row_pattern(Analysis& analysis, Pipeline& pipeline,
                                                                     const vpl::Call& call);

}  // namespace varpulis::sema
