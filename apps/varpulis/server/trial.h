#pragma once
// A program that a client of the server tries, in a process of its own that can do nothing but compute.
#include "apps/varpulis/cli/session.h"

namespace varpulis::app {

/// The argument with which the server starts this program for it (server/trials.h).
inline constexpr std::string_view trial_argument = "--trial";

/// Takes away from this process what it does not need, then reads a request from standard input: a line of the server,
/// `{"kind", "files"}`, and behind it the JSON object of the client. Writes a line that is `{}`, `{"error"}` or
/// `{"mistakes", "diagnostics"}`, and behind the first of these the answer. trials/trial_kinds.h has the kinds.
[[nodiscard]] int run_trial(Session& session);

}  // namespace varpulis::app
