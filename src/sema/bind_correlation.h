#pragma once
#include "sema/analysis.h"

namespace varpulis::sema {

/// Completes each `.correlate` of a bound stream with its catalog::CorrelationSetting.
void bind_correlations(Analysis& analysis, BoundStream& stream);

}  // namespace varpulis::sema
