// .where(e), .filter(e), .having(e): pass the rows for which e is true. Stateless; nothing is copied.
#include "ops/rows/evaluate.h"
#include "ops/rows/row_wise.h"

namespace varpulis::ops {
namespace {

using namespace catalog;

class Where final : public Operator {
 public:
  explicit Where(ExpressionPtr condition) : condition_(std::move(condition)) {}

  void process(const data::Rows& rows, OperatorContext& context, Emitter& out) override {
    data::Rows kept = rows.where(evaluate_condition(*condition_, rows, context));
    if (!kept.empty()) out.emit(std::move(kept));
  }

 private:
  ExpressionPtr condition_;
};

class WhereSpec final : public OperatorSpec, public RowWise {
 public:
  WhereSpec(std::string name, ExpressionPtr condition) : name_(std::move(name)), condition_(std::move(condition)) {}
  [[nodiscard]] std::unique_ptr<Operator> make() const override { return std::make_unique<Where>(condition_); }
  [[nodiscard]] std::string describe() const override { return fmt::format("{}({})", name_, condition_->text()); }
  [[nodiscard]] ExpressionPtr condition() const override { return condition_; }
  [[nodiscard]] std::vector<ExpressionPtr> expressions() const override { return {condition_}; }
  [[nodiscard]] OperatorSpecPtr passing(std::string_view /*column*/) const override { return nullptr; }
  void collect_fields(FieldUse& use) const override { condition_->collect_fields(use); }
  [[nodiscard]] StateScope state_scope() const override { return StateScope::nothing(); }

 private:
  std::string name_;
  ExpressionPtr condition_;
};

OperatorSpecPtr bind(const BoundCall& call, Diagnostics&) {
  return std::make_shared<WhereSpec>(call.name, call.arguments.front().expression);
}

OperatorDescriptor descriptor(std::string_view name, std::string_view summary, std::string_view details,
                              std::string_view example, std::string_view example_input, BeforeArrow before_arrow) {
  return {
      .name = name,
      .topic = OperatorTopic::choose_events,
      .parameters = {{.name = "condition",
                      .kind = ParameterKind::condition,
                      .summary = "The condition that an event must satisfy."}},
      .summary = summary,
      .details = details,
      .example = example,
      .example_input = example_input,
      .traits = {.before_arrow = before_arrow},
      .bind = &bind,
  };
}

constexpr std::string_view readings = R"(
    @0s Reading {unit: "P1", celsius: 85}
    @1m Reading {unit: "P1", celsius: 93}
)";

constexpr std::string_view without_value =
    "A condition that is null or has no value (a missing field, a comparison of different types) counts as false. Such "
    "events are counted, and "
    "each cause produces one warning.";

}  // namespace

OperatorDescriptor where_operator() {
  return descriptor("where", "Keeps the events for which a condition is true.", without_value,
                    "stream Hot = Reading .where(celsius > 90) .emit(unit: unit, celsius: celsius)", readings,
                    BeforeArrow::applies_to_first_step);
}

OperatorDescriptor filter_operator() {
  return descriptor("filter", "Keeps the events for which a condition is true; the same as `.where`.", without_value,
                    "stream Hot = Reading .filter(celsius > 90) .emit(unit: unit, celsius: celsius)", readings,
                    BeforeArrow::applies_to_first_step);
}

OperatorDescriptor having_operator() {
  return descriptor("having", "After `.aggregate`: keeps the results for which a condition is true.", without_value,
                    "stream Busy = Order .window(2) .aggregate(total: sum(amount)) .having(total > 100)"
                    " .emit(total: total)",
                    R"(
                        @0s Order {amount: 20}
                        @1m Order {amount: 50}
                        @2m Order {amount: 30}
                        @3m Order {amount: 90}
                    )",
                    BeforeArrow::applies_to_matches);
}

}  // namespace varpulis::ops
