#include "sema/previous_value.h"

#include <algorithm>
#include <array>

#include "data/column_builder.h"

namespace varpulis::sema {
namespace {

/// An expression that has the value `instead` where it has none because there is no row before.
class InFirstRow final : public catalog::BoundExpression {
 public:
  InFirstRow(catalog::ExpressionPtr expression, std::vector<std::string> previous, data::Value instead)
      : expression_(std::move(expression)), previous_(std::move(previous)), instead_(std::move(instead)) {}

  [[nodiscard]] data::ColumnPtr evaluate(const data::Rows& rows, catalog::EvaluationContext& context) const override {
    const data::ColumnPtr column = expression_->evaluate(rows, context);
    if (column->all_present()) return column;
    data::ColumnBuilder builder;
    for (std::size_t i = 0; i < rows.size(); ++i) {
      if (!column->is_missing(i)) builder.value(i, column->value(i));
      else if (lacks_previous(rows, i)) builder.value(i, instead_);
    }
    return builder.finish(rows.size());
  }
  [[nodiscard]] catalog::NoValue explain(const data::Rows& rows, std::size_t i, catalog::EvaluationContext& context) const override {
    return expression_->explain(rows, i, context);
  }
  [[nodiscard]] std::vector<catalog::Remark> remarks(const data::Rows& rows, std::span<const catalog::Suspect> suspects,
                                                     const catalog::EvaluationContext& context) const override {
    return expression_->remarks(rows, suspects, context);
  }
  void collect_fields(catalog::FieldUse& use) const override { expression_->collect_fields(use); }
  [[nodiscard]] std::string text() const override { return expression_->text(); }

 private:
  [[nodiscard]] bool lacks_previous(const data::Rows& rows, std::size_t i) const {
    return std::ranges::any_of(previous_, [&](const std::string& name) {
      const data::Column* const column = rows.batch->find(name);
      return column == nullptr || column->is_missing(rows.row(i));
    });
  }

  catalog::ExpressionPtr expression_;
  std::vector<std::string> previous_;  // hidden fields that it reads
  data::Value instead_;
};

}  // namespace

bool reads_previous(const catalog::OperatorDescriptor& descriptor) {
  static constexpr std::array<std::string_view, 6> names{"where", "filter", "having", "select", "emit", "print"};
  return std::ranges::find(names, descriptor.name) != names.end();
}

Typed lower_previous(Analysis& analysis, Scope& scope, const vpl::CallExpression& call, SourceSpan at) {
  const bool in_lambda = scope.locals != nullptr && !scope.locals->entries.empty();
  if (scope.previous == nullptr || in_lambda) {
    Diagnostic& found = analysis.error(code::misplaced_prev, call.callee->at, "prev() is not allowed here");
    found.help = scope.aggregates != nullptr ? "use `lag(x)` for the value in the second-to-last event, or call prev() "
                                               "before the window: `.select(step: x - prev(x))`"
                                             : "use prev() directly in `.where`, `.having`, `.select`, `.emit` or "
                                               "`.print`; in a pattern step, refer to an earlier step: `a.x`";
    return no_value();
  }
  if (call.arguments.size() != 1 || !call.arguments[0].value || call.arguments[0].name) {
    analysis
        .error(code::wrong_argument_count, at, fmt::format("prev() takes 1 argument, found {}", call.arguments.size()))
        .help = "usage: prev(x)";
    return no_value();
  }
  const Typed value = lower(analysis, scope, *call.arguments[0].value);
  std::string name = fmt::format("prev({})", value.expression->text());
  if (std::ranges::find(*scope.previous, name, &catalog::BoundArgument::name) == scope.previous->end()) {
    scope.previous->push_back({.name = name, .at = at, .expression = value.expression});
  }
  return {expr::field(std::move(name)), value.type};
}

void allow_first_row(catalog::BoundCall& call, const catalog::OperatorDescriptor& descriptor, const std::vector<catalog::BoundArgument>& previous) {
  const bool is_condition = !descriptor.parameters.empty() && descriptor.parameters.front().kind == catalog::ParameterKind::condition;
  for (catalog::BoundArgument& argument : call.arguments) {
    if (!argument.expression) continue;
    catalog::FieldUse use;
    argument.expression->collect_fields(use);
    std::vector<std::string> read;
    for (const catalog::BoundArgument& each : previous) {
      if (use.fields.contains(each.name)) read.push_back(each.name);
    }
    if (read.empty()) continue;
    argument.expression = std::make_shared<InFirstRow>(std::move(argument.expression), std::move(read),
                                                       is_condition ? data::Value::boolean(false) : data::Value::null());
  }
}

bool PreviousReaders::add(const catalog::BoundOperator& reader, std::vector<catalog::BoundArgument> read) {
  const bool is_filter = reader.name == "where" || reader.name == "filter" || reader.name == "having";
  // What makes events of its own ends the row that the values belong to.
  const bool goes_on = !operators.empty() && operators.back().spec->passes_event();
  if (!goes_on) {
    operators.clear();
    values.clear();
  }
  if (read.empty() && (!goes_on || !is_filter)) return false;
  operators.push_back(reader);
  for (catalog::BoundArgument& value : read) {
    if (std::ranges::find(values, value.name, &catalog::BoundArgument::name) == values.end()) values.push_back(std::move(value));
  }
  return true;
}

catalog::OperatorSpecPtr with_previous(Analysis& analysis, const PreviousReaders& readers, const std::string& stream) {
  const catalog::OperatorDescriptor* const descriptor = analysis.catalog.find_operator("prev(x)");
  if (descriptor == nullptr) return nullptr;
  const SourceSpan at = readers.operators.front().at;
  catalog::BoundCall call{.name = std::string(descriptor->name), .at = at, .stream = stream};
  call.arguments.push_back({.name = "operators", .at = at});
  call.arguments.front().branch = readers.operators;
  call.arguments.insert(call.arguments.end(), readers.values.begin(), readers.values.end());
  return descriptor->bind(call, analysis.diagnostics);
}

}  // namespace varpulis::sema
