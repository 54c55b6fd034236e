#pragma once
// Why a computed value that exceeds a limit has no value.
#include "catalog/evaluation.h"
#include "data/value_limits.h"

namespace varpulis::expr {

[[nodiscard]] catalog::NoValue limit_error(data::ValueLimit limit);

/// Returns `result`. If that has just exceeded a limit, sets `why`, which may be null.
[[nodiscard]] inline data::Value explain_limit(data::Value result, catalog::NoValue* why) {
  if (why == nullptr || !result.is_missing()) return result;
  if (const std::optional<data::ValueLimit> limit = data::take_exceeded_limit()) *why = limit_error(*limit);
  return result;
}

}  // namespace varpulis::expr
