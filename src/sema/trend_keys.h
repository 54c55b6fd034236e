#pragma once
// Fields of steps behind `.trend_aggregate`: a result stands for many trends, which share the keys of the partition only.
#include <optional>

#include "sema/lower_expression.h"

namespace varpulis::sema {

/// `a.symbol`, `first.symbol`, `last(a).symbol`, `a[0].symbol`: the key of the result, or an error for another field. None
/// where the member is of something else.
[[nodiscard]] std::optional<Typed> lower_trend_key(Analysis& analysis, const Scope& scope, const vpl::Member& member);

}  // namespace varpulis::sema
