// The way of a OneRunMatcher through a StepTable: the runs that a stretch of events concerns are taken out of their
// places, walk through the table, and are put back. That pays where a partition has several events in the stretch.
#include <algorithm>
#include <bit>
#include <numeric>

#include "pattern/chain/one_run_matcher.h"

namespace varpulis::pattern {

/// Makes the table, if the program is one for it.
void OneRunMatcher::plan_table() {
  if (steps_ > StepTable::steps_max || plans_.front().max != 1) return;
  std::vector<StepTable::Step> steps;
  for (std::uint32_t s = 0; s <= last_; ++s) {
    const StepPlan& plan = plans_[s];
    const bool repeats = plan.max == Step::unlimited;
    if (plan.decides == StepPlan::Decides::expressions || plan.min != 1 || (plan.max != 1 && !repeats)) return;
    const auto reads_step = [&](const Comparison& comparison, std::uint32_t step) {
      return comparison.accepts == any_order || step_of_slot_[comparison.slot] == step;
    };
    if ((s > 0 && !reads_step(plan.at_first, s - 1)) || (repeats && !reads_step(plan.behind_another, s))) return;
    steps.push_back(
        {.at_first = plan.at_first.accepts, .behind_another = repeats ? plan.behind_another.accepts : std::uint8_t{0}});
  }
  table_.emplace(StepTable::Rules{
      .steps = steps, .strict = program_.strict, .single = program_.single, .replaces_first = replaces_first_});
}

/// What the epoch's events have on both sides of every comparison; null if these differ.
const std::uint64_t* OneRunMatcher::find_compared_numbers() const {
  const std::uint64_t* all = nullptr;
  const auto agrees = [&](const std::uint64_t* numbers) {
    if (all == nullptr) all = numbers;
    return numbers != nullptr && (numbers == all || std::equal(all, all + size_, numbers));
  };
  for (const StepPlan& plan : plans_) {
    for (const Comparison* each : {&plan.at_first, &plan.behind_another}) {
      if (each->accepts == any_order) continue;
      const std::vector<StepPlan::Capture>& captures = plans_[step_of_slot_[each->slot]].captures;
      if (!agrees(each->numbers) || !agrees(std::ranges::find(captures, each->slot, &StepPlan::Capture::slot)->numbers))
        return nullptr;
    }
  }
  return all != nullptr ? all : reinterpret_cast<const std::uint64_t*>(events_->times);  // any will do
}

/// False: no event is taken.
bool OneRunMatcher::take_by_table(std::uint32_t begin, std::uint32_t end, const std::uint64_t* numbers,
                                  data::Kind kind) {
  constexpr std::size_t events_per_partition_min = 3;
  find_walkers(begin, end);
  if (walkers_.size() * events_per_partition_min > end - begin) return false;
  walking_.resize(walkers_.size());
  for (std::size_t i = 0; i < walkers_.size(); ++i) {
    if (!take_out(walkers_[i], kind, walking_[i])) return false;
  }
  const StepTable::Input input{
      .begin = begin, .end = end, .items = events_->items, .numbers = numbers, .runs = walker_of_event_.data()};
  walked_.live = live_;
  if (kind == data::Kind::integer) table_->walk<std::int64_t>(input, walking_.data(), walked_);
  else table_->walk<double>(input, walking_.data(), walked_);
  live_ = walked_.live;
  most_ = std::max<std::uint64_t>(most_, walked_.most);
  add_walked_matches();
  for (std::size_t i = 0; i < walkers_.size(); ++i) put_back(walkers_[i], walking_[i], kind);
  enter_walkers();
  return true;
}

/// Numbers the partitions of the events in the order in which they come.
void OneRunMatcher::find_walkers(std::uint32_t begin, std::uint32_t end) {
  walker_of_partition_.resize(runs_.size(), none);
  walker_of_event_.resize(size_);
  walkers_.resize(end - begin);
  std::uint32_t* const of_partition = walker_of_partition_.data();
  std::uint32_t count = 0;
  for (std::uint32_t event = begin; event < end; ++event) {
    const std::uint32_t partition = partition_of(event);
    const std::uint32_t walker = std::min(of_partition[partition], count);
    walker_of_event_[event] = of_partition[partition] = walker;
    walkers_[count] = partition;
    count += static_cast<std::uint32_t>(walker == count);
  }
  walkers_.resize(count);
  for (const std::uint32_t partition : walkers_) of_partition[partition] = none;
}

/// False: the run has captured something else than a number of this kind for the next comparison.
bool OneRunMatcher::take_out(std::uint32_t partition, data::Kind kind, StepTable::Run& to) {
  see(partition);
  const std::uint32_t step = runs_[partition].step;
  to = {};
  if (step == none) return true;
  to.step = step;
  to.path.last.fill(StepTable::earlier);
  for (std::uint32_t s = 0; s < last_; ++s) to.path.events[s] = taken(partition)[s].events;
  bool is_known = false;
  const auto read = [&](const Comparison& comparison) {
    if (comparison.accepts == any_order) return true;
    const data::Value& value = captured(partition)[comparison.slot];
    if (value.kind() != kind || (kind == data::Kind::real && std::isnan(value.as_real()))) return false;
    if (std::exchange(is_known, true)) return value.bits() == to.number;
    to.number = value.bits();
    return true;
  };
  return read(plans_[step + 1].at_first) && (plans_[step].max == 1 || read(plans_[step].behind_another));
}

/// As add_match(), field by field. What runs had taken before the walk is still in their places.
void OneRunMatcher::add_walked_matches() {
  const std::span<const std::uint32_t> events = walked_.events;
  const std::span<const StepTable::Path> paths = walked_.paths;
  matches_.events.append(events.data(), events.size());
  for (const std::uint32_t step : shown_) {
    std::uint32_t* const rows = data::extend(matches_.rows[step], events.size());
    for (std::size_t i = 0; i < events.size(); ++i) {
      const std::uint32_t event = step == last_ ? events[i] : paths[i].last[step];
      rows[i] =
          event == StepTable::earlier ? name_of(taken(partition_of(events[i]))[step].row) : events_->row_ids[event];
    }
  }
  for (std::size_t v = 0; v < matches_.values.size(); ++v) {
    const std::uint32_t step = program_.values[v].step;
    for (const StepTable::Path& path : paths) matches_.values[v].push_back(step == last_ ? 1 : path.events[step]);
  }
  if (!program_.shows_first_time && !program_.shows_events && !program_.shows_key && !program_.shows_partition) return;
  for (std::size_t i = 0; i < events.size(); ++i) add_shown_of_run(partition_of(events[i]), paths[i]);
}

void OneRunMatcher::add_shown_of_run(std::uint32_t partition, const StepTable::Path& path) {
  const std::uint32_t first = path.last.front();
  const bool is_old = first == StepTable::earlier;
  if (program_.shows_first_time)
    matches_.first_times.push_back(is_old ? runs_[partition].start : events_->times[first]);
  if (program_.shows_events)
    matches_.counts.push_back(std::accumulate(path.events.begin(), path.events.begin() + last_, 1U));
  if (program_.shows_key) matches_.keys.push_back(partitions_.key(partition)[0]);
  if (program_.shows_partition)
    matches_.partitions.push_back(is_old ? partition_values_[partition] : events_->partition_column->value(first));
}

void OneRunMatcher::put_back(std::uint32_t partition, const StepTable::Run& from, data::Kind kind) {
  Run& run = runs_[partition];
  if (run.step != none) events_taken_ -= run.events;
  run.step = from.step == StepTable::idle ? none : from.step;
  run.events = 0;
  run.opened = none;
  forget_later_steps(partition);
  if (run.step == none) return;
  for (std::uint32_t s = 0; s <= from.step; ++s) {
    Taken& own = taken(partition)[s];
    own.events = from.path.events[s];
    run.events += own.events;
    const std::uint32_t event = from.path.last[s];
    if (event == StepTable::earlier) continue;
    own.row = event | of_epoch | plans_[s].hidden;
    for (const StepPlan::Capture& each : plans_[s].captures) {
      data::Value& value = captured(partition)[each.slot];
      if (each.numbers == nullptr) value = {};
      else if (kind == data::Kind::real) value = data::Value::real(std::bit_cast<double>(each.numbers[event]));
      else value = data::Value::integer(static_cast<std::int64_t>(each.numbers[event]));
    }
  }
  events_taken_ += run.events;
  const std::uint32_t first = from.path.last.front();
  if (first == StepTable::earlier) return;
  run.start = events_->times[first];
  if (program_.shows_partition) partition_values_[partition] = events_->partition_column->value(first);
}

/// The runs that the walk has opened and left open, in the order of their first events.
void OneRunMatcher::enter_walkers() {
  data::Bitmap opened(size_, false);
  for (const StepTable::Run& run : walking_) {
    if (run.step != StepTable::idle && run.path.last.front() != StepTable::earlier) opened.set(run.path.last.front());
  }
  opened.for_each(
      [this](std::size_t event) { enter(partition_of(static_cast<std::uint32_t>(event)), events_->positions[event]); });
}

}  // namespace varpulis::pattern
