// .to(connector, topic: t, ...): writes every event to a sink, through the epoch's ordered buffer, and passes it on. An event whose
// topic has no value is not sent, which is counted.
#include <numeric>

#include "catalog/sink.h"
#include "data/column_builder.h"
#include "data/text.h"
#include "ops/rows/evaluate.h"

namespace varpulis::ops {
namespace {

using namespace catalog;

struct SinkPlan {
  std::size_t sink = 0;
  ExpressionPtr topic;     // per event; null: fixed, or none
  std::string topic_name;  // the topic where a bare name is no field of the event
  std::string description;
};

class WriteToSink final : public Operator {
 public:
  explicit WriteToSink(std::shared_ptr<const SinkPlan> plan) : plan_(std::move(plan)) {}
  void process(const data::Rows& rows, OperatorContext& context, Emitter& out) override {
    const data::Rows sent = plan_->topic ? with_topic(rows, context) : rows;
    if (!sent.empty()) context.effects.write(plan_->sink, sent);
    out.emit(rows);
  }

 private:
  /// The rows that have one, with it beside their fields.
  [[nodiscard]] data::Rows with_topic(const data::Rows& rows, OperatorContext& context) const {
    const data::ColumnPtr found = evaluate(*plan_->topic, rows, context);
    const bool has_name = !plan_->topic_name.empty();
    if (!has_name) report_missing(*plan_->topic, *found, rows, context, Counter::not_sent, "topic of .to");
    data::ColumnBuilder topics;
    data::Bitmap has_topic(rows.size(), false);
    std::size_t nulls = 0;
    for (std::size_t i = 0; i < rows.size(); ++i) {
      if (found->is_null(i)) {
        if (nulls++ == 0)
          context.effects.warn_once(rows, i, "topic: null",
                                    "the topic of .to is null: such events are not sent. Hint: provide a default topic "
                                    "with `coalesce(..., \"name\")`");
        continue;
      }
      if (found->is_missing(i)) {
        if (!has_name) continue;
        context.effects.warn_once(rows, i, fmt::format("topic: {}", plan_->topic_name),
                                  fmt::format("`{0}` in .to is not a field of the event, so the topic is \"{0}\". "
                                              "Hint: put a literal topic in quotes",
                                              plan_->topic_name));
      }
      has_topic.set(i);
      topics.text(i, found->is_missing(i) ? plan_->topic_name : data::display(found->value(i)));
    }
    if (nulls > 0) context.effects.count(Counter::not_sent, nulls);
    data::Rows sent = data::compact(rows);
    sent.batch = with_column(*sent.batch, topics.finish(rows.size()));
    return sent.where(has_topic);
  }

  /// The column is in no shape, so that the output writer passes it over.
  [[nodiscard]] static data::BatchPtr with_column(const data::Batch& batch, data::ColumnPtr topics) {
    auto result = std::make_shared<data::Batch>(batch);
    std::vector<std::string> names = batch.schema->names();
    names.emplace_back(topic_column);
    result->schema = std::make_shared<data::Schema>(std::move(names));
    if (result->shapes.empty()) {
      result->shapes.emplace_back(batch.columns.size());
      std::iota(result->shapes.front().begin(), result->shapes.front().end(), 0U);
    }
    result->columns.push_back(std::move(topics));
    return result;
  }

  std::shared_ptr<const SinkPlan> plan_;
};

class ToSpec final : public OperatorSpec {
 public:
  explicit ToSpec(SinkPlan plan) : plan_(std::make_shared<const SinkPlan>(std::move(plan))) {}
  [[nodiscard]] std::unique_ptr<Operator> make() const override { return std::make_unique<WriteToSink>(plan_); }
  [[nodiscard]] std::string describe() const override { return plan_->description; }
  void collect_fields(FieldUse& use) const override { use.everything = true; }
  [[nodiscard]] StateScope state_scope() const override { return StateScope::nothing(); }

 private:
  std::shared_ptr<const SinkPlan> plan_;
};

OperatorSpecPtr bind(const BoundCall& call, Diagnostics&) {
  SinkPlan plan;
  std::vector<std::string> arguments;
  for (std::size_t i = 0; i < call.arguments.size(); ++i) {
    const BoundArgument& argument = call.arguments[i];
    arguments.push_back(i == 0 ? argument.bare_name : describe_argument(argument));
    if (i == 0) plan.sink = argument.sink;
    if (i > 0 && argument.name == "topic" && argument.expression && argument.expression->constant() == nullptr) {
      plan.topic = argument.expression;
      plan.topic_name = argument.bare_name;
    }
  }
  plan.description = fmt::format("to({})", fmt::join(arguments, ", "));
  return std::make_shared<ToSpec>(std::move(plan));
}

}  // namespace

OperatorDescriptor to_operator() {
  return {
      .name = "to",
      .topic = OperatorTopic::results,
      .parameters = {{.name = "connector",
                      .kind = ParameterKind::connector,
                      .summary = "A declared connector; parameters for it may follow."}},
      .summary = "Sends every event to a connector and passes it on.",
      .details =
          "Parameters override those of the connector's declaration. `topic` may be computed from the event. A bare "
          "name that is not a "
          "field is used as a literal topic. An event whose topic has no value is counted and not sent.",
      .example =
          "connector Out = console()\n"
          "stream Hot = Reading .where(celsius > 90) .to(Out)",
      .example_input = R"(
          @0s Reading {unit: "P1", celsius: 85}
          @1s Reading {unit: "P1", celsius: 93}
      )",
      .traits = {.outputs_final = true},
      .bind = &bind,
  };
}

}  // namespace varpulis::ops
