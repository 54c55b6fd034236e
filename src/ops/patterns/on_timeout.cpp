// .on_timeout(a: e, ...): what a run that runs out of time after its first step sends, past the operators behind the pattern.
#include "ops/rows/derived_rows.h"
#include "ops/rows/projection.h"

namespace varpulis::ops {
namespace {

using namespace catalog;

/// Sends the rows with the listed fields, or without a projection with all, and the mark.
class Timeouts final : public Operator {
 public:
  explicit Timeouts(std::shared_ptr<const Projection> projection) : projection_(std::move(projection)) {}
  void process(const data::Rows& rows, OperatorContext& context, Emitter&) override {
    auto batch = std::make_shared<data::Batch>(*(projection_ ? projection_->apply(rows, context) : data::compact(rows).batch));
    std::vector<std::string> names = batch->schema->names();
    const auto mark = static_cast<std::uint32_t>(names.size());
    names.emplace_back("_timeout");
    batch->schema = std::make_shared<const data::Schema>(std::move(names));
    batch->columns.push_back(data::repeat(data::Value::boolean(true), rows.size()));
    for (data::Shape& shape : batch->shapes) shape.push_back(mark);
    const data::Rows events = with_events(rows, std::move(batch));
    context.effects.output(events);
    context.effects.emit_past_remaining_operators(events);
  }

 private:
  std::shared_ptr<const Projection> projection_;
};

class TimeoutsSpec final : public OperatorSpec {
 public:
  explicit TimeoutsSpec(std::vector<OutputField> fields) {
    if (!fields.empty()) projection_ = std::make_shared<Projection>(".on_timeout", std::move(fields));
  }
  [[nodiscard]] std::unique_ptr<Operator> make() const override { return std::make_unique<Timeouts>(projection_); }
  [[nodiscard]] std::string describe() const override { return fmt::format("on_timeout({})", projection_ ? projection_->describe() : ""); }
  void collect_fields(FieldUse& use) const override {
    projection_ ? projection_->collect_fields(use) : static_cast<void>(use.everything = true);
  }
  [[nodiscard]] OperatorFlags flags() const override { return {.passes_event = false}; }

 private:
  std::shared_ptr<const Projection> projection_;
};

OperatorSpecPtr bind(const BoundCall& call, Diagnostics& diagnostics) {
  if (!call.pattern) return nullptr;  // reported where the stream is checked
  if (!call.pattern->within) {
    diagnostics.error("E154", call.at, "`.on_timeout` requires a pattern timeout, but this pattern has none").help =
        "add `.within(...)`";
    return nullptr;
  }
  call.pattern->on_timeout = std::make_shared<TimeoutsSpec>(output_fields(call.arguments, "on_timeout", diagnostics));
  return nullptr;
}

}  // namespace

OperatorDescriptor on_timeout_operator() {
  return {
      .name = "on_timeout",
      .topic = OperatorTopic::patterns,
      .summary = "Emits an event for every partial match that times out.",
      .details =
          "Applies to a match that has started but is incomplete when `.within` expires. Fields are specified as in "
          "`.emit` (default: "
          "all), and `_timeout: true` is added. The event's type is the stream's name, and its timestamp is the "
          "deadline. The event "
          "bypasses the operators after the pattern and goes to the output and to the stream's consumers.",
      .example =
          "stream Paid = Order as o -> Payment where order == o.id as p .within(1h)"
          " .on_timeout(order: o.id) .emit(order: o.id, sum: p.sum)",
      .example_input = R"(
          @0s  Order {id: 7}
          @5m  Order {id: 8}
          @30m Payment {order: 7, sum: 40}
          @90m Payment {order: 8, sum: 15}
      )",
      .traits = {.open_arguments = true, .setting = true, .needs_pattern = true},
      .bind = &bind,
  };
}

}  // namespace varpulis::ops
