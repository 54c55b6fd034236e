// .trend_aggregate(n: count_trends(), ...): aggregates over all trends of a pattern. The analysis puts it in the place of `->`; which functions
// over which steps is in the pattern's description.
#include "catalog/carried_key.h"
#include "catalog/key_use.h"
#include "catalog/longest_wait.h"
#include "catalog/missing_history.h"
#include "data/duration_text.h"
#include "ops/patterns/pattern_text.h"
#include "ops/rows/saturated_time.h"
#include "ops/trends/trend_operator.h"
#include "ops/windows/window_history.h"

namespace varpulis::ops {
namespace {

using namespace catalog;

std::string value_text(const PatternDescription& pattern, const TrendValue& value) {
  const auto step = [&] {
    const PatternStep& own = pattern.steps[*value.step];
    return own.alias.empty() ? own.type : own.alias;
  };
  const std::string prefix = value.step ? step() : std::string();
  const std::string of = value.field.empty() ? prefix : prefix.empty() ? value.field : prefix + "." + value.field;
  constexpr std::array names{"count_trends", "count_events", "sum_trends", "avg_trends", "min_trends", "max_trends"};
  return fmt::format("{}: {}({})", value.name, names[static_cast<std::size_t>(value.kind)], of);
}

std::string window_text(const TrendWindow& window) {
  switch (window.kind) {
    case TrendWindow::Kind::count: return fmt::format("{}", window.size);
    case TrendWindow::Kind::session: return "session: " + data::described_duration(window.size);
    case TrendWindow::Kind::time: break;
  }
  return window.aligned ? window.aligned->text : data::described_duration(window.size);
}

class TrendSpec final : public OperatorSpec, public catalog::UsesHistory, public catalog::UsesKeys {
 public:
  TrendSpec(PatternPtr pattern, bool event_time, bool shows_stream, bool fast_paths, RootNumbers roots,
            std::shared_ptr<const std::string> type, bool carries_key = false)
      : pattern_(std::move(pattern)),
        event_time_(event_time),
        shows_stream_(shows_stream),
        fast_paths_(fast_paths),
        carries_key_(carries_key),
        roots_(roots),
        type_(std::move(type)) {
    if (pattern_->partition) key_ = key_of_results(*pattern_, carried(pattern_->partition_field).has_value());
  }

  [[nodiscard]] std::unique_ptr<Operator> make() const override { return std::make_unique<TrendOperator>(plan(), roots_, type_); }
  [[nodiscard]] std::string describe() const override {
    std::string values;
    for (const TrendValue& each : pattern_->trends->values) values += (values.empty() ? "" : ", ") + value_text(*pattern_, each);
    const std::string window = pattern_->trends->window ? fmt::format(" .window({})", window_text(*pattern_->trends->window)) : "";
    return fmt::format("trend_aggregate({} over {}{})", values, pattern_text(*pattern_), window);
  }
  void collect_fields(FieldUse& use) const override {
    const FieldUse own = plan()->fields_read();
    use.everything = use.everything || own.everything;
    use.fields.insert(own.fields.begin(), own.fields.end());
  }
  [[nodiscard]] OperatorFlags flags() const override {
    return {.passes_event = false,
            .needs_time = pattern_->within || has_timed_window(),
            .holds_rows = has_timed_window(),
            .needs_order = true,
            .takes_timestamp_order = true,
            .longest_wait = longest_wait()};
  }
  [[nodiscard]] Lineage lineage() const override { return {.begins = true}; }
  [[nodiscard]] FieldUse fields_read(FieldUse) const override { return plan()->fields_read(); }
  [[nodiscard]] bool may_accept_unmerged_inputs() const override { return plan()->takes_bursts(); }
  /// Conditions may ask for random numbers, which the name decides.
  [[nodiscard]] std::string common_subplan_key() const override { return !shows_stream_ && plan()->takes_bursts() ? describe() : std::string(); }
  /// Under a bound every result depends on the stream time at its row, so that no row may run ahead of it.
  [[nodiscard]] EventTime earliest_deadline(EventTime time) const override {
    if (const AlignedWindows* windows = aligned()) return {LocalGrid(windows->grid).end_after(time.ns)};
    if (has_timed_window()) return {later_by(time.ns, pattern_->trends->window->size)};
    return pattern_->within ? time : EventTime::max();
  }
  [[nodiscard]] OperatorSpecPtr with_projection(const FieldUse& of_output) const override {
    const bool shows_stream = of_output.everything || of_output.fields.contains("stream");
    const bool carries_key = key_ && of_output.fields.contains(key_column);
    if (shows_stream && !carries_key) return nullptr;
    return std::make_shared<TrendSpec>(pattern_, event_time_, shows_stream, fast_paths_, roots_, type_, carries_key);
  }
  [[nodiscard]] const PartitionKey* partition_key() const override { return key_ ? &*key_ : nullptr; }
  [[nodiscard]] OperatorSpecPtr in_event_time(const EventTimeSettings&) const override {
    return std::make_shared<TrendSpec>(pattern_, true, shows_stream_, fast_paths_, roots_, type_);
  }
  [[nodiscard]] OperatorSpecPtr without_fast_paths() const override {
    return std::make_shared<TrendSpec>(pattern_, event_time_, shows_stream_, false, roots_, type_);
  }
  [[nodiscard]] std::string state_bound() const override {
    const std::string partition = pattern_->partition ? fmt::format(" for each {}", pattern_->partition->text()) : std::string();
    const std::shared_ptr<const TrendPlan> plan = this->plan();
    const bool is_running = plan->program.cost == trend::Cost::running;
    const std::string what = is_running && !pattern_->within ? "a total for each step" : "totals of events";
    const auto bound = [&] {
      using Kind = TrendWindow::Kind;
      if (aligned() != nullptr) return std::string(" of one window");
      if (plan->has_window(Kind::time)) return " of " + data::described_duration(plan->window()->size);
      if (plan->has_window(Kind::count)) return fmt::format(" of {} events", plan->window()->size);
      if (plan->has_window(Kind::session))
        return " of one session with a gap of " + data::described_duration(plan->window()->size);
      if (pattern_->within) return " of the last " + data::described_duration(*pattern_->within);
      return std::string(is_running ? "" : ", indefinitely");
    };
    return fmt::format("{}{}{}; {}", what, bound(), partition, cost(*plan));
  }
  [[nodiscard]] ExpressionPtr grows_with() const override {
    return pattern_->within || pattern_->trends->window ? nullptr : pattern_->partition;
  }
  [[nodiscard]] catalog::KeyUse key_use() const override { return {.pattern = pattern_}; }
  [[nodiscard]] StateScope state_scope() const override {
    if (!pattern_->partition) return {.hint = "add `.partition_by` with a field that the events of all steps share"};
    if (!pattern_->negations.empty() || (aligned() != nullptr && aligned()->empty.retained > 0))
      return {.hint = "remove negations and `empty: true`, or move the stream to a separate program"};
    return {.rows = StateScope::Rows::of_one_key, .keys = {pattern_->partition}, .needs_whole_key = true};
  }
  [[nodiscard]] std::optional<CarriedField> carried(std::string_view field) const override {
    if (is_of_hidden_key(field)) return carried_key(pattern_->partition, field);
    if (std::ranges::count(pattern_->trends->keys, field) == 0 || field == "stream") return std::nullopt;
    return CarriedField{.name = std::string(field), .instead = {}};
  }
  /// Version 2 adds the empty windows of each partition.
  [[nodiscard]] std::uint32_t state_version() const override {
    return aligned() != nullptr && aligned()->empty.retained > 0 ? 2 : 1;
  }
  [[nodiscard]] catalog::HistoryUse history_use() const override {
    const std::optional<TrendWindow>& window = pattern_->trends->window;
    HistoryUse use{.marks = true, .looks_back = window ? window->aligned.has_value() : pattern_->within.has_value()};
    if (window && window->aligned) {
      use.reach = [grid = window->aligned->grid](EventTime time) { return last_instant_with(grid, time); };
    } else {
      const bool is_timed = window && window->kind != TrendWindow::Kind::count;
      use.reach = [span = is_timed ? window->size : pattern_->within.value_or(0)](EventTime time) {
        return EventTime{later_by(time.ns, span)};
      };
    }
    for (const TrendValue& each : pattern_->trends->values) {
      using Kind = TrendValue::Kind;
      use.summaries.emplace_back(each.name, each.kind == Kind::avg   ? Drift::any
                                            : each.kind == Kind::min ? Drift::down
                                                                     : Drift::up);
    }
    return use;
  }

 private:
  [[nodiscard]] std::uint64_t longest_wait() const {
    if (const AlignedWindows* windows = aligned()) return longest_window(windows->grid);
    return has_timed_window() ? pattern_->trends->window->size : 0;
  }
  [[nodiscard]] const AlignedWindows* aligned() const {
    const std::optional<TrendWindow>& window = pattern_->trends->window;
    return window && window->aligned ? &*window->aligned : nullptr;
  }
  /// Windows of some events end with an event, the others when time has come.
  [[nodiscard]] bool has_timed_window() const { return pattern_->trends->window && pattern_->trends->window->kind != TrendWindow::Kind::count; }
  /// As the pattern is now: what is known of its siblings comes last.
  [[nodiscard]] std::shared_ptr<const TrendPlan> plan() const {
    auto plan = std::make_shared<TrendPlan>(pattern_, event_time_, fast_paths_);
    plan->shows_stream = shows_stream_;
    plan->carries_key = carries_key_;
    return plan;
  }
  /// What an event costs, for plans.
  [[nodiscard]] std::string cost(const TrendPlan& plan) const {
    if (plan.program.slides()) return "an event costs O(1), amortized: a product of maps of totals";
    const std::string_view starts = pattern_->within ? ", for each time at which live trends begin" : "";
    switch (plan.program.cost) {
      case trend::Cost::running: return fmt::format("an event costs O(1): running totals{}", starts);
      case trend::Cost::ordered: return fmt::format("an event costs O(log n): totals by value{}", starts);
      case trend::Cost::scanned: break;
    }
    return fmt::format("an event costs O(live events): each is compared{}", starts);
  }

  PatternPtr pattern_;
  bool event_time_, shows_stream_, fast_paths_, carries_key_;
  std::optional<PartitionKey> key_;  // of the results
  RootNumbers roots_;
  std::shared_ptr<const std::string> type_;
};

OperatorSpecPtr bind(const BoundCall& call, Diagnostics& diagnostics) {
  if (!call.pattern || !call.pattern->trends) return nullptr;  // the stream has no pattern, which is reported
  const std::size_t states = trend_states(call.pattern);
  if (states > trend::states_max) {
    diagnostics
        .error(
            "E172", call.at,
            fmt::format(
                "the repetition bounds of this pattern add up to {} events, but `.trend_aggregate` supports at most {}",
                states, trend::states_max))
        .help = "reduce the repetition bounds, or omit the upper bound: `T{2,}`";
    return nullptr;
  }
  if (TrendPlan(call.pattern, false).program.cost != trend::Cost::running && !call.pattern->within && !call.pattern->trends->window) {
    diagnostics
        .warning("W106", call.pattern->at,
                 "this pattern has no timeout: all events are stored indefinitely, and each new event is "
                 "compared with all of them")
        .help =
        "add `.within(...)` with the maximum duration of a trend, or `.window(...)` with the period that one result "
        "covers";
  }
  return std::make_shared<TrendSpec>(call.pattern, false, true, true, RootNumbers(call), std::make_shared<const std::string>(call.stream));
}

}  // namespace

OperatorDescriptor trend_aggregate_operator() {
  return {
      .name = "trend_aggregate",
      .topic = OperatorTopic::patterns,
      .summary = "Aggregates over all matches of a pattern with a repeated step, without enumerating them.",
      .details =
          "A trend is any assignment of events to the steps, in order; events may be skipped. The functions are "
          "count_trends(), count_events(a), "
          "count_events() for all steps, sum_trends(a.f), avg_trends(a.f), min_trends(a.f) and max_trends(a.f). A bare "
          "field refers to that field "
          "in every step. Each event that completes a trend produces a result over all trends in the last `.within` "
          "period. With `.window(d)`, "
          "`.window(n)` or `.window(session: d)`, one result is emitted at the end of each window; a time window also "
          "accepts `align`, `zone`, "
          "`offset` and `empty`. A result contains the aggregates, `stream`, and the partition key fields, which can "
          "also be referenced through a "
          "step: `a.symbol`.",
      .example =
          "stream Rises = Start as s -> all Tick.increasing(price) as t .within(1m)"
          " .trend_aggregate(rises: count_trends()) .emit(rises: rises)",
      .example_input = R"(
          @0s Start {}
          @1s Tick {price: 5}
          @2s Tick {price: 7}
          @3s Tick {price: 6}
      )",
      .traits = {.open_arguments = true,
                 .open_kind = ParameterKind::expression,
                 .needs_pattern = true,
                 .stateful = true},
      .bind = &bind,
  };
}

}  // namespace varpulis::ops
