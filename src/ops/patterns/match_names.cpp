#include "ops/patterns/match_names.h"

#include <algorithm>

#include <fmt/format.h>

namespace varpulis::ops {
namespace {

std::optional<MatchName> resolve(const catalog::PatternDescription& pattern, const std::string& name) {
  using enum MatchName::Source;
  if (name == "stream" || name.starts_with("match_")) return std::nullopt;
  std::vector<MatchName> meanings;
  for (std::uint32_t v = 0; v < pattern.values.size(); ++v) {
    if (pattern.values[v].name == name) meanings.push_back({.name = name, .source = value, .number = v});
  }
  for (std::uint32_t s = 0; s < pattern.steps.size(); ++s) {
    const std::string& alias = pattern.steps[s].alias;
    if (!alias.empty() && name.starts_with(alias + "_"))
      meanings.push_back({.name = name, .source = step, .number = s, .field = name.substr(alias.size() + 1)});
  }
  if (name == pattern.partition_field) meanings.push_back({.name = name, .source = partition});
  return meanings.size() == 1 ? std::optional(meanings.front()) : std::nullopt;
}

}  // namespace

std::optional<std::vector<MatchName>> names_read(const catalog::PatternDescription& pattern,
                                                 const catalog::Dependence& dependence) {
  if (dependence.is_opaque || dependence.reads_time) return std::nullopt;
  std::vector<std::string> texts = dependence.fields;
  for (const auto& [alias, field] : dependence.members) {
    const bool is_of_step = std::ranges::count(pattern.steps, alias, &catalog::PatternStep::alias) > 0;
    if (!is_of_step || alias == pattern.partition_field) return std::nullopt;
    texts.push_back(fmt::format("{}_{}", alias, field));
  }
  std::vector<MatchName> names;
  for (const std::string& text : texts) {
    std::optional<MatchName> name = resolve(pattern, text);
    if (!name) return std::nullopt;
    if (std::ranges::count(names, text, &MatchName::name) == 0) names.push_back(std::move(*name));
  }
  return names;
}

std::vector<std::string> texts_of(const std::vector<MatchName>& names) {
  std::vector<std::string> texts(names.size());
  std::ranges::transform(names, texts.begin(), &MatchName::name);
  return texts;
}

}  // namespace varpulis::ops
