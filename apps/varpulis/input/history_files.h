#pragma once
// The files of `--backfill`, for `run` and `deploy`.
#include "apps/varpulis/cli/command_line.h"
#include "apps/varpulis/cli/session.h"
#include "codec/reader.h"
#include "plan/plan.h"

namespace varpulis::app {

/// `own`, followed by --backfill and --backfill-alerts.
[[nodiscard]] std::vector<Option> with_backfill_options(std::vector<Option> own);
/// What is wrong with these options, or empty.
[[nodiscard]] std::string_view backfill_misuse(const Invocation& invocation);
/// The events of all files, sorted by time. Those after `not_after` are bad records. Errors: also that they have no times.
[[nodiscard]] Result<std::unique_ptr<codec::EventReader>> open_history(const Invocation& invocation,
                                                                       const plan::Plan& plan,
                                                                       codec::BadRecords* bad_records,
                                                                       const Session& session,
                                                                       EventTime not_after = EventTime::max());

}  // namespace varpulis::app
