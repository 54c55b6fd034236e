#include "runtime/stage_time.h"

#include <algorithm>

#include "catalog/table.h"
#include "plan/time_marks.h"
#include "runtime/position_order.h"
#include "runtime/time_arithmetic.h"

namespace varpulis::runtime {
namespace {

std::int64_t signed_ns(std::uint64_t ns) { return static_cast<std::int64_t>(std::min<std::uint64_t>(ns, INT64_MAX)); }

/// Writes in place: copying a temporary with narrow fields stalls store forwarding.
void add_time_step(std::vector<catalog::TimeStep>& steps, std::uint32_t position, EventTime time, bool inferred) {
  catalog::TimeStep& step = steps.emplace_back();
  step.position = position;
  step.time = time;
  step.inferred = inferred;
}

}  // namespace

Arrivals::Arrivals(const data::Epoch& from, bool with_times) : epoch(from) {
  if (!with_times) return;
  time.resize(from.positions);
  for (const data::Rows& rows : from.types) {
    if (!rows.keys) continue;
    for (std::size_t i = 0; i < rows.size(); ++i) time[rows.position(i)] = rows.time(i).ns;
  }
}

StageTime::StageTime(const plan::Stage& stage, std::int64_t idle_timeout, std::int64_t max_delay)
    : stage_(stage),
      delay_(std::max(max_delay, stage.max_delay)),
      idle_timeout_(plus({idle_timeout}, delay_).ns),
      under_watermark_(stage.settings.event_time.has_value()) {
  if (!under_watermark_) return;
  std::map<std::string_view, std::vector<std::uint32_t>> sources_of_type;
  for (const plan::Input& input : stage.inputs) {
    if (std::ranges::find(sources_, input.type, &Source::name) != sources_.end()) continue;
    if (input.type.ends_with(catalog::tombstone_suffix)) continue;  // they are too rare to wait for
    const auto index = static_cast<std::uint32_t>(sources_.size());
    sources_of_type[input.type].push_back(index);
    for (const std::string& type : input.time_types) {
      if (type != input.type) sources_of_type[type].push_back(index);
    }
    const EventTime bound = plus({signed_ns(input.out_of_order)}, signed_ns(stage.settings.event_time->per_key));
    const bool is_derived = !std::ranges::binary_search(stage.input_types, input.type);
    sources_.push_back({.name = input.type,
                        .out_of_order = bound.ns,
                        .last_clock = {},
                        .follows_rows = is_derived && input.time_types.empty()});
  }
  sources_of_type_ = std::make_shared<const decltype(sources_of_type)>(std::move(sources_of_type));
}

StageTime::Meaning StageTime::meaning(std::string_view type) const {
  Meaning result{.moves_time = std::ranges::binary_search(stage_.raw_types, type)};
  if (!under_watermark_ || !result.moves_time) return result;
  auto found = sources_of_type_->find(type);
  if (found == sources_of_type_->end()) {
    found =
        std::ranges::find_if(*sources_of_type_, [&](const auto& each) { return plan::is_peer_mark(type, each.first); });
  }
  if (found != sources_of_type_->end()) result.sources = &found->second;
  return result;
}

std::vector<StageTime::Meaning> StageTime::meanings_of(const data::Epoch& epoch) const {
  std::vector<Meaning> meanings;
  meanings.reserve(epoch.types.size());
  for (const data::Rows& rows : epoch.types) meanings.push_back(rows.type ? meaning(*rows.type) : Meaning{});
  return meanings;
}

EventTime StageTime::latest() const {
  EventTime latest = EventTime::min();
  for (const Source& source : sources_) latest = std::max(latest, source.largest);
  return latest;
}

inline void StageTime::see(Source& source, EventTime time, EventTime clock) {
  // A dropped row does not keep its source active, unless only idle time made it late: then the source has resumed,
  // and the watermark has to wait for it.
  if (time < watermark_ && is_late(time, watermark_) && is_late(time, minus(latest(), source.out_of_order)))
      [[unlikely]] {
    if (source.seen) return;
    // A new source has one idle timeout to catch up.
    time = std::min(latest(), plus(watermark_, source.out_of_order));
  }
  source.largest = std::max(source.largest, time);
  source.last_clock = std::max(clock, std::min(source.largest, last_clock_));
  source.seen = true;
}

void StageTime::arrive(const Meaning& meaning, EventTime time, EventTime clock) {
  if (meaning.moves_time) {
    if (!seen_ || time > time_) {
      time_ = time;
      time_inferred_ = false;
    }
    seen_ = true;
    // Rows are ahead of a clock that live input holds. When it catches up with them, that is not idle time.
    last_clock_ = std::max(clock, time_);
    idle_base_ = time_;
  } else {
    idle(clock);
  }
  if (!under_watermark_) return;
  if (meaning.sources != nullptr) {
    for (const std::uint32_t source : *meaning.sources) see(sources_[source], time, clock);
  }
  advance_watermark(clock, false);
}

/// An outlier counts like an event of another type. It only starts a time that nothing else has started.
void StageTime::arrive_outlier(const Meaning& meaning, EventTime clock) {
  arrive(seen_ ? Meaning{} : meaning, clock, clock);
}

void StageTime::idle(EventTime clock) {
  if (!seen_) return;
  const std::int64_t pause = between(last_clock_, clock);
  if (pause < idle_timeout_) return;
  const EventTime reached = plus(idle_base_, idle_part(pause));
  if (reached <= time_) return;
  time_ = reached;
  time_inferred_ = true;
}

EventTime StageTime::watermark_max() const { return minus(limit_, stage_.watermark_bound); }

void StageTime::advance_watermark(EventTime clock, bool end_of_input) {
  bool any_live = false, any_idle = false;
  EventTime watermark = EventTime::max();
  for (const Source& source : sources_) {
    if (!source.seen) continue;
    if (between(std::min(source.last_clock, clock), clock) < idle_timeout_) {
      any_live = true;
      watermark = std::min(watermark, minus(source.largest, source.out_of_order));
    } else {
      any_idle = true;
    }
  }
  if (!any_live || end_of_input) [[unlikely]] {
    if (!any_live && !any_idle) return;
    watermark = EventTime::max();
    for (const Source& source : sources_) {
      if (!source.seen) continue;
      const std::int64_t pause = between(std::min(source.last_clock, clock), clock);
      const EventTime reached = minus(source.largest, source.out_of_order);
      watermark = std::min(watermark, plus(reached, end_of_input ? pause : idle_part(pause)));
    }
  }
  if (limit_ != EventTime::max() && !end_of_input && watermark > watermark_max()) [[unlikely]] {
    watermark = watermark_max();
    any_idle = false;
  }
  if (watermark <= watermark_) return;
  watermark_ = watermark;
  watermark_inferred_ = any_idle && !end_of_input;
}

std::optional<EventTime> StageTime::earliest_clock(EventTime to, EventTime clock) const {
  if (time() >= to) return EventTime::min();
  if (!under_watermark_) {
    if (!seen_) return std::nullopt;
    return plus(last_clock_, std::max(idle_timeout_, plus({between(idle_base_, to)}, delay_).ns));
  }
  if (limit_ != EventTime::max() && watermark_max() < to) return std::nullopt;  // live input ends that wait itself
  bool any_seen = false;
  EventTime held_until = EventTime::min();      // by names that are not there yet: then these are idle
  EventTime any_live_until = EventTime::min();  // of the others
  EventTime all = EventTime::min();             // when all are idle, and there
  for (const Source& source : sources_) {
    if (!source.seen) continue;
    any_seen = true;
    const EventTime reached = minus(source.largest, source.out_of_order);
    const EventTime live_until = plus(source.last_clock, idle_timeout_);
    EventTime& until = reached < to ? held_until : any_live_until;
    until = std::max(until, live_until);
    all = std::max(all, reached < to
                            ? plus(source.last_clock, std::max(idle_timeout_, plus({between(reached, to)}, delay_).ns))
                            : live_until);
  }
  if (!any_seen) return std::nullopt;
  return any_live_until > std::max(held_until, clock) ? held_until : all;
}

std::optional<EventTime> StageTime::next_idle_name(EventTime clock) const {
  if (sources_.size() < 2) return std::nullopt;
  std::optional<EventTime> next;
  for (const Source& source : sources_) {
    if (!source.seen) continue;
    const EventTime idle_from = plus(source.last_clock, idle_timeout_);
    if (idle_from > clock) next = std::min(next.value_or(EventTime::max()), idle_from);
  }
  return next;
}

EventTime StageTime::frontier_without_events(EventTime clock, EventTime origin) const {
  if (between(origin, clock) < idle_timeout_) return EventTime::min();
  return minus(minus(clock, delay_), stage_.watermark_bound);
}

EventTime StageTime::earliest_clock_without_events(EventTime to, EventTime origin) const {
  return std::max(plus(origin, idle_timeout_), plus(plus(to, delay_), stage_.watermark_bound));
}

inline void StageTime::arrive_at(const Arrivals& arrivals, std::span<const Meaning> meanings, std::uint32_t position) {
  const data::Epoch& epoch = arrivals.epoch;
  const std::uint32_t type = epoch.type_of_position[position];
  const Meaning means = type < meanings.size() ? meanings[type] : Meaning{};
  const EventTime time{arrivals.time[position]}, clock{epoch.clock[position]};
  if (!epoch.outliers.empty() && means.moves_time && epoch.is_outlier(position, time)) arrive_outlier(means, clock);
  else arrive(means, time, clock);
}

void StageTime::observe(const Arrivals& arrivals, const RawRows::List& own, std::uint32_t begin, std::uint32_t end,
                        std::vector<catalog::TimeStep>& steps) {
  if (!under_watermark_) return observe_own(arrivals.epoch, own, begin, end, steps);
  const std::vector<Meaning> meanings = meanings_of(arrivals.epoch);
  data::LimitReader limits = limits_in(arrivals.epoch);
  for (std::uint32_t p = begin; p < end; ++p) {
    const EventTime before = watermark_;
    limit_ = limits.at(p);
    arrive_at(arrivals, meanings, p);
    if (watermark_ != before) add_time_step(steps, p, watermark_, watermark_inferred_);
  }
}

void StageTime::observe(const Arrivals& arrivals, std::span<const data::Rows* const> ticks, const data::Rows& rows,
                        std::uint32_t begin, std::uint32_t end, std::vector<catalog::TimeStep>& steps) {
  const data::Epoch& epoch = arrivals.epoch;
  const std::vector<Meaning> meanings = meanings_of(epoch);
  std::vector<std::size_t> next_tick(ticks.size(), 0);
  std::size_t row = follows_rows() ? 0 : rows.size();
  auto source = sources_.begin();
  data::LimitReader limits = limits_in(epoch);
  for (std::uint32_t p = begin; p < end; ++p) {
    const EventTime before = time(), clock{epoch.clock[p]};
    limit_ = limits.at(p);
    arrive_at(arrivals, meanings, p);
    for (std::size_t t = 0; t < ticks.size(); ++t) {
      std::size_t& i = next_tick[t];
      if (i == ticks[t]->size() || ticks[t]->position(i) != p) continue;
      while (i < ticks[t]->size() && ticks[t]->position(i) == p) ++i;
      // The timer has been idle since its last tick, not since the event before which it is delivered.
      const EventTime tick = ticks[t]->time(i - 1), active_until = last_clock_;
      arrive(meaning(*ticks[t]->type), tick, tick);
      last_clock_ = std::max(last_clock_, time_ > tick ? active_until : tick);
      // No tick can come in that pause, so it adds no `_inferred` mark.
      const auto marks = std::pair(time_inferred_, watermark_inferred_);
      arrive({}, clock, clock);
      std::tie(time_inferred_, watermark_inferred_) = marks;
    }
    for (; row < rows.size() && rows.position(row) == p; ++row) {
      if (row == 0 || rows.types) source = std::ranges::find(sources_, rows.type_of(row), &Source::name);
      if (source == sources_.end() || !source->follows_rows || epoch.is_outlier(p, rows.time(row))) continue;
      see(*source, rows.time(row), clock);
      advance_watermark(clock, false);
    }
    if (time() != before) add_time_step(steps, p, time(), inferred());
  }
}

bool StageTime::stays(const data::Epoch& epoch) const {
  if (under_watermark_) return false;
  return !seen_ || epoch.positions == 0 || between(last_clock_, {epoch.clock[epoch.positions - 1]}) < idle_timeout_;
}

bool StageTime::pass(const data::Epoch& epoch, const RawRows::List& own, const IdleGaps& pauses) {
  if (under_watermark_ || epoch.positions == 0 || has_pause(epoch, own, pauses)) return false;
  const data::Rows* latest = nullptr;
  const auto last = [](const data::Rows& rows) { return rows.position(rows.size() - 1); };
  for (const data::Rows* rows : own) {
    if (latest == nullptr || last(*latest) < last(*rows)) latest = rows;
  }
  if (latest != nullptr) arrive({.moves_time = true}, latest->time(latest->size() - 1), {epoch.clock[last(*latest)]});
  return true;
}

/// Whether some position without a row of the stage's types is the idle timeout or more behind the last one with such a row.
bool StageTime::has_pause(const data::Epoch& epoch, const RawRows::List& own, const IdleGaps& pauses) const {
  bool seen = seen_;  // a row of them came
  EventTime since = last_clock_;
  const auto is_pause = [&](std::uint32_t before) { return seen && before > 0 && between(since, {epoch.clock[before - 1]}) >= idle_timeout_; };
  if (std::ranges::any_of(own, [&](const data::Rows* rows) { return pauses.longest(rows) < idle_timeout_; })) {
    std::uint32_t first = epoch.positions;
    for (const data::Rows* rows : own) first = std::min(first, rows->position(0));
    return is_pause(first);
  }
  std::vector<std::uint32_t> positions;
  for (const data::Rows* rows : own) {
    const std::size_t before = positions.size();
    for (std::size_t i = 0; i < rows->size(); ++i) positions.push_back(rows->position(i));
    std::inplace_merge(positions.begin(), positions.begin() + static_cast<std::ptrdiff_t>(before), positions.end());
  }
  for (const std::uint32_t position : positions) {
    if (is_pause(position)) return true;
    seen = true;
    since = EventTime{epoch.clock[position]};
  }
  return is_pause(epoch.positions);
}

void StageTime::observe_own(const data::Epoch& epoch, const RawRows::List& own, std::uint32_t begin, std::uint32_t end,
                            std::vector<catalog::TimeStep>& steps) {
  const bool is_whole = begin == 0 && end == epoch.positions && begin < end && epoch.outliers.empty();
  if (is_whole && seen_ && own.size() == 1 && own.front()->selection.is_all()) {
    // A pause needs a position without a row of ours.
    const bool may_pause = own.front()->size() < end && between(last_clock_, {epoch.clock[end - 1]}) >= idle_timeout_;
    if (!may_pause) return observe_dense(epoch, *own.front()->keys, own.front()->size(), steps);
  }
  if (is_whole && !own.empty() && seen_ && between(last_clock_, {epoch.clock[end - 1]}) < idle_timeout_) {
    if (const auto order = order_by_position(own)) return observe_without_pause(epoch, own, *order, steps);
  }
  // Positions of other types matter only where the engine clock has gone on for the idle timeout since the last row of ours.
  struct Cursor {
    const data::Rows* rows;
    std::size_t next;
  };
  std::vector<Cursor> cursors;
  for (const data::Rows* rows : own) {
    std::size_t first = 0;
    for (std::size_t count = begin == 0 ? 0 : rows->size(); count > 0;) {  // the first row at or behind `begin`
      const std::size_t half = count / 2;
      if (rows->position(first + half) < begin) {
        first += half + 1;
        count -= half + 1;
      } else {
        count = half;
      }
    }
    cursors.push_back({.rows = rows, .next = first});
  }
  const auto observe_one = [&](std::uint32_t position, auto change) {
    const EventTime before = time_;
    change();
    if (time_ != before) add_time_step(steps, position, time_, time_inferred_);
  };
  for (std::uint32_t at = begin; at < end;) {
    Cursor* nearest = nullptr;
    std::uint32_t next = end;
    for (Cursor& cursor : cursors) {
      if (cursor.next == cursor.rows->size() || cursor.rows->position(cursor.next) >= next) continue;
      nearest = &cursor;
      next = cursor.rows->position(cursor.next);
    }
    if (seen_ && next > at && between(last_clock_, {epoch.clock[next - 1]}) >= idle_timeout_) {
      for (std::uint32_t p = at; p < next; ++p) observe_one(p, [&] { idle({epoch.clock[p]}); });
    }
    if (nearest == nullptr) return;
    const EventTime row_time = nearest->rows->time(nearest->next++);
    observe_one(next, [&] {
      const Meaning own_type{.moves_time = true};
      if (epoch.is_outlier(next, row_time)) arrive_outlier(own_type, {epoch.clock[next]});
      else arrive(own_type, row_time, {epoch.clock[next]});
    });
    at = next + 1;
  }
}

void StageTime::observe_without_pause(const data::Epoch& epoch, const RawRows::List& own, std::span<const data::RowReference> order,
                                      std::vector<catalog::TimeStep>& steps) {
  steps.reserve(steps.size() + order.size());
  for (const data::RowReference row : order) {
    const EventTime time = own[row.chunk]->time(row.index);
    if (time <= time_) continue;
    time_ = time;
    time_inferred_ = false;
    add_time_step(steps, own[row.chunk]->position(row.index), time, false);
  }
  idle_base_ = time_;
  last_clock_ = std::max(time_, EventTime{epoch.clock[own[order.back().chunk]->position(order.back().index)]});
}

void StageTime::observe_dense(const data::Epoch& epoch, const data::Keys& keys, std::size_t rows,
                              std::vector<catalog::TimeStep>& steps) {
  const std::size_t before = steps.size();
  steps.resize(before + rows);
  catalog::TimeStep* next = steps.data() + before;
  const std::uint32_t* const positions = keys.position.data();
  const std::int64_t* const times = keys.time.data();
  std::int64_t latest = time_.ns;
  for (std::size_t i = 0; i < rows; ++i) {
    // Whether a row repeats the time before it cannot be predicted.
    const std::int64_t time = times[i];
    next->position = positions[i];
    next->time.ns = time;
    next += time > latest ? 1 : 0;
    latest = std::max(latest, time);
  }
  steps.resize(static_cast<std::size_t>(next - steps.data()));
  time_inferred_ = time_inferred_ && latest == time_.ns;
  idle_base_ = time_ = {latest};
  last_clock_ = std::max(time_, EventTime{epoch.clock[positions[rows - 1]]});
}

void StageTime::end_input(EventTime clock) {
  if (seen_) {
    const EventTime reached = plus(idle_base_, between(std::min(last_clock_, clock), clock));
    if (reached > time_) time_ = reached;
  }
  if (!under_watermark_) return;
  advance_watermark(clock, true);
  // No key can deliver anything more, so all of them reach the time of the input.
  if (stage_.settings.event_time->per_key > 0 && seen_ && clock > watermark_) {
    watermark_ = clock;
    watermark_inferred_ = false;
  }
}

bool StageTime::is_late(EventTime row, EventTime watermark) const {
  return under_watermark_ && row < minus(watermark, static_cast<std::int64_t>(stage_.settings.event_time->allowed_lateness));
}

std::string_view StageTime::held_back_by() const {
  const Source* slowest = nullptr;
  for (const Source& source : sources_) {
    if (!source.seen) continue;
    if (slowest == nullptr || minus(source.largest, source.out_of_order) < minus(slowest->largest, slowest->out_of_order)) slowest = &source;
  }
  return slowest == nullptr ? std::string_view() : std::string_view(slowest->name);
}

bool StageTime::is_like(const StageTime& other) const {
  const auto members = [](const StageTime& of) {
    return std::tie(of.delay_, of.under_watermark_, of.time_, of.time_inferred_, of.seen_, of.idle_base_,
                    of.last_clock_, of.watermark_, of.watermark_inferred_, of.limit_, of.sources_, of.stage_.raw_types);
  };
  return members(*this) == members(other) &&
         (!under_watermark_ ||
          stage_.settings.event_time->allowed_lateness == other.stage_.settings.event_time->allowed_lateness);
}

void StageTime::follow(const StageTime& other) {
  time_ = other.time_;
  time_inferred_ = other.time_inferred_;
  seen_ = other.seen_;
  idle_base_ = other.idle_base_;
  last_clock_ = other.last_clock_;
  sources_ = other.sources_;
  watermark_ = other.watermark_;
  watermark_inferred_ = other.watermark_inferred_;
  limit_ = other.limit_;
}

void StageTime::save(state::SnapshotWriter& to) const {
  to.put(time_);
  to.put(time_inferred_);
  to.put(seen_);
  to.put(idle_base_);
  to.put(last_clock_);
  to.put(watermark_);
  to.put(watermark_inferred_);
  to.put(std::uint64_t{sources_.size()});
  for (const Source& source : sources_) {
    to.put(source.name);
    to.put(source.largest);
    to.put(source.last_clock);
    to.put(source.seen);
  }
}

Result<void> StageTime::load(state::SnapshotReader& from) {
  VARPULIS_CHECK(from.get(time_));
  VARPULIS_CHECK(from.get(time_inferred_));
  VARPULIS_CHECK(from.get(seen_));
  VARPULIS_CHECK(from.get(idle_base_));
  VARPULIS_CHECK(from.get(last_clock_));
  VARPULIS_CHECK(from.get(watermark_));
  VARPULIS_CHECK(from.get(watermark_inferred_));
  const bool has_names = from.version() > 1;  // release 0.1 tells sources apart by their places
  std::uint64_t size = sources_.size();
  if (has_names) VARPULIS_CHECK(from.get(size));
  bool had_sources = false;
  for (std::uint64_t i = 0; i < size; ++i) {
    Source stored;
    if (has_names) VARPULIS_CHECK(from.get(stored.name));
    VARPULIS_CHECK(from.get(stored.largest));
    VARPULIS_CHECK(from.get(stored.last_clock));
    VARPULIS_CHECK(from.get(stored.seen));
    const auto own = has_names ? std::ranges::find(sources_, stored.name, &Source::name) : sources_.begin() + static_cast<std::ptrdiff_t>(i);
    if (own == sources_.end()) continue;
    had_sources = true;
    own->largest = stored.largest;
    own->last_clock = stored.last_clock;
    own->seen = stored.seen;
  }
  // The program has added `.watermark`. Its deadlines must pass even if no further event comes.
  if (under_watermark_ && seen_ && watermark_ == EventTime::min() && !had_sources) {
    for (Source& source : sources_) see(source, idle_base_, last_clock_);
  }
  return {};
}

}  // namespace varpulis::runtime
