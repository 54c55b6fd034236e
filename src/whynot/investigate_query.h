#pragma once
// The passes for a rule that is SQL or reads SQL.
#include "whynot/answer.h"
#include "whynot/setting.h"

namespace varpulis::whynot {

/// For a rule without a VPL pattern: sets all findings, ranked, and the changes.
[[nodiscard]] Result<void> investigate_query(const Case& of, const engine::Compilation& program, const Setting& setting,
                                             bool tries_changes, Answer& answer);

/// For a rule with a VPL pattern: adds a note for each MATCH_RECOGNIZE before it that found no match.
[[nodiscard]] Result<void> note_unmatched_views(const Case& of, const engine::Compilation& program,
                                                const Setting& setting, Answer& answer);

}  // namespace varpulis::whynot
