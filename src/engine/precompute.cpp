#include "engine/precompute.h"

#include <map>
#include <set>

#include "catalog/precomputed.h"
#include "expr/row_pure.h"
#include "plan/pipeline_groups.h"
#include "plan/prefilter_plan.h"
#include "runtime/stage_groups.h"

namespace varpulis::engine {
namespace {

/// The results of all streams are in memory together, for every queued epoch.
constexpr std::size_t precomputed_streams_max = 64;

/// What a stream evaluates first for the events of one input.
struct StatelessPrefix {
  std::vector<catalog::ExpressionPtr> conditions;  // each sees the rows that passed those before it
  std::vector<catalog::ExpressionPtr> values;      // of the rows that passed all
  bool only_renames = false;                       // an `.emit` of plain fields, which copies none if most rows pass
};
using PrefixesByType = std::map<std::string, std::vector<StatelessPrefix>>;

/// The stages that process a whole epoch by themselves.
std::vector<std::uint32_t> ungrouped_stages(const plan::Plan& plan) {
  std::vector<std::uint32_t> ranks;
  for (const plan::Component& component : plan.components) {
    if (!component.stepped) ranks.insert(ranks.end(), component.stages.begin(), component.stages.end());
  }
  std::ranges::sort(ranks);
  std::set<std::uint32_t> grouped;
  for (const plan::FilterGroup& group : plan::filter_groups(plan, ranks, runtime::grouped_stages_min))
    grouped.insert(group.stages.begin(), group.stages.end());
  for (const plan::PipelineGroup& group : plan::groups_behind_operators(plan, ranks, runtime::grouped_stages_min))
    grouped.insert(group.stages.begin(), group.stages.end());
  for (const plan::EqualStreams& group : plan::equal_streams(plan, ranks))
    grouped.insert(group.stages.begin() + 1, group.stages.end());
  std::erase_if(ranks, [&](std::uint32_t rank) { return grouped.contains(rank); });
  return ranks;
}

/// The expressions that the operator is known to evaluate for all its input rows.
std::vector<catalog::ExpressionPtr> input_expressions(const catalog::OperatorSpec& spec) {
  std::vector<catalog::ExpressionPtr> found;
  if (spec.pattern()) return found;
  if (const std::optional<catalog::EmittedEvents> emitted = spec.emitted()) {
    for (const auto& field : emitted->fields) found.push_back(field.second);
    return found;
  }
  if (const catalog::ExpressionPtr key = spec.state_scope().key) {
    found.assign(key->elements().begin(), key->elements().end());
    if (found.empty()) found.push_back(key);
  }
  catalog::FieldUse use;
  spec.collect_fields(use);
  std::set<std::string> seen;  // a window evaluates equal arguments once, unless they call functions
  for (const catalog::ExpressionPtr& argument : use.aggregated) {
    const std::string text = argument->text();
    if (seen.insert(text).second || text.find('(') != std::string::npos) found.push_back(argument);
  }
  return found;
}

class PrefixFinder {
 public:
  explicit PrefixFinder(const plan::Plan& plan) : plan_(plan) {
    const plan::Plan* const own = &plan;
    for (const plan::PrefilterGroup& group : plan::prefilter_groups({&own, 1})) {
      for (const plan::PrefilteredCondition& each : group.conditions) prefiltered_.insert(each.condition);
    }
  }

  [[nodiscard]] PrefixesByType find() const {
    PrefixesByType prefixes;
    for (const std::uint32_t rank : ungrouped_stages(plan_)) {
      const plan::Stage& stage = plan_.stages[rank];
      for (const plan::Input& input : stage.inputs) {
        if (!std::ranges::binary_search(stage.input_types, input.type)) continue;
        StatelessPrefix prefix = prefix_of(stage, input);
        if (!prefix.conditions.empty() || !prefix.values.empty()) prefixes[input.type].push_back(std::move(prefix));
      }
    }
    return prefixes;
  }

 private:
  [[nodiscard]] StatelessPrefix prefix_of(const plan::Stage& stage, const plan::Input& input) const {
    StatelessPrefix prefix;
    if (input.filter && !add_condition(input.filter, prefix)) return prefix;
    if (stage.inputs.size() > 1) return prefix;  // the operators get a merged batch
    for (const catalog::BoundOperator& each : stage.operators) {
      const catalog::ExpressionPtr condition = each.spec->condition();
      if (!condition) add_values(*each.spec, prefix);
      if (!condition || !add_condition(condition, prefix)) break;
    }
    return prefix;
  }

  [[nodiscard]] bool add_condition(const catalog::ExpressionPtr& condition, StatelessPrefix& prefix) const {
    if (prefiltered_.contains(condition) || !expr::is_row_pure(*condition, plan_.globals)) return false;
    prefix.conditions.push_back(condition);
    return true;
  }

  void add_values(const catalog::OperatorSpec& spec, StatelessPrefix& prefix) const {
    prefix.only_renames = spec.emitted().has_value();
    for (const catalog::ExpressionPtr& value : input_expressions(spec)) {
      const bool is_field = !catalog::field_named_by(*value).empty();
      prefix.only_renames = prefix.only_renames && is_field;
      // After a condition, even a plain field has to be copied.
      const bool is_trivial = value->constant() != nullptr || (is_field && prefix.conditions.empty());
      if (!is_trivial && expr::is_row_pure(*value, plan_.globals)) prefix.values.push_back(value);
    }
  }

  const plan::Plan& plan_;
  std::set<catalog::ExpressionPtr> prefiltered_;
};

void evaluate_prefix(const StatelessPrefix& prefix, data::Rows rows, const catalog::Globals& globals,
                     data::Precomputed& results) {
  const auto store = [&](const catalog::ExpressionPtr& expression) {
    std::vector<catalog::Suspect> suspects;
    catalog::EvaluationContext context;
    context.globals = &globals;
    context.suspects = &suspects;
    data::ColumnPtr column = expression->evaluate(rows, context);
    results.add({.expression = expression,
                 .type = rows.type,
                 .selection = rows.selection,
                 .column = column,
                 .suspects = std::move(suspects)});
    return column;
  };
  for (const catalog::ExpressionPtr& condition : prefix.conditions) {
    const data::ColumnPtr column = store(condition);
    if (column->kind != data::ColumnKind::boolean) return;
    rows.selection = rows.selection.where(column->truth);
    if (rows.empty()) return;
  }
  if (prefix.only_renames && rows.size() * 2 > rows.batch->rows) return;
  for (const catalog::ExpressionPtr& value : prefix.values) store(value);
}

}  // namespace

std::function<void(data::Epoch&)> make_precompute(std::shared_ptr<const plan::Plan> plan) {
  if (!plan->fast_paths || plan->stages.size() > precomputed_streams_max) return nullptr;
  PrefixesByType prefixes = PrefixFinder(*plan).find();
  if (prefixes.empty()) return nullptr;
  return [owned = std::move(plan), by_type = std::move(prefixes)](data::Epoch& epoch) {
    for (data::Rows& rows : epoch.types) {
      if (rows.empty() || !rows.batch || !rows.keys || !rows.type || rows.types) continue;
      const auto found = by_type.find(*rows.type);
      if (found == by_type.end()) continue;
      auto results = std::make_shared<data::Precomputed>();
      if (rows.batch->precomputed.results) *results = *rows.batch->precomputed.results;
      for (const StatelessPrefix& prefix : found->second) evaluate_prefix(prefix, rows, owned->globals, *results);
      auto batch = std::make_shared<data::Batch>(*rows.batch);
      batch->precomputed.results = std::move(results);
      rows.batch = std::move(batch);
    }
  };
}

}  // namespace varpulis::engine
