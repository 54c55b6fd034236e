// .window(size), .window(size, sliding: slide), .window(session: gap), with times or numbers of events: collects rows into windows. The
// kinds of windows are policies; what comes of a window is up to the operator behind it.
#include "catalog/deferred_arguments.h"
#include "catalog/look_ahead.h"
#include "catalog/missing_history.h"
#include "ops/windows/aggregated_window.h"
#include "ops/windows/count_window.h"
#include "ops/windows/ranked_window.h"
#include "ops/windows/released_window.h"
#include "ops/windows/session_window.h"
#include "ops/windows/sliding_count_window.h"
#include "ops/windows/sliding_window.h"
#include "ops/windows/tumbling_window.h"
#include "ops/windows/window_alignment.h"

namespace varpulis::ops {
namespace {

using namespace catalog;

class WindowSpec final : public RowLimitSpec,
                         public catalog::UsesHistory,
                         public catalog::ConvertsState,
                         public catalog::LooksAhead {
 public:
  explicit WindowSpec(std::shared_ptr<const WindowPlan> plan, std::optional<RowLimit> limit = std::nullopt,
                      DigestPlanPtr digest = nullptr)
      : plan_(std::move(plan)), limit_(std::move(limit)), digest_(std::move(digest)) {}
  [[nodiscard]] std::unique_ptr<Operator> make() const override {
    return limit_ ? make_ranked_window(plan_, *limit_) : make_released_window(plan_, digest_);
  }
  [[nodiscard]] std::string describe() const override { return plan_->describe(); }
  void collect_fields(FieldUse& use) const override {
    if (plan_->partition) plan_->partition->key->collect_fields(use);
  }
  [[nodiscard]] OperatorFlags flags() const override {
    OperatorFlags flags = plan_->flags();
    flags.multiplies_rows = flags.needs_time && plan_->policy->slides();
    flags.frontier_lag = plan_->holds_every_row ? plan_->policy->repeats_rows_for() : 0;
    return flags;
  }
  [[nodiscard]] Lineage lineage() const override { return {.several = plan_->policy->slides(), .later = true}; }
  [[nodiscard]] EventTime earliest_deadline(EventTime time) const override { return plan_->policy->earliest_deadline(time); }
  [[nodiscard]] OperatorSpecPtr partitioned(const PartitionKey& key) const override {
    auto plan = std::make_shared<WindowPlan>(*plan_);
    plan->partition = key;
    return std::make_shared<WindowSpec>(std::move(plan), limit_, digest_);
  }
  [[nodiscard]] OperatorSpecPtr with_projection(const FieldUse& of_output) const override {
    if (plan_->tells_span || !reads_window_span(of_output)) return nullptr;
    auto plan = std::make_shared<WindowPlan>(*plan_);
    plan->tells_span = true;
    return std::make_shared<WindowSpec>(std::move(plan), limit_, digest_);
  }
  [[nodiscard]] OperatorSpecPtr in_event_time(const EventTimeSettings& settings) const override {
    if (!plan_->event_time) return nullptr;
    return event_time_window(*plan_->event_time, plan_->holds, plan_->partition)->in_event_time(settings);
  }
  [[nodiscard]] const AlignedWindows* aligned_windows() const override {
    return plan_->event_time ? plan_->event_time->aligned() : nullptr;
  }
  [[nodiscard]] OperatorSpecPtr fused_with(const OperatorSpec& next) const override {
    const AggregateSpec* const aggregate = aggregate_by_key(next, plan_->partition);
    // The fused operator evaluates the arguments on arrival, before the bounds are known.
    if (aggregate == nullptr || aggregate->plan()->arguments_read_span) return nullptr;
    return aggregated_window(plan_, *aggregate);
  }
  [[nodiscard]] OperatorSpecPtr in_chain(const ChainPlace& place) const override {
    if (!place.has_waiting_readers) return nullptr;
    auto plan = std::make_shared<WindowPlan>(*plan_);
    plan->holds_every_row = true;
    return std::make_shared<WindowSpec>(std::move(plan), limit_, digest_);
  }
  [[nodiscard]] OperatorSpecPtr with_limit(const RowLimit& limit) const override {
    return can_rank(*plan_, limit) ? std::make_shared<WindowSpec>(plan_, limit) : nullptr;
  }
  void look_ahead(std::span<BoundOperator> operators, const Globals& globals, bool fast_paths) const override {
    if (const auto* aggregate =
            operators.size() > 1 ? aggregate_by_key(*operators[1].spec, plan_->partition) : nullptr) {
      // As in the fused operator, the aggregate has the marks of its window.
      auto plan = std::make_shared<WindowPlan>(*plan_);
      plan->marks_of_rows = missing_history_marks();
      plan->defers_arguments = aggregate->plan()->arguments_read_span;
      operators.front().spec = std::make_shared<WindowSpec>(std::move(plan), limit_);
      return;
    }
    if (!fast_paths || !plan_->policy->slides()) return;
    if (DigestPlanPtr digest = plan_digest(operators, plan_->partition, globals))
      operators.front().spec = std::make_shared<WindowSpec>(plan_, limit_, std::move(digest));
  }
  [[nodiscard]] std::string state_key() const override {
    if (plan_->defers_arguments) return plan_->state_key().append(deferred_arguments_mark);
    return limit_ ? limited_state_key(plan_->state_key(), *limit_) : plan_->state_key();
  }
  [[nodiscard]] std::uint32_t state_version() const override { return window_state_version(plan_->partition, 1); }
  [[nodiscard]] StateScope state_scope() const override { return plan_->state_scope(); }
  [[nodiscard]] ExpressionPtr grows_with() const override { return plan_->kept_for_ever(); }
  [[nodiscard]] std::string state_bound() const override {
    return plan_->holds + (plan_->partition ? fmt::format(" for each value of {}", plan_->partition->key->text()) : "");
  }
  [[nodiscard]] catalog::HistoryUse history_use() const override { return plan_->history_use(); }
  [[nodiscard]] std::optional<catalog::StateConversion> conversion_from(const state::BlobName& saved) const override {
    return plan_->conversion_from(saved.key, state_key());
  }

 private:
  std::shared_ptr<const WindowPlan> plan_;
  std::optional<RowLimit> limit_;
  DigestPlanPtr digest_;
};

class WindowBinding {
 public:
  WindowBinding(const BoundCall& call, Diagnostics& diagnostics) : call_(call), diagnostics_(diagnostics) {}

  OperatorSpecPtr bind() {
    const BoundArgument* size = call_.find("size");
    const BoundArgument* slide = call_.find("sliding");
    const BoundArgument* session = call_.find("session");
    const BoundArgument* align = call_.find("align");
    const BoundArgument* zone = call_.find("zone");
    const BoundArgument* early = call_.find("early");
    if (early != nullptr) {
      early_ = early->constant.as_duration();
      if (early_ == 0)
        error(*early, "`early` of `.window` must be greater than 0",
              "specify the interval between early results, as in `early: 10s`");
    }
    if (zone != nullptr && session == nullptr) find_zone(*zone, align);
    if (session != nullptr) {
      refuse_beside_session(size);
      refuse_beside_session(slide);
      refuse_beside_session(align);
      refuse_beside_session(zone);
      const std::uint64_t gap = session->constant.as_duration();
      if (gap == 0)
        error(*session, "`session` of `.window` must be greater than 0",
              "specify the inactivity gap, as in `session: 30s`");
      plan_.policy = session_window(gap, early_);
      plan_.text = "session: " + exact_duration(gap) + early_text();
      plan_.event_time = EventTimeWindow{.windows = {.grid = {}, .empty = {}, .text = plan_.text}, .gap = gap};
      refuse_grid_arguments("sessions");
      plan_.holds = "rows of one session with a gap of " + exact_duration(gap);
    } else if (size == nullptr) {
      diagnostics_.error("E154", call_.at, "`.window` needs a size, or `session:`").help =
          "specify a duration, an event count or a session gap: `.window(5m)`, `.window(100)` or `.window(session: "
          "30s)`";
      failed_ = true;
    } else {
      bind_size(*size, slide, align, early);
    }
    if (const BoundArgument* time = call_.find("time"); time != nullptr && !failed_) bind_result_time(*time);
    if (failed_) return nullptr;
    if (!plan_.policy) return event_time_window(*plan_.event_time, std::move(plan_.holds), std::nullopt);
    return std::make_shared<WindowSpec>(std::make_shared<const WindowPlan>(std::move(plan_)));
  }

 private:
  void find_zone(const BoundArgument& zone, const BoundArgument* align) {
    const Result<const TimeZone*> found = find_time_zone(zone.constant.as_text());
    if (!found) {
      diagnostics_.error("E225", zone.at, found.error().message()).help =
          found.error().code() == ErrorCode::invalid_data
              ? "the name is valid; until tzdata is reinstalled, use a fixed offset such as \"+01:00\""
              : "use an IANA time zone name or an offset, such as "
                "\"Europe/Copenhagen\", \"UTC\" or \"+01:00\"";
      failed_ = true;
    } else if (align == nullptr || !align->constant.is_true()) {
      error(zone, "`zone` requires an aligned window", "add `align: true`");
    } else {
      zone_ = *found;
    }
  }
  [[nodiscard]] std::string early_text() const { return early_ > 0 ? ", early: " + exact_duration(early_) : ""; }

  void bind_size(const BoundArgument& size_argument, const BoundArgument* slide_argument, const BoundArgument* align, const BoundArgument* early) {
    const data::Value size = extent(size_argument);
    const data::Value slide = slide_argument == nullptr ? data::Value() : extent(*slide_argument);
    if (failed_) return;
    const bool by_time = size.kind() == data::Kind::duration;
    if (slide_argument != nullptr && slide.kind() != size.kind()) {
      error(*slide_argument,
            by_time ? "`sliding` of a time window must be a duration, found an event count"
                    : "`sliding` of a count window must be an event count, found a duration",
            "write `.window(5m, sliding: 1m)` or `.window(100, sliding: 10)`");
      return;
    }
    const bool is_aligned = align != nullptr && align->constant.is_true();
    if (is_aligned && !by_time) {
      error(*align, "`align` does not apply to count windows", "remove `align`");
      return;
    }
    if (early != nullptr && (!by_time || slide_argument != nullptr)) {
      error(*early, "`early` does not apply to count windows or sliding windows", "remove `early`");
      return;
    }
    if (by_time) {
      bind_time(size_argument, slide_argument, is_aligned);
    } else {
      refuse_grid_arguments("count windows");
      const auto rows = static_cast<std::uint64_t>(size.as_integer());
      plan_.holds = fmt::format("{} row{}", rows, rows == 1 ? "" : "s");
      plan_.text = fmt::format("{}", rows);
      plan_.is_single_row = rows == 1;
      if (slide_argument == nullptr) {
        plan_.policy = count_window(rows);
      } else {
        plan_.policy = sliding_count_window(rows, static_cast<std::uint64_t>(slide.as_integer()));
        plan_.text += fmt::format(", sliding: {}", slide.as_integer());
      }
    }
  }

  /// Leaves the plan without a policy where all keys share one grid even without `.watermark`.
  void bind_time(const BoundArgument& size, const BoundArgument* slide, bool is_aligned) {
    std::optional<AlignedWindows> windows = bind_alignment(call_, zone_, diagnostics_);
    if (!windows) {
      failed_ = true;
      return;
    }
    windows->text += early_text();
    plan_.text = windows->text;
    plan_.holds = "rows of " + extent_text(size);
    plan_.event_time =
        EventTimeWindow{.windows = *windows, .is_aligned = is_aligned, .is_ranked = call_.find("ranked") != nullptr};
    if (plan_.event_time->closes_keys_together() || (is_aligned && slide != nullptr)) return;
    const std::uint64_t size_ns = size.constant.as_duration();
    if (slide != nullptr) plan_.policy = sliding_window(size_ns, slide->constant.as_duration());
    else if (is_aligned && !windows->grid.is_from_epoch())
      plan_.policy = tumbling_window(LocalGrid(windows->grid), early_);
    else plan_.policy = tumbling_window(size_ns, is_aligned, early_);
  }

  void bind_result_time(const BoundArgument& time) {
    if (time.bare_name == "last") return;
    constexpr std::string_view only_fixed_ends =
        "remove `time`, or use a tumbling window such as `.window(1m, time: end)`";
    if (time.bare_name != "end") {
      error(time, fmt::format("`time` of `.window` must be `last` or `end`, found `{}`", time.bare_name),
            "`last` stamps a result with the time of its last event, and `end` with the last instant of its window");
    } else if (!plan_.event_time) {
      error(time, "`time: end` does not apply to count windows", only_fixed_ends);
    } else if (plan_.event_time->gap > 0) {
      error(time, "`time: end` does not apply to sessions", only_fixed_ends);
    } else if (call_.find("sliding") != nullptr && !plan_.event_time->is_aligned &&
               call_.find("under_watermark") == nullptr) {
      error(time, "a sliding window with `time: end` must be aligned", "add `align: true`, or remove `time`");
    } else {
      plan_.event_time->stamps_end = true;
    }
  }

  /// `windows`: a kind that has no grid.
  void refuse_grid_arguments(std::string_view windows) {
    for (const std::string_view name : {"offset", "empty", "retain", "ranked"}) {
      const BoundArgument* argument = call_.find(name);
      if (argument == nullptr) continue;
      const std::string message =
          name == "ranked" ? fmt::format("`.top` cannot rank across keys, because each key has its own {}", windows)
                           : fmt::format("`{}` does not apply to {}", name, windows);
      diagnostics_.error("E154", argument->at, message).help =
          "use an aligned time window, such as `.window(1m, align: true)`";
      failed_ = true;
    }
  }

  /// A positive duration or int.
  data::Value extent(const BoundArgument& argument) {
    const data::Value& value = argument.constant;
    const bool positive = value.kind() == data::Kind::duration ? value.as_duration() > 0
                                                               : value.kind() == data::Kind::integer && value.as_integer() > 0;
    if (!positive) {
      error(argument,
            fmt::format("`{}` of `.window` must be a positive duration or event count, found {}", argument.name,
                        argument.expression->text()),
            "specify a duration without quotes (5s, 10m, 2h or 1d) or an event count, optionally with a `sliding:` "
            "step; or specify `session:` with an inactivity gap");
    }
    return value;
  }

  void refuse_beside_session(const BoundArgument* argument) {
    if (argument != nullptr)
      error(*argument, fmt::format("`{}` cannot be combined with `session`", argument->name), "remove one of them");
  }

  void error(const BoundArgument& argument, std::string message, std::string_view help) {
    diagnostics_.error("E154", argument.at, std::move(message)).help = help;
    failed_ = true;
  }

  const BoundCall& call_;
  Diagnostics& diagnostics_;
  WindowPlan plan_;
  std::uint64_t early_ = 0;
  const TimeZone* zone_ = nullptr;
  bool failed_ = false;
};

OperatorSpecPtr bind(const BoundCall& call, Diagnostics& diagnostics) { return WindowBinding(call, diagnostics).bind(); }

}  // namespace

OperatorDescriptor window_operator() {
  return {
      .name = "window",
      .topic = OperatorTopic::windows,
      .parameters =
          {{.name = "size",
            .kind = ParameterKind::constant,
            .required = false,
            .summary = "The window size: a constant duration or event count. Aligned windows also accept calendar "
                       "months or years: `3mo`, `1y`.",
            .takes_months = true},
           {.name = "sliding",
            .kind = ParameterKind::constant,
            .required = false,
            .named = true,
            .summary = "The step by which the window advances: a duration or an event count.",
            .takes_months = true},
           {.name = "session",
            .kind = ParameterKind::duration,
            .required = false,
            .named = true,
            .summary = "The inactivity gap that closes a session window. Replaces the size."},
           {.name = "align",
            .kind = ParameterKind::boolean,
            .required = false,
            .named = true,
            .summary = "Starts windows at multiples of the size (or of `sliding`, if set) instead of at the first "
                       "event. Weeks (`1w`) begin on "
                       "Monday, `7d` on Thursday."},
           {.name = "zone",
            .kind = ParameterKind::text,
            .required = false,
            .named = true,
            .summary = "The time zone of aligned windows, such as \"Europe/Copenhagen\". Default: UTC."},
           {.name = "offset",
            .kind = ParameterKind::duration,
            .required = false,
            .named = true,
            .summary =
                "Shifts the start of aligned windows, in local time: `offset: 6h` starts days at 06:00. Default: 0.",
            .takes_months = true},
           {.name = "empty",
            .kind = ParameterKind::boolean,
            .required = false,
            .named = true,
            .summary =
                "Also emits an aggregate for each known key in an aligned window without events. Default: false."},
           {.name = "retain",
            .kind = ParameterKind::integer,
            .required = false,
            .named = true,
            .summary =
                "With `empty: true`, the number of consecutive empty windows after which a key expires. Default: 100."},
           {.name = "early",
            .kind = ParameterKind::duration,
            .required = false,
            .named = true,
            .summary = "The interval at which open windows emit intermediate results, marked `_early`."},
           {.name = "time",
            .kind = ParameterKind::name,
            .required = false,
            .named = true,
            .summary = "The timestamp of an aggregate: `last`, that of its last event, or `end`, the last instant of a "
                       "tumbling or aligned window, which delays no reader. Default: `last`."},
           {.name = "policy",
            .kind = ParameterKind::expression,
            .required = false,
            .named = true,
            .summary = "Accepted but ignored."}},
      .summary = "Collects events into windows, each of which is one list for the operators after it.",
      .details =
          "`.window(5s)` is a tumbling window, `.window(10s, sliding: 4s)` a sliding window, `.window(session: 30s)` a "
          "session window and "
          "`.window(100)` a count window. Durations are measured in event time. After `.partition_by(e)`, each key has "
          "its own windows.",
      .example = "stream Totals = Order .window(5m) .aggregate(total: sum(amount)) .emit(total: total)",
      .example_input = R"(
          @0s Order {amount: 20}
          @4m Order {amount: 30}
          @6m Order {amount: 5}
      )",
      .traits = {.stateful = true, .before_arrow = BeforeArrow::refused},
      .bind = &bind,
  };
}

}  // namespace varpulis::ops
