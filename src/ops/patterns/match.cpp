// `->`: matches the pattern of a stream. The analysis makes it the first operator of every pattern stream, from the steps and the settings
// in the pipeline; the state is in match_operator.h.
#include "catalog/carried_key.h"
#include "catalog/explained_pattern.h"
#include "catalog/key_fields.h"
#include "catalog/look_ahead.h"
#include "catalog/missing_history.h"
#include "catalog/pattern_forms.h"
#include "data/duration_text.h"
#include "ops/forecasts/forecast_operator.h"
#include "ops/patterns/chain_operator.h"
#include "ops/patterns/correlation.h"
#include "ops/patterns/one_run_operator.h"
#include "ops/patterns/pattern_sharding.h"
#include "ops/patterns/pattern_text.h"
#include "ops/patterns/sequence_family.h"
#include "ops/patterns/stored_events.h"
#include "ops/rows/saturated_time.h"
#include "pattern/runs/sliding.h"

namespace varpulis::ops {
namespace {

using namespace catalog;

class MatchSpec final : public OperatorSpec, public catalog::UsesHistory, public catalog::LooksAhead {
 public:
  struct Settings {
    bool event_time = false;
    bool per_key = false;  // only the general matcher fires the deadlines of one key
    bool fast_paths = true;
    bool is_whole = false;  // the pattern is known as a whole, and what is read of its matches
    bool is_explained = false;                // only the general matcher reports to a PatternObserver
    std::vector<ExpressionPtr> filters = {};  // of the `.where` operators that directly follow
  };
  MatchSpec(PatternPtr pattern, FieldUse of_output, const Settings& settings, RootNumbers roots, std::shared_ptr<const std::string> type)
      : pattern_(std::move(pattern)), of_output_(std::move(of_output)), settings_(settings), roots_(roots), type_(std::move(type)) {
    // Recorded matches are to be explained, and the pattern may be changed for that before it runs.
    if (settings.is_whole && !pattern_->records_matches) plan_ = compile();
    // Reading the hidden key disables the fastest matcher, so the field is preferred.
    if (pattern_->partition) key_ = key_of_results(*pattern_, carried(pattern_->partition_field).has_value());
  }

  [[nodiscard]] std::unique_ptr<Operator> make() const override {
    std::shared_ptr<const MatchPlan> plan = this->plan();
    if (settings_.per_key) return std::make_unique<MatchOperator>(std::move(plan), roots_, type_);
    if (plan->is_chain) return std::make_unique<ChainOperator>(std::move(plan), roots_, type_);
    if (plan->has_one_run) return std::make_unique<OneRunOperator>(std::move(plan), roots_, type_);
    if (pattern_->forecast) return std::make_unique<ForecastOperator>(std::move(plan), roots_, type_);
    return std::make_unique<MatchOperator>(std::move(plan), roots_, type_);
  }
  [[nodiscard]] std::string describe() const override {
    return fmt::format("match({})", pattern_text(*pattern_));
  }
  void collect_fields(FieldUse& use) const override {
    const FieldUse own = ops::fields_read(*pattern_, of_output_);
    use.everything = use.everything || own.everything;
    use.fields.insert(own.fields.begin(), own.fields.end());
  }
  [[nodiscard]] bool may_accept_unmerged_inputs() const override {
    const std::shared_ptr<const MatchPlan> plan = this->plan();
    return plan->is_chain || plan->has_one_run;
  }
  [[nodiscard]] std::string group_key() const override {
    const auto shown = sequence_fields(*plan());
    if (!shown) return {};
    std::string key = fmt::format("sequence of {}:", pattern_->steps.size());
    for (const ShownField& each : *shown) key += fmt::format(" {} {}", each.step, each.name);
    return key;
  }
  [[nodiscard]] std::unique_ptr<OperatorGroup> make_group(std::span<const OperatorSpecPtr> members) const override {
    return std::make_unique<SequenceFamily>(members, *sequence_fields(*plan()));
  }
  [[nodiscard]] OperatorFlags flags() const override {
    // Rows that come out by the passing of time belong before later deadlines of what reads them.
    const bool waits = waits_for_end() || has_absence(*pattern_) || (pattern_->within && pattern_->on_timeout);
    const bool holds_matches = !pattern_->forecast && waits_for_end();
    return {.passes_event = false,
            .needs_time = pattern_->within.has_value(),
            .holds_rows = !pattern_->forecast && waits,
            .needs_order = true,
            // Absences and timeouts have the timestamp of their deadline.
            .waits_without_limit = holds_matches && !pattern_->within,
            .longest_wait = holds_matches ? pattern_->within.value_or(0) : 0};
  }
  [[nodiscard]] Lineage lineage() const override { return {.begins = true}; }
  [[nodiscard]] PatternPtr pattern() const override { return pattern_; }
  [[nodiscard]] FieldUse fields_read(FieldUse of_output) const override {
    return ops::fields_read(*pattern_, std::move(of_output));
  }
  [[nodiscard]] OperatorSpecPtr with_projection(const FieldUse& of_output) const override {
    Settings settings = settings_;
    settings.is_whole = true;
    return std::make_shared<MatchSpec>(pattern_, of_output, settings, roots_, type_);
  }
  void look_ahead(std::span<BoundOperator> operators, const Globals& /*globals*/, bool /*fast_paths*/) const override {
    Settings settings = settings_;
    for (std::size_t i = 1; i < operators.size() && operators[i].spec->condition(); ++i)
      settings.filters.push_back(operators[i].spec->condition());
    if (!settings.filters.empty())
      operators.front().spec = std::make_shared<MatchSpec>(pattern_, of_output_, settings, roots_, type_);
  }
  [[nodiscard]] OperatorSpecPtr without_fast_paths() const override {
    return std::make_shared<MatchSpec>(pattern_, of_output_,
                                       Settings{.event_time = settings_.event_time,
                                                .fast_paths = false,
                                                .is_whole = settings_.is_whole,
                                                .is_explained = settings_.is_explained},
                                       roots_, type_);
  }
  [[nodiscard]] const PartitionKey* partition_key() const override { return key_ ? &*key_ : nullptr; }
  [[nodiscard]] StateScope state_scope() const override { return pattern_state_scope(*pattern_); }
  [[nodiscard]] data::Rows rows_for_other_shards(const data::Rows& rows) const override {
    return keyless_negated_rows(*pattern_, rows);
  }
  /// The key of the partition, under its own name or as a field of a step that every match has.
  [[nodiscard]] std::optional<CarriedField> carried(std::string_view field) const override {
    if (is_of_hidden_key(field)) return carried_key(pattern_->partition, field);
    for (const PatternStep& step : pattern_->steps) {
      const std::string prefix = fmt::format("{}{}.", qualified_mark, step.alias);
      if (field.starts_with(prefix)) return carried(fmt::format("{}_{}", step.alias, field.substr(prefix.size())));
    }
    if (!pattern_->partition) return carried_correlation(*pattern_, field);
    const std::string& key = pattern_->partition_field;
    if (key.empty() || pattern_->alternatives.size() != 1 || pattern_->alternatives.front().kind != PatternPart::Kind::sequence) return std::nullopt;
    const CarriedField carried{.name = key, .instead = {}};
    const auto is_of_a_step = [&](const PatternStep& step) { return !step.alias.empty() && field.starts_with(step.alias + "_"); };
    if (std::ranges::none_of(pattern_->steps, is_of_a_step)) {
      return field == key && field != "stream" && !field.starts_with("match_") ? std::optional(carried) : std::nullopt;
    }
    const auto is_key = [&](const PatternStep& step) { return step.min > 0 && !step.alias.empty() && field == fmt::format("{}_{}", step.alias, key); };
    return std::ranges::count_if(pattern_->steps, is_of_a_step) == 1 && std::ranges::any_of(pattern_->steps, is_key) ? std::optional(carried) : std::nullopt;
  }
  /// Runs that expire without a result count too: a candidate that comes later than it happened, or another run, must not find them.
  [[nodiscard]] EventTime earliest_deadline(EventTime time) const override {
    return pattern_->within ? EventTime{later_by(time.ns, pattern_->shortest_limit())} : EventTime::max();
  }
  [[nodiscard]] OperatorSpecPtr in_event_time(const EventTimeSettings&) const override {
    return std::make_shared<MatchSpec>(
        pattern_, of_output_,
        Settings{.event_time = true, .fast_paths = settings_.fast_paths, .is_explained = settings_.is_explained},
        roots_, type_);
  }
  [[nodiscard]] OperatorSpecPtr with_time_per_key(const EventTimeSettings& event_time) const override {
    if (!pattern_->partition || pattern_->forecast || pattern_->selection != MatchSelection::next ||
        std::ranges::any_of(pattern_->steps, is_silence))
      return nullptr;
    Settings settings = settings_;
    settings.per_key = true;
    return keyed_in_time(std::make_shared<MatchSpec>(pattern_, of_output_, settings, roots_, type_),
                         pattern_->partition, event_time);
  }
  [[nodiscard]] std::uint32_t state_version() const override { return pattern_state_version; }
  /// A condition by which a step compares its own events leaves one unfinished match in a partition, so that it counts.
  [[nodiscard]] std::string state_key() const override {
    if (pattern_->forecast) return describe();  // what was learnt is of these very conditions
    std::string key = pattern_structure(*pattern_);
    const std::shared_ptr<const MatchPlan> plan = this->plan();
    for (const pattern::Program& program : plan->programs) {
      if (!pattern::has_one_run(program)) continue;
      key += pattern::sliding_of(program) == pattern::Sliding::apart ? ", one match at a time, and those begun since" : ", one match at a time";
    }
    return fmt::format("match({})", key);
  }
  [[nodiscard]] std::string state_bound() const override {
    const std::string partition = pattern_->partition ? fmt::format(" of each {}", pattern_->partition->text()) : std::string();
    if (pattern_->selection != MatchSelection::next) {
      return pattern_->within ? fmt::format("events of steps{} of the last {}", partition,
                                            data::described_duration(*pattern_->within))
                              : fmt::format("all events of steps{}, indefinitely", partition);
    }
    if (keeps_silence_only()) {
      return fmt::format("timestamps of the events of the leading NOT, for the last {}",
                         data::described_duration(longest_silence(*pattern_)));
    }
    if (pattern_->computed_limit)
      return fmt::format("partial matches{}, each for {}", partition, pattern_->computed_limit->expression->text());
    const std::string chain =
        plan()->is_chain && !pattern_->records_matches && !settings_.per_key ? ", in a chain" : "";
    return pattern_->within ? fmt::format("partial matches{} of the last {}{}", partition,
                                          data::described_duration(*pattern_->within), chain)
                            : fmt::format("partial matches{} indefinitely{}", partition, chain);
  }
  [[nodiscard]] ExpressionPtr grows_with() const override { return pattern_->within || keeps_silence_only() ? nullptr : pattern_->partition; }
  [[nodiscard]] catalog::HistoryUse history_use() const override {
    const std::uint64_t silence = longest_silence(*pattern_), within = pattern_->within.value_or(0);
    // In arrival order, everything after the first event of a match has been seen.
    return {
        .reach = [silence, within](EventTime time) { return EventTime{later_by(later_by(time.ns, silence), within)}; },
        .marks = true,
        .looks_back = silence > 0 || (has_negation(*pattern_) && settings_.event_time),
        .states_absence = has_negation(*pattern_)};
  }

 private:
  /// `NOT A within d -> B`: every match is complete with its first event.
  [[nodiscard]] bool keeps_silence_only() const {
    const auto takes_one = [&](const PatternPart& part) {
      return part.kind == PatternPart::Kind::sequence && part.steps.size() == 1 && part.gaps.empty() && !pattern_->steps[part.steps.front()].repeats();
    };
    return std::ranges::any_of(pattern_->steps, is_silence) && std::ranges::all_of(pattern_->alternatives, takes_one);
  }
  [[nodiscard]] std::shared_ptr<const MatchPlan> compile() const {
    auto compiled = std::make_shared<MatchPlan>(pattern_, of_output_, settings_.event_time, settings_.fast_paths,
                                                settings_.filters);
    if (settings_.is_explained && pattern_->records_matches) compiled->is_chain = false;
    return compiled;
  }
  [[nodiscard]] std::shared_ptr<const MatchPlan> plan() const { return plan_ ? plan_ : compile(); }
  /// Complete matches are kept until they cannot grow any more.
  [[nodiscard]] bool waits_for_end() const {
    if (pattern_->selection != MatchSelection::next) return false;
    const auto waits = [&](const PatternPart& part) {
      if (part.kind != PatternPart::Kind::sequence) return false;
      const PatternStep& last = pattern_->steps[part.steps.back()];
      if (!last.repeats() && last.min > 0) return false;
      if (pattern_->mode == EmissionMode::longest) return true;
      if (pattern_->mode == EmissionMode::subsets) return last.repeats();
      const auto compares = [&](std::uint32_t step) { return pattern_->steps[step].condition.to_previous != nullptr; };
      return pattern_->mode == EmissionMode::unset && std::ranges::any_of(part.steps, compares);
    };
    return std::ranges::any_of(pattern_->alternatives, waits);
  }

  PatternPtr pattern_;
  FieldUse of_output_;
  Settings settings_;
  std::shared_ptr<const MatchPlan> plan_;  // null: the pattern may still change
  std::optional<PartitionKey> key_;        // of the matches
  RootNumbers roots_;
  std::shared_ptr<const std::string> type_;
};

OperatorSpecPtr bind(const BoundCall& call, Diagnostics&) {
  FieldUse everything;
  everything.everything = true;
  return std::make_shared<MatchSpec>(call.pattern, std::move(everything),
                                     MatchSpec::Settings{.is_explained = call.qualifier == explained_pattern},
                                     RootNumbers(call), std::make_shared<const std::string>(call.stream));
}

}  // namespace

OperatorDescriptor match_operator() {
  return {
      .name = "->",
      .topic = OperatorTopic::patterns,
      .summary = "Matches the steps of a pattern.",
      .details =
          "This operator is implicit at the start of every pattern stream. A match is an event named after the stream, "
          "with `stream`, "
          "`match_duration_ms`, `match_count`, `match_rate` and, for every aliased step, `alias_field` from the last "
          "event that the step "
          "matched. In later operators, `a.f` refers to that field, and `count(a)`, `sum(a.f)`, `avg`, `min`, `max`, "
          "`distinct_count`, "
          "`first(a)`, `last(a)`, `a[i]` and `collect(a)` operate on all events that step a matched. `match_id`, "
          "`match_rule` and "
          "`match_positions` identify the match, its rule and the input positions of its events.",
      .example =
          "stream Paid = Order as o -> Payment where order == o.id as p .within(1h)"
          " .emit(order: o.id, sum: p.sum)",
      .example_input = R"(
          @0s Order {id: 7}
          @1m Order {id: 8}
          @2m Payment {order: 8, sum: 15}
          @3m Payment {order: 7, sum: 40}
      )",
      .traits = {.stateful = true},
      .bind = &bind,
  };
}

}  // namespace varpulis::ops
