#pragma once
#include "sema/analysis.h"

namespace varpulis::sema {

/// Whether the stream reads rows that another one has aggregated or matched, directly or through further streams.
/// O(streams before it).
[[nodiscard]] bool reads_aggregated_rows(const Analysis& analysis, const vpl::StreamDeclaration& stream);

}  // namespace varpulis::sema
