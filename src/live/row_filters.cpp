#include "live/row_filters.h"

#include <algorithm>

#include "expr/node.h"
#include "live/first_filters.h"

namespace varpulis::live {
namespace {

/// Made of fields, literals and operators, and thus without now(), random() or any other call.
bool is_call_free(const catalog::ExpressionPtr& expression) {
  std::vector<data::Value> literals;
  return expression->with_parameters(literals) != nullptr;
}

std::map<std::string, std::vector<std::vector<codec::FieldBound>>> bounds_for_skipping(const plan::Plan& plan) {
  if (!plan.timers.empty()) return {};
  std::map<std::string, std::vector<std::vector<codec::FieldBound>>> alternatives;
  for (const plan::Stage& stage : plan.stages) {
    if (stage.settings.event_time || !std::ranges::all_of(stage.operators, depends_only_on_row)) return {};
    std::vector<codec::FieldBound> bounds;
    for (std::size_t i = 0; i < stage.operators.size() && stage.operators[i].spec->condition(); ++i)
      static_cast<void>(collect_field_bounds(stage.operators[i].spec->condition(), bounds));
    for (const plan::Input& input : stage.inputs) {
      if (input.filter && !is_call_free(input.filter)) return {};
      std::vector<codec::FieldBound>& of_input = alternatives[input.type].emplace_back(bounds);
      if (input.filter) static_cast<void>(collect_field_bounds(input.filter, of_input));
    }
  }
  return alternatives;
}

}  // namespace

bool depends_only_on_row(const catalog::BoundOperator& bound) {
  if (const catalog::ExpressionPtr condition = bound.spec->condition()) return is_call_free(condition);
  const std::optional<catalog::EmittedEvents> emitted = bound.spec->emitted();
  if (!emitted) return bound.name == "emit" && bound.spec->passes_event();
  return std::ranges::all_of(emitted->fields, [](const auto& field) { return is_call_free(field.second); });
}

bool collect_field_bounds(const catalog::ExpressionPtr& condition, std::vector<codec::FieldBound>& bounds) {
  using Op = expr::BinaryOperator;
  if (const std::optional<expr::Operands> sides = expr::as_node(condition).operands_of(Op::logical_and)) {
    const bool is_left_complete = collect_field_bounds(sides->left, bounds);
    return collect_field_bounds(sides->right, bounds) && is_left_complete;
  }
  codec::FieldBound bound;
  if (const catalog::ExpressionPtr operand = compared_operand(condition, bound))
    bound.field = expr::as_node(operand).field_name();
  if (bound.field.empty()) return false;
  bounds.push_back(std::move(bound));
  return true;
}

catalog::ExpressionPtr compared_operand(const catalog::ExpressionPtr& condition, codec::FieldBound& bound) {
  using Op = expr::BinaryOperator;
  for (const Op op : {Op::equal, Op::less, Op::less_equal, Op::greater, Op::greater_equal}) {
    std::optional<expr::Operands> sides = expr::as_node(condition).operands_of(op);
    if (!sides) continue;
    bound = {.accepts_less = op == Op::less || op == Op::less_equal,
             .accepts_equal = op != Op::less && op != Op::greater,
             .accepts_greater = op == Op::greater || op == Op::greater_equal};
    if (sides->left->constant() != nullptr) {
      std::swap(sides->left, sides->right);
      std::swap(bound.accepts_less, bound.accepts_greater);
    }
    if (sides->right->constant() == nullptr) continue;
    bound.constant = *sides->right->constant();
    return sides->left;
  }
  return nullptr;
}

std::shared_ptr<const codec::RowFilters> row_filters(const plan::Plan& plan) {
  if (!plan.fast_paths) return nullptr;
  return std::make_shared<codec::RowFilters>(codec::RowFilters{bounds_for_skipping(plan), first_filters(plan)});
}

}  // namespace varpulis::live
