#include "plan/missing_history.h"

#include <algorithm>

#include "catalog/carried_key.h"
#include "plan/drift.h"

namespace varpulis::plan {
namespace {

using catalog::HistoryUse;
using catalog::MissingHistory;

/// How the rows between two operators differ from those of a program that has always run.
struct RowDoubts {
  EventTime until = EventTime::min();  // rows with later timestamps do not differ
  // Of the rows that are marked.
  bool may_be_marked = false;
  bool may_be_false = false;  // with the missing events, the row might not exist
  FieldDrifts fields = {};

  void add(const RowDoubts& other) {
    until = std::max(until, other.until);
    may_be_marked = may_be_marked || other.may_be_marked;
    may_be_false = may_be_false || other.may_be_false;
    fields.add(other.fields);
  }
};

HistoryUse history_use_of(const catalog::OperatorSpec& spec) {
  const auto* const user = dynamic_cast<const catalog::UsesHistory*>(&spec);
  return user == nullptr ? HistoryUse() : user->history_use();
}

FieldDrifts result_drifts(const catalog::OperatorSpec& spec, const HistoryUse& use, const RowDoubts& input,
                          bool reads_stable_fields) {
  const Drift computed = reads_stable_fields && !use.lists_rows ? Drift::none : Drift::any;
  const bool lists_fields = !use.fields.empty();
  FieldDrifts results =
      spec.passes_event() ? input.fields : FieldDrifts{.others = lists_fields ? Drift::none : computed};
  for (const std::string& field : spec.fields_added()) results.named[field] = computed;
  if (!use.calls.empty()) {
    for (const std::string_view field : {"window_start", "window_end"})
      results.named[std::string(field)] = input.fields.of(field);
  }
  for (const auto& [field, drift] : use.summaries)
    results.named[field] = input.may_be_false || !reads_stable_fields ? combined(drift, Drift::any) : drift;
  // The items of an aggregate read the results of its calls, and earlier items.
  FieldDrifts read = use.calls.empty() ? input.fields : results;
  for (std::size_t k = 0; k < use.calls.size(); ++k)
    read.named[fmt::format("#{}", k)] = input.may_be_false ? Drift::any : input.fields.of(use.calls[k]);
  for (const auto& [field, expression] : use.fields) {
    const bool is_key = !use.calls.empty() && spec.carried(field).has_value();
    results.named[field] = is_key ? Drift::none : read.of(expression);
    if (!use.calls.empty()) read.named[field] = results.named[field];
  }
  return results;
}

/// Changes `rows` from the input of the operator to its results.
MissingHistory follow_operator(const catalog::BoundOperator& op, EventTime start, RowDoubts& rows);

MissingHistory follow_branches(const catalog::HasBranches& fork, EventTime start, RowDoubts& rows) {
  MissingHistory history;
  RowDoubts all;
  bool has_effect = false;
  for (const std::vector<catalog::BoundOperator>& branch : fork.branches()) {
    RowDoubts own = rows;
    std::vector<MissingHistory>& steps = history.branches.emplace_back();
    for (const catalog::BoundOperator& each : branch) {
      steps.push_back(follow_operator(each, depends_on_start(*each.spec) ? start : EventTime::min(), own));
      has_effect = has_effect || steps.back().has_effect();
    }
    all.add(own);
  }
  rows = std::move(all);
  return has_effect ? history : MissingHistory();
}

MissingHistory follow_operator(const catalog::BoundOperator& op, EventTime start, RowDoubts& rows) {
  const catalog::OperatorSpec& spec = *op.spec;
  const EventTime until = std::max(start, rows.until);
  if (until == EventTime::min()) return {};
  if (const auto* const fork = dynamic_cast<const catalog::HasBranches*>(&spec))
    return follow_branches(*fork, start, rows);
  const HistoryUse use = history_use_of(spec);
  catalog::FieldUse read;
  spec.collect_fields(read);
  const bool reads_stable_fields = rows.fields.is_stable(read);
  const auto reach = [&use](EventTime time) { return use.reach ? use.reach(time) : time; };

  MissingHistory history{.has_doubtful_input = rows.may_be_false || !reads_stable_fields,
                         .withholds = op.name == "alert" && rows.may_be_false};
  const bool summarizes = spec.flags().is_time_window || !use.summaries.empty();
  if (use.marks && use.looks_back) history.input_until = until;
  else if (use.marks && (summarizes || use.states_absence || history.has_doubtful_input))
    history.input_until = rows.until;
  const bool marks = history.input_until > EventTime::min();
  if (marks) history.results_until = reach(history.input_until);
  rows.until = reach(until);
  if (!marks && !rows.may_be_marked) return history;

  FieldDrifts results = result_drifts(spec, use, rows, reads_stable_fields);
  if (const catalog::ExpressionPtr condition = spec.condition(); condition && !rows.fields.preserves(condition))
    rows.may_be_false = true;
  const bool is_doubtful_match = use.marks && !summarizes && history.has_doubtful_input;
  rows.may_be_false = rows.may_be_false || use.selects || use.states_absence || is_doubtful_match;
  rows.may_be_marked = true;
  rows.fields = std::move(results);
  return history;
}

RowDoubts input_doubts(const Plan& plan, const Stage& stage, std::span<const RowDoubts> produced) {
  RowDoubts all;
  for (const Input& input : stage.inputs) {
    for (const std::uint32_t rank : stage.upstream) {
      const Stage& producer = plan.stages[rank];
      if (producer.name != input.type && std::ranges::count(producer.routes, input.type) == 0) continue;
      all.add(produced[rank]);
      if (input.filter && !produced[rank].fields.preserves(input.filter)) all.may_be_false = true;
    }
  }
  return all;
}

}  // namespace

bool depends_on_start(const catalog::OperatorSpec& spec) {
  return dynamic_cast<const catalog::HasBranches*>(&spec) != nullptr || history_use_of(spec).marks;
}

std::vector<std::vector<MissingHistory>> missing_history(const Plan& plan, std::span<const LateStart> starts) {
  std::vector<std::vector<EventTime>> start_of;
  start_of.reserve(plan.stages.size());
  for (const Stage& stage : plan.stages) start_of.emplace_back(stage.operators.size(), EventTime::min());
  for (const LateStart& start : starts) start_of[start.rank][start.op] = start.until;

  std::vector<std::vector<MissingHistory>> histories(plan.stages.size());
  std::vector<RowDoubts> produced(plan.stages.size());
  for (const Stage& stage : plan.stages) {
    RowDoubts& rows = produced[stage.rank] = input_doubts(plan, stage, produced);
    std::vector<MissingHistory>& own = histories[stage.rank];
    for (std::size_t op = 0; op < stage.operators.size(); ++op)
      own.push_back(follow_operator(stage.operators[op], start_of[stage.rank][op], rows));
    if (std::ranges::none_of(own, &MissingHistory::has_effect)) own.clear();
  }
  return histories;
}

}  // namespace varpulis::plan
