// .select(a: e, b): replaces every event by one with just these fields. Type, time and identity stay. Stateless.
#include "catalog/carried_key.h"
#include "catalog/missing_history.h"
#include "ops/rows/derived_rows.h"
#include "ops/rows/original_events.h"
#include "ops/rows/projection.h"

namespace varpulis::ops {
namespace {

using namespace catalog;

constexpr std::string_view clock_row_fields = "tick: true";

class Select final : public Operator {
 public:
  Select(std::shared_ptr<const Projection> projection, bool keeps_originals, ExpressionPtr key)
      : projection_(std::move(projection)), keeps_originals_(keeps_originals), key_(std::move(key)) {}
  void process(const data::Rows& rows, OperatorContext& context, Emitter& out) override {
    data::BatchPtr batch = projection_->apply(rows, context);
    if (keeps_originals_) batch = with_original_events(*batch, rows);
    if (key_) batch = with_key_column(*batch, key_values(*key_, rows, context.evaluation));
    out.emit(with_events(rows, std::move(batch)));
  }

 private:
  std::shared_ptr<const Projection> projection_;
  bool keeps_originals_;
  ExpressionPtr key_;
};

class SelectSpec final : public OperatorSpec, public CarriesKey, public catalog::UsesHistory {
 public:
  SelectSpec(std::shared_ptr<const Projection> projection, bool keeps_originals, ExpressionPtr key = nullptr)
      : projection_(std::move(projection)), keeps_originals_(keeps_originals), key_(std::move(key)) {}
  [[nodiscard]] std::unique_ptr<Operator> make() const override {
    return std::make_unique<Select>(projection_, keeps_originals_, key_);
  }
  [[nodiscard]] OperatorSpecPtr carrying(const ExpressionPtr& key) const override {
    return std::make_shared<SelectSpec>(projection_, keeps_originals_, key);
  }
  [[nodiscard]] std::string describe() const override { return fmt::format("select({})", projection_->describe()); }
  void collect_fields(FieldUse& use) const override {
    projection_->collect_fields(use);
    if (key_) key_->collect_fields(use);
    if (!keeps_originals_) return;
    use.everything = true;
    use.fields.emplace(original_events_column);
  }
  /// Copying every event of the input into the clock rows of a correlation would be wasted.
  [[nodiscard]] OperatorSpecPtr with_projection(const FieldUse& of_output) const override {
    if (!of_output.fields.contains(original_events_column) || projection_->describe() == clock_row_fields)
      return nullptr;
    return std::make_shared<SelectSpec>(projection_, true, key_);
  }
  [[nodiscard]] OperatorFlags flags() const override { return {.passes_event = false}; }
  [[nodiscard]] StateScope state_scope() const override { return StateScope::nothing(); }
  [[nodiscard]] std::optional<CarriedField> carried(std::string_view field) const override {
    return is_of_hidden_key(field) ? carried_key(key_, field) : projection_->carried(field);
  }
  [[nodiscard]] catalog::HistoryUse history_use() const override { return projection_->history_use(); }

 private:
  std::shared_ptr<const Projection> projection_;
  bool keeps_originals_;
  ExpressionPtr key_;  // null: it carries none
};

OperatorSpecPtr bind(const BoundCall& call, Diagnostics& diagnostics) {
  return std::make_shared<SelectSpec>(
      std::make_shared<Projection>(".select", output_fields(call.arguments, call.name, diagnostics)), false);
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
