// Chains of two steps that are tied by one value: most of their runs begin and end in one epoch.
//
// An event that opens a run waits itself: the lists hold its number where that of a run would stand, and nothing is written of it. It becomes a
// run when another one comes with its key before it is taken, or the epoch ends. What an epoch completes takes less than half of the instructions
// that a run of its own would take. An event that the very next one answers does not even enter the lists.
#include <algorithm>

#include "data/key_table.h"
#include "pattern/chain/chain.h"

namespace varpulis::pattern {

using data::Value;

namespace {

template <typename T>
const T* elements(const data::Column* column) {
  if constexpr (std::is_same_v<T, std::int64_t>) return column->as_integers();
  else return column->texts.data();
}

}  // namespace

/// Whether the events of the epoch are such: in order, no run that they open can expire among them, and none fits both steps.
bool Chain::come_in_pairs(const std::int64_t* now) const {
  if (steps_.size() != 2 || values_ != 1 || !have_one_key_ || runs_.lists().is_large()) return false;
  if (events_.order.empty() || events_.steps[0].size == 0) return false;
  const std::uint32_t first = events_.order.front(), last = events_.order.back();
  if (program_.within && static_cast<std::uint64_t>(now[last]) - static_cast<std::uint64_t>(now[first]) > static_cast<std::uint64_t>(*program_.within)) return false;
  std::uint64_t steps_of_both = 0;
  for (const std::uint64_t items : std::span(events_.items, events_.size)) steps_of_both |= items & (items - 1);
  const auto is_in_order = [&](std::uint32_t event) { return events_.times[event] == now[event]; };
  return steps_of_both == 0 && (now == events_.times || std::ranges::all_of(events_.order, is_in_order));
}

bool Chain::take_pairs(const std::int64_t* now) {
  if (!come_in_pairs(now)) return false;
  const StepPlan::Read& first = program_.partitioned ? partition_ : steps_[0].captured.front();
  const bool has_second = events_.steps[1].size > 0;
  const data::Column* const second = has_second ? steps_[1].columns.front().column : first.column;
  if (first.column == nullptr || second == nullptr || !first.column->complete() || !second->complete()) return false;
  if (first.integers != nullptr && (!has_second || steps_[1].columns.front().integers != nullptr)) {
    take_pairs<std::int64_t>(*first.column, *second, now);
  } else if (first.column->kind == data::ColumnKind::text && second->kind == data::ColumnKind::text) {
    take_pairs<data::TextView>(*first.column, *second, now);
  } else {
    return false;
  }
  return true;
}

/// From `at` on in the order of events, takes those of the first step that the next event answers, as long as nothing
/// else is concerned: is_concerned(event), of the answer. Where it has come to.
template <typename T, typename IsConcerned>
[[gnu::noinline]] std::size_t Chain::take_neighbours(std::size_t at, const T* first_keys, const T* second_keys,
                                                     IsConcerned is_concerned) {
  const std::span<const std::uint32_t> order = events_.order;
  const std::uint64_t* const items = events_.items;
  const std::uint32_t first = steps_[0].first, second = steps_[1].first;
  const std::size_t before = completed_.size();
  completed_.resize(before + (order.size() - at) / 2);
  Completed* const pairs = completed_.data() + before;
  std::size_t count = 0;
  for (; at + 1 < order.size(); at += 2) {
    const std::uint32_t event = order[at], answer = order[at + 1];
    if (items[event] != 1 || items[answer] != 2 || first_keys[event - first] != second_keys[answer - second] ||
        is_concerned(answer))
      break;
    pairs[count++] = {.run = event | itself, .event = answer};
  }
  // Few are not worth a call of their own.
  constexpr std::size_t together_min = 16;
  completed_.resize(before + (count < together_min ? count : 0));
  if (count < together_min) return at;
  complete_pairs();
  complete_neighbours({pairs, count});
  return at;
}

/// T: what the columns hold that tie the events of the two steps.
template <typename T>
[[gnu::flatten]] void Chain::take_pairs(const data::Column& first_column, const data::Column& second_column, const std::int64_t* now) {
  constexpr std::size_t completed_max = 256;
  constexpr std::uint32_t few_open = 8;  // where more wait, answers are too far away to be looked for next door
  const T* const first_keys = elements<T>(&first_column);
  const T* const second_keys = elements<T>(&second_column);
  const std::uint32_t first = steps_[0].first, second = steps_[1].first;
  const std::size_t answered =
      runs_.size() > 0 ? 0 : take_neighbours(0, first_keys, second_keys, [](std::uint32_t) { return false; });
  if (answered > 0) runs_.count_most(1);
  if (answered == events_.order.size()) return complete_pairs();
  find_hashes();
  const std::uint64_t* const first_hashes = steps_[0].hashes_to_wait;
  const std::uint64_t* const second_hashes = steps_[1].hashes;
  const std::uint64_t serial = runs_.next_serial();  // of the run of the first event, if that opens one
  const std::span<const std::uint32_t> order = events_.order;
  const auto has_key = [&](std::uint32_t run, const data::Column& column, const T* keys, std::uint32_t at) {
    if (runs_[run].is_packed()) return runs_[run].has_key(column, at);
    const Value& known = runs_[run].unpacked();
    if constexpr (std::is_same_v<T, std::int64_t>) {
      if (known.kind() == data::Kind::integer) return known.as_integer() == keys[at];
    }
    return data::same_key_at(column, at, known);
  };

  lists_.clear();
  lists_.resize(events_.size, 0);
  const bool some_expire = expires_before(now[order.back()]);
  const auto concerns_others = [&](std::uint32_t answer) {
    if (some_expire && expires_before(now[answer])) return true;
    return !runs_.lists().empty() &&
           runs_.lists().find(list_hash(second_hashes, answer - second, 1), [](std::uint32_t) { return true; }) != none;
  };
  const auto is_answered = [&](std::size_t at) {
    return at + 1 < order.size() && events_.items[order[at + 1]] == 2 &&
           first_keys[order[at] - first] == second_keys[order[at + 1] - second];
  };
  std::uint32_t open = runs_.size(), most = 0;
  for (std::size_t at = answered; at < order.size(); ++at) {
    const std::uint32_t event = order[at];
    if (some_expire && expires_before(now[event]) && (at == 0 || events_.positions[event] != events_.positions[order[at - 1]])) {
      complete_pairs();
      open -= runs_.size();
      expire_before(now[event]);
      open += runs_.size();
    }
    if ((events_.items[event] & 1U) != 0) {
      if (const std::size_t next =
              open <= few_open && is_answered(at) ? take_neighbours(at, first_keys, second_keys, concerns_others) : at;
          next > at) {
        most = std::max(most, open + 1);
        at = next - 1;
        continue;
      }
      const std::uint32_t own = event - first;
      const std::uint32_t hash = list_hash(first_hashes, own, 1);
      const std::uint32_t list = runs_.wait_alone(hash, event | itself, [&](std::uint32_t waiting) {
        return is_run(waiting) ? has_key(waiting, first_column, first_keys, own) : first_keys[(waiting & ~itself) - first] == first_keys[own];
      });
      lists_[event] = list == none ? hash : 0;
      if (list != none) wait_behind(list, event, hash, serial);
      most = std::max(most, ++open);
    } else {
      const std::uint32_t own = event - second;
      const std::uint32_t hash = list_hash(second_hashes, own, 1);
      const std::uint32_t list = runs_.lists().find(hash, [&](std::uint32_t waiting) {
        return is_run(waiting) ? has_key(waiting, second_column, second_keys, own) : first_keys[(waiting & ~itself) - first] == second_keys[own];
      });
      if (list == none) continue;
      const std::size_t before = completed_.size();
      if (const std::uint32_t waiting = runs_.lists().first(list); is_run(waiting)) {
        offer_to_runs(list, event);
      } else {
        runs_.dissolve(list);
        lists_[waiting & ~itself] = 0;
        completed_.push_back({.run = waiting, .event = event});
      }
      open -= static_cast<std::uint32_t>(completed_.size() - before);
      if (completed_.size() >= completed_max) complete_pairs();
    }
  }
  complete_pairs();
  runs_.count_most(most);
  if (open > runs_.size() || !opened_.empty()) open_waiting(serial);
}

/// The event opens a run in a list that has others.
[[gnu::noinline]] void Chain::wait_behind(std::uint32_t list, std::uint32_t event, std::uint32_t hash, std::uint64_t serial) {
  const auto open_of = [&](std::uint32_t of) {
    const std::uint32_t run = open_run(of, serial + of - steps_[0].first);
    runs_[run].hash = hash;
    opened_.push_back({.run = run, .event = of});
    return run;
  };
  if (const std::uint32_t waiting = runs_.lists().first(list); !is_run(waiting)) {
    runs_.replace(list, open_of(waiting & ~itself));
    lists_[waiting & ~itself] = 0;
  }
  runs_.join_list(list, open_of(event));
}

/// What waits when the epoch ends becomes runs. Their deadlines are in the order of the events.
void Chain::open_waiting(std::uint64_t serial) {
  const std::uint32_t first = steps_[0].first;
  const std::size_t before = opened_.size();
  for (std::uint32_t event = first; event < first + events_.steps[0].size; ++event) {
    if ((events_.items[event] & 1U) == 0 || lists_[event] == 0) continue;
    const std::uint32_t list = runs_.lists().find(lists_[event], [event](std::uint32_t waiting) { return waiting == (event | itself); });
    const std::uint32_t run = open_run(event, serial + event - first);
    runs_[run].hash = lists_[event];
    runs_.replace(list, run);
    opened_.push_back({.run = run, .event = event});
  }
  if (before > 0) std::ranges::sort(opened_, {}, &Completed::event);
  for (const Completed& each : opened_) {
    if (runs_.is_open(each.run, serial + each.event - first)) enter_expiry(each.run);
  }
  opened_.clear();
}

}  // namespace varpulis::pattern
