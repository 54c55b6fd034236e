#pragma once
// Sigma rules on disk, translated to VPL.
#include <set>
#include <string>
#include <vector>

#include "detect/rule_selection.h"
#include "os/thread_pool.h"
#include "sigma/translate.h"

namespace varpulis::detect {

/// Ignores letter case. Inline, because the demo build calls it without linking this library.
[[nodiscard]] inline bool is_yaml_path(std::string_view path) {
  std::string lower(path);
  for (char& letter : lower) {
    if (letter >= 'A' && letter <= 'Z') letter = static_cast<char>(letter - 'A' + 'a');
  }
  return lower.ends_with(".yml") || lower.ends_with(".yaml");
}

/// Whether a YAML text is meant as a rule, a correlation or a filter, even if it is malformed.
[[nodiscard]] bool looks_like_sigma(std::string_view text);

struct SigmaRules : sigma::Translation {
  std::vector<std::string> other_files;    // YAML files in the directories that are not Sigma
  std::set<std::string> supporting_files;  // those with only filters and inputs of correlations
  std::size_t deselected = 0;              // translated rules that are not in `rules`

  /// Whether no Sigma file was found.
  [[nodiscard]] bool empty() const { return rules.empty() && rejections.empty(); }
  /// All rules as one program.
  [[nodiscard]] std::string program() const;
};

struct SigmaSettings {
  std::vector<std::string> pipelines = {};         // paths
  bool uses_mappings = true, alerts_once = false;  // as in sigma::Options
  RuleSelection selection = {};
  std::string given_option = {};  // one of the options that set the above; empty: all are defaults
};

/// The YAML files among the paths, and below those that are directories. Each is listed once.
[[nodiscard]] Result<std::vector<std::string>> yaml_files_at(const std::vector<std::string>& paths);

/// Translates those files together, so that correlations and filters can refer to any rule. Fails if a file cannot be
/// read, if a pipeline or the selection is invalid, or if there is a `given_option` but no Sigma file.
/// `pool` is used only for many files.
[[nodiscard]] Result<SigmaRules> read_sigma_rules(const std::vector<std::string>& paths, const SigmaSettings& settings,
                                                  os::ThreadPool* pool = nullptr);

}  // namespace varpulis::detect
