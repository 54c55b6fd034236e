#include "detect/sigma_rules.h"

#include <algorithm>
#include <set>

#include "codec/utf8.h"
#include "detect/rule_files.h"
#include "input/sigma_input.h"
#include "live/program_text.h"
#include "os/path.h"

namespace varpulis::detect {

bool looks_like_sigma(std::string_view text) {
  text = codec::without_byte_order_mark(text);
  const auto has = [text](std::string_view part) { return text.find(part) != std::string_view::npos; };
  for (const std::string_view key : {"\nlogsource:", "\ndetection:", "\ncorrelation:"}) {
    if (has(key) || text.starts_with(key.substr(1))) return true;
  }
  // Indented, or in flow style.
  return has("title") &&
         ((has("logsource") && has("condition") && !has("transformations")) || (has("correlation") && has("timespan")));
}

std::string SigmaRules::program() const {
  std::string text;
  for (const sigma::Rule& rule : rules) text.append(rule.vpl).append("\n");
  return text + sigma::coverage_streams(*this, codec::sigma_event_type);
}

Result<std::vector<std::string>> yaml_files_at(const std::vector<std::string>& paths) {
  std::vector<std::string> found;
  std::set<std::string> seen;
  for (const std::string& path : paths) {
    VARPULIS_TRY(std::vector<std::string> files, rule_files_at(path, &is_yaml_path));
    for (std::string& file : files) {
      if (!is_yaml_path(file)) continue;
      const std::string resolved = os::resolved_path(file);
      if (resolved.empty() || seen.insert(resolved).second) found.push_back(std::move(file));
    }
  }
  return found;
}

Result<SigmaRules> read_sigma_rules(const std::vector<std::string>& paths, const SigmaSettings& settings,
                                    os::ThreadPool* pool) {
  SigmaRules result;
  std::vector<sigma::SourceFile> sources;
  VARPULIS_TRY(const std::vector<std::string> files, yaml_files_at(paths));
  for (const std::string& file : files) {
    VARPULIS_TRY(std::string text, live::read_program(file));
    if (looks_like_sigma(text) || std::ranges::count(paths, file) > 0) sources.push_back({file, std::move(text)});
    else result.other_files.push_back(file);
  }
  if (sources.empty() && settings.given_option.empty()) return result;
  if (sources.empty())
    return Error(ErrorCode::invalid_argument,
                 fmt::format("--{} applies to Sigma rules, and there are none in {}. Hint: remove the option",
                             settings.given_option, fmt::join(paths, ", ")));
  sigma::Options options;
  options.event_type = codec::sigma_event_type;
  options.uses_mappings = settings.uses_mappings;
  options.alerts_once = settings.alerts_once;
  constexpr std::size_t parallel_files_min = 128;
  if (pool != nullptr && sources.size() >= parallel_files_min)
    options.parallel_for = std::bind_front(&os::ThreadPool::for_each, pool);
  for (const std::string& pipeline : settings.pipelines) {
    VARPULIS_TRY(std::string text, live::read_program(pipeline));
    options.pipelines.push_back({pipeline, std::move(text)});
  }
  VARPULIS_TRY(static_cast<sigma::Translation&>(result), sigma::translate(sources, options));
  for (const sigma::SourceFile& source : sources) result.supporting_files.insert(source.name);
  for (const sigma::Rule& rule : result.rules) result.supporting_files.erase(rule.file);
  for (const sigma::Rejection& each : result.rejections) result.supporting_files.erase(each.file);
  VARPULIS_TRY(result.deselected, select_rules(result, settings.selection));
  return result;
}

}  // namespace varpulis::detect
