// .alert(webhook: url, to: connector, message: template, severity: e): says a line for every event, sends it on if it is told where to, and passes the event on.
// Nothing here waits for an alert: what is sent is a row of type `alert`, and the driver that takes the engine's
// effects sees to the rest.
#include "catalog/alert.h"
#include "catalog/alert_envelope.h"
#include "catalog/missing_history.h"
#include "data/column_builder.h"
#include "data/result_marks.h"
#include "data/text.h"
#include "ops/rows/alert_key.h"
#include "ops/rows/derived_rows.h"
#include "ops/rows/evaluate.h"
#include "ops/rows/field_text.h"

namespace varpulis::ops {
namespace {

using namespace catalog;

struct AlertSink {
  enum class Columns : std::uint8_t { plain, rated, grouped, alertmanager };
  std::size_t index = 0;
  Columns columns = Columns::rated;
};

struct AlertPlan {
  std::optional<FieldTemplate> message;  // at most one of the messages; without any, or where the computed one has no value, all fields are shown
  ExpressionPtr computed;
  ExpressionPtr severity;          // null: the row's field decides
  std::vector<AlertSink> sinks;    // that alerts are sent to
  std::string receiver;            // what the line says of them: the webhook's address, or the connector's name
  std::string stream;
  std::string description;
  AlertLifecycle lifecycle = {};  // without the key; it has a name if the group of the alerts must be known here
  ExpressionPtr key = nullptr, labels = nullptr, annotations = nullptr;
  std::optional<AlertPartition> partition = {};  // if there is no `key`
};

class Alert final : public Operator {
 public:
  explicit Alert(std::shared_ptr<const AlertPlan> plan) : plan_(std::move(plan)) {}
  void process(const data::Rows& rows, OperatorContext& context, Emitter& out) override {
    if (context.history == nullptr) raise(rows, context);
    else if (const data::Rows certain = without_doubtful(rows, context); !certain.empty()) raise(certain, context);
    out.emit(rows);
  }

 private:
  [[nodiscard]] static data::Rows without_doubtful(const data::Rows& rows, OperatorContext& context) {
    data::Bitmap certain(rows.size(), true);
    for (std::size_t i = 0; i < rows.size(); ++i) {
      if ((rows.flags(i) & data::lacks_history) == 0) continue;
      certain.reset(i);
      context.effects.count(Counter::alert_withheld);
      context.effects.warn_once(rows, i, "withheld",
                                "an alert was withheld, because it depends on events from before the rule was added or "
                                "reset. Hint: no action is needed; alerts resume when the rule has seen a whole "
                                "period, and its results are marked `_partial` until then");
    }
    return rows.where(certain);
  }

  void raise(const data::Rows& rows, OperatorContext& context) const {
    data::ColumnPtr messages;
    if (plan_->computed) {
      messages = evaluate(*plan_->computed, rows, context);
      report_missing(*plan_->computed, *messages, rows, context, Counter::field_without_value, "message of .alert");
    }
    const data::Rows rated = plan_->severity ? with_argument(rows, context) : rows;
    // Warnings come first: the runtime expects the writes directly after the lines.
    const data::ColumnPtr keys = keys_of(rows, context);
    const data::ColumnPtr labels = maps_of(plan_->labels, "labels", rows, context);
    const data::ColumnPtr annotations = maps_of(plan_->annotations, "annotations", rows, context);
    AlertEnvelope envelope{.receiver = plan_->receiver, .lifecycle = plan_->lifecycle};
    data::ColumnBuilder sent;
    for (std::size_t i = 0; i < rows.size(); ++i) {
      std::string message;
      const bool has_message = plan_->message || (messages && !messages->is_missing(i));
      if (plan_->message) message = plan_->message->fill(rows, i);
      else if (has_message) message = data::display(messages->value(i));
      else if (plan_->lifecycle.resolves) append_readable_fields(message, rows, i);
      else append_fields(message, rows, i);
      if (!plan_->sinks.empty()) {
        std::string readable;
        if (!has_message) append_readable_fields(readable, rows, i);
        sent.text(i, has_message ? message : readable);
      }
      envelope.lifecycle.key.reset();
      if (keys && !keys->is_missing(i)) envelope.lifecycle.key = data::display(keys->value(i));
      context.effects.alert(rated, i, std::move(message), envelope.encoded());
    }
    if (!plan_->sinks.empty() && !rows.empty())
      send(rated, {.texts = sent.finish(rows.size()), .keys = keys, .labels = labels, .annotations = annotations},
           context);
  }

  struct Sent {
    data::ColumnPtr texts, keys, labels, annotations;
  };

  /// As display text. A named alert always has a key, which may be empty. Null: no alert has one.
  [[nodiscard]] data::ColumnPtr keys_of(const data::Rows& rows, OperatorContext& context) const {
    const bool is_named = !plan_->lifecycle.name.empty();
    if (!is_named && !plan_->partition) return nullptr;
    const data::ColumnPtr given = plan_->key ? evaluate(*plan_->key, rows, context) : nullptr;
    if (given) report_missing(*plan_->key, *given, rows, context, Counter::field_without_value, "key of .alert");
    data::ColumnBuilder keys;
    for (std::size_t i = 0; i < rows.size(); ++i) {
      std::optional<std::string> key = plan_->partition ? plan_->partition->key_of(rows, i) : std::nullopt;
      if (given && !given->is_missing(i)) key = data::display(given->value(i));
      if (key || is_named) keys.text(i, key.value_or(""));
      if (key || !is_named || !plan_->partition) continue;
      context.effects.count(Counter::field_without_value);
      context.effects.warn_once(rows, i, "key",
                                fmt::format("a row reaches .alert without its partition key `{}`, so the alert has an "
                                            "empty key. Hint: pass `key:` to .alert",
                                            plan_->partition->text()));
    }
    return keys.finish(rows.size());
  }

  [[nodiscard]] static data::ColumnPtr maps_of(const ExpressionPtr& expression, std::string_view parameter,
                                               const data::Rows& rows, OperatorContext& context) {
    if (!expression) return nullptr;
    data::ColumnPtr maps = evaluate(*expression, rows, context);
    for (std::size_t i = 0; i < rows.size(); ++i) {
      if (maps->value(i).kind() == data::Kind::map) continue;
      context.effects.count(Counter::field_without_value);
      context.effects.warn_once(
          rows, i, parameter,
          fmt::format("`{0}: {1}` of .alert is not a map, so it is ignored. Hint: write `{0}: {{site: site}}`",
                      parameter, expression->text()));
    }
    return maps;
  }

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

  void send(const data::Rows& rows, const Sent& sent, OperatorContext& context) const {
    static const auto without_severity =
        std::make_shared<const data::Schema>(std::vector<std::string>{"text", "stream"});
    static const auto type = std::make_shared<const std::string>("alert");
    const data::ColumnPtr streams = data::repeat(data::Value::text(plan_->stream), rows.size());
    data::ColumnBuilder builder;
    for (std::size_t i = 0; i < rows.size(); ++i) builder.text(i, AlertSeverity::of(rows, i).text());
    const data::ColumnPtr severities = builder.finish(rows.size());
    const auto same = [&](const data::Value& value) { return data::repeat(value, rows.size()); };
    const AlertLifecycle& lifecycle = plan_->lifecycle;
    for (const AlertSink& sink : plan_->sinks) {
      using Columns = AlertSink::Columns;
      data::SchemaPtr schema = sink.columns == Columns::plain ? without_severity : sent_alert_schema();
      std::vector<data::ColumnPtr> columns{sent.texts, streams};
      if (sink.columns >= Columns::grouped) {
        schema = grouped_alert_schema();
        columns.push_back(same(data::Value::text(lifecycle.name)));
        columns.push_back(sent.keys);
        columns.push_back(same(data::Value::boolean(lifecycle.resolves)));
      }
      if (sink.columns == Columns::alertmanager) {
        schema = alertmanager_alert_schema();
        columns.push_back(same(data::Value::duration(static_cast<std::uint64_t>(lifecycle.resolve_after))));
        for (const data::ColumnPtr& maps : {sent.labels, sent.annotations})
          columns.push_back(maps ? maps : same(data::Value::null()));
      }
      if (sink.columns != Columns::plain) columns.push_back(severities);
      context.effects.write(sink.index, with_type(with_columns(rows, std::move(schema), std::move(columns)), type));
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
    for (const ExpressionPtr& each : {plan_->key, plan_->labels, plan_->annotations}) {
      if (each) each->collect_fields(use);
    }
    if (plan_->partition) plan_->partition->collect_fields(use);
  }
  [[nodiscard]] OperatorSpecPtr partitioned(const PartitionKey& key) const override {
    if (plan_->key) return nullptr;
    AlertPlan plan = *plan_;
    plan.partition.emplace(*key.key, !plan.lifecycle.name.empty() && key.is_counted ? "_partition" : "");
    return std::make_shared<AlertSpec>(std::move(plan));
  }
  [[nodiscard]] StateScope state_scope() const override { return StateScope::nothing(); }

 private:
  std::shared_ptr<const AlertPlan> plan_;
};

bool goes_to_alertmanager(const BoundCall& call) {
  const BoundArgument* const to = call.find("to");
  return to != nullptr && !to->names.empty() && to->names.front() == alertmanager_type;
}

bool has_group_arguments(const BoundCall& call) {
  return call.find("name") != nullptr || call.find("key") != nullptr || call.find("resolve") != nullptr ||
         call.find("resolve_after") != nullptr;
}

/// False: an error was reported.
bool bind_alert_lifecycle(const BoundCall& call, AlertPlan& plan, Diagnostics& diagnostics) {
  const auto refuse = [&](const BoundArgument& argument, std::string message, std::string_view help) {
    diagnostics.error("E154", argument.at, std::move(message)).help = help;
    return false;
  };
  AlertLifecycle& lifecycle = plan.lifecycle;
  if (has_group_arguments(call) || goes_to_alertmanager(call))
    lifecycle.name = call.stream.substr(0, call.stream.find('#'));
  if (const BoundArgument* const given = call.find("name")) {
    if (given->constant.kind() != data::Kind::text || given->constant.as_text().empty())
      return refuse(*given, "`name` of `.alert` must be a constant, non-empty string",
                    "put the part that depends on the event in `key:`");
    lifecycle.name = given->constant.as_text();
  }
  if (const BoundArgument* const given = call.find("resolve")) lifecycle.resolves = given->constant.is_true();
  if (const BoundArgument* const given = call.find("resolve_after")) {
    constexpr auto second = static_cast<std::uint64_t>(ns_per_s);
    const std::uint64_t delay = given->constant.as_duration();
    if (lifecycle.resolves)
      return refuse(*given, "`resolve_after` cannot be combined with `resolve: true`",
                    "move `resolve_after` to the `.alert` that raises the alert");
    if (delay < second || delay > second * 86'400 * 365)
      return refuse(*given,
                    fmt::format("`resolve_after` must be from 1s to 365d, found {}", data::display(given->constant)),
                    "omit `resolve_after` to keep the alert open until it is resolved");
    lifecycle.resolve_after = static_cast<std::int64_t>(delay);
  }
  for (const BoundArgument& given : call.arguments) {
    if (given.name != "labels" && given.name != "annotations") continue;
    if (!goes_to_alertmanager(call) || lifecycle.resolves)
      return refuse(given, fmt::format("`{}` applies only to an alert that is raised in Alertmanager", given.name),
                    "use it with `to:` a connector of type alertmanager, and without `resolve: true`");
    (given.name == "labels" ? plan.labels : plan.annotations) = given.expression;
  }
  if (const BoundArgument* const given = call.find("key")) plan.key = given->expression;
  // Reading the key of a match disables the fastest matcher, so alerts without a name rely on the match record.
  else if (!lifecycle.name.empty() && call.pattern && call.pattern->partition)
    plan.partition.emplace(*call.pattern->partition, match_partition);
  return true;
}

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
  if (!bind_alert_lifecycle(call, plan, diagnostics)) return nullptr;
  using Columns = AlertSink::Columns;
  const Columns usual = has_group_arguments(call) ? Columns::grouped : Columns::rated;
  if (const BoundArgument* const to = call.find("to")) {
    // An existing table may have no column for the severity, so it gets one only on request.
    const bool has_fixed_columns = to->constant.is_true();
    const Columns fixed = plan.severity ? Columns::rated : Columns::plain;
    // Alertmanager learns of every resolution from the driver, with or without `to`.
    if (!goes_to_alertmanager(call))
      plan.sinks.push_back({.index = to->sink, .columns = has_fixed_columns ? fixed : usual});
    else if (!plan.lifecycle.resolves) plan.sinks.push_back({.index = to->sink, .columns = Columns::alertmanager});
    plan.receiver = to->bare_name;
  }
  if (const BoundArgument* const webhook = call.find("webhook")) {
    plan.receiver = webhook->constant.as_text();
    if (!webhook->bare_name.empty()) {
      plan.sinks.push_back({.index = webhook->sink, .columns = usual});
    } else {
      diagnostics.warning("W121", webhook->at, "`webhook` is not an HTTP or HTTPS URL, so the alert is only printed")
          .help = "specify the full URL: \"https://...\"";
    }
  }
  if (const BoundArgument* const message = call.find("message"); message != nullptr && message->constant.is_missing()) plan.computed = message->expression;
  else if (message != nullptr) plan.message.emplace(message->constant.as_text());
  return std::make_shared<AlertSpec>(std::move(plan));
}

Parameter alert_option(std::string_view parameter, ParameterKind kind, std::string_view summary) {
  return {.name = parameter, .kind = kind, .required = false, .named = true, .summary = summary};
}

}  // namespace

OperatorDescriptor alert_operator() {
  return {
      .name = "alert",
      .topic = OperatorTopic::results,
      .parameters =
          {{.name = "webhook",
            .kind = ParameterKind::text,
            .required = false,
            .named = true,
            .summary = "The URL that receives the alert as a POST request."},
           {.name = "to",
            .kind = ParameterKind::connector,
            .required = false,
            .named = true,
            .summary = "A declared connector that receives the alert, such as email, slack, syslog or alertmanager. "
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
                       "whether `.emit` comes before or after `.alert`, else \"medium\"."},
           alert_option("name", ParameterKind::text,
                        "The rule name under which alerts are grouped and resolved. Default: the stream name."),
           alert_option("key", ParameterKind::expression,
                        "What the alert is about, such as a machine. Default: the value of `.partition_by`. With a "
                        "kafka or database connector, `key` is the connector's parameter instead."),
           alert_option("resolve", ParameterKind::boolean,
                        "If true, raises no alert and resolves the alerts of the same name and key."),
           alert_option("resolve_after", ParameterKind::duration,
                        "Resolves the alert when it has not been raised again for this long, in wall-clock time."),
           alert_option("labels", ParameterKind::expression, "A map of additional labels for Alertmanager."),
           alert_option("annotations", ParameterKind::expression, "A map of additional annotations for Alertmanager.")},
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
