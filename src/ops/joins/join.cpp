// .on(A.x == B.y, ...): what a join compares and how. The analysis makes it the first operator of every stream that joins, with the
// sources at hand; the state is in join_operator.h or asof_operator.h.
#include "catalog/key_use.h"
#include "catalog/missing_history.h"
#include "catalog/state_conversion.h"
#include "ops/joins/join_operator.h"

#include "data/duration_text.h"
#include "ops/joins/asof_operator.h"
#include "ops/joins/join_sharding.h"
#include "ops/rows/explicit_cap.h"
#include "ops/rows/saturated_time.h"

namespace varpulis::ops {
namespace {

using namespace catalog;

std::string duration(std::uint64_t ns) { return data::described_duration(ns); }

std::string options_text(const JoinPlan& plan) {
  const JoinOptions& options = plan.options;
  std::string text;
  if (options.all_pairs) text += ", pairs: all";
  if (options.at_expiry) text += ", unmatched: at_expiry";
  if (options.bounds) text += ", before: " + duration(options.bounds->before);
  if (options.bounds && !plan.is_asof()) text += ", after: " + duration(options.bounds->after);
  if (options.rows_max) text += fmt::format(", max_per_key: {}", *options.rows_max);
  if (!plan.is_asof()) text += ", window: " + duration(options.window);
  return text;
}

std::string keys_text(const JoinPlan& plan) {
  std::string text;
  for (std::size_t k = 0; k < plan.sources.front().key.size(); ++k) {
    if (k > 0) text += " and ";
    for (std::size_t s = 0; s < plan.width(); ++s) {
      const JoinSource& source = plan.sources[s];
      if (s > 0) text += " == ";
      // Of several sources with one type the last name, a local one, tells which is meant.
      const bool is_repeated = std::ranges::count(plan.sources, source.type, &JoinSource::type) > 1;
      if (plan.computed_keys.contains(source.key[k])) text += source.key[k];
      else
        text += fmt::format("{}.{}", is_repeated && source.prefixes.size() > 1 ? source.prefixes[1] : source.type,
                            source.key[k]);
    }
  }
  return text;
}

struct JoinLengths {
  std::string rest;
  std::uint64_t longest = 0;
};

JoinLengths lengths_in(std::string state_key) {
  JoinLengths lengths{.rest = std::move(state_key)};
  for (const std::string_view label : {", before: ", ", after: ", ", window: "}) {
    if (std::optional<KeyDuration> found = split_duration(lengths.rest, label))
      lengths = {.rest = std::move(found->rest), .longest = std::max(lengths.longest, found->ns)};
  }
  return lengths;
}

class JoinSpec final : public OperatorSpec,
                       public catalog::UsesHistory,
                       public catalog::ConvertsState,
                       public catalog::UsesKeys {
 public:
  JoinSpec(JoinPlan plan, RootNumbers roots, std::shared_ptr<const std::string> type)
      : plan_(std::make_shared<const JoinPlan>(std::move(plan))), roots_(roots), type_(std::move(type)) {}

  [[nodiscard]] std::unique_ptr<Operator> make() const override {
    if (plan_->is_asof()) return std::make_unique<AsofOperator>(plan_, roots_, type_);
    return std::make_unique<JoinOperator>(plan_, roots_, type_);
  }
  [[nodiscard]] std::string describe() const override {
    return fmt::format("{}({}{})", plan_->keyword, keys_text(*plan_), options_text(*plan_));
  }
  void collect_fields(FieldUse& use) const override {
    const FieldUse own = plan_->fields_read();
    use.everything = use.everything || own.everything;
    use.fields.insert(own.fields.begin(), own.fields.end());
  }
  [[nodiscard]] OperatorFlags flags() const override {
    const bool is_asof = plan_->is_asof(), holds_rows = is_asof || plan_->options.at_expiry;
    return {.passes_event = false,
            .needs_time = holds_rows || plan_->has_delayed_input,
            .holds_rows = holds_rows,
            .needs_order = !is_asof,
            .takes_timestamp_order = is_asof,
            .orders_itself = is_asof,
            .longest_wait = holds_rows && !is_asof ? plan_->options.window : 0};
  }
  [[nodiscard]] Lineage lineage() const override { return {.begins = true}; }
  [[nodiscard]] FieldUse fields_read(FieldUse of_output) const override { return with(of_output).fields_read(); }
  [[nodiscard]] OperatorSpecPtr with_projection(const FieldUse& of_output) const override {
    return std::make_shared<JoinSpec>(with(of_output), roots_, type_);
  }
  [[nodiscard]] EventTime earliest_deadline(EventTime time) const override {
    if (plan_->is_asof()) return AsofOperator::deadline_of(time.ns);
    return plan_->options.at_expiry ? EventTime{later_by(time.ns, plan_->options.window)} : EventTime::max();
  }
  [[nodiscard]] OperatorSpecPtr in_event_time(const EventTimeSettings& settings) const override {
    JoinPlan plan = *plan_;
    plan.event_time = true;
    plan.allowed_lateness = settings.allowed_lateness;
    return std::make_shared<JoinSpec>(std::move(plan), roots_, type_);
  }
  [[nodiscard]] OperatorSpecPtr in_chain(const ChainPlace& place) const override {
    if (!place.has_delayed_input || plan_->is_asof()) return nullptr;
    JoinPlan plan = *plan_;
    plan.has_delayed_input = true;
    return std::make_shared<JoinSpec>(std::move(plan), roots_, type_);
  }
  [[nodiscard]] bool may_accept_unmerged_inputs() const override {
    return (plan_->joins_latest() || plan_->logs_pairs()) && plan_->has_types_apart() && plan_->computed_keys.empty();
  }
  [[nodiscard]] OperatorSpecPtr without_fast_paths() const override {
    JoinPlan plan = *plan_;
    plan.fast_paths = false;
    return std::make_shared<JoinSpec>(std::move(plan), roots_, type_);
  }
  [[nodiscard]] std::string state_bound() const override {
    const JoinOptions& options = plan_->options;
    const std::string cap =
        options.rows_max ? fmt::format("at most {} per key and source", *options.rows_max) : "up to the memory budget";
    return fmt::format("rows of the last {}, {}", duration(options.window), cap);
  }
  [[nodiscard]] std::size_t budget_shares() const override { return 1; }
  [[nodiscard]] catalog::KeyUse key_use() const override {
    return {.sources = plan_->sources, .computed_keys = {plan_->computed_keys.begin(), plan_->computed_keys.end()}};
  }
  [[nodiscard]] StateScope state_scope() const override { return join_state_scope(*plan_); }
  [[nodiscard]] std::optional<CarriedField> carried(std::string_view field) const override {
    return carried_join_key(*plan_, field);
  }
  [[nodiscard]] data::Rows rows_for_other_shards(const data::Rows& rows) const override {
    return rows_with_join_key(*plan_, rows);
  }
  [[nodiscard]] catalog::HistoryUse history_use() const override {
    const bool is_outer = plan_->kind != JoinKind::inner;
    return {.reach = [window = plan_->options.window](EventTime time) { return EventTime{later_by(time.ns, window)}; },
            .marks = true,
            .looks_back = is_outer,
            .states_absence = is_outer};
  }
  /// Rows are stored with their timestamps, so they suit any window and bounds.
  [[nodiscard]] std::optional<catalog::StateConversion> conversion_from(const state::BlobName& saved) const override {
    const JoinLengths before = lengths_in(saved.key), now = lengths_in(state_key());
    if (before.rest != now.rest) return std::nullopt;
    if (before.longest >= now.longest) return StateConversion();
    return StateConversion{
        .missing_until = [kept = before.longest](EventTime clock) { return EventTime{earlier_by(clock.ns, kept)}; }};
  }

 private:
  [[nodiscard]] JoinPlan with(const FieldUse& of_output) const {
    JoinPlan plan = *plan_;
    plan.of_output = of_output;
    return plan;
  }
  std::shared_ptr<const JoinPlan> plan_;
  RootNumbers roots_;
  std::shared_ptr<const std::string> type_;
};

/// Reads an argument that is one of two words; true for the second one.
bool is_second(const BoundCall& call, std::string_view parameter, std::string_view first, std::string_view second, Diagnostics& diagnostics) {
  const BoundArgument* argument = call.find(parameter);
  if (argument == nullptr || argument->bare_name == first) return false;
  if (argument->bare_name != second) {
    diagnostics
        .error("E154", argument->at,
               fmt::format("`{}` of `.on` must be `{}` or `{}`, found `{}`", parameter, first, second,
                           argument->bare_name))
        .help = fmt::format("omit the argument to use the default, `{}: {}`", parameter, first);
  }
  return true;
}

void bind_bounds(const BoundCall& call, JoinPlan& plan, Diagnostics& diagnostics) {
  const BoundArgument* before = call.find("before");
  const BoundArgument* after = call.find("after");
  const BoundArgument* any = before != nullptr ? before : after;
  if (any == nullptr) return;
  JoinOptions::Bounds bounds;
  if (before != nullptr) bounds.before = before->constant.as_duration();
  if (after != nullptr) bounds.after = after->constant.as_duration();
  if (plan.width() != 2) {
    diagnostics
        .error("E154", any->at,
               fmt::format("`before` and `after` require exactly two sources, but this join has {}", plan.width()))
        .help = "join two of the sources in a separate stream";
  }
  const std::uint64_t larger = std::max(bounds.before, bounds.after);
  if (!call.join->window) {
    plan.options.window = larger;
  } else if (*call.join->window < larger) {
    Diagnostic& found = diagnostics.error(
        "E154", any->at,
        fmt::format("the join bound of {} exceeds the window of {}", duration(larger), duration(*call.join->window)));
    found.labels.push_back({.at = call.join->window_at, .message = "the window"});
    found.help = "omit `.window` to use the larger bound as the window";
  }
  plan.options.bounds = bounds;
}

/// Reports the options that an as-of join lacks or does not support.
bool check_asof_options(const BoundCall& call, Diagnostics& diagnostics) {
  bool is_valid = true;
  const auto reject = [&](SourceSpan at, std::string message, std::string_view help) {
    diagnostics.error("E154", at, std::move(message)).help = help;
    is_valid = false;
  };
  for (const std::string_view name : {"after", "pairs", "unmatched"}) {
    if (const BoundArgument* const argument = call.find(name)) {
      reject(argument->at, fmt::format("`{}` does not apply to `asof_join`", name),
             "omit it to join each event with the latest match at or before its time, or use `left_join`");
    }
  }
  constexpr std::string_view set_before =
      "set the maximum age of a match with `before`, as in `.on(A.id == B.id, before: 1h)`";
  if (call.join->window) reject(call.join->window_at, "`.window` does not apply to `asof_join`", set_before);
  else if (call.find("before") == nullptr) reject(call.at, "`asof_join` requires `before`", set_before);
  return is_valid;
}

OperatorSpecPtr bind(const BoundCall& call, Diagnostics& diagnostics) {
  if (call.join == nullptr) {
    diagnostics.error("E154", call.at, ".on specifies a join condition, but this stream is not a join").help =
        "use `.where(...)` to filter events";
    return nullptr;
  }
  JoinPlan plan{.keyword = call.join->keyword, .kind = call.join->kind, .sources = call.join->sources};
  if (plan.is_asof() && !check_asof_options(call, diagnostics)) return nullptr;
  if (call.join->window) plan.options.window = *call.join->window;
  plan.of_output.everything = true;
  for (const JoinSource& source : plan.sources) {
    for (const std::string& key : source.key) {
      const BoundArgument* const computed = key.starts_with('(') ? call.find(key) : nullptr;
      if (computed != nullptr) plan.computed_keys[key] = computed->expression;
    }
  }
  // A filter is needed again only where several sources share a type: other rows have passed it when they come in.
  for (JoinSource& source : plan.sources) {
    if (std::ranges::count(plan.sources, source.type, &JoinSource::type) == 1) source.filter = nullptr;
  }
  plan.options.all_pairs = is_second(call, "pairs", "latest", "all", diagnostics);
  const BoundArgument* unmatched = call.find("unmatched");
  const bool has_former_spelling = unmatched != nullptr && unmatched->bare_name == "at_once";
  plan.options.at_expiry =
      !has_former_spelling && is_second(call, "unmatched", "immediately", "at_expiry", diagnostics);
  if (plan.options.at_expiry && plan.kind == JoinKind::inner) {
    diagnostics
        .error("E154", call.find("unmatched")->at,
               "`unmatched` does not apply to an inner `join`, which never emits unmatched events")
        .help = "use `left_join`, `right_join` or `full_join`, or omit `unmatched`";
  }
  bind_bounds(call, plan, diagnostics);
  plan.options.rows_max = explicit_cap(call, "max_per_key", diagnostics);
  return std::make_shared<JoinSpec>(std::move(plan), RootNumbers(call), std::make_shared<const std::string>(call.stream));
}

}  // namespace

OperatorDescriptor on_operator() {
  return {
      .name = "on",
      .topic = OperatorTopic::several_streams,
      .parameters =
          {{.name = "condition",
            .kind = ParameterKind::condition,
            .required = false,
            .summary = "Equality comparisons between fields of the joined streams, combined with `and`."},
           {.name = "pairs",
            .kind = ParameterKind::name,
            .required = false,
            .named = true,
            .summary = "Which events to pair: the `latest` matching event, or `all` matching events in the window. "
                       "Default: `latest`."},
           {.name = "unmatched",
            .kind = ParameterKind::name,
            .required = false,
            .named = true,
            .summary =
                "When an outer join emits an unmatched event: `immediately`, or `at_expiry` of its window. Default: "
                "`immediately`."},
           {.name = "before",
            .kind = ParameterKind::duration,
            .required = false,
            .named = true,
            .summary = "The maximum time by which the second source's event may precede the first source's. Default: 0 "
                       "if `after` is "
                       "set."},
           {.name = "after",
            .kind = ParameterKind::duration,
            .required = false,
            .named = true,
            .summary = "The maximum time by which the second source's event may follow the first source's. Default: 0 "
                       "if `before` is "
                       "set."},
           {.name = "max_per_key",
            .kind = ParameterKind::integer,
            .required = false,
            .named = true,
            .summary = "The maximum number of events to store for one key and source. Default: as many as "
                       "the memory budget allows."}},
      .summary = "Specifies the join condition.",
      .details =
          "Every equality must cover every source. A side may be computed from one source, as in `lower(A.id)`. "
          "Without a condition, the field `symbol` is compared, with a "
          "warning. Each arriving event joins "
          "with the latest event of every other source that has the same key and is not older than `.window` (default: "
          "1 minute). With `pairs: "
          "all` it joins with all such events in arrival order, with the first source as the outermost loop. With "
          "`unmatched: at_expiry`, an "
          "unmatched event is emitted alone when its window expires or the input ends. With `before` or `after`, the "
          "larger bound is the window "
          "unless `.window` is longer. At `max_per_key` or the memory budget, the oldest events of a busy key are "
          "evicted and counted. `asof_join` requires `before`, and its only other option is `max_per_key`.",
      .example =
          "stream Pump = join(Pressure, Flow) .on(Pressure.pump == Flow.pump) .window(30s)"
          " .emit(pump: Pressure.pump, bar: Pressure.bar, lpm: Flow.lpm)",
      .example_input = R"(
          @0s  Pressure {pump: 1, bar: 4.5}
          @5s  Flow {pump: 2, lpm: 80}
          @10s Flow {pump: 1, lpm: 75}
          @50s Flow {pump: 1, lpm: 70}
      )",
      .traits = {.setting = true, .stateful = true, .before_arrow = BeforeArrow::refused},
      .bind = &bind,
  };
}

}  // namespace varpulis::ops
