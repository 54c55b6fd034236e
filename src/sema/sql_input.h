#pragma once
#include "sema/analysis.h"

namespace varpulis::sema {

/// Fills BoundProgram::sql, and gives SQL streams the watermarks of their inputs. Requires that each bound stream
/// follows those that it reads.
void bind_sql_input(Analysis& analysis);

}  // namespace varpulis::sema
