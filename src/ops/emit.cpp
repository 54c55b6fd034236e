// .emit(a: e, ...), .emit as T (...): makes a new event of every row, which leaves the engine here and is what later operators and
// consumers see. Stateless.
//
// Lookup mode: when all arguments are bare names or texts, a name that is neither field nor global comes out as its own text
// (`timestamp`: as the event's time), because programs rely on it. Otherwise such fields are left out, and so are names that are sure to be fields:
// those come in BoundArgument::names.
#include "catalog/carried_key.h"
#include "catalog/key_use.h"
#include "catalog/missing_history.h"
#include "ops/rows/derived_rows.h"
#include "ops/rows/projection.h"

namespace varpulis::ops {
namespace {

using namespace catalog;
using TypeName = std::shared_ptr<const std::string>;

class Emit final : public Operator {
 public:
  /// No projection: all fields pass.
  Emit(std::shared_ptr<const Projection> projection, TypeName type, bool copies_always, ExpressionPtr key)
      : projection_(std::move(projection)),
        type_(std::move(type)),
        copies_always_(copies_always || key),
        key_(std::move(key)) {}
  void process(const data::Rows& rows, OperatorContext& context, Emitter& out) override {
    data::Rows events = with_type(projection_ ? projected(rows, context) : rows, type_);
    context.effects.output(events);
    if (key_) events.batch = with_key_column(*events.batch, key_values(*key_, rows, context.evaluation));
    out.emit(std::move(events));
  }

 private:
  /// Where most rows pass and only go out, their fields are not copied: the output writer looks them up.
  [[nodiscard]] data::Rows projected(const data::Rows& rows, OperatorContext& context) const {
    if (!copies_always_ && !context.is_read && rows.size() * 2 > rows.batch->rows) {
      if (data::BatchPtr events = projection_->renamed(*rows.batch)) {
        data::Rows result = rows;
        result.batch = std::move(events);
        return result;
      }
    }
    return with_events(rows, projection_->apply(rows, context));
  }

  std::shared_ptr<const Projection> projection_;
  TypeName type_;
  bool copies_always_;
  ExpressionPtr key_;
};

class EmitSpec final : public OperatorSpec, public CarriesKey, public catalog::UsesHistory, public catalog::UsesKeys {
 public:
  EmitSpec(std::vector<OutputField> fields, const BoundCall& call)
      : as_type_(call.as_type), type_(std::make_shared<const std::string>(call.as_type.empty() ? call.stream : call.as_type)) {
    if (!fields.empty()) projection_ = std::make_shared<Projection>(".emit", std::move(fields));
  }
  EmitSpec(const EmitSpec& other, bool copies_always, ExpressionPtr key)
      : as_type_(other.as_type_),
        type_(other.type_),
        projection_(other.projection_),
        copies_always_(copies_always),
        key_(std::move(key)) {}
  [[nodiscard]] std::unique_ptr<Operator> make() const override {
    return std::make_unique<Emit>(projection_, type_, copies_always_, key_);
  }
  [[nodiscard]] OperatorSpecPtr without_fast_paths() const override {
    return std::make_shared<EmitSpec>(*this, true, key_);
  }
  [[nodiscard]] OperatorSpecPtr carrying(const ExpressionPtr& key) const override {
    return std::make_shared<EmitSpec>(*this, copies_always_, key);
  }
  [[nodiscard]] std::string describe() const override {
    return fmt::format("emit{}({})", as_type_.empty() ? "" : " as " + as_type_, projection_ ? projection_->describe() : "");
  }
  void collect_fields(FieldUse& use) const override {
    if (key_) key_->collect_fields(use);
    projection_ ? projection_->collect_fields(use) : static_cast<void>(use.everything = true);
  }
  [[nodiscard]] OperatorFlags flags() const override { return {.passes_event = projection_ == nullptr}; }
  [[nodiscard]] std::optional<EmittedEvents> emitted() const override {
    return projection_ && !key_ ? projection_->emitted(*type_) : std::nullopt;
  }
  [[nodiscard]] catalog::KeyUse key_use() const override {
    return {.fields = projection_ ? projection_->definitions() : catalog::KeyUse::Fields()};
  }
  [[nodiscard]] StateScope state_scope() const override { return StateScope::nothing(); }
  [[nodiscard]] std::optional<CarriedField> carried(std::string_view field) const override {
    if (projection_ && is_of_hidden_key(field)) return carried_key(key_, field);
    return projection_ ? projection_->carried(field) : OperatorSpec::carried(field);
  }
  [[nodiscard]] catalog::HistoryUse history_use() const override {
    return projection_ ? projection_->history_use() : catalog::HistoryUse();
  }

 private:
  std::string as_type_;
  TypeName type_;
  std::shared_ptr<const Projection> projection_;
  bool copies_always_ = false;
  ExpressionPtr key_;  // null: it carries none
};

OperatorSpecPtr bind(const BoundCall& call, Diagnostics& diagnostics) {
  std::vector<BoundArgument> arguments = call.arguments;
  std::erase_if(arguments, [](const BoundArgument& argument) { return argument.name == "context"; });  // not a field
  std::vector<OutputField> fields = output_fields(arguments, call.name, diagnostics);
  const bool lookup = std::ranges::all_of(
      arguments, [](const BoundArgument& argument) { return argument.is_text_literal || !argument.bare_name.empty() || !argument.names.empty(); });
  if (lookup && fields.size() == arguments.size()) {
    for (std::size_t i = 0; i < arguments.size(); ++i) {
      const std::string& bare_name = arguments[i].bare_name;
      if (bare_name.empty()) continue;
      fields[i].fallback = bare_name == "timestamp" ? Fallback::event_time : Fallback::own_text;
      fields[i].text = bare_name;
    }
  }
  return std::make_shared<EmitSpec>(std::move(fields), call);
}

}  // namespace

OperatorDescriptor emit_operator() {
  return {
      .name = "emit",
      .topic = OperatorTopic::results,
      .summary = "Outputs an event with the listed fields and passes it on.",
      .details =
          "The event's type is the stream's name, or T with `.emit as T (...)`. Its timestamp is that of the input "
          "event. Without "
          "arguments, all fields are emitted. If all arguments are bare names or strings, a name that is not a field, "
          "variable or constant "
          "is emitted as a string, with a warning, unless the program uses it as a field elsewhere or emits it under "
          "its own name (`user: "
          "user`). Fields without a value are omitted and counted.",
      .example = "stream Hot = Reading .where(celsius > 90) .emit(unit: unit, over: celsius - 90)",
      .example_input = R"(
          @0s Reading {unit: "P1", celsius: 85}
          @1m Reading {unit: "P1", celsius: 93}
      )",
      .traits = {.open_arguments = true, .allows_as_type = true, .emits = true},
      .bind = &bind,
  };
}

}  // namespace varpulis::ops
