// .alert(webhook: url, to: connector, message: template, severity: e): says a line for every event, sends it on if it is told where to, and passes the event on.
// Nothing here waits for an alert: what is sent is a row of type `alert`, and the driver that takes the engine's
// effects sees to the rest.
#include "catalog/alert.h"
#include "data/column_builder.h"
#include "data/text.h"
#include "ops/rows/derived_rows.h"
#include "ops/rows/evaluate.h"
#include "ops/rows/field_text.h"

namespace varpulis::ops {
namespace {

using namespace catalog;

struct AlertSink {
  std::size_t index = 0;
  bool gets_severity = true;
};

struct AlertPlan {
  std::optional<FieldTemplate> message;  // at most one of the messages; without any, or where the computed one has no value, all fields are shown
  ExpressionPtr computed;
  ExpressionPtr severity;          // null: the row's field decides
  std::vector<AlertSink> sinks;    // that alerts are sent to
  std::string receiver;            // what the line says of them: the webhook's address, or the connector's name
  std::string stream;
  std::string description;
};

class Alert final : public Operator {
 public:
  explicit Alert(std::shared_ptr<const AlertPlan> plan) : plan_(std::move(plan)) {}
  void process(const data::Rows& rows, OperatorContext& context, Emitter& out) override {
    data::ColumnPtr messages;
    if (plan_->computed) {
      messages = evaluate(*plan_->computed, rows, context);
      report_missing(*plan_->computed, *messages, rows, context, Counter::field_without_value, "message of .alert");
    }
    const data::Rows rated = plan_->severity ? with_argument(rows, context) : rows;
    data::ColumnBuilder sent;
    for (std::size_t i = 0; i < rows.size(); ++i) {
      std::string message;
      const bool has_message = plan_->message || (messages && !messages->is_missing(i));
      if (plan_->message) message = plan_->message->fill(rows, i);
      else if (has_message) message = data::display(messages->value(i));
      else append_fields(message, rows, i);
      if (!plan_->sinks.empty()) {
        std::string readable;
        if (!has_message) append_readable_fields(readable, rows, i);
        sent.text(i, has_message ? message : readable);
      }
      context.effects.alert(rated, i, std::move(message), plan_->receiver);
    }
    if (!plan_->sinks.empty() && !rows.empty()) send(rated, sent.finish(rows.size()), context);
    out.emit(rows);
  }

 private:
  /// The same rows, with only the two columns that AlertSeverity::of() reads.
  [[nodiscard]] data::Rows with_argument(const data::Rows& rows, OperatorContext& context) const {
    static const auto schema = std::make_shared<const data::Schema>(
        std::vector{std::string(severity_argument_column), std::string(severity_field)});
    data::ColumnPtr arguments = evaluate(*plan_->severity, rows, context);
    report_missing(*plan_->severity, *arguments, rows, context, Counter::field_without_value, "severity of .alert");
    data::ColumnBuilder fields;
    if (const data::Column* const column = rows.batch->find(severity_field)) {
      for (std::size_t i = 0; i < rows.size(); ++i) fields.value(i, column->value(rows.row(i)));
    }
    return with_columns(rows, schema, {std::move(arguments), fields.finish(rows.size())});
  }

  void send(const data::Rows& rows, const data::ColumnPtr& texts, OperatorContext& context) const {
    static const auto without_severity =
        std::make_shared<const data::Schema>(std::vector<std::string>{"text", "stream"});
    static const auto type = std::make_shared<const std::string>("alert");
    const data::ColumnPtr streams = data::repeat(data::Value::text(plan_->stream), rows.size());
    data::ColumnBuilder builder;
    for (std::size_t i = 0; i < rows.size(); ++i) builder.text(i, AlertSeverity::of(rows, i).text());
    const data::ColumnPtr severities = builder.finish(rows.size());
    for (const AlertSink& sink : plan_->sinks) {
      data::Rows alerts = sink.gets_severity ? with_columns(rows, sent_alert_schema(), {texts, streams, severities})
                                             : with_columns(rows, without_severity, {texts, streams});
      context.effects.write(sink.index, with_type(std::move(alerts), type));
    }
  }

  [[nodiscard]] static data::Rows with_columns(const data::Rows& rows, data::SchemaPtr schema,
                                               std::vector<data::ColumnPtr> columns) {
    auto batch = std::make_shared<data::Batch>();
    batch->schema = std::move(schema);
    batch->rows = static_cast<std::uint32_t>(rows.size());
    batch->columns = std::move(columns);
    return with_events(rows, std::move(batch));
  }

  std::shared_ptr<const AlertPlan> plan_;
};

class AlertSpec final : public OperatorSpec {
 public:
  explicit AlertSpec(AlertPlan plan) : plan_(std::make_shared<const AlertPlan>(std::move(plan))) {}
  [[nodiscard]] std::unique_ptr<Operator> make() const override { return std::make_unique<Alert>(plan_); }
  [[nodiscard]] std::string describe() const override { return plan_->description; }
  void collect_fields(FieldUse& use) const override {
    plan_->message ? plan_->message->collect_fields(use) : static_cast<void>(use.everything = true);  // a message may lack its value
    if (plan_->severity) plan_->severity->collect_fields(use);
    use.fields.emplace(severity_field);
  }
  [[nodiscard]] StateScope state_scope() const override { return StateScope::nothing(); }

 private:
  std::shared_ptr<const AlertPlan> plan_;
};

OperatorSpecPtr bind(const BoundCall& call, Diagnostics& diagnostics) {
  AlertPlan plan{.message = {},
                 .computed = {},
                 .severity = {},
                 .sinks = {},
                 .receiver = {},
                 .stream = call.stream,
                 .description = {}};
  std::vector<std::string> arguments;
  for (const BoundArgument& argument : call.arguments) arguments.push_back(argument.name == "to" ? fmt::format("to: {}", argument.bare_name) : describe_argument(argument));
  plan.description = fmt::format("alert({})", fmt::join(arguments, ", "));
  if (const BoundArgument* const severity = call.find("severity")) plan.severity = severity->expression;
  if (const BoundArgument* const to = call.find("to")) {
    // An existing table may have no column for the severity, so it gets one only on request.
    const bool has_fixed_columns = to->constant.is_true();
    plan.sinks.push_back({.index = to->sink, .gets_severity = !has_fixed_columns || plan.severity != nullptr});
    plan.receiver = to->bare_name;
  }
  if (const BoundArgument* const webhook = call.find("webhook")) {
    plan.receiver = webhook->constant.as_text();
    if (!webhook->bare_name.empty()) {
      plan.sinks.push_back({.index = webhook->sink});
    } else {
      diagnostics.warning("W121", webhook->at, "`webhook` is not an HTTP or HTTPS URL, so the alert is only printed")
          .help = "specify the full URL: \"https://...\"";
    }
  }
  if (const BoundArgument* const message = call.find("message"); message != nullptr && message->constant.is_missing()) plan.computed = message->expression;
  else if (message != nullptr) plan.message.emplace(message->constant.as_text());
  return std::make_shared<AlertSpec>(std::move(plan));
}

}  // namespace

OperatorDescriptor alert_operator() {
  return {
      .name = "alert",
      .topic = OperatorTopic::results,
      .parameters = {{.name = "webhook",
                      .kind = ParameterKind::text,
                      .required = false,
                      .named = true,
                      .summary = "The URL that receives the alert as a POST request."},
                     {.name = "to",
                      .kind = ParameterKind::connector,
                      .required = false,
                      .named = true,
                      .summary = "A declared connector that receives the alert, such as email, slack or syslog. "
                                 "Connector parameters may follow."},
                     {.name = "message",
                      .kind = ParameterKind::text,
                      .required = false,
                      .named = true,
                      .summary = "The message: a string with field placeholders such as `{name}` and `{a.f}`, or "
                                 "f\"...\" with any expressions. "
                                 "Default: all fields."},
                     {.name = "severity",
                      .kind = ParameterKind::expression,
                      .required = false,
                      .named = true,
                      .summary = "The severity: \"critical\", \"high\", \"medium\", \"low\" or \"info\", or an "
                                 "expression. Default: the field `severity` of the row, "
                                 "whether `.emit` comes before or after `.alert`, else \"medium\"."}},
      .summary = "Raises an alert for every event and passes the event on.",
      .details =
          "A placeholder that does not name a field is left unchanged. `run` prints the line `ALERT [<stream>] "
          "<message>` and sends the alert: a "
          "webhook receives `{\"event_type\": \"alert\", \"timestamp\": ..., \"text\": <message>, \"stream\": "
          "<stream>, \"severity\": "
          "<severity>}`. Delivery is asynchronous, and failed deliveries are retried. `simulate` sends nothing.",
      .example = "stream Hot = Reading .where(celsius > 90) .alert(message: \"{unit} is at {celsius} °C\")",
      .example_input = R"(
          @0s Reading {unit: "P1", celsius: 85}
          @1m Reading {unit: "P1", celsius: 93}
      )",
      .bind = &bind,
  };
}

}  // namespace varpulis::ops
