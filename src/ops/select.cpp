// .select(a: e, b): replaces every event by one with just these fields. Type, time and identity stay. Stateless.
#include "catalog/carried_key.h"
#include "catalog/key_use.h"
#include "catalog/missing_history.h"
#include "ops/rows/derived_rows.h"
#include "ops/rows/original_events.h"
#include "ops/rows/projection.h"
#include "ops/rows/row_wise.h"

namespace varpulis::ops {
namespace {

using namespace catalog;

constexpr std::string_view clock_row_fields = "tick: true";

struct SelectPlan {
  std::shared_ptr<const Projection> projection;
  bool keeps_originals = false;
  ExpressionPtr key = nullptr;  // null: it carries none
  std::string passed = {};      // a hidden column; empty: none
};

class Select final : public Operator {
 public:
  explicit Select(SelectPlan plan) : plan_(std::move(plan)) {}
  void process(const data::Rows& rows, OperatorContext& context, Emitter& out) override {
    data::BatchPtr batch = plan_.projection->apply(rows, context);
    if (plan_.keeps_originals) batch = with_original_events(*batch, rows);
    if (plan_.key) batch = with_key_column(*batch, key_values(*plan_.key, rows, context.evaluation));
    const std::size_t passed = plan_.passed.empty() ? data::Schema::npos : rows.batch->schema->find(plan_.passed);
    if (passed != data::Schema::npos)
      batch = with_hidden_column(*batch, plan_.passed, data::gather(rows.batch->columns[passed], rows.selection));
    out.emit(with_events(rows, std::move(batch)));
  }

 private:
  SelectPlan plan_;
};

class SelectSpec final : public OperatorSpec,
                         public CarriesKey,
                         public catalog::UsesHistory,
                         public RowWise,
                         public catalog::UsesKeys {
 public:
  explicit SelectSpec(SelectPlan plan) : plan_(std::move(plan)) {}
  [[nodiscard]] std::unique_ptr<Operator> make() const override { return std::make_unique<Select>(plan_); }
  [[nodiscard]] OperatorSpecPtr carrying(const ExpressionPtr& key) const override {
    auto changed = std::make_shared<SelectSpec>(plan_);
    changed->plan_.key = key;
    return changed;
  }
  [[nodiscard]] OperatorSpecPtr passing(std::string_view column) const override {
    auto changed = std::make_shared<SelectSpec>(plan_);
    changed->plan_.passed = column;
    return changed;
  }
  [[nodiscard]] std::vector<ExpressionPtr> expressions() const override { return plan_.projection->expressions(); }
  [[nodiscard]] std::string describe() const override {
    return fmt::format("select({})", plan_.projection->describe());
  }
  void collect_fields(FieldUse& use) const override {
    plan_.projection->collect_fields(use);
    if (plan_.key) plan_.key->collect_fields(use);
    if (!plan_.keeps_originals) return;
    use.everything = true;
    use.fields.emplace(original_events_column);
  }
  /// Copying every event of the input into the clock rows of a correlation would be wasted.
  [[nodiscard]] OperatorSpecPtr with_projection(const FieldUse& of_output) const override {
    if (!of_output.fields.contains(original_events_column) || plan_.projection->describe() == clock_row_fields)
      return nullptr;
    auto changed = std::make_shared<SelectSpec>(plan_);
    changed->plan_.keeps_originals = true;
    return changed;
  }
  [[nodiscard]] OperatorFlags flags() const override { return {.passes_event = false}; }
  [[nodiscard]] catalog::KeyUse key_use() const override { return {.fields = plan_.projection->definitions()}; }
  [[nodiscard]] StateScope state_scope() const override { return StateScope::nothing(); }
  [[nodiscard]] std::optional<CarriedField> carried(std::string_view field) const override {
    return is_of_hidden_key(field) ? carried_key(plan_.key, field) : plan_.projection->carried(field);
  }
  [[nodiscard]] catalog::HistoryUse history_use() const override { return plan_.projection->history_use(); }

 private:
  SelectPlan plan_;
};

OperatorSpecPtr bind(const BoundCall& call, Diagnostics& diagnostics) {
  return std::make_shared<SelectSpec>(SelectPlan{
      .projection = std::make_shared<Projection>(".select", output_fields(call.arguments, call.name, diagnostics))});
}

}  // namespace

OperatorDescriptor select_operator() {
  return {
      .name = "select",
      .topic = OperatorTopic::change_events,
      .summary = "Replaces the event's fields with the listed fields.",
      .details =
          "A bare name copies that field. Fields without a value are omitted and counted. The event type and timestamp "
          "are preserved.",
      .example = "stream Short = Reading .select(unit, over: celsius - 90) .emit()",
      .example_input = R"(@0s Reading {unit: "P1", celsius: 93, load: 0.7})",
      .traits = {.open_arguments = true, .before_arrow = BeforeArrow::applies_to_first_step},
      .bind = &bind,
  };
}

}  // namespace varpulis::ops
