#include "backtest/pair_ending.h"

#include "backtest/thinning.h"

namespace varpulis::backtest {
namespace {

using catalog::PatternDescription;

/// Starts that a key may gather before those that are decided are counted and forgotten.
constexpr std::size_t starts_kept_min = 1024;

bool is_local(const catalog::StepCondition& condition) {
  return condition.equalities.empty() && !condition.residual && stands_alone(condition);
}

bool is_pair(const PatternDescription& pattern) {
  using catalog::RunPolicy;
  if (pattern.steps.size() + pattern.negations.size() != 2 || pattern.alternatives.size() != 1) return false;
  const catalog::PatternPart& part = pattern.alternatives.front();
  const auto is_single = [](const catalog::PatternStep& step) {
    return step.min == 1 && step.max == 1 && !step.within && step.input.empty() && is_local(step.condition);
  };
  const bool has_form = part.kind == catalog::PatternPart::Kind::sequence &&
                        part.gaps.size() == pattern.negations.size() && std::ranges::all_of(pattern.steps, is_single) &&
                        std::ranges::all_of(pattern.negations, is_local, &catalog::PatternNegation::condition);
  const bool has_policy =
      pattern.policy != RunPolicy::strict && (pattern.policy != RunPolicy::next_single || !part.gaps.empty());
  const bool is_plain =
      pattern.mode == catalog::EmissionMode::unset && pattern.selection == catalog::MatchSelection::next &&
      pattern.after_match == catalog::AfterMatch::none && !pattern.on_timeout && !pattern.trends && !pattern.forecast;
  return has_form && has_policy && is_plain && pattern.within &&
         (!pattern.partition || !pattern.partition_field.empty());
}

/// What decides a run: the negation, or the second step.
const catalog::StepCondition& second_condition(const PatternDescription& pattern) {
  return pattern.negations.empty() ? pattern.steps.back().condition : pattern.negations.front().condition;
}

/// `key`, or `a.key` of a step `a`.
bool is_partition_key(const vpl::Expression& value, const PatternDescription& pattern) {
  if (const auto* name = std::get_if<vpl::NameExpression>(&value.node)) return name->name == pattern.partition_field;
  const auto* member = std::get_if<vpl::Member>(&value.node);
  const auto* alias = member == nullptr ? nullptr : std::get_if<vpl::NameExpression>(&member->object->node);
  return alias != nullptr && member->name.text == pattern.partition_field &&
         std::ranges::find(pattern.steps, alias->name, &catalog::PatternStep::alias) != pattern.steps.end();
}

/// The runs of one key since the last event that ended them.
struct Stretch {
  std::uint32_t key = 0;
  std::vector<EventTime> starts;  // empty: the stretch is unused
  std::vector<std::size_t> next;  // by hold: the first start that is not decided; empty: the first of all
  std::size_t starts_max = starts_kept_min;
};

struct Hold {
  std::uint64_t ns = 0;
  Tally* tally = nullptr;
};

/// One variant of the two conditions.
struct Matcher {
  Condition starts, ends;
  std::vector<Hold> holds;                    // ascending
  std::vector<std::uint32_t> stretch_of_key;  // from 1 on; 0: none
  std::vector<Stretch> stretches;
  std::vector<std::uint32_t> unused;  // of them
};

class PairEnding final : public Ending {
 public:
  PairEnding(const Setting& setting, const PatternDescription& pattern, Mask mask, std::vector<bool> shows_key)
      : setting_(setting), pattern_(pattern), shows_key_(std::move(shows_key)), tallies_(setting.grid, mask) {}

  /// `holds`: the parameters that only `.within` depends on.
  Result<void> compile(std::uint32_t rank, Mask holds) {
    const Grid& grid = setting_.grid;
    const Mask conditions = tallies_.mask & ~holds;
    for (std::size_t variant = 0; variant < grid.variants(conditions); ++variant) {
      const std::size_t base = grid.combination_of(variant, conditions);
      VARPULIS_TRY(const auto plan, setting_.variants.plan(base));
      const catalog::PatternPtr own = plan->stages[rank].operators.front().spec->pattern();
      Matcher& matcher = matchers_.emplace_back();
      matcher.starts = {.plan = plan.get(), .rank = rank, .expression = own->steps.front().condition.local};
      matcher.ends = {.plan = plan.get(), .rank = rank, .expression = second_condition(*own).local};
      for (std::size_t hold = 0; hold < grid.variants(holds); ++hold) {
        const std::size_t offset = grid.combination_of(hold, holds);
        VARPULIS_TRY(const auto timed, setting_.variants.plan(holds == 0 ? base : offset));
        matcher.holds.push_back({.ns = timed->stages[rank].operators.front().spec->pattern()->within.value_or(0),
                                 .tally = &tallies_.of(grid, base + offset)});
      }
      std::ranges::stable_sort(matcher.holds, {}, &Hold::ns);
    }
    return {};
  }

  void take(std::size_t /*head*/, const data::Rows& rows, const data::Epoch& epoch) override {
    const data::Buffer<std::uint32_t> keys = keys_of(rows, epoch);
    const data::Bitmap may_start = of_type(rows, pattern_.steps.front().type);
    const data::Bitmap may_end =
        of_type(rows, is_absence() ? pattern_.negations.front().type : pattern_.steps.back().type);
    for (Matcher& matcher : matchers_) {
      data::Bitmap starts = matcher.starts.holds(rows, epoch);
      starts &= may_start;
      if (!is_open(matcher) && !starts.any()) continue;
      data::Bitmap ends = matcher.ends.holds(rows, epoch);
      ends &= may_end;
      matcher.stretch_of_key.resize(keys_.id_end());
      for (std::size_t i = 0; i < rows.size(); ++i) {
        if (!is_open(matcher) && (i = next_set(starts, i)) == rows.size()) break;
        if (ends[i] && keys[i] == missing_key_) end_all_runs(matcher, rows.time(i));
        else if (matcher.stretch_of_key[keys[i]] != 0 && ends[i]) end_runs(matcher, keys[i], rows.time(i));
        if (starts[i]) start_run(matcher, keys[i], rows.time(i));
      }
    }
  }

  void finish(EventTime clock) override {
    // Deadlines at the last moment are due as well.
    const EventTime behind{clock.ns + (clock < EventTime::max() ? 1 : 0)};
    for (Matcher& matcher : matchers_) {
      if (is_absence()) end_all_runs(matcher, behind);
    }
  }
  [[nodiscard]] const Tallies& tallies() const override { return tallies_; }

 private:
  [[nodiscard]] bool is_absence() const { return !pattern_.negations.empty(); }
  static bool is_open(const Matcher& matcher) { return matcher.unused.size() < matcher.stretches.size(); }
  static std::uint64_t age(EventTime start, EventTime now) {
    return static_cast<std::uint64_t>(now.ns) - static_cast<std::uint64_t>(start.ns);
  }

  data::Buffer<std::uint32_t> keys_of(const data::Rows& rows, const data::Epoch& epoch) {
    const Condition& any = matchers_.front().starts;
    catalog::EvaluationContext context = evaluation_of(*any.plan, any.rank, epoch);
    const data::ColumnPtr column = pattern_.partition ? pattern_.partition->evaluate(rows, context)
                                                      : data::repeat(data::Value::boolean(true), rows.size());
    data::Buffer<std::uint32_t> ids = keys_.find_or_add({&column, 1}, rows.size());
    while (timelines_.size() < keys_.id_end()) {
      const data::Value& key = keys_.key(static_cast<std::uint32_t>(timelines_.size())).front();
      if (key.is_missing() && is_absence()) missing_key_ = static_cast<std::uint32_t>(timelines_.size());
      std::vector<data::Value> shown;
      for (const bool shows : shows_key_) shown.push_back(shows ? key : data::Value());
      timelines_.push_back(setting_.scorer.timeline(shown));
    }
    return ids;
  }

  void start_run(Matcher& matcher, std::uint32_t key, EventTime time) {
    std::uint32_t& number = matcher.stretch_of_key[key];
    if (number == 0) {
      if (matcher.unused.empty()) {
        matcher.stretches.emplace_back();
        matcher.unused.push_back(static_cast<std::uint32_t>(matcher.stretches.size()));
      }
      number = matcher.unused.back();
      matcher.unused.pop_back();
    }
    Stretch& stretch = matcher.stretches[number - 1];
    stretch.key = key;
    stretch.starts.push_back(time);
    if (stretch.starts.size() > stretch.starts_max) forget_decided(matcher, stretch, time);
  }

  void forget_decided(const Matcher& matcher, Stretch& stretch, EventTime now) {
    if (is_absence()) {
      stretch.next.resize(matcher.holds.size());
      count_absences(matcher, stretch, now);
    }
    const std::size_t decided =
        is_absence() ? std::ranges::min(stretch.next) : expired(stretch, matcher.holds.back(), now);
    stretch.starts.erase(stretch.starts.begin(), stretch.starts.begin() + static_cast<std::ptrdiff_t>(decided));
    for (std::size_t& next : stretch.next) next -= decided;
    stretch.starts_max = std::max(starts_kept_min, 2 * stretch.starts.size());
  }

  void end_runs(Matcher& matcher, std::uint32_t key, EventTime now) {
    const std::uint32_t number = std::exchange(matcher.stretch_of_key[key], 0);
    Stretch& stretch = matcher.stretches[number - 1];
    if (is_absence()) count_absences(matcher, stretch, now);
    else count_sequences(matcher, stretch, now);
    stretch.starts.clear();
    stretch.next.clear();
    matcher.unused.push_back(number);
  }

  void end_all_runs(Matcher& matcher, EventTime now) {
    for (const Stretch& stretch : matcher.stretches) {
      if (!stretch.starts.empty()) end_runs(matcher, stretch.key, now);
    }
  }

  /// The number of starts whose deadlines are before `now`.
  static std::size_t expired(const Stretch& stretch, const Hold& hold, EventTime now) {
    const auto is_expired = [&](EventTime start) { return age(start, now) > hold.ns; };
    return static_cast<std::size_t>(std::ranges::partition_point(stretch.starts, is_expired) - stretch.starts.begin());
  }

  void count_sequences(const Matcher& matcher, const Stretch& stretch, EventTime now) {
    for (const Hold& hold : matcher.holds) {
      const std::size_t count = stretch.starts.size() - expired(stretch, hold, now);
      if (count > 0) setting_.scorer.add(*hold.tally, timelines_[stretch.key], now, count);
    }
  }

  /// Counts the runs whose deadlines are before `now`.
  void count_absences(const Matcher& matcher, Stretch& stretch, EventTime now) {
    const std::vector<EventTime>& starts = stretch.starts;
    const bool is_single = pattern_.policy == catalog::RunPolicy::next_single;
    for (std::size_t h = 0; h < matcher.holds.size() && age(starts.front(), now) > matcher.holds[h].ns; ++h) {
      const Hold& hold = matcher.holds[h];
      std::size_t next = stretch.next.empty() ? 0 : stretch.next[h];
      while (next < starts.size() && age(starts[next], now) > hold.ns) {
        const EventTime deadline{starts[next++].ns + static_cast<std::int64_t>(hold.ns)};
        setting_.scorer.add(*hold.tally, timelines_[stretch.key], deadline);
        while (is_single && next < starts.size() && starts[next] <= deadline) ++next;
      }
      if (!stretch.next.empty()) stretch.next[h] = next;
    }
  }

  Setting setting_;
  const PatternDescription& pattern_;  // of the first combination
  std::vector<bool> shows_key_;        // by key column of the incidents: alerts have the partition's key there
  Tallies tallies_;
  std::vector<Matcher> matchers_;
  data::KeyTable keys_{1};
  std::uint32_t missing_key_ = data::KeyTable::none;  // a negation without the key concerns all keys
  std::vector<Scorer::Timeline> timelines_;           // by key
};

}  // namespace

Result<std::unique_ptr<Ending>> make_pair_ending(const Setting& setting, const plan::Stage& stage) {
  const catalog::PatternPtr pattern = stage.operators.front().spec->pattern();
  const bool is_direct = stage.upstream.empty() && !stage.settings.event_time;
  if (!is_direct || !is_pair(*pattern) || setting.dependence.of_name(pattern->partition_field) != 0) {
    return std::unique_ptr<Ending>();
  }
  const vpl::Call& emit = *setting.dependence.call_of(stage, 1);
  std::vector<bool> shows_key;
  for (const std::string& column : setting.scorer.key_columns()) {
    const vpl::Expression* const value = emitted_as(emit, column);
    if (value == nullptr ? emit.arguments.empty() : !is_partition_key(*value, *pattern))
      return std::unique_ptr<Ending>();
    shows_key.push_back(value != nullptr);
  }
  const Mask mask = setting.dependence.of_operators(stage).front();
  auto ending = std::make_unique<PairEnding>(setting, *pattern, mask, std::move(shows_key));
  VARPULIS_CHECK(ending->compile(stage.rank, setting.dependence.of_time_limit_alone(stage)));
  return std::unique_ptr<Ending>(std::move(ending));
}

}  // namespace varpulis::backtest
