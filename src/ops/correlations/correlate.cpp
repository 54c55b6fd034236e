// .correlate(measure, value, within: d, per: k): measures the recent events of each key, by that key's own time.
#include "catalog/carried_key.h"
#include "catalog/key_use.h"
#include "catalog/missing_history.h"
#include "data/duration_text.h"
#include "ops/correlations/correlator.h"
#include "ops/correlations/earlier_state.h"

namespace varpulis::ops {
namespace correlations {
namespace {

constexpr auto measure_names =
    std::to_array<std::string_view>({"count", "distinct", "sum", "avg", "percentile", "rules", "sequence"});
constexpr std::uint64_t correlated_span_max = 36'500 * ns_per_day;

class CorrelateSpec final : public catalog::CorrelationSpec,
                            public catalog::CarriesKey,
                            public catalog::UsesHistory,
                            public catalog::UsesKeys {
 public:
  CorrelateSpec(Settings settings, RootNumbers roots) : settings_(std::move(settings)), roots_(roots) {}

  [[nodiscard]] std::unique_ptr<catalog::Operator> make() const override {
    return std::make_unique<Correlator>(settings_, roots_);
  }
  [[nodiscard]] std::string describe() const override {
    const bool has_quantile = settings_.measure == Measure::percentile;
    return fmt::format("correlate({}, within: {}{}{})", structure(), data::described_duration(settings_.span),
                       has_quantile ? fmt::format(", quantile: {}", settings_.quantile) : "",
                       settings_.once ? ", once: true" : "");
  }
  void collect_fields(catalog::FieldUse& use) const override {
    for (const catalog::ExpressionPtr& each : {settings_.value, settings_.key, settings_.clock}) {
      if (each) each->collect_fields(use);
    }
    use.fields.insert(settings_.kept.begin(), settings_.kept.end());
    if (!settings_.keeps_evidence()) return;
    use.everything = true;
    use.fields.emplace(catalog::original_events_column);
  }
  [[nodiscard]] catalog::OperatorSpecPtr with_projection(const catalog::FieldUse& of_output) const override {
    Settings settings = settings_;
    settings.passes_evidence = of_output.fields.contains(catalog::original_events_column);
    return std::make_shared<CorrelateSpec>(std::move(settings), roots_);
  }
  [[nodiscard]] catalog::OperatorSpecPtr partitioned(const catalog::PartitionKey& partition) const override {
    if (settings_.key) return nullptr;
    Settings settings = settings_;
    settings.key = partition.key;
    return std::make_shared<CorrelateSpec>(std::move(settings), roots_);
  }
  /// With another key, one result covers rows of several partitions.
  [[nodiscard]] catalog::OperatorSpecPtr carrying(const catalog::ExpressionPtr& key) const override {
    if (!settings_.key || settings_.key->text() != key->text()) return nullptr;
    Settings settings = settings_;
    settings.carries_key = true;
    return std::make_shared<CorrelateSpec>(std::move(settings), roots_);
  }
  [[nodiscard]] catalog::OperatorSpecPtr in_setting(catalog::CorrelationSetting setting) const override {
    setting.pattern->within = settings_.span;
    setting.pattern->partition = settings_.key;
    Settings settings = settings_;
    settings.stream = std::move(setting);
    return std::make_shared<CorrelateSpec>(std::move(settings), roots_);
  }
  [[nodiscard]] bool replaces(const state::BlobName& stored) const override {
    return is_earlier_state(settings_, stored);
  }
  [[nodiscard]] catalog::KeyUse key_use() const override {
    return {.keys = {settings_.key, settings_.measure == Measure::distinct ? settings_.value : nullptr}};
  }
  [[nodiscard]] catalog::PatternPtr pattern() const override { return settings_.stream.pattern; }
  [[nodiscard]] catalog::OperatorFlags flags() const override {
    const bool has_clock = settings_.has_clock();
    return {.passes_event = false,
            .needs_time = has_clock,
            .holds_rows = has_clock,
            .needs_order = true,
            .orders_itself = has_clock};
  }
  [[nodiscard]] catalog::Lineage lineage() const override { return {.begins = true}; }
  [[nodiscard]] EventTime earliest_deadline(EventTime time) const override { return time; }
  [[nodiscard]] std::uint32_t state_version() const override { return correlator_state_version; }
  [[nodiscard]] std::string state_key() const override { return fmt::format("correlate({})", structure()); }
  [[nodiscard]] std::string state_bound() const override {
    return "the events of each key's last three timespans, up to the memory budget";
  }
  [[nodiscard]] std::size_t budget_shares() const override { return 1; }
  [[nodiscard]] catalog::HistoryUse history_use() const override {
    const bool is_mean = settings_.measure == Measure::avg || settings_.measure == Measure::percentile;
    return {.reach = [span = settings_.span](EventTime time) { return EventTime{later_by(time.ns, span)}; },
            .marks = true,
            .looks_back = true,
            .summaries = {{std::string(catalog::metric_field), is_mean ? catalog::Drift::any : catalog::Drift::up}}};
  }

 private:
  /// The arguments that the stored events depend on.
  [[nodiscard]] std::string structure() const {
    std::string text = fmt::format("\"{}\"", measure_names[static_cast<std::size_t>(settings_.measure)]);
    if (settings_.value) text += ", " + settings_.value->text();
    if (settings_.key) text += ", per: " + settings_.key->text();
    if (!settings_.kept.empty()) text += fmt::format(", keep: [{}]", fmt::join(settings_.kept, ", "));
    if (settings_.clock) text += ", clock: " + settings_.clock->text();
    return settings_.at_end ? text + ", at_end: true" : text;
  }

  Settings settings_;
  RootNumbers roots_;
};

Settings correlate_settings(const catalog::BoundCall& call, Measure measure) {
  const catalog::BoundArgument absent;
  const auto argument = [&](std::string_view name) {
    const catalog::BoundArgument* const found = call.find(name);
    return found == nullptr ? &absent : found;
  };
  Settings settings{.measure = measure,
                    .value = argument("value")->expression,
                    .key = argument("per")->expression,
                    .clock = argument("clock")->expression,
                    .span = argument("within")->constant.as_duration(),
                    .at_end = argument("at_end")->constant.is_true(),
                    .once = argument("once")->constant.is_true()};
  if (const data::Value& quantile = argument("quantile")->constant; quantile.is_number())
    settings.quantile = quantile.as_double();
  for (const std::string& field : argument("keep")->names) {
    if (field != catalog::metric_field && std::ranges::count(settings.kept, field) == 0) settings.kept.push_back(field);
  }
  return settings;
}

catalog::OperatorSpecPtr bind_correlate(const catalog::BoundCall& call, Diagnostics& diagnostics) {
  const auto reject = [&](std::string message, std::string hint) {
    diagnostics.error("E154", call.at, std::move(message)).help = std::move(hint);
    return nullptr;
  };
  const std::string_view name = call.find("measure")->constant.as_text();
  const auto index = std::ranges::find(measure_names, name) - measure_names.begin();
  if (index == std::ssize(measure_names))
    return reject(fmt::format("unknown measure \"{}\"", name),
                  fmt::format("use one of {}", fmt::join(measure_names, ", ")));
  Settings settings = correlate_settings(call, static_cast<Measure>(index));
  if (settings.measure != Measure::count && !settings.value)
    return reject(fmt::format("the measure \"{}\" needs a value", name), "pass it as the second argument");
  if (settings.measure == Measure::count && settings.value)
    return reject("the measure \"count\" accepts no value", "remove it, or use \"distinct\"");
  if (std::isnan(settings.quantile) || settings.quantile < 0 || settings.quantile > 1)
    return reject(fmt::format("the quantile {} is out of range", settings.quantile), "use a number from 0 to 1");
  if (settings.span > correlated_span_max)
    return reject(fmt::format("the timespan {} is too long", data::described_duration(settings.span)),
                  "use at most 36500d");
  return std::make_shared<CorrelateSpec>(std::move(settings), RootNumbers(call));
}

std::vector<catalog::Parameter> correlate_parameters() {
  const auto option = [](std::string_view name, catalog::ParameterKind kind, std::string_view summary) {
    return catalog::Parameter{.name = name, .kind = kind, .required = false, .named = true, .summary = summary};
  };
  return {
      {.name = "measure",
       .kind = catalog::ParameterKind::text,
       .summary = "One of `count`, `distinct`, `sum`, `avg`, `percentile`, `rules` (distinct rule numbers) and "
                  "`sequence` (consecutive rule numbers in order, up to this event)."},
      {.name = "value", .required = false, .summary = "The measured value or rule number. Not for `count`."},
      {.name = "within",
       .kind = catalog::ParameterKind::duration,
       .named = true,
       .summary = "The timespan, including both ends."},
      option("per", catalog::ParameterKind::expression, "The key. Default: that of `.partition_by`, if any."),
      option("keep", catalog::ParameterKind::names, "The fields to copy from the key's last event."),
      option("quantile", catalog::ParameterKind::number, "For `percentile`: from 0 to 1. Default: 0.5."),
      option("at_end", catalog::ParameterKind::boolean,
             "Measures consecutive timespans when they end. Default: false."),
      option("once", catalog::ParameterKind::boolean, "Emits only the first result of a burst. Default: false."),
      option("clock", catalog::ParameterKind::expression,
             "True for rows that only advance time. Default: all rows advance time and are measured."),
  };
}

}  // namespace
}  // namespace correlations

catalog::OperatorDescriptor correlate_operator() {
  return {
      .name = catalog::correlate_name,
      .topic = catalog::OperatorTopic::windows,
      .parameters = correlations::correlate_parameters(),
      .summary = "Measures the recent events of each key, by that key's own time.",
      .details =
          "Implements Sigma correlations. A result has the field `metric`, for the timespan that ends at an event. A "
          "`.where` that follows directly, outside a fork, and reads only `metric` is the correlation's condition: "
          "each key has "
          "at most one result per timestamp, the first that satisfies it. Recorded matches show the events as they "
          "were "
          "before any `.select`.",
      .example =
          "stream Guessing = Failure .correlate(\"count\", within: 1m, per: user, keep: [user])"
          " .where(metric >= 2) .emit(user: user, failures: metric)",
      .example_input = R"(
          @0s  Failure {user: "ann"}
          @1h  Failure {user: "bob"}
          @20s Failure {user: "ann"}
      )",
      .traits = {.stateful = true},
      .bind = &correlations::bind_correlate,
  };
}

}  // namespace varpulis::ops
