// What events do to the runs of a chain.
#include <algorithm>
#include <array>
#include <bit>

#include "data/compare.h"
#include "data/key_table.h"
#include "pattern/bound.h"
#include "pattern/chain/chain.h"

namespace varpulis::pattern {

using data::Value;

// ---- An event ----

inline bool Chain::fits(const ChainRun& run, std::int64_t time) const {
  if (time < run.start) return !program_.in_order;
  return !program_.within || static_cast<std::uint64_t>(time) - static_cast<std::uint64_t>(run.start) <= static_cast<std::uint64_t>(*program_.within);
}

inline bool Chain::has_key(std::uint32_t run, std::uint32_t number, std::uint32_t event) const {
  const StepPlan& step = steps_[number];
  if (runs_[run].step != number) return false;
  for (std::size_t c = 0; c < step.key.size(); ++c) {
    const StepPlan::Read& own = step.columns[c];
    if (runs_.is_packed(run, step.key[c])) {
      if (!runs_[run].has_key(*own.column, event - step.first)) return false;
      continue;
    }
    const Value& known = runs_.unpacked(run, step.key[c]);
    if (own.integers != nullptr && known.kind() == data::Kind::integer) {
      if (known.as_integer() != own.integers[event - step.first]) return false;
    } else if (!data::same_key_at(*own.column, event - step.first, known)) {
      return false;
    }
  }
  return true;
}

bool Chain::have_same_key(std::uint32_t run, std::uint32_t other) const {
  if (runs_[run].step != runs_[other].step) return false;
  const auto is_same = [&](std::uint32_t value) {
    return value == 0 ? runs_[run].has_key(runs_[other])
                      : data::same_key(runs_.unpacked(run, value), runs_.unpacked(other, value));
  };
  return std::ranges::all_of(steps_[runs_[run].step].key, is_same);
}

inline Value Chain::value_of(const StepPlan::Read& read, std::uint32_t at) {
  if (read.integers != nullptr) return Value::integer(read.integers[at]);
  return read.column == nullptr ? Value() : read.column->value(at);
}

/// The value is unset and owns no memory, so it is constructed in place.
inline void Chain::capture(std::uint32_t run, std::uint32_t value, const StepPlan::Read& read, std::uint32_t at) {
  if (value > 0) ::new (&runs_.later_value(run, value)) Value(value_of(read, at));
  else if (read.integers != nullptr) runs_[run].set_key(read.integers[at]);
  else if (read.column != nullptr) runs_[run].set_key(*read.column, at);
}

/// An event that fits later steps happened before what came already.
[[gnu::noinline]] void Chain::note_late(std::uint32_t event, std::uint64_t later) {
  const StepPlan& step = steps_[static_cast<std::size_t>(std::countr_zero(later))];
  if (expired_.reach(events_.times[event], [&] { return value_of(step.columns.front(), event - step.first); })) {
    ++out_of_order_;
    out_of_order_events_.push_back(event);
  }
}

/// Runs get serials from `serial` on; complete(run, event) is told of those that the event completes, in the order of their opening.
template <typename Complete>
inline void Chain::take(std::uint32_t event, std::int64_t now, std::uint64_t serial, Complete complete) {
  const std::uint64_t items = events_.items[event];
  const std::uint64_t later = items & ~std::uint64_t{1};
  if (later != 0) {
    if (program_.within && events_.times[event] < now) note_late(event, later);
    // A run that the event takes to a step is not offered it for that one: the last step comes first.
    for (std::uint64_t bits = later; bits != 0;) {
      const auto step = static_cast<std::uint32_t>(63 - std::countl_zero(bits));
      bits ^= std::uint64_t{1} << step;
      offer(step, event, list_hash(steps_[step].hashes, event - steps_[step].first, step), complete);
    }
  }
  if ((items & 1U) == 0) return;
  const std::uint32_t run = open(event, serial);
  enter_expiry(run);
  wait(run, event);
}

template <typename Complete>
inline void Chain::offer(std::uint32_t step, std::uint32_t event, std::uint32_t hash, Complete complete) {
  const std::uint32_t list = runs_.lists().find(hash, [&](std::uint32_t run) { return has_key(run, step, event); });
  if (list != none) offer_to(list, step, event, hash, complete);
}

/// The event comes to the runs of a list, whose hash that is.
template <typename Complete>
inline void Chain::offer_to(std::uint32_t list, std::uint32_t step, std::uint32_t event, std::uint32_t hash, Complete complete) {
  const std::uint32_t first = runs_.lists().first(list);
  if (runs_[first].next != none) return offer_all(list, step, event, complete);
  if (!fits(runs_[first], events_.times[event])) return;
  if (step + 1 == steps_.size()) {
    runs_.dissolve(list);
    complete(first, event);
    return;
  }
  take_step(first, event);
  if (steps_[step + 1].hash_from == HashFrom::list_before) {
    runs_[first].hash = RunLists::hash(hash, step + 1);
    if (list_of(first) == none) return runs_.rename(list, runs_[first].hash);
  }
  runs_.dissolve(list);
  wait(first, event);
}

/// The event comes to all runs of a list.
template <typename Complete>
[[gnu::noinline]] void Chain::offer_all(std::uint32_t list, std::uint32_t step, std::uint32_t event, Complete complete) {
  const std::uint32_t first = runs_.lists().first(list);
  const std::int64_t time = events_.times[event];
  const bool completes = step + 1 == steps_.size();
  candidates_.clear();
  bool all = true, sorted = true;
  for (std::uint32_t run = first; run != none; run = runs_[run].next) {
    if (!fits(runs_[run], time)) {
      all = false;
      continue;
    }
    sorted = sorted && (candidates_.empty() || runs_[candidates_.back()].serial < runs_[run].serial);
    candidates_.push_back(run);
  }
  if (all) {
    runs_.dissolve(list);
  } else {
    for (const std::uint32_t run : candidates_) stop_waiting(run);
  }
  if (completes && !sorted) std::ranges::sort(candidates_, {}, [this](std::uint32_t run) { return runs_[run].serial; });
  for (const std::uint32_t run : candidates_) {
    if (completes) {
      complete(run, event);
    } else {
      take_step(run, event);
      wait(run, event);
    }
  }
}

inline std::uint32_t Chain::open(std::uint32_t event, std::uint64_t serial) {
  const std::uint32_t run = runs_.open(serial);
  ChainRun& own = runs_[run];
  own.start = events_.times[event];
  own.position = events_.positions[event];
  own.step = 0;
  if (program_.partitioned) capture(run, 0, partition_, event - steps_[0].first);
  take_step(run, event);
  return run;
}

std::uint32_t Chain::open_run(std::uint32_t event, std::uint64_t serial) { return open(event, serial); }

/// The run takes the event for the step that it waited for.
void Chain::take_step(std::uint32_t run, std::uint32_t event) {
  ChainRun& own = runs_[run];
  const StepPlan& step = steps_[own.step];
  for (std::size_t c = 0; c < step.captures.size(); ++c) {
    capture(run, step.captures[c].value, step.captured[c], event - step.first);
  }
  if (!step.numbers.empty()) {
    for (std::size_t n = 0; n < step.numbers.size(); ++n) runs_.number(run, step.number + n) = step.numbers[n][event - step.first];
    runs_.set_row(run, step.place, noted);
  } else if (step.place != none) {
    runs_.set_row(run, step.place, events_.rows[event]);
    recent_.push_back({.run = run, .place = step.place, .serial = own.serial});
    if (records_) runs_.origin(run, own.step) = origin_of(event);
    holds_rows_ = true;
  }
  ++taken_;
  ++own.step;
}

/// What matches show of a step: `row_of` each run or its event, and `number_of` it by place, whether that means something or not.
template <typename RowOf, typename NumberOf>
inline void Chain::show(std::uint32_t step, std::span<const Completed> runs, RowOf row_of, NumberOf number_of) {
  std::uint32_t* const rows = data::extend(matches_.rows[step], runs.size());
  std::size_t all_noted = 0;
  for (std::size_t i = 0; i < runs.size(); ++i) {
    rows[i] = row_of(runs[i]);
    all_noted += static_cast<std::size_t>(rows[i] == noted);
  }
  matches_.noted[step] += all_noted;
  for (std::size_t place = 0; place < matches_.numbers[step].size(); ++place) {
    std::uint64_t* const numbers = data::extend(matches_.numbers[step][place], runs.size());
    for (std::size_t i = 0; i < runs.size(); ++i) numbers[i] = number_of(runs[i], place);
  }
}

/// The same where all that the step has taken are events of the epoch.
template <typename EventOf>
inline void Chain::show_events(std::uint32_t step, std::span<const Completed> runs, EventOf event_of) {
  const StepPlan& plan = steps_[step];
  if (plan.numbers.empty()) {
    const auto row_of = [&](const Completed& each) { return events_.rows[event_of(each)]; };
    return show(step, runs, row_of, [](const Completed&, std::size_t) { return std::uint64_t{0}; });
  }
  std::fill_n(data::extend(matches_.rows[step], runs.size()), runs.size(), noted);
  matches_.noted[step] += runs.size();
  const std::uint32_t first = plan.first;
  for (std::size_t place = 0; place < matches_.numbers[step].size(); ++place) {
    const std::uint64_t* const from = plan.numbers[place];
    std::uint64_t* const numbers = data::extend(matches_.numbers[step][place], runs.size());
    for (std::size_t i = 0; i < runs.size(); ++i) {
      data::fetch_ahead(from + (event_of(runs[i]) - first));
      numbers[i] = from[event_of(runs[i]) - first];
    }
  }
}

[[gnu::noinline]] void Chain::record(std::span<const Completed> runs) {
  for (const Completed& each : runs) {
    for (std::size_t s = 0; s + 1 < steps_.size(); ++s) {
      matches_.origins.push_back(is_run(each.run) ? runs_.origin(each.run, s) : origin_of(each.run & ~itself));
    }
    matches_.origins.push_back(origin_of(each.event));
  }
}

/// The runs become matches, field by field. `What`: whether they are runs, or events that wait themselves.
template <Chain::Completes What>
inline void Chain::complete(std::span<const Completed> runs) {
  const auto is_event = [](const Completed& each) {
    return What == Completes::events || (What == Completes::both && (each.run & itself) != 0);
  };
  const auto event_of = [](const Completed& each) { return each.run & ~itself; };
  std::uint32_t* const events = data::extend(matches_.events, runs.size());
  for (std::size_t i = 0; i < runs.size(); ++i) events[i] = runs[i].event;
  if (program_.shows_first_time) {
    for (const Completed& each : runs) matches_.first_times.push_back(is_event(each) ? events_.times[event_of(each)] : runs_[each.run].start);
  }
  for (std::uint32_t s = 0; s + 1 < steps_.size(); ++s) {
    const StepPlan& step = steps_[s];
    if (step.place == none) continue;
    if (What == Completes::events) {
      show_events(s, runs, event_of);
      continue;
    }
    const auto row_of = [&](std::uint32_t event) { return step.numbers.empty() ? events_.rows[event] : noted; };
    const auto number_of = [&](std::uint32_t event, std::size_t place) { return step.numbers.empty() ? 0 : step.numbers[place][event - step.first]; };
    show(s, runs, [&](const Completed& each) { return is_event(each) ? row_of(event_of(each)) : runs_.row(each.run, step.place); },
         [&](const Completed& each, std::size_t place) {
           return is_event(each) ? number_of(event_of(each), place) : runs_.number(each.run, step.number + place);
         });
  }
  const auto last = static_cast<std::uint32_t>(steps_.size()) - 1;
  if (records_ || shows(last)) show_events(last, runs, [](const Completed& each) { return each.event; });
  if (records_) record(runs);
  if (program_.shows_partition || (records_ && program_.partitioned)) {
    for (const Completed& each : runs) {
      matches_.partitions.push_back(is_event(each) ? value_of(partition_, event_of(each) - steps_[0].first) : runs_.value(each.run, 0));
    }
  }
  for (const Completed& each : runs) {
    if (!is_event(each)) close(each.run);
  }
  forget_expiries();
}

/// Those that wait for it.
[[gnu::flatten, gnu::noinline]] void Chain::complete_all() {
  complete<Completes::runs>({completed_.data(), completed_.size()});
  completed_.clear();
}
[[gnu::flatten, gnu::noinline]] void Chain::complete_pairs() {
  complete<Completes::both>({completed_.data(), completed_.size()});
  completed_.clear();
}
[[gnu::flatten, gnu::noinline]] void Chain::complete_neighbours(std::span<const Completed> pairs) {
  complete<Completes::events>(pairs);
}

void Chain::take(std::uint32_t event, std::int64_t now) {
  find_hashes();
  take(event, now, runs_.next_serial(), [this](std::uint32_t run, std::uint32_t by) { completed_.push_back({.run = run, .event = by}); });
  complete_all();
  runs_.count_most(runs_.size());
}

void Chain::offer_to_runs(std::uint32_t list, std::uint32_t event) {
  offer_to(list, 1, event, 0, [this](std::uint32_t run, std::uint32_t by) { completed_.push_back({.run = run, .event = by}); });
}

// ---- A run ----

std::uint32_t Chain::hash_of_values(std::uint32_t run) const {
  const std::uint32_t number = runs_[run].step;
  if (steps_[number].key.size() == 1) {
    const std::uint32_t value = steps_[number].key.front();
    const std::uint64_t hash = value == 0 ? runs_[run].key_hash() : data::hash(runs_.unpacked(run, value));
    return list_hash(&hash, 0, number);
  }
  std::vector<Value> key;
  for (const std::uint32_t value : steps_[number].key) key.push_back(runs_.value(run, value));
  const std::uint64_t hash = key.empty() ? 0 : data::KeyTable::hash(key);
  return list_hash(key.empty() ? nullptr : &hash, 0, number);
}

/// The run joins those that wait for its next step.
void Chain::wait(std::uint32_t run, std::uint32_t event) {
  ChainRun& own = runs_[run];
  const StepPlan& step = steps_[own.step];
  switch (step.hash_from) {
    case HashFrom::list_before: own.hash = RunLists::hash(own.hash, own.step); break;
    case HashFrom::values: own.hash = hash_of_values(run); break;
    case HashFrom::event:
    case HashFrom::nowhere: {
      const StepPlan& before = steps_[own.step - 1];
      own.hash = list_hash(before.hashes_to_wait, event - before.first, own.step);
      break;
    }
  }
  join(run);
}

/// A run whose key lacks a value waits in no list: nothing equals it.
void Chain::join(std::uint32_t run) {
  const StepPlan& step = steps_[runs_[run].step];
  runs_[run].waits = false;
  for (std::size_t c = program_.partitioned ? 1 : 0; c < step.key.size(); ++c) {
    if (!runs_.is_packed(run, step.key[c]) && runs_.unpacked(run, step.key[c]).is_missing()) return;
  }
  runs_.join(run, [&](std::uint32_t other) { return have_same_key(run, other); });
}

/// The list of runs with its key that wait for its step, or none.
std::uint32_t Chain::list_of(std::uint32_t run) const {
  return runs_.lists().find(runs_[run].hash, [&](std::uint32_t other) { return is_run(other) && have_same_key(run, other); });
}

void Chain::stop_waiting(std::uint32_t run) {
  if (!runs_[run].waits) return;
  runs_.leave(run, list_of(run));
}

void Chain::enter_expiry(std::uint32_t run) {
  if (!program_.within) return;
  const ChainRun& own = runs_[run];
  expiries_.push({.time = deadline_of(own.start, *program_.within), .serial = own.serial, .first = static_cast<std::int64_t>(own.position), .slot = run});
}

/// Of a run that is in no list any more. Its deadline is to be forgotten before the next one is asked for.
inline void Chain::close(std::uint32_t run) {
  const ChainRun& own = runs_[run];
  for (std::uint32_t s = 0; s < own.step && holds_rows_; ++s) {
    if (steps_[s].place == none) continue;
    const std::uint32_t row = runs_.row(run, steps_[s].place);
    if ((row & of_epoch) == 0 && row != noted) dropped_.push_back(row);
  }
  taken_ -= own.step;
  runs_.close(run);
}

/// Deadlines of runs that are closed, before that of the first one that is open.
inline void Chain::forget_expiries() {
  while (!expiries_.empty() && !runs_.is_open(expiries_.front().slot, expiries_.front().serial)) expiries_.pop();
}

void Chain::give_up(std::uint32_t run) {
  stop_waiting(run);
  close(run);
  forget_expiries();
}

// ---- All events ----

/// The hash of a list that each event will look up or join; of several the last.
void Chain::find_lists() {
  has_long_keys_ = false;
  lists_.clear();
  lists_.resize(events_.size, 0);
  for (std::uint32_t s = 0; s < steps_.size(); ++s) {
    const StepPlan& step = steps_[s];
    const std::uint64_t* const hashes = s == 0 ? step.hashes_to_wait : step.hashes;
    const std::size_t end = step.first + events_.steps[s].size;
    const data::Column* const key = end > step.first && !step.columns.empty() ? step.columns.front().column : nullptr;
    if (key != nullptr && key->kind == data::ColumnKind::text && key->complete()) {
      has_long_keys_ = has_long_keys_ || key->texts[0].view().size() > RunKey::packed_max;
    }
    for (std::size_t event = step.first; event < end; ++event) {
      const std::uint32_t list = list_hash(hashes, static_cast<std::uint32_t>(event) - step.first, std::max(s, 1U));
      lists_[event] = (events_.items[event] >> s & 1U) != 0 ? list : lists_[event];
    }
  }
}

void Chain::take_all(const std::int64_t* now) {
  position_ = UINT64_MAX;
  if (take_pairs(now)) return;
  find_hashes();
  const bool fetches = runs_.lists().is_large();
  if (fetches) find_lists();
  take_each(now, fetches);
}

/// What takes part in the events to come is on its way from memory when it is needed. No branch depends on what they are.
[[gnu::always_inline]] inline void Chain::fetch(std::size_t at) {
  constexpr std::size_t list_ahead = 32, run_ahead = 16, key_ahead = 8;
  if (at + list_ahead < events_.order.size()) runs_.lists().fetch(lists_[events_.order[at + list_ahead]]);
  if (at + run_ahead < events_.order.size()) runs_.fetch_first(lists_[events_.order[at + run_ahead]]);
  if (has_long_keys_ && at + key_ahead < events_.order.size()) runs_.fetch_key(lists_[events_.order[at + key_ahead]]);
}

/// The calls for an event cost more than much of what they do: all of it is inlined here.
[[gnu::flatten]] void Chain::take_each(const std::int64_t* now, bool fetches) {
  constexpr std::size_t completed_max = 64;
  for (std::size_t at = 0; at < events_.order.size(); ++at) {
    const std::uint32_t event = events_.order[at];
    if (fetches) fetch(at);
    if (expires_before(now[event]) && position_ != events_.positions[event]) {
      complete_all();
      expire_before(now[event]);
    }
    position_ = events_.positions[event];
    take(event, now[event], runs_.next_serial(), [this](std::uint32_t run, std::uint32_t by) { completed_.push_back({.run = run, .event = by}); });
    runs_.count_most(runs_.size() - static_cast<std::uint32_t>(completed_.size()));
    if (completed_.size() >= completed_max) complete_all();
  }
  complete_all();
}

}  // namespace varpulis::pattern
