#include "ops/correlations/correlator.h"

#include "ops/correlations/earlier_state.h"
#include "ops/rows/time_merge.h"

namespace varpulis::ops::correlations {
namespace {

// The clock follows idle time in such steps, so that the next event is not a jump.
constexpr std::uint64_t idle_step_max = 30 * ns_per_s;
constexpr std::size_t held_rows_max = 100'000;

}  // namespace

void Correlator::begin_batch(const data::Rows& rows, Context& context) {
  rows_ = &rows;
  input_.emplace(settings_, rows, context);
}

void Correlator::take_rows(std::uint32_t begin, std::uint32_t end, Context& context) {
  if (settings_.has_clock()) stream_time_ = std::max(stream_time_, context.time.ns);
  for (std::uint32_t i = begin; i < end; ++i) arrive(*input_, *rows_, i, context);
}

void Correlator::end_batch(const data::Rows&, Context& context, catalog::Emitter& out) {
  input_.reset();
  results_.emit(context, out);
}

void Correlator::advance(catalog::TimeSteps steps, const data::Rows& rows, Context& context, catalog::Emitter& out) {
  const Observations input(settings_, rows, context);
  const auto on_time = [&](const catalog::TimeStep& step) {
    stream_time_ = std::max(stream_time_, step.time.ns);
    if (const auto due = next_deadline(); due && due->time <= step.time)
      wake({.position = step.position, .deadline = due->time, .inferred = step.inferred}, context);
  };
  for_each_position(
      settings_.has_clock() ? steps : catalog::TimeSteps(), rows.size(),
      [&](std::uint32_t i) { return rows.position(i); }, on_time,
      [&](std::uint32_t i) { arrive(input, rows, i, context); });
  results_.emit(context, out);
}

std::optional<catalog::Deadline> Correlator::next_deadline() {
  if (!settings_.has_clock() || !clock_.has_started() || idle_since_ == INT64_MAX) return std::nullopt;
  const std::uint64_t wait = table_.open().wait(clock_.elapsed(), reached());
  return catalog::Deadline{.time = {later_by(idle_since_, std::clamp<std::uint64_t>(wait, 1, idle_step_max))}};
}

void Correlator::take_deadline(const catalog::Firing& firing, Context& context) {
  stream_time_ = std::max(stream_time_, firing.reached.ns);
  wake(firing, context);
}

void Correlator::wake(const catalog::Firing& firing, Context& context) {
  const std::uint64_t pause = time_apart(std::exchange(idle_since_, stream_time_), stream_time_);
  if (!firing.inferred || context.end_of_input) return;
  results_.begin({.position = firing.position, .deadline = firing.deadline.ns, .flags = data::Keys::inferred});
  release(clock_.now(), true, context);
  clock_.idle(pause);
  decide(clock_.elapsed(), reached(), context);
}

EventTime Correlator::output_time_lower_bound() {
  return {std::min(table_.open().first_end(), held_.empty() ? INT64_MAX : clock_.now())};
}

void Correlator::finish(Context& context, catalog::Emitter& out) {
  results_.begin({});
  release(clock_.finish(), true, context);
  decide(INT64_MAX, later_by(clock_.latest(), 1), context);
  if (const std::size_t open = table_.open().size(); open > 0) context.effects.count(catalog::Counter::left_open, open);
  results_.emit(context, out);
}

void Correlator::arrive(const Observations& input, const data::Rows& rows, std::size_t i, Context& context) {
  const std::uint32_t position = rows.position(i);
  results_.begin({.position = position, .deadline = rows.deadline(i), .flags = rows.flags(i)});
  std::optional<Observation> row = input.read(i);
  if (!settings_.has_clock()) {
    if (row) take(*row, context);
    return;
  }
  if (row) arrived_.push_back(std::move(*row));
  if (input.moves_clock(i) && !context.epoch.is_outlier(position, rows.time(i))) tick_ = rows.time(i).ns;
  // The results that an event causes in an inner correlation precede that event in time.
  if (i + 1 < rows.size() && rows.position(i + 1) == position && rows.deadline(i + 1) == rows.deadline(i)) return;
  std::int64_t until = clock_.now();
  if (const std::optional<std::int64_t> tick = std::exchange(tick_, std::nullopt)) {
    idle_since_ = std::max({idle_since_, stream_time_, *tick});
    until = clock_.observe(*tick, context.epoch.first_position + position);
  }
  release(until, held_.size() > held_rows_max, context);
}

/// Advances the clock, and processes rows and ends of timespans in time order.
void Correlator::release(std::int64_t until, bool releases_all, Context& context) {
  const auto is_ready = [&](const Observation& row) {
    return releases_all || row.time <= until || !clock_.is_unconfirmed(row.position);
  };
  for (; !held_.empty() && is_ready(held_.front()); held_.pop_front()) ready_.push_back(std::move(held_.front()));
  for (Observation& row : arrived_) {
    if (is_ready(row)) ready_.push_back(std::move(row));
    else held_.push_back(std::move(row));
  }
  arrived_.clear();
  if (ready_.size() > 1) std::ranges::stable_sort(ready_, {}, &Observation::time);
  for (const Observation& row : ready_) {
    clock_.advance(std::min(row.time, until));
    decide(clock_.elapsed(), clock_.now(), context);
    take(row, context);
  }
  ready_.clear();
  clock_.advance(until);
  decide(clock_.elapsed(), reached(), context);
}

void Correlator::take(const Observation& row, Context& context) {
  Timeline& timeline = table_.find(row);
  if (std::exchange(timeline.is_inherited, false)) {
    const Stamp last = timeline.events.last();
    if (results_.satisfies(timeline.events.measure(last).metric, context)) timeline.satisfied.insert(last.time);
  }
  if (timeline.used == 0 && !table_.is_latest(timeline)) context.effects.count(catalog::Counter::out_of_order);
  if (const std::optional<Stamp> stamp = store(timeline, row); stamp && !timeline.is_open)
    test_affected(timeline, *stamp, context);
  table_.recount(timeline);
  limit_memory(context);
}

std::optional<Stamp> Correlator::store(Timeline& timeline, const Observation& row) {
  if (!timeline.is_open) return table_.add(timeline, row);
  table_.open().remove(timeline);
  const std::optional<Stamp> stamp = table_.add(timeline, row);
  timeline.due = std::max(timeline.due, later_by(clock_.elapsed(), time_apart(row.time, timeline.anchor) + 1));
  table_.open().add(timeline);
  return stamp;
}

void Correlator::test_affected(Timeline& timeline, Stamp inserted, Context& context) {
  affected_.clear();
  if (settings_.at_end) affected_.push_back(timeline.events.last());
  if (settings_.at_end || !timeline.events.affected_by(inserted, affected_))
    context.effects.count(catalog::Counter::out_of_order);
  for (const Stamp stamp : affected_) test(timeline, stamp, stamp == inserted, context);
}

void Correlator::test(Timeline& timeline, Stamp last, bool may_explain, Context& context) {
  const std::int64_t time = settings_.at_end ? timeline.anchor : last.time;
  if (timeline.satisfied.contains(time)) return;
  const Measurement measured = timeline.events.measure(last);
  bool is_shown = may_explain && settings_.stream.is_explained;
  if (results_.satisfies(measured.metric, context)) {
    is_shown = !settings_.once || !continues_burst(timeline, time);
    timeline.satisfied.insert(time);
  }
  if (is_shown) results_.add(timeline, table_.key(timeline), measured);
}

bool Correlator::continues_burst(const Timeline& timeline, std::int64_t time) const {
  if (!settings_.at_end) return timeline.was_satisfied_near(time, settings_.span);
  const Timeline* const previous = table_.previous(timeline);
  return previous != nullptr && previous->was_satisfied_near(time, settings_.reach());
}

void Correlator::decide(std::int64_t elapsed, std::int64_t time, Context& context) {
  while (Timeline* const timeline = table_.open().ended(elapsed, time)) {
    table_.open().remove(*timeline);
    timeline->is_open = false;
    test(*timeline, timeline->events.last(), true, context);
    table_.recount(*timeline);
  }
}

void Correlator::limit_memory(Context& context) {
  if (const std::uint64_t expired = table_.expire(); expired > 0)
    context.effects.count(catalog::Counter::timed_out, expired);
  const std::uint64_t limit = std::min(context.evaluation.state_max, account_.limit(results_.position(), context));
  while (table_.bytes() > limit) {
    if (!table_.evict(context.effects)) continue;
    context.effects.warn_once(results_.single_row(data::Value::null(), context), 0, "correlate evicts",
                              fmt::format(".correlate reached its memory budget of {} MB and evicts the least recently "
                                          "used groups, whose alerts may be missing or false. Hint: shorten the "
                                          "timespan, or raise --max-state-memory",
                                          limit / 1'000'000));
  }
  account_.record(table_.bytes(), results_.position(), context);
}

catalog::StateUsage Correlator::usage() const {
  catalog::StateUsage usage = table_.usage();
  usage += {.rows = held_.size(), .bytes = held_.size() * sizeof(Observation)};
  return usage;
}

void Correlator::save(state::SnapshotWriter& to) const {
  results_.save(to);
  table_.save(to);
  clock_.save(to);
  put_items(to, stream_time_, idle_since_, std::uint64_t{held_.size()});
  for (const Observation& row : held_)
    put_items(to, row.time, row.root, row.position, row.input, row.key, row.value, row.kept, row.original);
  account_.save(to);
}

Result<void> Correlator::load(state::SnapshotReader& from) {
  if (from.version() < correlator_state_version) return inherit(from);
  VARPULIS_CHECK(results_.load(from));
  VARPULIS_CHECK(table_.load(from));
  VARPULIS_CHECK(clock_.load(from));
  VARPULIS_CHECK(get_items(from, stream_time_, idle_since_));
  const auto read_row = [&]() -> Result<void> {
    Observation& row = held_.emplace_back();
    VARPULIS_CHECK(
        get_items(from, row.time, row.root, row.position, row.input, row.key, row.value, row.kept, row.original));
    if (!settings_.accepts(row.value) || row.kept.kind() != data::Kind::array) return corrupt_state();
    return {};
  };
  VARPULIS_CHECK(get_each(from, read_row));
  return account_.load(from, table_.bytes());
}

Result<void> Correlator::inherit(state::SnapshotReader& from) {
  VARPULIS_TRY(const std::vector<Observation> rows, read_earlier_state(settings_, from));
  for (const Observation& row : rows) {
    clock_.advance(row.time);
    idle_since_ = row.time;
    Timeline& timeline = table_.find(row);
    store(timeline, row);
    timeline.is_inherited = !settings_.at_end;
    table_.recount(timeline);
  }
  return {};
}

}  // namespace varpulis::ops::correlations
