#pragma once
// The options that say what a run keeps, and where.
#include <memory>

#include "apps/varpulis/cli/command_line.h"
#include "apps/varpulis/cli/session.h"
#include "apps/varpulis/input/program_file.h"
#include "codec/dead_letter.h"
#include "live/state_folder.h"

namespace varpulis::app {

[[nodiscard]] std::vector<Option> state_options();
/// Where bad records are kept, and how: in a --state-dir with their times, and up to a limit.
[[nodiscard]] std::string dead_letter_path(const Invocation& invocation);
[[nodiscard]] codec::DeadLetterOptions dead_letter_options(const Invocation& invocation);

/// That of --state-dir or --checkpoint-dir; null: nothing is kept. `is_live`: the events come from connectors.
[[nodiscard]] Result<std::unique_ptr<live::StateFolder>> open_state(const Invocation& invocation,
                                                                    const ProgramText& program, bool is_live,
                                                                    Clock& clock, Session& session);

}  // namespace varpulis::app
