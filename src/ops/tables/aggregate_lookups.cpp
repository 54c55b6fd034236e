// What `.aggregate` does in programs with tables.
#include "ops/lookups/added_fields.h"
#include "ops/rows/misnamed_field.h"
#include "ops/rows/row_wise.h"
#include "ops/tables/table_aggregate.h"

namespace varpulis::ops {
namespace {

/// The value of an expression that an earlier operator has put into the field named by its text.
class EarlyValue final : public catalog::BoundExpression {
 public:
  explicit EarlyValue(std::string name) : name_(std::move(name)) {}

  [[nodiscard]] data::ColumnPtr evaluate(const data::Rows& rows, catalog::EvaluationContext&) const override {
    const std::size_t column = rows.batch->schema->find(name_);
    if (column == data::Schema::npos) return data::repeat(data::Value(), rows.size());
    return data::gather(rows.batch->columns[column], rows.selection);
  }
  /// That operator has reported any other cause.
  [[nodiscard]] catalog::NoValue explain(const data::Rows&, std::size_t, catalog::EvaluationContext&) const override {
    return {catalog::NoValueCause::absent_key, fmt::format("`{}` has no value", name_)};
  }
  [[nodiscard]] data::Bitmap lacking_fields(const data::Rows& rows, const data::Bitmap& missing,
                                            catalog::EvaluationContext& context) const override {
    return context.sought == catalog::NoValueCause::absent_key ? missing : data::Bitmap(rows.size(), false);
  }
  [[nodiscard]] catalog::Dependence dependence() const override { return {.fields = {name_}}; }
  void collect_fields(catalog::FieldUse& use) const override { use.fields.insert(name_); }
  [[nodiscard]] std::string text() const override { return name_; }

 private:
  std::string name_;
};

struct EarlyValues {
  std::vector<std::string> names;
  std::vector<catalog::ExpressionPtr> expressions;
};

class AddEarlyValues final : public catalog::Operator {
 public:
  explicit AddEarlyValues(std::shared_ptr<const EarlyValues> values) : values_(std::move(values)) {}

  void process(const data::Rows& incoming, catalog::OperatorContext& context, catalog::Emitter& out) override {
    data::Rows rows = data::compact(incoming);
    std::vector<data::ColumnPtr> columns;
    for (const catalog::ExpressionPtr& each : values_->expressions)
      columns.push_back(evaluate_optional(*each, rows, context));
    rows.batch = with_fields(*rows.batch, values_->names, columns);
    out.emit(std::move(rows));
  }

 private:
  std::shared_ptr<const EarlyValues> values_;
};

class EarlyValuesSpec final : public catalog::OperatorSpec {
 public:
  explicit EarlyValuesSpec(EarlyValues values) : values_(std::make_shared<const EarlyValues>(std::move(values))) {}

  [[nodiscard]] std::unique_ptr<catalog::Operator> make() const override {
    return std::make_unique<AddEarlyValues>(values_);
  }
  [[nodiscard]] std::string describe() const override {
    return fmt::format("lookup({})", fmt::join(values_->names, ", "));
  }
  void collect_fields(catalog::FieldUse& use) const override {
    for (const std::string& name : values_->names) use.fields.erase(name);
    for (const catalog::ExpressionPtr& each : values_->expressions) each->collect_fields(use);
  }
  [[nodiscard]] std::vector<std::string> fields_added() const override { return values_->names; }
  [[nodiscard]] catalog::StateScope state_scope() const override { return catalog::StateScope::nothing(); }

 private:
  std::shared_ptr<const EarlyValues> values_;
};

/// A row leaves its group by being evaluated again, which must give the same values.
bool check_repeatable(std::span<const catalog::ExpressionPtr> expressions, const catalog::Globals& globals,
                      SourceSpan at, Diagnostics& diagnostics) {
  for (const catalog::ExpressionPtr& each : expressions) {
    if (!each || each->dependence().is_repeatable(globals.mutable_slots())) continue;
    diagnostics
        .error("E187", at,
               fmt::format("an aggregate over a table cannot use `{}`, whose value may change while the row does not",
                           each->text()))
        .help = "compute the value in the table's declaration, with `.select` before `.key`";
    return false;
  }
  return true;
}

}  // namespace

catalog::AggregatesWithTables::EarlyLookups AggregateSpec::with_early_lookups() const {
  const auto looks_up = [](const catalog::ExpressionPtr& each) { return each && !each->dependence().tables.empty(); };
  auto plan = std::make_shared<AggregatePlan>(*plan_);
  EarlyValues early;
  for (catalog::BoundAggregate& call : plan->calls) {
    for (catalog::ExpressionPtr& argument : call.arguments) {
      if (!looks_up(argument)) continue;
      std::string name = argument->text();
      if (std::ranges::count(early.names, name) == 0) {
        early.names.push_back(name);
        early.expressions.push_back(argument);
      }
      argument = std::make_shared<EarlyValue>(std::move(name));
    }
  }
  if (early.names.empty()) return {};
  const bool items_look_up = std::ranges::any_of(plan->items, looks_up, &AggregatePlan::Item::expression);
  return {.before_window = std::make_shared<EarlyValuesSpec>(std::move(early)),
          .aggregate = std::make_shared<AggregateSpec>(std::move(plan), roots_),
          .items_look_up = items_look_up};
}

catalog::OperatorSpecPtr AggregateSpec::over_table(std::vector<catalog::BoundOperator> before,
                                                   const catalog::Globals& globals, SourceSpan at,
                                                   Diagnostics& diagnostics) const {
  std::vector<catalog::BoundOperator> row_wise;
  for (catalog::BoundOperator& each : before) {
    const catalog::PartitionKey* const partition = each.spec->partition_key();
    const std::vector<catalog::ExpressionPtr> expressions =
        partition != nullptr ? std::vector{partition->key} : dynamic_cast<const RowWise&>(*each.spec).expressions();
    if (!check_repeatable(expressions, globals, each.at, diagnostics)) return nullptr;
    if (partition == nullptr) row_wise.push_back(std::move(each));
  }
  for (const catalog::BoundAggregate& call : plan_->calls) {
    if (!check_repeatable(call.arguments, globals, at, diagnostics)) return nullptr;
    if (call.descriptor->make_retractable != nullptr) continue;
    diagnostics
        .error(
            "E187", at,
            fmt::format("{}() depends on the order of rows, and the rows of a table have none", call.descriptor->name))
        .help =
        "use count, sum, avg, min, max, count_distinct, variance or a percentile; the key of `.partition_by` is a "
        "field of each result";
    return nullptr;
  }
  return aggregate_over_table(std::make_shared<AggregateSpec>(plan_, roots_), std::move(row_wise));
}

}  // namespace varpulis::ops
