#include "ops/rowpatterns/plan.h"

#include <bit>

namespace varpulis::ops::rowpatterns {

Plan::Plan(catalog::BoundRowPattern of, catalog::RowPatternObserver* observed_by)
    : bound(std::move(of)),
      clause(*bound.clause),
      observer(observed_by),
      field_of(bound.expressions.size(), none),
      readings_of(bound.expressions.size()),
      set_of(clause.readings.size(), none),
      dependencies{.has_deadline = clause.within.has_value()},
      keeps_keys(clause.program.has_start_anchor) {
  for (std::uint32_t i = 0; i < clause.readings.size(); ++i) reading_named_[clause.readings[i].name] = i;
  for (const rowpattern::TieBreaker& key : clause.tie_breakers) store(key.expression);
  for (std::size_t variable = 0; variable < clause.variables.size(); ++variable) {
    for (const rowpattern::Condition& condition : clause.variables[variable].conditions) {
      add_formula(condition.formula, rowpattern::only(variable));
      add_dependencies(condition.formula, rowpattern::only(variable));
    }
  }
  find_link();
  std::set<std::uint32_t> readings;
  for (const rowpattern::Measure& measure : clause.measures) {
    add_formula(measure.formula, rowpattern::all_variables);
    readings.insert(readings_of[measure.formula].begin(), readings_of[measure.formula].end());
  }
  measured.assign(readings.begin(), readings.end());
  measures_look_ahead =
      std::ranges::any_of(measured, [&](std::uint32_t i) { return clause.readings[i].physical_offset > 0; });
  ignores_idle_rows = observer == nullptr && history == 0 && clause.tie_breakers.empty() &&
                      !clause.program.matches_empty && !clause.program.has_start_anchor &&
                      clause.rows != rowpattern::RowsPerMatch::all_with_unmatched;
}

/// `current`: the variables to which the current row may be mapped.
void Plan::add_formula(std::uint32_t formula, Variables current) {
  if (!readings_of[formula].empty()) return;
  catalog::FieldUse use;
  bound.expressions[formula]->collect_fields(use);
  for (const std::string& name : use.fields) {
    const auto found = reading_named_.find(name);
    if (found == reading_named_.end()) continue;
    readings_of[formula].push_back(found->second);
    add_reading(found->second, current);
  }
}

void Plan::add_reading(std::uint32_t index, Variables current) {
  using Kind = Reading::Kind;
  const Reading& reading = clause.readings[index];
  if (reading.kind == Kind::value || reading.kind == Kind::start_value || reading.kind == Kind::aggregate)
    store(reading.expression);
  if (reading.kind == Kind::formula_aggregate) add_formula(reading.expression, reading.variables);
  keeps_keys = keeps_keys || reading.kind == Kind::match_number;
  if (reading.variables != rowpattern::all_variables) {
    set_of[index] = static_cast<std::uint32_t>(std::ranges::find(sets, reading.variables) - sets.begin());
    if (set_of[index] == sets.size()) sets.push_back(reading.variables);
  }
  if (reading.kind != Kind::value || reading.physical_offset >= 0) return;
  const Variables origins = reading.is_physical() ? current : reading.variables;
  const auto back = static_cast<std::uint32_t>(-reading.physical_offset);
  for (std::size_t variable = 0; variable < clause.variables.size(); ++variable) {
    if ((origins & rowpattern::only(variable)) != 0)
      history = std::max(history, back - std::min(back, clause.program.rows_before[variable]));
  }
}

void Plan::add_dependencies(std::uint32_t formula, Variables defined) {
  for (const std::uint32_t index : readings_of[formula]) {
    const Reading& reading = clause.readings[index];
    // With WITHIN, the start row determines whether NEXT finds a row.
    if (!reading.is_physical() || (clause.within && reading.physical_offset > 0)) dependencies.on_match |= defined;
    if (reading.kind == Reading::Kind::classifier || reading.kind == Reading::Kind::formula_aggregate)
      dependencies.observed = rowpattern::all_variables;
    if (reading.variables != rowpattern::all_variables) dependencies.observed |= reading.variables;
  }
}

/// Finds a condition such as `P AS url = O.url`, where O is the first row of every match and no other.
void Plan::find_link() {
  const Variables first = clause.program.first_variables;
  const auto is_of_start = [&](const Reading& each) {
    return each.kind == Reading::Kind::value && each.variables == first && std::has_single_bit(first) &&
           (clause.program.repeated & first) == 0 && each.logical_offset == 0 && each.physical_offset == 0;
  };
  for (std::size_t variable = 0; variable < clause.variables.size(); ++variable) {
    const Variables own = rowpattern::only(variable);
    const auto is_of_row = [&](const Reading& each) {
      return each.kind == Reading::Kind::value &&
             (each.variables == own || each.variables == rowpattern::all_variables) && !each.is_from_first &&
             !each.is_final && each.logical_offset == 0 && each.physical_offset == 0;
    };
    for (const rowpattern::Condition& condition : clause.variables[variable].conditions) {
      const std::optional<rowpattern::Comparison>& test = condition.comparison;
      if (own == first || !test || !test->if_equal || test->if_less || test->if_greater) continue;
      const Reading *of_row = &clause.readings[test->left], *of_start = &clause.readings[test->right];
      if (is_of_start(*of_row)) std::swap(of_row, of_start);
      if (!is_of_row(*of_row) || !is_of_start(*of_start)) continue;
      dependencies.linked = own;
      link_of_row = of_row->expression;
      link_of_start = of_start->expression;
      return;
    }
  }
}

void Plan::store(std::uint32_t expression) {
  if (field_of[expression] != none) return;
  field_of[expression] = static_cast<std::uint32_t>(stored.size());
  stored.push_back(bound.expressions[expression]);
}

}  // namespace varpulis::ops::rowpatterns
