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
/// By `--order`, or else because a query has a time column and its input is finite.
[[nodiscard]] bool sorts_input(const Invocation& invocation, const plan::Plan& plan);

/// Files and standard input.
[[nodiscard]] Result<std::unique_ptr<codec::EventReader>> open_files(
    const Invocation& invocation, const plan::Plan& plan, codec::BadRecords* bad_records, const Session& session,
    const std::shared_ptr<const codec::ParallelReading>& parallel = nullptr);
/// How the messages of the connectors of `.from` are read.
[[nodiscard]] live::Intake::Options intake_options_of(const Invocation& invocation);

}  // namespace varpulis::app
