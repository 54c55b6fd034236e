#pragma once
#include "whynot/query_inspection.h"

namespace varpulis::whynot {

/// Adds the single changes of the text with which a rule that uses SQL, and emitted nothing, emits a row for the
/// question. Each is verified with exactly the suggested text. `seen` is the pass that `answer` describes.
[[nodiscard]] Result<void> find_query_changes(const Case& of, const engine::Compilation& program,
                                              const Setting& setting, const QueryInspection& seen, Answer& answer);

}  // namespace varpulis::whynot
