#pragma once
// What `.window` has to know beyond the values of its arguments.
#include "sema/pipeline.h"

namespace varpulis::sema {

/// Records in `result`, whose constant is set, whether `value` is written in months or weeks. False after reporting months that the parameter does not accept.
[[nodiscard]] bool bind_calendar_unit(Analysis& analysis, const catalog::Parameter& parameter,
                                      const vpl::Expression& value, catalog::BoundArgument& result);

/// Adds the implied arguments `under_watermark` and `ranked` (a later `.top` compares its keys) to a window, and checks the operators that `empty:` needs.
void add_window_context(Analysis& analysis, const Pipeline& pipeline, const vpl::Call& window,
                        catalog::BoundCall& bound);

/// Lists in `item.names` the bounds of the window that the arguments of its aggregates read, also in lambdas and user
/// functions. Reports those that cannot have a value.
void bind_window_bounds(Analysis& analysis, const Pipeline& pipeline, SourceSpan at, catalog::BoundArgument& item);

}  // namespace varpulis::sema
