// The fast way of a OneRunMatcher: events come in order of time, and all that is compared or captured of them is numbers of one kind. Then an event
// costs two comparisons without a branch, and a run that opens gets its place among the others only if it is still open when the epoch ends.
#include <algorithm>
#include <bit>
#include <cmath>

#include "pattern/bound.h"
#include "pattern/chain/one_run_matcher.h"

namespace varpulis::pattern {

using data::Kind;
using data::Value;

namespace {

template <typename Number>
Number number_of(std::uint64_t word) {
  return std::bit_cast<Number>(word);
}

Value value_of(std::int64_t number) { return Value::integer(number); }
Value value_of(double number) { return Value::real(number); }

bool has_kind(const Value& value, std::int64_t) { return value.kind() == Kind::integer; }
bool has_kind(const Value& value, double) { return value.kind() == Kind::real && !std::isnan(value.as_real()); }

/// What events have for a column or slot, if that is numbers of this kind that can all be compared; else null.
const std::uint64_t* words_of(const Events::Numbers& numbers, Kind kind, std::size_t size) {
  if (kind == Kind::integer) return reinterpret_cast<const std::uint64_t*>(numbers.integers);
  if (numbers.reals == nullptr || std::any_of(numbers.reals, numbers.reals + size, [](double number) { return std::isnan(number); })) return nullptr;
  return reinterpret_cast<const std::uint64_t*>(numbers.reals);
}

/// The first of the events [begin, end), which are in order and the first of which is not later, that is later than `time`; `end` if none is. O(log n) in how
/// far it is away.
std::uint32_t first_after(const std::int64_t* times, std::uint32_t begin, std::uint32_t end, std::int64_t time) {
  if (times[end - 1] <= time) return end;
  std::uint32_t step = 1;
  while (begin + step < end && times[begin + step] <= time) {
    begin += step;
    step *= 2;
  }
  return static_cast<std::uint32_t>(std::upper_bound(times + begin, times + std::min(begin + step, end), time) - times);
}

}  // namespace

/// Finds the numbers of the epoch's events: their kind, or Kind::missing if there is something else.
Kind OneRunMatcher::find_numbers() {
  const std::span<const Events::Numbers> of_columns = events_->key_numbers, of_slots = events_->slot_numbers;
  Kind kind = Kind::integer;
  if (plans_.front().at_first.accepts != any_order) return Kind::missing;
  for (const StepPlan& plan : plans_) {
    if (plan.decides == StepPlan::Decides::expressions) return Kind::missing;
    if (plan.decides != StepPlan::Decides::comparison) continue;
    if (of_columns.empty()) return Kind::missing;
    kind = of_columns[plan.behind_another.column].reals != nullptr ? Kind::real : Kind::integer;
  }
  for (StepPlan& plan : plans_) {
    for (Comparison* each : {&plan.at_first, &plan.behind_another}) {
      each->numbers = each->accepts == any_order ? reinterpret_cast<const std::uint64_t*>(events_->times)  // any will do
                                                 : words_of(of_columns[each->column], kind, size_);
      if (each->numbers == nullptr) return Kind::missing;
    }
    for (StepPlan::Capture& each : plan.captures) {
      const Events::Numbers own = each.slot < of_slots.size() ? of_slots[each.slot] : Events::Numbers();
      each.numbers = words_of(own, kind, size_);
      if (each.numbers == nullptr && !(own.is_missing && may_lack_[each.slot])) return Kind::missing;
    }
  }
  return kind;
}

void OneRunMatcher::take_in_order() {
  const std::int64_t* const times = events_->times;
  const Kind kind = find_numbers();
  enters_later_ = kind != Kind::missing;
  const std::uint64_t* const compared = table_ && kind != Kind::missing ? find_compared_numbers() : nullptr;
  for (std::uint32_t begin = 0; begin < size_;) {
    expire_before(times[begin]);
    if (kind == Kind::missing) {
      take(begin, times[begin]);
      ++begin;
      continue;
    }
    // Nothing expires before that, not even what opens from here on.
    std::int64_t until = program_.within ? deadline_of(times[begin], *program_.within) : INT64_MAX;
    if (const data::DeadlineQueue::Entry* const next = next_expiry(); next != nullptr) until = std::min(until, next->time);
    const std::uint32_t end = first_after(times, begin, size_, until);
    if (compared != nullptr && take_by_table(begin, end, compared, kind)) {
      begin = end;
      continue;
    }
    if (kind == Kind::integer) take_numbers<std::int64_t>(begin, end);
    else take_numbers<double>(begin, end);
    for (; begin < end; ++begin) {
      if (runs_[partition_of(begin)].opened == begin) enter(partition_of(begin), events_->positions[begin]);
    }
  }
  enters_later_ = false;
  for (const std::uint32_t partition : seen_) {
    if (runs_[partition].seen == Seen::has_numbers) forget_later_steps(partition);
  }
}

/// Whether all that the partition's run has captured is such numbers, or nothing where that may be.
template <typename Number>
bool OneRunMatcher::prepare(std::uint32_t partition) {
  see(partition);
  Run& run = runs_[partition];
  for (std::size_t slot = 0; slot < slots_ && run.step != none; ++slot) {
    const Value& value = captured(partition)[slot];
    if (step_of_slot_[slot] <= run.step && !has_kind(value, Number()) && !(may_lack_[slot] && value.is_missing())) return false;
  }
  run.seen = Seen::has_numbers;
  return true;
}

template <typename Number>
[[gnu::flatten]] void OneRunMatcher::take_numbers(std::uint32_t begin, std::uint32_t end) {
  const std::uint64_t* const all_items = events_->items;
  const std::int64_t* const times = events_->times;
  const std::uint32_t* const partitions = program_.partitioned ? ids_.data() : nullptr;
  Run* const runs = runs_.data();
  const StepPlan* const plans = plans_.data();
  const bool strict = program_.strict, single = program_.single, replaces_first = replaces_first_, slides = slides_;
  const std::uint32_t last = last_;
  constexpr std::uint32_t fetched_ahead = 12;
  std::uint64_t events_taken = 0;  // modulo 2^64: more may go than come
  for (std::uint32_t event = begin; event < end; ++event) {
    const std::uint32_t partition = partitions == nullptr ? 0 : partitions[event];
    if (partitions != nullptr && event + fetched_ahead < end) {
      const std::size_t later = partitions[event + fetched_ahead];
      __builtin_prefetch(&runs[later]);
      __builtin_prefetch(&taken_[later * steps_]);
      __builtin_prefetch(&captured_[later * slots_]);
    }
    Run& run = runs[partition];
    if (run.seen != Seen::has_numbers && !prepare<Number>(partition)) {
      take(event, times[event]);
      continue;
    }
    const std::uint64_t items = all_items[event];
    Taken* const taken = taken_.data() + partition * steps_;
    Value* const captured = captured_.data() + partition * slots_;
    const auto fits = [&](const Comparison& comparison, std::uint32_t step) {
      const Value& value = captured[comparison.slot];
      const Number own = number_of<Number>(comparison.numbers[event]), other = number_of<Number>(value.bits());
      // Equal, less and greater are the bits 0 to 2.
      const unsigned order = static_cast<unsigned>(own < other) + 2 * static_cast<unsigned>(own > other);
      const unsigned accepted = static_cast<unsigned>(comparison.accepts) >> order | static_cast<unsigned>(value.is_missing());
      return accepted & static_cast<unsigned>(items >> step) & 1U;
    };
    const auto accept = [&](std::uint32_t step) {
      const StepPlan& plan = plans[step];
      for (const StepPlan::Capture& each : plan.captures) {
        ::new (&captured[each.slot]) Value(each.numbers == nullptr ? Value() : value_of(number_of<Number>(each.numbers[event])));
      }
      taken[step].row = event | of_epoch | plan.hidden;
      run.step = step;
      ++events_taken;
    };
    const bool opens = (items & 1U) != 0;
    if (run.step != none) {
      const std::uint32_t step = run.step, so_far = taken[step].events;
      const StepPlan& plan = plans[step];
      const unsigned advances = fits(plans[step + 1].at_first, step + 1) & static_cast<unsigned>(so_far >= plan.min);
      const unsigned repeats = fits(plan.behind_another, step) & static_cast<unsigned>(so_far < plan.max);
      if ((advances | repeats) != 0 && step + advances != last) {
        accept(step + advances);
        if (slides && step + advances == 0) {
          run.start = times[event];
          --events_taken;
          continue;
        }
        taken[step + advances].events = advances != 0 ? 1 : so_far + 1;
        ++run.events;
        continue;
      }
      const bool completes = advances != 0;
      if (completes) add_match(partition, event);
      else if (!strict && !(replaces_first && step == 0 && opens)) continue;
      events_taken -= run.events;
      if (!opens || (completes && single)) {
        run.step = run.opened = none;
        --live_;
        continue;
      }
    } else if (opens) {
      most_ = std::max<std::uint64_t>(most_, ++live_);
    } else {
      continue;
    }
    accept(0);
    taken[0].events = 1;
    run.events = 1;
    run.start = times[event];
    run.opened = event;
    if (program_.shows_partition) partition_values_[partition] = events_->partition_column->value(event);
  }
  events_taken_ += events_taken;
}

}  // namespace varpulis::pattern
