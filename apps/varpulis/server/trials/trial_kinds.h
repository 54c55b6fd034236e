#pragma once
// What the process of a trial can be asked, a file for each kind. The table of routes says what requests and answers
// look like.
#include "apps/varpulis/server/trials/trial_program.h"

namespace varpulis::app {

[[nodiscard]] Result<TrialAnswer> try_inference(const Trial& trial);
[[nodiscard]] Result<TrialAnswer> try_run(const Trial& trial);
[[nodiscard]] Result<TrialAnswer> try_whynot(const Trial& trial);
[[nodiscard]] Result<TrialAnswer> try_comparison(const Trial& trial);
[[nodiscard]] Result<TrialAnswer> try_backtest(const Trial& trial);
[[nodiscard]] Result<TrialAnswer> try_scenario(const Trial& trial);
/// The line of the server also has the text that is `running`, its `version`, and a server::HeldState.
[[nodiscard]] Result<TrialAnswer> try_plan(const Trial& trial);
/// The line of the server also has the text that is `running`, and the members of a live::RecordedInput.
[[nodiscard]] Result<TrialAnswer> try_verification(const Trial& trial);
/// Its first line is `{"ok", "events_processed", "truncated", "diagnostics", "error"?}`; results follow, a line each.
[[nodiscard]] Result<TrialAnswer> try_in_playground(const Trial& trial);

}  // namespace varpulis::app
