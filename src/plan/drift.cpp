#include "plan/drift.h"

#include <algorithm>

#include "expr/structure.h"

namespace varpulis::plan {
namespace {

Drift reversed(Drift drift) { return drift == Drift::up ? Drift::down : drift == Drift::down ? Drift::up : drift; }

/// Of a product or quotient with a stable operand. A field, such as a price or a limit, is taken to be positive.
Drift scaled(Drift drift, const catalog::BoundExpression& by) {
  const data::Value* const factor = by.constant();
  if (factor == nullptr) return drift;
  if (!factor->is_number()) return Drift::any;
  const bool is_negative = factor->kind() == data::Kind::integer ? factor->as_integer() < 0 : factor->as_real() < 0;
  return is_negative ? reversed(drift) : drift;
}

Drift drift_of_binary(const expr::Structure& binary, Drift left, Drift right) {
  using enum expr::BinaryOperator;
  switch (binary.op) {
    case logical_and:
    case logical_or:
    case add: return combined(left, right);
    case subtract:
    case greater:
    case greater_equal: return combined(left, reversed(right));
    case less:
    case less_equal: return combined(reversed(left), right);
    case multiply:
      if (left == Drift::none) return scaled(right, *binary.operands[0]);
      [[fallthrough]];
    case divide: return right == Drift::none ? scaled(left, *binary.operands[1]) : Drift::any;
    default: return Drift::any;
  }
}

/// Functions that do not decrease with their argument.
bool is_monotonic(const expr::Structure& call) {
  constexpr std::array names{"round", "floor", "ceil", "to_int", "to_float", "coalesce"};
  return std::ranges::count(names, call.name) > 0;
}

}  // namespace

Drift combined(Drift one, Drift other) {
  if (one == Drift::none || other == Drift::none) return std::max(one, other);
  return one == other ? one : Drift::any;
}

Drift FieldDrifts::of(std::string_view field) const {
  const auto found = named.find(field);
  return found == named.end() ? others : found->second;
}

bool FieldDrifts::is_stable(const catalog::FieldUse& read) const {
  const auto is_none = [](const auto& each) { return each.second == Drift::none; };
  if (read.everything) return others == Drift::none && std::ranges::all_of(named, is_none);
  return std::ranges::all_of(read.fields, [this](const std::string& field) { return of(field) == Drift::none; });
}

Drift FieldDrifts::of(const catalog::ExpressionPtr& expression) const {
  catalog::FieldUse read;
  expression->collect_fields(read);
  if (is_stable(read)) return Drift::none;
  const expr::Structure structure = expr::structure_of(expression);
  using Form = expr::Structure::Form;
  if (structure.form == Form::field) return of(structure.name);
  if (structure.form == Form::negation) return reversed(of(structure.operands[0]));
  if (structure.form == Form::binary)
    return drift_of_binary(structure, of(structure.operands[0]), of(structure.operands[1]));
  if (structure.form != Form::call || !is_monotonic(structure)) return Drift::any;
  const auto is_constant = [](const catalog::ExpressionPtr& each) { return each->constant() != nullptr; };
  return std::all_of(structure.operands.begin() + 1, structure.operands.end(), is_constant) ? of(structure.operands[0])
                                                                                            : Drift::any;
}

bool FieldDrifts::preserves(const catalog::ExpressionPtr& condition) const {
  const Drift drift = of(condition);
  return drift == Drift::none || drift == Drift::up;
}

Drift FieldDrifts::of(const catalog::BoundAggregate& call) const {
  Drift arguments = Drift::none;
  for (const catalog::ExpressionPtr& argument : call.arguments) {
    if (argument) arguments = combined(arguments, of(argument));
  }
  const std::string_view name = call.descriptor->name;
  if (name == "last") return arguments;
  if (name == "min") return combined(Drift::down, arguments);
  // A sum is taken to be of amounts that are not negative.
  if (name == "max" || name == "sum" || name == "count_if") return combined(Drift::up, arguments);
  return (name == "count" || name == "count_distinct") && arguments == Drift::none ? Drift::up : Drift::any;
}

void FieldDrifts::add(const FieldDrifts& other) {
  for (const auto& [field, drift] : other.named) named.try_emplace(field, others);
  for (auto& [field, drift] : named) drift = combined(drift, other.of(field));
  others = combined(others, other.others);
}

}  // namespace varpulis::plan
