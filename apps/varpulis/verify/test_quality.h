#pragma once
// The options of `varpulis test` that ask how good the tests are.
#include "apps/varpulis/cli/session.h"
#include "apps/varpulis/verify/test_findings.h"

namespace varpulis::app {

[[nodiscard]] std::vector<Option> with_quality_options(std::vector<Option> options);
[[nodiscard]] bool asks_for_quality(const Invocation& invocation);
/// An error: an option is given without the one that it belongs to.
[[nodiscard]] Result<void> check_quality_options(const Invocation& invocation);

/// Empty, for the files that the options ask about.
[[nodiscard]] coverage::Suite suite_for(const Invocation& invocation);
/// Also writes the file of `--lcov`. Mutations are tried only if `all_passed`.
[[nodiscard]] Result<TestFindings> find_quality(const coverage::Suite& suite, bool all_passed,
                                                const Invocation& invocation, Session& session);
/// Tells what is below `--fail-under`; whether something is.
[[nodiscard]] bool falls_short(const TestFindings& findings, const Invocation& invocation, Session& session);

}  // namespace varpulis::app
