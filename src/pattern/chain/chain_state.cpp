// What a chain's runs write to a snapshot, and how they are made of it again. Of events behind the first one a run knows no more than what is read of them.
#include "pattern/chain/chain.h"

namespace varpulis::pattern {

using data::Value;

std::vector<Chain::Held> Chain::held() const {
  std::vector<Held> held;
  held.reserve(taken_);
  for (const std::uint32_t run : runs_.in_order()) {
    for (std::uint32_t s = 0; s < runs_[run].step; ++s) {
      if (holds(run, s)) held.push_back({.run = run, .step = s, .row = runs_.row(run, steps_[s].place)});
    }
  }
  return held;
}

void Chain::save(state::SnapshotWriter& to) const {
  expired_.save(to);
  RunsWriter writer(to, program_);
  std::vector<std::uint32_t> value_of;  // by slot that is saved: the run's value, or none
  for (std::uint32_t s = 0; s < steps_.size(); ++s) {
    const std::size_t first = value_of.size();
    value_of.resize(first + program_.steps[s].slots.size(), none);
    for (const StepPlan::Capture& each : steps_[s].captures) value_of[first + each.place] = each.value;
  }
  writer.begin(runs_.next_serial(), runs_.most(), 0);
  writer.begin_runs(runs_.size());
  SavedRun saved;
  std::uint32_t rows = 0;
  for (const std::uint32_t run : runs_.in_order()) {
    const ChainRun& own = runs_[run];
    saved.serial = own.serial;
    saved.position = own.position;
    if (program_.partitioned) {
      if (to.outline() == nullptr) saved.key_text = own.packed();
      if (saved.key_text.empty()) saved.key = own.key();
      if (program_.shows_partition) saved.spelling = saved.key;
    }
    saved.values.clear();
    for (const std::uint32_t value : value_of) saved.values.push_back(value == none ? Value() : runs_.value(run, value));
    saved.taken.resize(own.step);
    for (std::uint32_t s = 0; s < own.step; ++s) saved.taken[s] = {.step = s, .row = holds(run, s) ? rows++ : none, .spelling = {}};
    saved.taken.front().time = own.start;
    saved.taken.front().position = own.position;
    saved.taken.front().root = program_.has_other_roots ? unknown_place : own.position;
    for (std::uint32_t s = 0; records_ && s < own.step; ++s) {
      const EventOrigin& origin = runs_.origin(run, s);
      saved.taken[s].time = origin.time;
      saved.taken[s].position = origin.position;
      saved.taken[s].root = origin.root;
    }
    writer.put(saved);
  }
}

inline std::uint32_t Chain::restore(OpenedRun& saved, SavedEvents& events) {
  const std::uint32_t run = runs_.open(saved.serial);
  ChainRun& own = runs_[run];
  own.start = saved.time;
  own.position = saved.position;
  own.step = 1;
  if (records_) runs_.origin(run, 0) = {.time = saved.time, .position = saved.position, .root = saved.root};
  if (saved.has_text) own.set_key(saved.text);
  else own.set_key(std::move(saved.key));
  if (steps_[0].place != none) {
    runs_.set_row(run, steps_[0].place, events.keep(0, saved.row, {}, {}));
    holds_rows_ = true;
  }
  return run;
}

Result<std::uint32_t> Chain::restore(RunsReader& reader, SavedRun& saved) {
  VARPULIS_CHECK(reader.next(saved));
  if (saved.taken.size() >= steps_.size() || saved.taken.front().position == unknown_place) return impossible_runs();
  const std::uint32_t run = runs_.open(saved.serial);
  ChainRun& own = runs_[run];
  own.start = saved.taken.front().time;
  own.position = saved.taken.front().position;
  own.step = static_cast<std::uint8_t>(saved.taken.size());
  if (program_.partitioned) own.set_key(saved.spelling);
  for (std::uint32_t s = 0; s < own.step; ++s) {
    const TakenEvents& taken = saved.taken[s];
    // The general matcher only counts an event of which it knows nothing.
    const bool is_one =
        taken.kind == TakenEvents::Kind::one || (taken.kind == TakenEvents::Kind::counted && taken.to == 1);
    if (taken.step != s || !is_one) return impossible_runs();
    if (records_) {
      runs_.origin(run, s) = {.time = taken.position == unknown_place ? own.start : taken.time,
                              .position = taken.position,
                              .root = taken.root};
    }
    const StepPlan& step = steps_[s];
    for (const StepPlan::Capture& each : step.captures)
      runs_.set_value(run, each.value, saved.captured[program_.steps[s].slots[each.place]]);
    if (step.place == none) continue;
    runs_.set_row(run, step.place, reader.keep(saved, s));
    holds_rows_ = true;
  }
  return run;
}

Result<void> Chain::load(state::SnapshotReader& from, SavedEvents& events) {
  VARPULIS_CHECK(expired_.load(from));
  RunsReader reader(from, program_, events);
  VARPULIS_CHECK(reader.begin());
  runs_.reserve(from.capped(reader.size()));
  if (program_.within) expiries_.reserve(from.capped(reader.size()));
  // Runs join their lists in batches, so that the cache misses overlap.
  constexpr std::size_t join_batch = 32, sampled_runs = 256 * join_batch;
  std::vector<std::uint32_t> joining;
  OpenedRun opened;
  SavedRun saved;
  for (std::uint64_t i = 0; i < reader.size(); ++i) {
    std::uint32_t run = none;
    if (reader.next_opened(opened)) {
      run = restore(opened, events);
    } else {
      VARPULIS_TRY(const std::uint32_t other, restore(reader, saved));
      run = other;
    }
    ChainRun& own = runs_[run];
    taken_ += own.step;
    own.hash = hash_of_values(run);
    enter_expiry(run);
    if (runs_.lists().is_large()) runs_.lists().fetch(own.hash);
    joining.push_back(run);
    if (joining.size() < join_batch && i + 1 < reader.size()) continue;
    for (const std::uint32_t each : joining) join(each);
    joining.clear();
    // If the first runs hardly share keys, expect a list for each run.
    if (i + 1 == sampled_runs && runs_.lists().size() + join_batch > sampled_runs)
      runs_.reserve_lists(from.capped(reader.size()));
  }
  runs_.restore(reader.next_serial(), reader.most());
  return {};
}

}  // namespace varpulis::pattern
