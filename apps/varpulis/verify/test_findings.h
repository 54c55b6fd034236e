#pragma once
// What `varpulis test` says about the tests themselves: what they do not reach, and what they do not notice.
#include <optional>
#include <string>
#include <vector>

#include "mutate/verdicts.h"
#include "scenario/report.h"

namespace varpulis::app {

struct TestFindings {
  std::optional<coverage::Coverage> coverage;
  std::optional<mutate::Verdicts> mutations;
  std::vector<std::string> excluded_sql;  // paths
};

/// To stand behind the results of the tests.
[[nodiscard]] std::string findings_text(const TestFindings& findings, const coverage::Suite& suite);
/// One object, with the results of the tests; docs/guide/testing.md describes it.
[[nodiscard]] std::string findings_json(const std::vector<scenario::TestResult>& results, const TestFindings& findings,
                                        const coverage::Suite& suite);

}  // namespace varpulis::app
