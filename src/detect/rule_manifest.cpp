#include "detect/rule_manifest.h"

#include <algorithm>
#include <filesystem>
#include <set>

#include "base/split.h"
#include "data/to_json.h"

namespace varpulis::detect {
namespace {

// The comments that rules supply begin with a single `#`.
constexpr std::string_view used_label = "## Sigma file: ", skipped_label = "## Skipped: ";
constexpr std::string_view title_label = ", \"title\": ";

/// Refers to the text of a program.
struct RuleManifest {
  std::set<std::string_view> files, rules_and_filters;
  std::multiset<std::string_view> skipped;
};

RuleManifest read_rule_manifest(std::string_view program) {
  RuleManifest manifest;
  for (std::string_view line : split_at(program, '\n')) {
    const auto consume = [&line](std::string_view label) {
      if (!line.starts_with(label)) return false;
      line.remove_prefix(label.size());
      return true;
    };
    if (consume(used_label)) manifest.files.insert(line);
    else if (consume(skipped_label)) manifest.skipped.insert(line);
    else if (consume("# Filter: ")) manifest.rules_and_filters.insert(line);
    else if (consume("stream ") && sigma::is_rule_stream(line.substr(0, line.find(' '))))
      manifest.rules_and_filters.insert(line.substr(0, line.find(' ')));
  }
  return manifest;
}

std::string_view skipped_file(std::string_view entry) { return entry.substr(0, entry.find(title_label)); }

}  // namespace

std::string rule_manifest(const SigmaRules& sigma, const std::string& root) {
  const auto json = [](std::string_view text) { return data::to_json(data::Value::text(text)); };
  const auto relative = [&](const std::filesystem::path& file) {
    return json((file == root ? file.filename() : file.lexically_relative(root)).generic_string());
  };
  std::set<std::string> used = sigma.supporting_files;
  for (const sigma::Rule& rule : sigma.rules) used.insert(rule.file);
  std::string text;
  for (const std::string& file : used) text += fmt::format("{}{}\n", used_label, relative(file));
  for (const sigma::Rejection& each : sigma.rejections)
    text += fmt::format("{}{}{}{}\n", skipped_label, relative(each.file), title_label, json(each.title));
  // A truncated rule no longer looks like Sigma.
  for (const std::string& file : sigma.other_files) text += fmt::format("{}{}\n", skipped_label, relative(file));
  return text;
}

std::string lost_rule_reason(const ProgramVersions& versions) {
  const RuleManifest running = read_rule_manifest(versions.running), next = read_rule_manifest(versions.next);
  std::vector<std::string_view> faults;
  std::ranges::set_difference(next.skipped, running.skipped, std::back_inserter(faults));
  if (faults.empty()) return {};
  for (const std::string_view fault : faults) {
    if (running.files.contains(skipped_file(fault)))
      return fmt::format("the Sigma file {} is in use and has become invalid", skipped_file(fault));
  }
  // The file may have been renamed.
  for (const std::string_view name : running.rules_and_filters) {
    if (!next.rules_and_filters.contains(name))
      return fmt::format("{} would be removed, and {} could not be translated", name, skipped_file(faults.front()));
  }
  return {};
}

}  // namespace varpulis::detect
