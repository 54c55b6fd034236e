#include <algorithm>

#include "base/digits.h"
#include "base/display_width.h"
#include "engine/rule_coverage.h"

namespace varpulis::engine {
namespace {

struct GapKind {
  RuleCoverage::Gap RuleCoverage::* gap;
  std::string_view reason, clause;
};

constexpr GapKind grouping_gap{&RuleCoverage::grouping_fields, "grouping_fields",
                               "whose matching events never had the grouping or measured fields"};
constexpr GapKind gap_kinds[] = {{&RuleCoverage::log_sources, "log_source", "whose log source never occurred"},
                                 {&RuleCoverage::tested_fields, "tested_fields", "whose tested fields never occurred"},
                                 grouping_gap};

/// The names that the most rules lack come first.
std::vector<std::pair<std::string, std::size_t>> most_missed(const RuleCoverage::Gap& gap, std::size_t names_max) {
  std::vector<std::pair<std::string, std::size_t>> names(gap.missing.begin(), gap.missing.end());
  std::ranges::stable_sort(names, [](const auto& a, const auto& b) { return a.second > b.second; });
  names.resize(std::min(names.size(), names_max));
  return names;
}

std::string gap_text(const RuleCoverage& coverage, const GapKind& kind, bool lists_all) {
  constexpr std::size_t names_max = 5;
  const RuleCoverage::Gap& gap = coverage.*kind.gap;
  std::vector<std::string> shown;
  for (const auto& [name, rules] : most_missed(gap, lists_all ? SIZE_MAX : names_max))
    shown.push_back(fmt::format("{} ({})", name.empty() ? "any" : one_line(name), grouped(rules)));
  if (shown.size() < gap.missing.size()) shown.push_back(fmt::format("and {} more", gap.missing.size() - shown.size()));
  return fmt::format("{} {}: {}", counted(gap.rules, "rule"), kind.clause, fmt::join(shown, ", "));
}

std::string coverage_hint(const RuleCoverage& coverage) {
  if (!coverage.has_input) return "check that the input has events";
  if (!coverage.unused_mappings.empty())
    return fmt::format("use --pipeline auto for the built-in mapping of {}",
                       fmt::join(coverage.unused_mappings, " and "));
  if (coverage.tested_fields.rules + coverage.grouping_fields.rules > 0)
    return "map the fields to those of the input with `field_name_mapping` in a --pipeline file";
  return "load the rules for this kind of log, or select its events with `add_condition` in a --pipeline file";
}

}  // namespace

std::vector<std::string> RuleCoverage::lines(bool lists_all) const {
  std::vector<std::string> all{fmt::format("{} of {} could apply to the input", applicable, counted(rules, "rule"))};
  for (const GapKind& kind : gap_kinds)
    if ((this->*kind.gap).rules > 0) all.push_back(gap_text(*this, kind, lists_all));
  if (applicable > 0 && applicable < rules && !unused_mappings.empty())
    all.push_back("more rules may apply if you " + coverage_hint(*this));
  return all;
}

std::string RuleCoverage::failure() const {
  if (applicable > 0) return {};
  const auto* const largest =
      std::ranges::max_element(gap_kinds, {}, [&](const GapKind& kind) { return (this->*kind.gap).rules; });
  return fmt::format("no Sigma rule could apply to the input, with {}. Hint: {}", gap_text(*this, *largest, false),
                     coverage_hint(*this));
}

std::string RuleCoverage::grouping_failure() const {
  if (grouping_fields.rules == 0) return {};
  return fmt::format("{}. Hint: {}", gap_text(*this, grouping_gap, false), coverage_hint(*this));
}

JsonObject RuleCoverage::json() const {
  constexpr std::size_t names_max = 100;
  JsonList gaps, mappings, summary;
  for (const GapKind& kind : gap_kinds) {
    const Gap& gap = this->*kind.gap;
    if (gap.rules == 0) continue;
    JsonList names;
    for (const auto& [name, count] : most_missed(gap, names_max))
      names.add(JsonObject().set("name", name).set("rules", count));
    gaps.add(JsonObject()
                 .set("reason", kind.reason)
                 .set("rules", gap.rules)
                 .set("missing", names)
                 .set("missing_count", gap.missing.size()));
  }
  for (const std::string& mapping : unused_mappings) mappings.add(mapping);
  for (const std::string& line : lines()) summary.add(line);
  return JsonObject()
      .set("rules", rules)
      .set("applicable", applicable)
      .set("gaps", gaps)
      .set("unused_mappings", mappings)
      .set("summary", summary);
}

}  // namespace varpulis::engine
