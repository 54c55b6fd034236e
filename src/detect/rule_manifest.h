#pragma once
// Invalid Sigma rules are skipped, so a typo could unload a running rule. Comments at the end of a program therefore
// list its files and what was skipped, and the next version is compared with them.
#include "detect/sigma_rules.h"

namespace varpulis::detect {

/// Those comments. Paths are relative to `root`, the file or directory that was read.
[[nodiscard]] std::string rule_manifest(const SigmaRules& sigma, const std::string& root);

struct ProgramVersions {
  std::string_view running, next;  // owned by the caller
};

/// Why the next version must not replace the running one, or empty. It must not if it skips something new, and either
/// that file is in use, or a rule or filter disappears. A running program without a manifest has skipped nothing.
[[nodiscard]] std::string lost_rule_reason(const ProgramVersions& versions);

}  // namespace varpulis::detect
