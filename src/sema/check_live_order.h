#pragma once
#include "sema/analysis.h"

namespace varpulis::sema {

/// Warns of rules whose sources race, and of partitioned sinks without a key. Only for Purpose::check, after all streams
/// are bound and routed.
void check_live_order(Analysis& analysis);

}  // namespace varpulis::sema
