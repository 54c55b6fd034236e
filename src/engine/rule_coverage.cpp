#include "engine/rule_coverage.h"

#include <algorithm>
#include <set>

#include "catalog/rule_needs.h"

namespace varpulis::engine {
namespace {

/// Why one input of a rule could not apply; `gap` is null if it could.
struct InputVerdict {
  RuleCoverage::Gap RuleCoverage::* gap = nullptr;
  std::vector<std::string_view> missing;
};

struct RuleVerdict {
  std::int64_t inputs_needed = 1;
  std::map<std::int64_t, InputVerdict> inputs;
};

using RuleVerdicts = std::map<std::string_view, RuleVerdict>;
using CounterNames = std::set<std::string_view>;  // those above zero

/// If the need is not met, appends the fields that are responsible.
bool is_need_met(const catalog::FieldNeed& need, bool needs_all, const CounterNames& counters,
                 std::vector<std::string_view>& missing) {
  if (!need.field.empty()) {
    if (counters.contains(need.field)) return true;
    missing.push_back(need.field);
    return false;
  }
  const std::size_t before = missing.size();
  const auto met = std::ranges::count_if(
      need.parts, [&](const auto& part) { return is_need_met(part, !needs_all, counters, missing); });
  if (met < (needs_all ? std::ssize(need.parts) : 1)) return false;
  missing.resize(before);
  return true;
}

InputVerdict judge_entry(const catalog::RuleNeeds& needs, const catalog::FieldNeed& fields, bool has_events,
                         const CounterNames& counters) {
  std::vector<std::string_view> missing;
  if (has_events && is_need_met(fields, true, counters, missing)) return {};
  // A field that a reload has added has no counter until the next event.
  std::erase_if(missing, [&](std::string_view field) {
    return !counters.contains(catalog::absence_counter(std::string(field)));
  });
  if (!missing.empty())
    return {needs.is_grouping ? &RuleCoverage::grouping_fields : &RuleCoverage::tested_fields, std::move(missing)};
  if (needs.is_grouping) return {};
  return {&RuleCoverage::log_sources, {needs.log_source}};
}

void judge_needs(const catalog::RuleNeeds& needs, const StreamStatistics& stream, RuleVerdicts& verdicts,
                 RuleCoverage& coverage) {
  CounterNames counters;
  for (const auto& [name, amount] : stream.named) counters.insert(name);
  const bool has_events = stream.rows_out > 0 || !counters.empty();
  coverage.has_input = coverage.has_input || stream.rows_in > 0;
  if (has_events && !needs.mapping.empty()) coverage.unused_mappings.push_back(needs.mapping);
  for (const catalog::RuleNeeds::Entry& entry : needs.entries) {
    const InputVerdict found = judge_entry(needs, entry.fields, has_events, counters);
    for (const std::string& rule : entry.rules) {
      RuleVerdict& verdict = verdicts[rule];
      verdict.inputs_needed = entry.inputs_needed;
      if (InputVerdict& input = verdict.inputs[entry.input]; input.gap == nullptr) input = found;
    }
  }
}

void count_verdict(const RuleVerdict& verdict, RuleCoverage& coverage) {
  const auto usable =
      std::ranges::count_if(verdict.inputs, [](const auto& input) { return input.second.gap == nullptr; });
  if (usable >= std::min<std::int64_t>(verdict.inputs_needed, std::ssize(verdict.inputs))) {
    ++coverage.applicable;
    return;
  }
  // The most specific reason comes first.
  for (const auto gap : {&RuleCoverage::grouping_fields, &RuleCoverage::tested_fields, &RuleCoverage::log_sources}) {
    std::set<std::string_view> missing;
    for (const auto& [number, input] : verdict.inputs)
      if (input.gap == gap) missing.insert(input.missing.begin(), input.missing.end());
    if (missing.empty()) continue;
    ++(coverage.*gap).rules;
    for (const std::string_view name : missing) ++(coverage.*gap).missing[std::string(name)];
    return;
  }
}

}  // namespace

bool declares_coverage(const plan::Plan& plan) {
  return std::ranges::any_of(plan.stages, [](const plan::Stage& stage) {
    return std::ranges::any_of(stage.operators, [](const auto& each) { return each.spec->rule_needs() != nullptr; });
  });
}

std::optional<RuleCoverage> rule_coverage(const plan::Plan& plan, const Statistics& statistics) {
  RuleCoverage coverage;
  RuleVerdicts verdicts;
  for (const plan::Stage& stage : plan.stages) {
    for (const catalog::BoundOperator& each : stage.operators) {
      const catalog::RuleNeeds* const needs = each.spec->rule_needs();
      if (needs == nullptr) continue;
      // During an update, the statistics can be those of another version.
      const auto stream = std::ranges::find(statistics.streams, stage.name, &StreamStatistics::name);
      judge_needs(*needs, stream == statistics.streams.end() ? StreamStatistics() : *stream, verdicts, coverage);
    }
  }
  if (verdicts.empty()) return std::nullopt;
  coverage.rules = verdicts.size();
  for (const auto& [rule, verdict] : verdicts) count_verdict(verdict, coverage);
  return coverage;
}

}  // namespace varpulis::engine
