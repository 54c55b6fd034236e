// .map(e): replaces every event by the map that e gives. Stateless.
#include "catalog/carried_key.h"
#include "ops/rows/derived_rows.h"
#include "ops/rows/evaluate.h"
#include "ops/rows/row_builder.h"

namespace varpulis::ops {
namespace {

using namespace catalog;

class MapEvents final : public Operator {
 public:
  MapEvents(ExpressionPtr expression, ExpressionPtr key) : expression_(std::move(expression)), key_(std::move(key)) {}
  void process(const data::Rows& rows, OperatorContext& context, Emitter& out) override {
    const data::ColumnPtr column = evaluate(*expression_, rows, context);
    report_missing(*expression_, *column, rows, context, Counter::dropped_by_map, ".map");
    RowBuilder builder;
    data::Bitmap keep(rows.size(), false);
    for (std::size_t i = 0; i < rows.size(); ++i) {
      const data::Value value = column->value(i);
      if (value.kind() == data::Kind::map) {
        keep.set(i);
        builder.add(value.as_map());
      } else if (!value.is_missing()) {
        const std::string_view kind = data::name(value.kind());
        context.effects.count(Counter::dropped_by_map);
        context.effects.count(Counter::type_error);
        context.effects.failed(rows, i);
        context.effects.warn_once(rows, i, fmt::format("map: {}", kind),
                                  fmt::format("`{}` in .map must be a map, found {}; such events are dropped. Hint: "
                                              "use `.select(name: ...)` to compute a single field",
                                              expression_->text(), kind));
      }
    }
    if (builder.rows() == 0) return;
    const data::Rows kept = rows.where(keep);
    data::BatchPtr batch = builder.finish();
    if (key_) batch = with_key_column(*batch, key_values(*key_, kept, context.evaluation));
    out.emit(with_events(kept, std::move(batch)));
  }

 private:
  ExpressionPtr expression_, key_;
};

class MapSpec final : public OperatorSpec, public CarriesKey {
 public:
  explicit MapSpec(ExpressionPtr expression, ExpressionPtr key = nullptr)
      : expression_(std::move(expression)), key_(std::move(key)) {}
  [[nodiscard]] std::unique_ptr<Operator> make() const override {
    return std::make_unique<MapEvents>(expression_, key_);
  }
  [[nodiscard]] OperatorSpecPtr carrying(const ExpressionPtr& key) const override {
    return std::make_shared<MapSpec>(expression_, key);
  }
  [[nodiscard]] std::optional<CarriedField> carried(std::string_view field) const override {
    return is_of_hidden_key(field) ? carried_key(key_, field) : std::nullopt;
  }
  [[nodiscard]] std::string describe() const override { return fmt::format("map({})", expression_->text()); }
  void collect_fields(FieldUse& use) const override {
    expression_->collect_fields(use);
    if (key_) key_->collect_fields(use);
  }
  [[nodiscard]] OperatorFlags flags() const override { return {.passes_event = false}; }
  [[nodiscard]] StateScope state_scope() const override { return StateScope::nothing(); }

 private:
  ExpressionPtr expression_;
  ExpressionPtr key_;  // null: it carries none
};

OperatorSpecPtr bind(const BoundCall& call, Diagnostics&) { return std::make_shared<MapSpec>(call.arguments.front().expression); }

}  // namespace

OperatorDescriptor map_operator() {
  return {
      .name = "map",
      .topic = OperatorTopic::change_events,
      .parameters = {{.name = "fields",
                      .kind = ParameterKind::expression,
                      .summary = "A map: the fields of the new event."}},
      .summary = "Replaces the event's fields with the entries of a map.",
      .details =
          "The event type and timestamp are preserved. If the expression is not a map, the event is dropped and "
          "counted.",
      .example = "stream Short = Reading .map({unit: unit, over: celsius - 90}) .emit()",
      .example_input = R"(@0s Reading {unit: "P1", celsius: 93, load: 0.7})",
      .bind = &bind,
  };
}

}  // namespace varpulis::ops
