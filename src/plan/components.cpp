#include "plan/components.h"

#include <algorithm>
#include <numeric>

namespace varpulis::plan {
namespace {

bool has_deadlines(const Stage& stage) {
  return std::ranges::any_of(stage.operators, [](const auto& each) { return each.spec->needs_time(); });
}

bool holds_rows(const Stage& stage) {
  return std::ranges::any_of(stage.operators, [](const auto& each) { return each.spec->holds_rows(); });
}

bool reorders(const Stage& stage) {
  return std::ranges::any_of(stage.operators,
                             [](const auto& each) { return each.spec->flags().sorts_by != catalog::SortKey::none; });
}

bool reads_timer(const Plan& plan, const Stage& stage) {
  return std::ranges::any_of(plan.timers, [&](const Timer& timer) { return std::ranges::binary_search(stage.raw_types, timer.type); });
}

/// An operator with deadlines stands behind one that holds rows back: what the second holds decides when the first acts.
bool deadline_behind_held_rows(const Plan& plan, const Stage& stage) {
  if (!has_deadlines(stage)) return false;
  bool held = std::ranges::any_of(stage.upstream, [&](std::uint32_t rank) { return holds_rows(plan.stages[rank]); });
  for (const catalog::BoundOperator& each : stage.operators) {
    if (each.spec->needs_time() && held) return true;
    held = held || each.spec->holds_rows();
  }
  return false;
}

/// Rows released in order come before other deadlines of their time, whatever the stage, so a common consumer must not sort by stage.
bool mixes_releases(const Plan& plan, const Stage& stage) {
  bool releases = reorders(stage), others = has_deadlines(stage) && !releases;
  for (const std::uint32_t rank : stage.upstream) {
    const Stage& producer = plan.stages[rank];
    releases = releases || reorders(producer);
    others = others || (has_deadlines(producer) && !reorders(producer));
  }
  return releases && others;
}

/// Rows that deadlines make come from several producers, and not from all of them directly. The rows of one deadline flow through the graph
/// before those of the next, so that which producer hands them on does not order them. `passes_on` tells, by rank, the stages through which
/// such rows of earlier stages come.
bool deadlines_meet(const Plan& plan, const Stage& stage, const std::vector<bool>& passes_on) {
  std::size_t producers = 0;
  bool indirect = false;
  for (const std::uint32_t rank : stage.upstream) {
    indirect = indirect || passes_on[rank];
    if (passes_on[rank] || has_deadlines(plan.stages[rank])) ++producers;
  }
  return producers > 1 && indirect;
}

/// Deadlines of equal time are due at different times, which their order keys do not show.
bool mixes_bounds(const Plan& plan, const Stage& stage) {
  std::optional<std::int64_t> delay;
  return std::ranges::any_of(stage.upstream, [&](std::uint32_t rank) {
    const Stage& producer = plan.stages[rank];
    return has_deadlines(producer) && holds_rows(producer) &&
           std::exchange(delay, producer.due_delay).value_or(producer.due_delay) != producer.due_delay;
  });
}

/// Only a timeline tells the order of a lookup and a change if both belong to deadlines, or one waits for the other.
bool orders_lookups(const Plan& plan, const Stage& stage) {
  if (stage.tables.empty()) return false;
  if (stage.looks_up_past()) return true;
  const auto has_deadline_rows = [&](std::uint32_t rank) {
    const Stage& own = plan.stages[rank];
    const auto acts_on_time = [&](std::uint32_t each) { return has_deadlines(plan.stages[each]); };
    return acts_on_time(rank) || reads_timer(plan, own) || std::ranges::any_of(own.upstream, acts_on_time);
  };
  return has_deadline_rows(stage.rank) && std::ranges::any_of(stage.tables, has_deadline_rows);
}

bool must_step(const Plan& plan, const Stage& stage, const std::vector<bool>& passes_on) {
  return deadlines_meet(plan, stage, passes_on) || deadline_behind_held_rows(plan, stage) ||
         (has_deadlines(stage) && reads_timer(plan, stage)) || (stage.settings.event_time && !stage.upstream.empty()) ||
         mixes_releases(plan, stage) || mixes_bounds(plan, stage) || orders_lookups(plan, stage);
}

}  // namespace

std::vector<Component> components(const Plan& plan) {
  std::vector<std::uint32_t> root(plan.stages.size());
  std::iota(root.begin(), root.end(), 0U);
  const auto find = [&](std::uint32_t stage) {
    while (root[stage] != stage) stage = root[stage] = root[root[stage]];
    return stage;
  };
  for (const Stage& stage : plan.stages) {
    for (const std::uint32_t producer : stage.needed) {
      const std::uint32_t a = find(stage.rank), b = find(producer);
      root[std::max(a, b)] = std::min(a, b);
    }
  }
  std::vector<Component> result;
  std::vector<std::uint32_t> number(plan.stages.size());
  std::vector<bool> passes_on(plan.stages.size());
  for (const Stage& stage : plan.stages) {  // each behind those that it reads
    passes_on[stage.rank] =
        std::ranges::any_of(stage.upstream, [&](std::uint32_t rank) { return has_deadlines(plan.stages[rank]) || passes_on[rank]; });
    const std::uint32_t first = find(stage.rank);
    if (first == stage.rank) {
      number[first] = static_cast<std::uint32_t>(result.size());
      result.emplace_back();
    }
    Component& component = result[number[first]];
    component.stages.push_back(stage.rank);
    if (stage.is_table) component.tables.push_back(stage.rank);
    component.stepped = component.stepped || must_step(plan, stage, passes_on);
    for (std::uint32_t timer = 0; timer < plan.timers.size(); ++timer) {
      if (plan.timers[timer].stage == stage.rank) component.timers.push_back(timer);
    }
  }
  return result;
}

}  // namespace varpulis::plan
