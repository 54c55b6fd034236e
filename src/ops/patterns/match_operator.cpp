#include "ops/patterns/match_operator.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "catalog/late_observer.h"
#include "catalog/pattern_forms.h"
#include "data/text.h"
#include "ops/patterns/pattern_state_v1.h"
#include "ops/rows/saturated_time.h"
#include "ops/rows/time_merge.h"
#include "state/keyed_items.h"

namespace varpulis::ops {

using catalog::OperatorContext;
using data::Rows;
using data::Value;

MatchOperator::MatchOperator(std::shared_ptr<const MatchPlan> plan, RootNumbers roots,
                             std::shared_ptr<const std::string> type)
    : plan_(std::move(plan)), roots_(roots), type_(std::move(type)), events_(plan_), results_(plan_, events_, *type_) {
  for (const pattern::Program& program : plan_->programs) {
    if (program.selection == pattern::Selection::next) {
      matchings_.push_back(&matchers_.emplace_back(program));
    } else {
      matchings_.push_back(&enumerators_.emplace_back(program));
    }
  }
  partitions_.resize(matchings_.size());
  for (const catalog::PatternPart& alternative : plan_->description->alternatives) {
    catalog::for_each_silence(*plan_->description, alternative, [&](std::uint32_t step) { silences_.emplace_back(*plan_, alternative, step); });
  }
  if (plan_->description->on_timeout) timeouts_ = plan_->description->on_timeout->make();
  emits_at_deadlines_ = timeouts_ != nullptr || catalog::has_absence(*plan_->description);
}

void MatchOperator::take_rows(std::uint32_t begin, std::uint32_t end, OperatorContext& context) {
  time_ = std::max(time_, context.time.ns);
  for (std::uint32_t event = begin; event < end; ++event) {
    if (takes_rows_itself_) expire_before(event);
    take_row(event);
  }
}

void MatchOperator::expire_before(std::uint32_t event) {
  if (events_.times[event] <= time_ || events_.is_outlier(event)) return;
  time_ = events_.times[event];
  expire_due(false, {.index = event});
}

void MatchOperator::advance(catalog::TimeSteps steps, const Rows& rows, OperatorContext& context,
                            catalog::Emitter& out) {
  if (context.notes != nullptr && !context.notes->foreign_rows.empty())
    return advance_with_foreign_rows(steps, rows, context, out);
  begin_batch(rows, context);
  take_steps(steps, rows, context);
  end_batch(rows, context, out);
}

void MatchOperator::begin_batch(const Rows& rows, OperatorContext& context) {
  list_ = 0;
  events_.matches_max = context.evaluation.matches_max;
  state_max_ = context.evaluation.state_max;
  events_.begin(rows, context);
  if (rows.empty()) return;
  if (!silences_.empty()) {
    items_.resize(rows.size());
    std::copy_n(events_.items, rows.size(), items_.data());
    events_.items = items_.data();
  }
  const bool is_large = !matchers_.empty() && matchers_.front().runs().needs_prefetch();  // lookups in bulk prefetch
  // Late events are counted by key, whether or not it has a run.
  const bool has_late_events =
      !context.epoch.in_order || plan_->programs.front().has_other_roots || events_.times[0] < time_;
  adds_every_key_ = has_late_events || is_large || !plan_->programs.front().fast_paths || matchers_.size() != 1 ||
                    matchers_.front().sees_every_event() || takes_rows_itself_ || !silences_.empty() ||
                    context.evaluation.pattern_observer != nullptr;
  find_partitions(rows);
  begin_watch(rows, context);
}

void MatchOperator::begin_watch(const Rows& rows, OperatorContext& context) {
  catalog::PatternObserver* const pattern_observer = context.evaluation.pattern_observer;
  if (pattern_observer == nullptr || (!watch_ && !pattern_observer->watches(context.stream))) return;
  if (!watch_) watch_ = std::make_unique<PatternReporter>(plan_, events_, matchers_, *pattern_observer);
  watch_->begin(rows, context);
}

void MatchOperator::find_partitions(const Rows& rows) {
  if (!plan_->description->partition) return;
  if (!adds_every_key_) return find_partitions_of_openers(rows);
  const std::vector<data::ColumnPtr> key{events_.partition_column};
  for (std::size_t m = 0; m < matchings_.size(); ++m) {
    partitions_[m] = matchings_[m]->partitions().find_or_add(key, rows.size());
    // Those of which nothing is kept are forgotten at the end of the epoch.
    matchings_[m]->may_be_empty({partitions_[m].data(), partitions_[m].size()});
  }
}

/// Adds only the keys of events that may open a run. Other events lose their items if their key has no run.
void MatchOperator::find_partitions_of_openers(const Rows& rows) {
  pattern::Matcher& matcher = matchers_.front();
  data::KeyTable& keys = matcher.partitions();
  const std::span key(&events_.partition_column, 1);
  const data::Buffer<std::uint64_t> hashes = keys.hashes(key, rows.size());
  data::Buffer<std::uint32_t>& ids = partitions_.front();
  ids.resize(rows.size());
  items_.resize(rows.size());
  std::copy_n(events_.items, rows.size(), items_.data());
  events_.items = items_.data();
  for (std::uint32_t event = 0; event < rows.size(); ++event) {
    if ((items_[event] & matcher.openers()) != 0 || (items_[event] != 0 && key.front()->is_missing(event))) {
      const data::KeyTable::Found found = keys.find_or_add(key, event, hashes[event]);
      if (found.added) matcher.may_be_empty({&found.id, 1});
      ids[event] = found.id;
    } else {
      ids[event] = items_[event] == 0 ? data::KeyTable::none : keys.find(key, event, hashes[event]);
      if (ids[event] == data::KeyTable::none) items_[event] = 0;
    }
  }
}

/// Whether all rows can come one after another with nothing to do between them: no run expires before stream time has passed them all, not even one
/// that they begin.
bool MatchOperator::is_quiet(catalog::TimeSteps steps, const Rows& rows) const {
  if (!plan_->programs.front().fast_paths || takes_rows_itself_ || watch_ || !silences_.empty() || matchings_.size() != 1 || state_max_ != UINT64_MAX || rows.empty()) return false;
  if (!plan_->description->within) return true;
  const std::int64_t last = steps.empty() ? time_ : std::max(time_, steps.back().time.ns);
  std::int64_t first = INT64_MAX;
  for (std::uint32_t event = 0; event < rows.size(); ++event) first = std::min(first, events_.times[event]);
  return quiet_until_ > last && later_by(first, plan_->description->shortest_limit()) > last;
}

void MatchOperator::take_quiet_rows(catalog::TimeSteps steps, const Rows& rows, const OperatorContext& context) {
  pattern::Matching& matching = *matchings_.front();
  const bool sees_every_event = matching.sees_every_event();
  const std::span events(events_.items, rows.size());
  const std::span positions(events_.positions, rows.size());
  const std::uint64_t first_position = context.epoch.first_position;
  const catalog::TimeStep* step = steps.data();
  const catalog::TimeStep* const steps_end = step + steps.size();
  std::int64_t now = time_, first = INT64_MAX;
  std::uint32_t list = list_;
  events_.partitions = plan_->description->partition ? partitions_.front().data() : nullptr;
  results_.set_cause(matching.elements(), {.index = 0, .list = list_});
  for (std::uint32_t event = 0; event < events.size(); ++event) {
    for (; step != steps_end && first_position + step->position <= positions[event]; ++step) now = std::max(now, step->time.ns);
    if (event % prefetch_group == 0) prefetch(event);
    if (events[event] == 0 && !sees_every_event) continue;
    first = std::min(first, events_.times[event]);
    results_.set_row(event, ++list);
    matching.take(event, now, events_, *matches_);
  }
  list_ = list;
  time_ = steps.empty() ? now : std::max(now, steps.back().time.ns);
  if (!steps.empty()) inferred_ = steps.back().inferred;
  if (plan_->description->within && first != INT64_MAX)
    quiet_until_ = std::min(quiet_until_, later_by(first, plan_->description->shortest_limit()));
}

/// All rows at once, where the pattern is one for pattern::Triples and each row comes at its own time. False: none is taken.
bool MatchOperator::take_triples(catalog::TimeSteps steps, const Rows& rows) {
  if (matchings_.size() != 1 || enumerators_.empty() || !enumerators_.front().is_of_triples()) return false;
  if (takes_rows_itself_ || watch_ || !silences_.empty() || state_max_ != UINT64_MAX || rows.empty()) return false;
  std::int64_t now = time_;
  bool is_in_order = true;
  for_each_position(
      steps, rows.size(), [&](std::uint32_t event) { return rows.position(event); },
      [&](const catalog::TimeStep& step) { now = std::max(now, step.time.ns); },
      [&](std::uint32_t event) { is_in_order = is_in_order && events_.times[event] == now; });
  if (!is_in_order) return false;
  pattern::Enumerator& enumerator = enumerators_.front();
  results_.set_cause(enumerator.elements(), {.index = 0, .list = list_});
  const auto before_matches = [this](std::uint32_t event) { results_.set_row(event, ++list_); };
  if (!enumerator.take_triples(static_cast<std::uint32_t>(rows.size()), events_, *matches_, before_matches))
    return false;
  time_ = now;
  if (!steps.empty()) inferred_ = steps.back().inferred;
  // Nothing comes of these expiries, so that their position does not matter.
  quiet_until_ = EventTime::min().ns;
  expire_due(false, {.position = rows.position(rows.size() - 1), .inferred = inferred_});
  return true;
}

void MatchOperator::take_steps(catalog::TimeSteps steps, const Rows& rows, OperatorContext& context) {
  if (!context.end_of_input && take_triples(steps, rows)) return;
  if (!context.end_of_input && is_quiet(steps, rows)) return take_quiet_rows(steps, rows, context);
  const auto reach = [this](const catalog::TimeStep& step) {
    time_ = std::max(time_, step.time.ns);
    inferred_ = step.inferred;
  };
  const auto expire = [&](std::uint32_t position) {
    if (quiet_until_ <= time_) expire_due(context.end_of_input, {.position = position, .inferred = inferred_});
  };
  // A row out of order may open a run that is due already.
  bool is_first = true, is_late = false;
  const auto is_due = [&] {
    const bool may_be = std::exchange(is_first, false) ? reached_due(context.end_of_input).has_value() : is_late && reached_due(false).has_value();
    is_late = false;
    return may_be;
  };
  const auto take = [&](std::uint32_t event) {
    if (takes_rows_itself_) expire_before(event);
    take_row(event);
    is_late = is_late || events_.times[event] < time_;
  };
  for_each_position(steps, rows.size(), [&](std::uint32_t event) { return rows.position(event); }, context.epoch.positions, context.end_of_input, reach, is_due,
                    expire, take);
}

void MatchOperator::prefetch(std::uint32_t event) {
  if (!enumerators_.empty()) return;
  const std::uint32_t group_end = std::min(event + prefetch_group, static_cast<std::uint32_t>(events_.size()));
  for (std::size_t m = 0; m < matchings_.size(); ++m) {
    if (!matchers_[m].runs().needs_prefetch()) continue;
    events_.partitions = plan_->description->partition ? partitions_[m].data() : nullptr;
    matchers_[m].runs().prefetch(event, group_end, events_);
  }
}

void MatchOperator::take_row(std::uint32_t event) {
  if (event % prefetch_group == 0) prefetch(event);
  bool counted = false;
  for (LeadingNot& silence : silences_) items_[event] = silence.take(event, events_);
  if (watch_) watch_->at(event);
  for (std::size_t m = 0; m < matchings_.size(); ++m) {
    pattern::Matching& matching = *matchings_[m];
    const bool is_watched = watch_ && m < matchers_.size();
    if (events_.items[event] == 0 && !matching.sees_every_event() && !is_watched) continue;
    if (!std::exchange(counted, true)) ++list_;
    events_.partitions = plan_->description->partition ? partitions_[m].data() : nullptr;
    results_.set_cause(matching.elements(), {.index = event, .list = list_});
    if (is_watched) watch_->before(static_cast<std::uint32_t>(m), event);
    matching.take(event, time_, events_, *matches_);
    if (is_watched) watch_->after(static_cast<std::uint32_t>(m), event);
  }
  // The event may have begun a run.
  if (plan_->description->within)
    quiet_until_ = std::min(quiet_until_, later_by(events_.times[event], plan_->description->shortest_limit()));
  if (state_max_ != UINT64_MAX) evict(event);
}

/// Gives the oldest up until the rest may stay.
void MatchOperator::evict(std::uint32_t event) {
  const auto needed = [&] {
    std::uint64_t bytes = 0;
    for (const pattern::Matching* matching : matchings_) bytes += matching->needed_bytes();
    return bytes;
  };
  while (needed() > state_max_) {
    pattern::Matching* oldest = nullptr;
    for (pattern::Matching* matching : matchings_) {
      if (matching->oldest() && (oldest == nullptr || *matching->oldest() < *oldest->oldest())) oldest = matching;
    }
    if (oldest == nullptr || !oldest->evict(events_)) return;
    if (evicted_++ == 0) evicted_at_ = event;
  }
}

void MatchOperator::show(std::uint32_t run, std::uint32_t event) {
  results_.set_cause(&matchers_.front(), {.index = event, .list = ++list_});
  matchers_.front().show(run, events_.times[event], events_, results_);
}

std::optional<MatchOperator::Due> MatchOperator::reached_due(bool end_of_input) {
  if (!plan_->description->within || quiet_until_ > time_) return std::nullopt;
  const std::optional<Due> due = next_due();
  quiet_until_ = due ? due->expiry.deadline : EventTime::max().ns;
  const bool is_reached = due && (due->expiry.deadline < time_ || (end_of_input && due->expiry.deadline == time_));
  return is_reached ? due : std::nullopt;
}

void MatchOperator::expire_due(bool end_of_input, const MatchCause& cause) {
  while (const std::optional<Due> due = reached_due(end_of_input)) expire(*due, cause);
}

/// The earliest of all alternatives; of equal ones that of the run that began first.
std::optional<MatchOperator::Due> MatchOperator::next_due() {
  std::optional<Due> first;
  for (std::size_t m = 0; m < matchings_.size(); ++m) {
    const std::optional<pattern::Matching::Expiry> expiry = matchings_[m]->next_expiry();
    if (!expiry) continue;
    if (!first || expiry->deadline < first->expiry.deadline ||
        (expiry->deadline == first->expiry.deadline && expiry->position < first->expiry.position)) {
      first = Due{.matching = m, .expiry = *expiry};
    }
  }
  return first;
}

void MatchOperator::expire(const Due& due, const MatchCause& cause) {
  MatchCause own = cause;
  own.due = due.expiry.deadline;
  if (own.deadline == EventTime::max().ns) own.deadline = own.due;
  own.first = static_cast<std::int64_t>(due.expiry.position);
  own.list = ++list_;
  results_.set_cause(matchings_[due.matching]->elements(), own);
  if (watch_) watch_->at_time(due.expiry.deadline);
  matchings_[due.matching]->expire(events_, *matches_);
}

std::optional<catalog::Deadline> MatchOperator::next_deadline() {
  const std::optional<Due> due = next_due();
  quiet_until_ = due ? due->expiry.deadline : EventTime::max().ns;
  if (!due) return std::nullopt;
  return catalog::Deadline{.time = {due->expiry.deadline},
                           .inclusive = false,
                           .first = static_cast<std::int64_t>(due->expiry.position),
                           .first_text = {}};
}

void MatchOperator::take_deadline(const catalog::Firing& firing, OperatorContext& context) {
  time_ = std::max(time_, context.time.ns);
  if (const std::optional<Due> due = next_due())
    expire(*due, {.position = firing.position, .deadline = firing.deadline.ns, .inferred = firing.inferred});
}

EventTime MatchOperator::output_time_lower_bound() {
  if (!plan_->description->within) return EventTime::max();  // matches that wait without limit would stop time
  std::int64_t smallest = EventTime::max().ns;
  for (pattern::Matching* matching : matchings_) smallest = std::min(smallest, matching->output_time_lower_bound());
  if (const std::optional<Due> due = emits_at_deadlines_ ? next_due() : std::nullopt)
    smallest = std::min(smallest, due->expiry.deadline);
  return {smallest};
}

void MatchOperator::finish(OperatorContext& context, catalog::Emitter& out) {
  const Rows no_rows;
  begin_batch(no_rows, context);
  struct Open {
    std::uint32_t matcher, run;
  };
  std::size_t count = 0;
  for (const pattern::Matcher& matcher : matchers_) count += matcher.runs().size();
  std::vector<Open> open;
  open.reserve(count);
  for (std::uint32_t m = 0; m < matchers_.size(); ++m) {
    const pattern::Runs& runs = matchers_[m].runs();
    for (std::uint32_t run = runs.oldest(); run != pattern::none; run = runs.run(run).newer)
      open.push_back({.matcher = m, .run = run});
  }
  const auto start_of = [this](const Open& each) {
    const pattern::Runs& runs = matchers_[each.matcher].runs();
    return std::pair(runs.start_of(each.run), runs.position_of(each.run));
  };
  // Alternatives of one event in written order.
  if (!std::ranges::is_sorted(open, {}, start_of)) std::ranges::stable_sort(open, {}, start_of);
  std::uint64_t left_open = 0;
  if (watch_) watch_->at_end();
  for (const Open& each : open) {
    pattern::Matcher& matcher = matchers_[each.matcher];
    ++list_;
    if (!matcher.runs().run(each.run).live) continue;  // an earlier match has dropped it
    const auto [start, position] = start_of(each);
    results_.set_cause(&matcher, {.list = list_, .due = start, .first = static_cast<std::int64_t>(position)});
    if (!matcher.finish(each.run, events_, *matches_)) ++left_open;
  }
  if (left_open > 0) context.effects.count(catalog::Counter::left_open, left_open);
  for (pattern::Enumerator& enumerator : enumerators_) enumerator.finish(events_);
  end_batch(no_rows, context, out);
}

void MatchOperator::end_batch(const Rows& rows, OperatorContext& context, catalog::Emitter& out) {
  if (!results_.empty()) {
    data::Bitmap timeouts = timeouts_ ? results_.timeouts() : data::Bitmap();
    Rows matches = finished(results_.take(rows, roots_, type_, context), rows);
    report(matches, context);
    if (timeouts.any()) {
      timeouts_->process(matches.where(timeouts), context, out);
      timeouts.invert();
      matches = matches.where(timeouts);
    }
    if (!matches.empty()) out.emit(std::move(matches));
  }
  std::uint64_t out_of_order = 0;
  for (pattern::Matching* matching : matchings_) out_of_order += matching->take_out_of_order();
  for (LeadingNot& silence : silences_) out_of_order += silence.take_out_of_order();
  if (out_of_order > 0) context.effects.count(catalog::Counter::out_of_order, out_of_order);
  for (pattern::Matcher& matcher : matchers_) {
    for (const std::uint32_t event : matcher.take_missed_deadlines()) {
      if (catalog::LateObserver* const observer = context.evaluation.late_observer)
        observer->missed_deadline(context.evaluation.stream, rows, event);
    }
  }
  for (pattern::Matching* matching : matchings_) {
    if (const std::uint64_t timed_out = matching->take_timed_out(); timed_out > 0) context.effects.count(catalog::Counter::timed_out, timed_out);
  }
  if (evicted_ > 0) {
    context.effects.count(catalog::Counter::run_evicted, evicted_);
    context.effects.warn_once(
        rows, evicted_at_, "state",
        fmt::format("partial matches exceed {} MB, so the oldest are evicted. Hint: shorten `.within`, or raise "
                    "--max-state-memory",
                    state_max_ / 1'000'000));
    evicted_ = 0;
  }
  if (watch_) watch_->end();
  events_.end();
  for (LeadingNot& silence : silences_) silence.end_epoch(events_);
  for (pattern::Matching* matching : matchings_) matching->end_epoch(events_);
}

void MatchOperator::report(const Rows& rows, OperatorContext& context) {
  const std::uint64_t left_out = results_.take_left_out();
  const std::uint64_t of_arrays = results_.take_left_out_of_arrays();
  if (left_out == 0 && of_arrays == 0) return;
  std::size_t marked = 0;
  while (marked + 1 < rows.size() && (rows.flags(marked) & data::Keys::truncated) == 0) ++marked;
  if (left_out > 0) {
    context.effects.count(catalog::Counter::matches_not_produced, left_out);
    context.effects.warn_once(
        rows, marked, "matches",
        fmt::format(
            "one event completed more than {} matches; the rest are omitted and the last result is marked. Hint: "
            "narrow the pattern, or raise --max-matches",
            context.evaluation.matches_max));
  }
  if (of_arrays > 0) {
    context.effects.count(catalog::Counter::left_out_of_array, of_arrays);
    context.effects.warn_once(
        rows, marked, "arrays",
        fmt::format(
            "collect() omitted {} events because an array holds at most {}; the match is marked. Hint: limit the "
            "repetition, or shorten `.within`",
            of_arrays, data::array_elements_max));
  }
}

// ---- State ----

catalog::StateUsage MatchOperator::usage() const {
  catalog::StateUsage usage{.bytes = events_.resident_bytes()};
  for (const pattern::Matching* matching : matchings_) {
    const pattern::Matching::Usage own = matching->usage();
    usage.keys += own.keys;
    usage.rows += own.rows;
    usage.bytes += own.bytes;
    usage.most_rows += own.most_rows;
  }
  for (const LeadingNot& silence : silences_) usage += silence.usage();
  return usage;
}

void MatchOperator::save(state::SnapshotWriter& to) const {
  roots_.save(to);
  state::put_max(to, time_);
  state::put_max(to, inferred_);
  pattern::RowNumbers rows;
  for (const pattern::Enumerator& enumerator : enumerators_) enumerator.add_rows(rows);
  for (const pattern::Matcher& matcher : matchers_) matcher.runs().add_rows(rows);
  for (const LeadingNot& silence : silences_) silence.add_rows(rows);
  EventsWriter events(to);
  events.begin(*plan_, rows.rows().size());
  for (const std::uint32_t row : rows.rows()) events.add(events_.rows(), row);
  const PatternNames names(*plan_);
  for (const pattern::Enumerator& enumerator : enumerators_) enumerator.save(to, rows, names);
  for (const pattern::Matcher& matcher : matchers_) matcher.save(to, rows);
  for (const LeadingNot& silence : silences_) silence.save(to, rows);
}

Result<void> MatchOperator::load(state::SnapshotReader& from) {
  if (from.version() == 1) {
    VARPULIS_TRY(const std::string state, pattern_state_of_v1(*plan_, roots_, type_, from));
    state::SnapshotReader converted(state, pattern_state_version);
    return MatchOperator::load(converted);
  }
  VARPULIS_CHECK(roots_.load(from));
  VARPULIS_CHECK(from.get(time_));
  VARPULIS_CHECK(from.get(inferred_));
  StoredEvents stored(*plan_, events_, true);
  VARPULIS_CHECK(stored.load(from));
  for (pattern::Enumerator& enumerator : enumerators_) VARPULIS_CHECK(enumerator.load(from, stored));
  for (pattern::Matcher& matcher : matchers_) VARPULIS_CHECK(matcher.load(from, stored, events_));
  for (LeadingNot& silence : silences_) VARPULIS_CHECK(silence.load(from, stored));
  stored.forget_others();
  quiet_until_ = EventTime::min().ns;  // until the next deadline is looked up
  return {};
}

Result<void> MatchOperator::load_v1(state::SnapshotReader& from) {
  std::vector<std::uint32_t> rows;
  const auto load_rows = [&] { return load_rows_v1(from, [&](const data::Map& fields) { rows.push_back(events_.restore(fields)); }); };
  // Such a pattern may have been matched by a OneRunMatcher.
  if (state::SnapshotReader ahead = from; matchers_.size() == 1 && ahead.section("one run").ok()) {
    VARPULIS_CHECK(from.section("one run"));
    VARPULIS_CHECK(roots_.load(from));
    VARPULIS_CHECK(from.get(time_));
    VARPULIS_CHECK(load_rows());
    return matchers_.front().load_of_one_run_v1(from, rows, events_);
  }
  VARPULIS_CHECK(from.section("pattern"));
  VARPULIS_CHECK(roots_.load(from));
  VARPULIS_CHECK(from.get(time_));
  VARPULIS_CHECK(from.get(inferred_));
  VARPULIS_CHECK(load_rows());
  for (pattern::Enumerator& enumerator : enumerators_) VARPULIS_CHECK(enumerator.load_v1(from, rows, events_));
  for (pattern::Matcher& matcher : matchers_) VARPULIS_CHECK(matcher.load_v1(from, rows, events_));
  for (LeadingNot& silence : silences_) VARPULIS_CHECK(silence.load_v1(from, rows, events_));
  return {};
}

}  // namespace varpulis::ops
