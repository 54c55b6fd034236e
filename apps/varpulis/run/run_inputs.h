#pragma once
// Where the events of a run come from: the files that are named, else the connectors of the program, else standard input.
#include <memory>
#include <string>
#include <vector>

#include "apps/varpulis/cli/command_line.h"
#include "apps/varpulis/cli/session.h"
#include "codec/reader.h"
#include "live/intake.h"

namespace varpulis::app {

/// The files that are named; `-` for none.
[[nodiscard]] std::vector<std::string> event_paths(const Invocation& invocation);
/// Standard input alone: merged with files it waits for them, and they for it. To be sorted it has to end first.
[[nodiscard]] bool is_live(const Invocation& invocation);

/// Files and standard input.
[[nodiscard]] Result<std::unique_ptr<codec::EventReader>> open_files(const Invocation& invocation,
                                                                     const plan::Plan& plan,
                                                                     codec::BadRecords* bad_records,
                                                                     const Session& session);
/// The connectors of `.from`. `options` as far as the run's state and recording say; all arguments outlive the intake.
[[nodiscard]] Result<std::unique_ptr<live::Intake>> open_connectors(const Invocation& invocation,
                                                                    const plan::Plan& plan,
                                                                    codec::BadRecords* bad_records,
                                                                    live::Intake::Options options, Clock& clock,
                                                                    const Session& session);
/// All `.from` of a program, to tell whether they have changed.
[[nodiscard]] std::string asked_of_connectors(const plan::Plan& plan);

}  // namespace varpulis::app
