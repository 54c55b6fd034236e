#include "ops/windows/window_digest.h"

#include <algorithm>
#include <numeric>

#include "catalog/discarded_effects.h"
#include "ops/rows/row_wise.h"
#include "ops/windows/ranked_window.h"

namespace varpulis::ops {
namespace {

class LastRows final : public catalog::Emitter {
 public:
  void emit(data::Rows emitted) override { rows = std::move(emitted); }
  data::Rows rows;
};

/// Whether the value on arrival is the value in every window.
bool is_same_in_all_windows(const catalog::ExpressionPtr& expression, const catalog::Globals& globals) {
  if (!expression) return true;
  catalog::FieldUse use;
  expression->collect_fields(use);
  return !reads_window_span(use) && expression->dependence().is_repeatable(globals.mutable_slots());
}

bool can_digest(const AggregatePlan& plan, const std::optional<catalog::PartitionKey>& key,
                const catalog::Globals& globals) {
  if (plan.partition && (!key || &catalog::written_key(*plan.partition->key) != &catalog::written_key(*key->key)))
    return false;
  return std::ranges::all_of(plan.calls, [&](const catalog::BoundAggregate& call) {
    // An array is as long as the window. The functions of SQL declare no result.
    return call.descriptor->result != "array" && !call.descriptor->result.empty() &&
           std::ranges::all_of(call.arguments, [&](const auto& each) { return is_same_in_all_windows(each, globals); });
  });
}

}  // namespace

DigestPlanPtr plan_digest(std::span<catalog::BoundOperator> operators, const std::optional<catalog::PartitionKey>& key,
                          const catalog::Globals& globals) {
  auto plan = std::make_shared<DigestPlan>();
  std::size_t end = 1;
  for (; end < operators.size(); ++end) {
    const auto* const row_wise = dynamic_cast<const RowWise*>(operators[end].spec.get());
    if (row_wise == nullptr) break;
    if (!std::ranges::all_of(row_wise->expressions(),
                             [&](const auto& each) { return is_same_in_all_windows(each, globals); }))
      return nullptr;
    plan->row_wise.push_back(operators[end].spec);
  }
  if (end == operators.size()) return nullptr;
  if (const std::optional<catalog::RowLimit> limit = catalog::limit_before(operators.subspan(end))) {
    plan->limit = *limit;
    return can_rank_on_arrival(*limit) ? plan : nullptr;
  }
  const auto* const aggregate = dynamic_cast<const AggregateSpec*>(operators[end].spec.get());
  if (aggregate == nullptr || !can_digest(*aggregate->plan(), key, globals)) return nullptr;
  plan->aggregate = aggregate->plan();
  auto digested = std::make_shared<AggregatePlan>(*plan->aggregate);
  digested->is_digested = true;
  operators[end].spec = std::make_shared<AggregateSpec>(std::move(digested), aggregate->roots());
  for (catalog::BoundOperator& each : operators.subspan(1, end - 1)) {
    if (catalog::OperatorSpecPtr changed = dynamic_cast<const RowWise&>(*each.spec).passing(digest_column))
      each.spec = std::move(changed);
  }
  return plan;
}

WindowDigest::WindowDigest(const DigestPlan& plan) {
  for (const catalog::OperatorSpecPtr& spec : plan.row_wise) row_wise_.push_back(spec->make());
}

void WindowDigest::admit(const data::Rows& rows, std::span<const std::uint32_t> ids,
                         catalog::OperatorContext& context) {
  if (ids.empty()) return;
  passed_.resize(std::max<std::size_t>(passed_.size(), std::ranges::max(ids) + std::size_t{1}));
  for (const std::uint32_t id : ids) passed_[id] = row_wise_.empty();
  if (row_wise_.empty()) return note(rows, ids, context);
  // Row-wise operators keep the root of a row, so it can carry the id.
  auto keys = std::make_shared<data::Keys>(*rows.keys);
  keys->root.resize(keys->time.size());
  for (std::size_t i = 0; i < ids.size(); ++i) keys->root[rows.row(i)] = ids[i];
  LastRows last;
  last.rows = rows;
  last.rows.keys = std::move(keys);
  for (const std::unique_ptr<catalog::Operator>& each : row_wise_) {
    each->process(std::exchange(last.rows, {}), context, last);
    if (last.rows.empty()) return;
  }
  std::vector<std::uint32_t> passed(last.rows.size());
  for (std::size_t i = 0; i < passed.size(); ++i) {
    passed[i] = static_cast<std::uint32_t>(last.rows.root(i));
    passed_[passed[i]] = true;
  }
  note(last.rows, passed, context);
}

void WindowDigest::admit_loaded(const data::KeptEvents& store, std::span<const std::uint32_t> ids,
                                const catalog::OperatorContext& context) {
  constexpr std::size_t batch_rows = 8192;
  catalog::DiscardedEffects discarded;
  catalog::EvaluationContext evaluation = context.evaluation.quiet();
  catalog::OperatorContext quiet{.effects = discarded,
                                 .evaluation = evaluation,
                                 .epoch = context.epoch,
                                 .stream = context.stream,
                                 .next_list = context.next_list};
  for (std::size_t begin = 0; begin < ids.size(); begin += batch_rows) {
    const std::span<const std::uint32_t> part = ids.subspan(begin, std::min(batch_rows, ids.size() - begin));
    const data::KeptEvents::Gathered gathered = store.gather(part);
    std::ranges::fill(gathered.keys->position, 0U);
    admit(gathered.rows, part, quiet);
  }
}

std::unique_ptr<WindowDigest> make_digest(const DigestPlan& plan) {
  return plan.aggregate ? make_aggregate_digest(plan) : make_rank_digest(plan);
}

}  // namespace varpulis::ops
