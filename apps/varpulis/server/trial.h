#pragma once
// A program of the playground, in a process of its own that can do nothing but compute.
#include "apps/varpulis/cli/session.h"

namespace varpulis::app {

/// The argument with which the server starts this program for it (server/playground.h).
inline constexpr std::string_view trial_argument = "--trial";

/// Takes away from this process what it does not need, then reads a request from standard input, `{"vpl", "events"?}`, and writes a line
/// `{"ok", "events_processed", "results", "truncated", "diagnostics", "error"?}`, and behind it the results, a line each.
[[nodiscard]] int run_trial(Session& session);

}  // namespace varpulis::app
