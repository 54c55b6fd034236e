// What the runs of a OneRunMatcher write to a snapshot, and how they are made of it again. Of each step they know how many events it took, and the last one.
#include <algorithm>

#include "pattern/chain/one_run_matcher.h"

namespace varpulis::pattern {

using TakenKind = TakenEvents::Kind;

std::vector<std::uint32_t> OneRunMatcher::rows() const {
  std::vector<std::uint32_t> rows;
  for (const std::uint32_t partition : in_order()) {
    for (const Taken& own : std::span(taken(partition), steps_)) {
      if (own.row != none) rows.push_back(own.row);
    }
  }
  return rows;
}

void OneRunMatcher::save(state::SnapshotWriter& to) const {
  expired_.save(to);
  RunsWriter writer(to, program_);
  writer.begin(serial_, most_, 0);
  writer.begin_runs(live_);
  SavedRun saved;
  std::uint32_t rows = 0;
  for (const std::uint32_t partition : in_order()) {
    const Run& run = runs_[partition];
    saved.serial = run.serial;
    saved.position = run.position;
    if (program_.partitioned) saved.key = partitions_.key(partition)[0];
    if (program_.shows_partition) saved.spelling = partition_values_[partition];
    saved.values.clear();
    for (const std::uint32_t slot : writer.slots()) saved.values.push_back(captured(partition)[slot]);
    saved.taken.clear();
    for (std::uint32_t s = 0; s <= run.step; ++s) {
      const Taken& own = taken(partition)[s];
      std::uint32_t others = own.events - 1;
      if (s == 0) {
        saved.taken.push_back({.time = run.start, .position = run.position, .root = program_.has_other_roots ? unknown_place : run.position, .spelling = {}});
        if (others == 0) {
          if (own.row != none) saved.taken.back().row = rows++;
          continue;
        }
        --others;
      }
      if (others > 0) saved.taken.push_back({.kind = TakenKind::counted, .step = s, .to = others, .spelling = {}});
      saved.taken.push_back({.step = s, .row = own.row == none ? none : rows++, .spelling = {}});
    }
    writer.put(saved);
  }
}

Result<void> OneRunMatcher::load(state::SnapshotReader& from, SavedEvents& events) {
  VARPULIS_CHECK(expired_.load(from));
  RunsReader reader(from, program_, events);
  VARPULIS_CHECK(reader.begin());
  SavedRun saved;
  for (std::uint64_t i = 0; i < reader.size(); ++i) {
    VARPULIS_CHECK(reader.next(saved));
    const std::uint32_t partition = program_.partitioned ? partitions_.find_or_add(std::span<const data::Value>(&saved.key, 1)).id : 0;
    add_partitions(partition + std::size_t{1});
    const TakenEvents& first = saved.taken.front();
    if (runs_[partition].step != none || first.step != 0 || first.position == unknown_place) return impossible_runs();
    Run run{.serial = saved.serial, .start = first.time, .position = first.position};
    for (std::size_t at = 0; at < saved.taken.size(); ++at) {
      const TakenEvents& part = saved.taken[at];
      const bool is_next = run.step == none || part.step == run.step || part.step == run.step + 1;
      if (!is_next || part.step >= last_ || part.kind == TakenKind::unread || part.kind == TakenKind::listed) return impossible_runs();
      run.step = part.step;
      Taken& own = taken(partition)[part.step];
      own.events += part.kind == TakenKind::counted ? static_cast<std::uint32_t>(part.to) : 1;
      // A run that begins anew with each event of the first step has one of it.
      if (slides_ && part.step == 0) {
        own.events = 1;
        if (part.position != unknown_place) run.start = std::max(run.start, part.time);
      }
      const bool is_last = at + 1 == saved.taken.size() || saved.taken[at + 1].step != part.step;
      if (is_last && plans_[part.step].hidden == 0) own.row = own.kept = reader.keep(saved, at);
    }
    if (program_.shows_partition) partition_values_[partition] = saved.spelling;
    std::ranges::copy(saved.captured, captured(partition));
    for (std::uint32_t s = 0; s <= run.step; ++s) run.events += taken(partition)[s].events;
    events_taken_ += run.events;
    ++live_;
    runs_[partition] = run;
    enter_expiry(partition);
  }
  serial_ = reader.next_serial();
  most_ = reader.most();
  return {};
}

}  // namespace varpulis::pattern
