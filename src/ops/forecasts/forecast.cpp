// .forecast(confidence: p, ...): how likely unfinished matches are to complete, instead of the matches. The operator is `->`
// (forecast_operator.h); this checks what is asked for and writes it into the pattern's description.
#include <array>

#include "catalog/operator.h"
#include "catalog/pattern_forms.h"
#include "data/duration_text.h"
#include "data/text.h"
#include "forecast/forecaster.h"
#include "ops/forecasts/forecast_shape.h"

namespace varpulis::ops {
namespace {

using namespace catalog;

struct Mode {
  std::string_view name;
  std::uint64_t warmup;
  std::uint32_t max_depth;
  bool hawkes, conformal, adaptive_warmup;
};
constexpr std::array modes{
    Mode{.name = "balanced", .warmup = 100, .max_depth = 3, .hawkes = true, .conformal = true, .adaptive_warmup = true},
    Mode{.name = "fast", .warmup = 50, .max_depth = 3, .hawkes = false, .conformal = false, .adaptive_warmup = false},
    Mode{.name = "accurate", .warmup = 200, .max_depth = 5, .hawkes = true, .conformal = true, .adaptive_warmup = true},
};

class ForecastBinding {
 public:
  ForecastBinding(const BoundCall& call, Diagnostics& diagnostics) : call_(call), diagnostics_(diagnostics) {}

  void run() {
    const Mode* mode = &modes.front();
    if (const BoundArgument* given = call_.find("mode")) {
      mode = std::ranges::find(modes, given->constant.as_text(), &Mode::name);
      if (mode == modes.end()) {
        diagnostics_
            .error("E154", given->at, fmt::format("unknown `mode` \"{}\" for `.forecast`", given->constant.as_text()))
            .help = "write \"fast\", \"balanced\" or \"accurate\"";
        return;
      }
    }
    settings_.warmup = mode->warmup;
    settings_.max_depth = mode->max_depth;
    settings_.hawkes = mode->hawkes;
    settings_.conformal = mode->conformal;
    settings_.adaptive_warmup = mode->adaptive_warmup;
    bind_numbers();
    if (const BoundArgument* given = call_.find("hawkes")) settings_.hawkes = given->constant.as_boolean();
    if (const BoundArgument* given = call_.find("conformal")) settings_.conformal = given->constant.as_boolean();
    check_pattern();
    if (failed_) return;
    write_text();
    call_.pattern->forecast = std::make_shared<const ForecastSettings>(std::move(settings_));
  }

 private:
  void wrong(const BoundArgument& at, std::string message, std::string_view help) {
    failed_ = true;
    diagnostics_.error("E154", at.at, std::move(message)).help = help;
  }

  void bind_numbers() {
    if (const BoundArgument* given = call_.find("confidence")) {
      settings_.confidence = given->constant.as_double();
      if (!(settings_.confidence >= 0 && settings_.confidence <= 1))
        wrong(*given, fmt::format("`confidence` must be between 0 and 1, found {}", settings_.confidence),
              "use 0.7 to report only likely matches, or 0 to report every forecast");
    }
    if (const BoundArgument* given = call_.find("horizon")) {
      settings_.horizon = given->constant.as_duration();
      if (*settings_.horizon == 0)
        wrong(*given, "`horizon` must be greater than 0, found 0s", "omit `horizon` to look ahead as far as `.within`");
    }
    if (const BoundArgument* given = call_.find("warmup")) {
      const std::int64_t events = given->constant.as_integer();
      if (events < 0)
        wrong(*given, fmt::format("`warmup` must be 0 or more events, found {}", events),
              "omit `warmup` to use the default of 100");
      settings_.warmup = static_cast<std::uint64_t>(std::max<std::int64_t>(events, 0));
      settings_.adaptive_warmup = false;
    }
    if (const BoundArgument* given = call_.find("max_depth")) {
      const std::int64_t depth = given->constant.as_integer();
      if (depth < 0 || depth > forecast::depth_max)
        wrong(*given, fmt::format("`max_depth` must be between 0 and {}, found {}", forecast::depth_max, depth),
              "omit `max_depth` to use the default of 3, or 5 in mode \"accurate\"");
      settings_.max_depth = static_cast<std::uint32_t>(std::clamp<std::int64_t>(depth, 0, forecast::depth_max));
    }
  }

  void conflict(std::string message, std::string_view help) {
    failed_ = true;
    diagnostics_.error("E164", call_.at, std::move(message)).help = help;
  }

  void check_pattern() {
    const PatternDescription& pattern = *call_.pattern;
    if (pattern.alternatives.size() != 1 || pattern.alternatives.front().kind != PatternPart::Kind::sequence) {
      conflict("`.forecast` does not support patterns with AND or OR", "forecast each sequence in a separate stream");
      return;
    }
    const PatternPart& sequence = pattern.alternatives.front();
    if (std::ranges::any_of(pattern.steps, is_silence)) {
      conflict("`.forecast` does not support patterns that start with NOT",
               "detect the first event in a separate stream (`NOT A within ... -> B as b`) "
               "and start this pattern with that stream");
      return;
    }
    if (std::ranges::any_of(sequence.gaps, [&](const PatternPart::Gap& gap) { return is_absence(sequence, gap); })) {
      conflict("`.forecast` does not support patterns that wait for the absence of an event",
               "forecast the negated event: `A -> B` instead of `A -> NOT B`");
      return;
    }
    if (pattern.selection != MatchSelection::next) {
      conflict(
          "`.forecast` cannot be combined with `.selection`: forecasts assume that each step consumes the next "
          "matching event",
          "remove `.selection`");
      return;
    }
    const forecast::PatternShape shape = forecast_shape(pattern, forecast::symbols_max + 1);
    if (shape.alphabet() > forecast::symbols_max) {
      conflict(fmt::format("the conditions of this pattern define more than {} event classes, the limit of `.forecast`",
                           forecast::symbols_max),
               "use fewer distinct conditions per event type, or classify the events in separate streams first");
      return;
    }
    if (const std::uint64_t levels = forecast::PatternAutomaton::levels_of(shape); levels > forecast::Forecaster::levels_max) {
      conflict(fmt::format("`.forecast` supports patterns of at most {} events, but this pattern has {}",
                           forecast::Forecaster::levels_max, levels),
               "use smaller repetition counts in `{n,m}`");
    }
  }

  void write_text() {
    settings_.text = "forecast(";
    for (const BoundArgument& each : call_.arguments) {
      if (settings_.text.back() != '(') settings_.text += ", ";
      settings_.text += each.name + ": ";
      const data::Value& value = each.constant;
      if (value.kind() == data::Kind::duration) settings_.text += data::described_duration(value.as_duration());
      else if (value.kind() == data::Kind::text) data::append_json_text(settings_.text, value.as_text());
      else if (value.kind() == data::Kind::boolean) settings_.text += value.as_boolean() ? "true" : "false";
      else settings_.text += fmt::format("{}", value.as_double());
    }
    settings_.text += ')';
  }

  const BoundCall& call_;
  Diagnostics& diagnostics_;
  ForecastSettings settings_;
  bool failed_ = false;
};

OperatorSpecPtr bind(const BoundCall& call, Diagnostics& diagnostics) {
  if (call.pattern) ForecastBinding(call, diagnostics).run();  // else reported where the stream is checked
  return nullptr;
}

Parameter parameter(std::string_view name, ParameterKind kind, std::string_view summary) {
  return {.name = name, .kind = kind, .required = false, .named = true, .summary = summary};
}

}  // namespace

OperatorDescriptor forecast_operator() {
  return {
      .name = "forecast",
      .topic = OperatorTopic::patterns,
      .parameters = {parameter("confidence", ParameterKind::number, "The minimum probability to report. Default: 0.5."),
                     parameter("horizon", ParameterKind::duration,
                               "How far to look ahead. Default: the `.within` bound, or 5 minutes if there is none."),
                     parameter("warmup", ParameterKind::integer,
                               "The number of events to learn from before the first forecast. Default: 100, extended "
                               "until the forecasts stabilize."),
                     parameter("max_depth", ParameterKind::integer,
                               "The number of preceding events that a prediction uses, 0 to 10. Default: 3."),
                     parameter("hawkes", ParameterKind::boolean, "Whether to model bursts of events. Default: true."),
                     parameter("conformal", ParameterKind::boolean,
                               "Whether to add 90% prediction intervals. Default: true."),
                     parameter("mode", ParameterKind::text,
                               "A preset for the other parameters: \"fast\", \"balanced\" or \"accurate\".")},
      .summary = "Estimates the probability that the most advanced partial match completes.",
      .details =
          "Learns from the stream itself and emits forecasts instead of matches. After each event of the pattern's "
          "types, a forecast is emitted "
          "if a partial match will complete within `horizon` with a probability of at least `confidence`. A forecast "
          "has the timestamp and fields "
          "of that event, `stream`, `forecast_probability`, `forecast_time` (int, ns), `forecast_expected_time` (the "
          "same as a duration), "
          "`forecast_state`, `forecast_context_depth`, `active_runs`, `forecast_lower`, `forecast_upper`, "
          "`forecast_confidence`, and "
          "`alias_field` for the steps matched so far. With `.partition_by`, each key has its own event sequence, and "
          "all keys train one model. "
          "Other operators must come after `.forecast`.",
      .example =
          "stream Soon = Order as o -> Payment where order == o.id as p .within(1h)"
          " .forecast(confidence: 0.7, warmup: 4)"
          " .emit(order: o_id, percent: round(100 * forecast_probability))",
      .example_input = R"(
          @1m Order {id: 1}
          @1m Payment {order: 1}
          @2m Order {id: 2}
          @2m Payment {order: 2}
          @3m Order {id: 3}
          @3m Payment {order: 3}
      )",
      .traits = {.setting = true, .needs_pattern = true, .stateful = true},
      .bind = &bind,
  };
}

}  // namespace varpulis::ops
