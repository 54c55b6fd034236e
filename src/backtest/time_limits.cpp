#include "backtest/time_limits.h"

#include <numeric>

#include "catalog/pattern_forms.h"

namespace varpulis::backtest {
namespace {

/// Each event that fits the first step opens a run, and only later events decide what becomes of it.
bool has_independent_runs(const catalog::PatternDescription& pattern) {
  const auto is_plain = [](const catalog::PatternStep& step) { return step.min > 0 && !step.condition.to_previous; };
  return pattern.steps.size() > 1 && std::ranges::all_of(pattern.steps, is_plain) &&
         pattern.policy != catalog::RunPolicy::next_single && pattern.after_match == catalog::AfterMatch::none &&
         pattern.selection == catalog::MatchSelection::next;
}

/// The time limit only ends runs: no match comes out at a deadline.
bool matches_at_events(const catalog::PatternDescription& pattern) {
  const catalog::PatternPart& part = pattern.alternatives.front();
  const auto is_last = [&](const catalog::PatternPart::Gap& gap) { return catalog::is_absence(part, gap); };
  return pattern.alternatives.size() == 1 && part.kind == catalog::PatternPart::Kind::sequence &&
         std::ranges::none_of(part.gaps, is_last) && pattern.mode == catalog::EmissionMode::unset &&
         !pattern.on_timeout && !pattern.trends && !pattern.forecast;
}

}  // namespace

Result<TimeLimits> shared_time_limits(const Setting& setting, const plan::Stage& stage) {
  TimeLimits limits;
  const catalog::PatternPtr pattern = stage.operators.front().spec->pattern();
  // Rows of other streams need not come in the order of their times.
  if (!pattern || !pattern->within || pattern->computed_limit || !stage.upstream.empty() || stage.settings.event_time)
    return limits;
  if (!has_independent_runs(*pattern) || !matches_at_events(*pattern)) return limits;
  limits.mask = setting.dependence.of_time_limit_alone(stage);
  for (std::size_t variant = 0; variant < setting.grid.variants(limits.mask); ++variant) {
    VARPULIS_TRY(const auto plan, setting.variants.plan(setting.grid.combination_of(variant, limits.mask)));
    if (!setting.variants.are_alike()) return TimeLimits();
    limits.ns.push_back(plan->stages[stage.rank].operators.front().spec->pattern()->within.value_or(0));
  }
  const auto longest = static_cast<std::size_t>(std::ranges::max_element(limits.ns) - limits.ns.begin());
  limits.longest = setting.grid.combination_of(longest, limits.mask);
  return limits;
}

void show_first_times(plan::Stage& stage) {
  catalog::FieldUse use;
  for (std::size_t op = stage.operators.size() - 1; op > 0; --op) use = stage.operators[op].spec->fields_read(use);
  use.fields.emplace(catalog::match_first_time);
  stage.operators.front().spec = stage.operators.front().spec->with_projection(use);
}

std::vector<data::Bitmap> matches_within(const TimeLimits& limits, const data::Rows& matches) {
  const auto ns_of = [&](std::size_t variant) { return limits.ns[variant]; };
  std::vector<std::size_t> ascending(limits.ns.size());
  std::iota(ascending.begin(), ascending.end(), std::size_t{0});
  std::ranges::sort(ascending, {}, ns_of);

  const std::size_t column = matches.batch->schema->find(catalog::match_first_time);
  VARPULIS_ASSERT(column != data::Schema::npos);
  const data::ColumnPtr first_times = data::gather(matches.batch->columns[column], matches.selection);
  std::vector<data::Bitmap> within(ascending.size(), data::Bitmap(matches.size(), false));
  for (std::size_t i = 0; i < matches.size(); ++i) {
    const std::uint64_t taken = static_cast<std::uint64_t>(matches.time(i).ns) - first_times->words[i];
    const auto shortest = std::ranges::lower_bound(ascending, taken, {}, ns_of);
    VARPULIS_ASSERT(shortest != ascending.end());
    within[*shortest].set(i);
  }
  for (std::size_t k = 1; k < ascending.size(); ++k) within[ascending[k]] |= within[ascending[k - 1]];
  return within;
}

}  // namespace varpulis::backtest
