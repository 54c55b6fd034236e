#include "ops/sql/keyed_aggregates.h"

#include "ops/sql/column_adder.h"

namespace varpulis::ops {
namespace {

/// Without evictions, a percentile would sort all values for each result.
bool prefers_sliding(const AggregatePlan& plan) {
  return std::ranges::any_of(plan.calls, [](const catalog::BoundAggregate& call) {
    return call.descriptor->name == "median" || call.descriptor->name.ends_with("percentile");
  });
}

}  // namespace

KeyedAggregatesPlan::KeyedAggregatesPlan(const catalog::BoundCall& call, std::span<const catalog::Parameter> parameters,
                                         Diagnostics& diagnostics)
    : roots(call) {
  catalog::BoundCall items = call;
  std::erase_if(items.arguments, [&](const catalog::BoundArgument& argument) {
    return std::ranges::count(parameters, argument.name, &catalog::Parameter::name) > 0;
  });
  aggregates = bind_aggregates(items, diagnostics);
  if (catalog::ExpressionPtr by = expression_argument(call, "by")) key = {.key = std::move(by), .field = {}};
}

std::string KeyedAggregatesPlan::describe() const {
  return aggregates->describe() + (key ? " by " + key->key->text() : "");
}

catalog::KeyUse KeyedAggregatesPlan::key_use() const {
  catalog::KeyUse use = aggregates->key_use();
  if (key) use.keys.push_back(key->key);
  return use;
}

void KeyedAggregatesPlan::collect_fields(catalog::FieldUse& use) const {
  aggregates->collect_fields(use);
  if (key) key->key->collect_fields(use);
}

KeyedAggregates::KeyedAggregates(const KeyedAggregatesPlan& plan, bool evicts)
    : keys(plan.key), fold(plan.aggregates, plan.roots, evicts || prefers_sliding(*plan.aggregates)) {}

void KeyedAggregates::add_step(std::uint32_t slot, std::uint8_t what, std::uint32_t evictions) {
  catalog::WindowStep& step = script.steps.emplace_back();
  step.slot = slot;
  step.evictions = evictions;
  step.what = what;
  script.added += (what & catalog::WindowStep::add) != 0 ? 1U : 0U;
  script.emitted += (what & catalog::WindowStep::emit) != 0 ? 1U : 0U;
  script.evicted += evictions;
}

void KeyedAggregates::clear_script() {
  script.steps.clear();
  script.added = script.evicted = script.emitted = 0;
}

}  // namespace varpulis::ops
