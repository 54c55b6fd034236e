#include "ops/rows/evaluate.h"

#include "catalog/evaluate.h"
#include "catalog/secret.h"
#include "data/duration_text.h"
#include "data/text.h"

namespace varpulis::ops {

using namespace catalog;

data::ColumnPtr evaluate(const BoundExpression& expression, const data::Rows& rows, OperatorContext& context) {
  return catalog::evaluate(expression, rows, context.evaluation, context.effects);
}

void report_missing(const BoundExpression& expression, const data::Column& column, const data::Rows& rows, OperatorContext& context,
                    Counter counter, std::string_view what) {
  catalog::report_missing(expression, column, rows, context.evaluation, context.effects, counter, what);
}

data::Bitmap evaluate_condition(const BoundExpression& condition, const data::Rows& rows, OperatorContext& context) {
  return catalog::evaluate_condition(condition, rows, context.evaluation, context.effects);
}

std::string describe_argument(const BoundArgument& argument) {
  std::string text;
  if (argument.expression) {
    text = argument.expression->text();
  } else if (!argument.names.empty()) {
    text = fmt::format("[{}]", fmt::join(argument.names, ", "));
  } else if (argument.constant.kind() == data::Kind::text) {
    text = fmt::format("\"{}\"", catalog::without_secrets(nullptr, {}, argument.constant.as_text()));
  } else if (!argument.constant.is_missing()) {
    const bool is_duration = argument.constant.kind() == data::Kind::duration;
    text = is_duration ? data::described_duration(argument.constant.as_duration()) : data::display(argument.constant);
  } else {
    text = argument.bare_name;
  }
  return argument.name.empty() ? text : fmt::format("{}: {}", argument.name, text);
}

}  // namespace varpulis::ops
