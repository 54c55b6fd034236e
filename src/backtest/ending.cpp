#include "backtest/ending.h"

namespace varpulis::backtest {

catalog::EvaluationContext evaluation_of(const plan::Plan& plan, std::uint32_t rank, const data::Epoch& epoch) {
  catalog::EvaluationContext context;
  context.epoch = &epoch;
  context.stream = plan.stages[rank].name;
  context.globals = &plan.globals;
  context.input_types = plan.stages[rank].input_types;
  return context;
}

data::Bitmap Condition::holds(const data::Rows& rows, const data::Epoch& epoch) const {
  if (!expression) return {rows.size(), true};
  catalog::EvaluationContext context = evaluation_of(*plan, rank, epoch);
  const data::ColumnPtr column = expression->evaluate(rows, context);
  if (column->kind == data::ColumnKind::boolean) return column->truth;
  data::Bitmap truth(rows.size(), false);
  for (std::size_t i = 0; i < column->values.size(); ++i) truth.set(i, column->values[i].is_true());
  return truth;
}

const vpl::Expression* emitted_as(const vpl::Call& emit, std::string_view field) {
  for (const vpl::Argument& argument : emit.arguments) {
    if (!argument.value) continue;
    const auto* bare = std::get_if<vpl::NameExpression>(&argument.value->node);
    if (argument.name ? argument.name->text == field : bare != nullptr && bare->name == field)
      return argument.value.get();
  }
  return nullptr;
}

}  // namespace varpulis::backtest
