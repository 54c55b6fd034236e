// Runs as release 0.1 wrote them. What it wrote opens for ever.
#include <algorithm>

#include "pattern/runs/runs.h"

namespace varpulis::pattern {

using data::Value;

namespace {

struct RunHeaderV1 {
  std::uint64_t serial = 0, position = 0, unread = 0;
  std::int64_t start = 0;
  std::uint32_t backlog = none;
};

/// Elements as a snapshot holds them: a copy's number in place of its row.
class ElementReader {
 public:
  ElementReader(state::SnapshotReader& from, std::span<const std::uint32_t> rows, Events& events) : from_(from), rows_(rows), events_(events) {}

  [[nodiscard]] Result<void> get(Element& element) {
    Value row;
    VARPULIS_CHECK(from_.get(row));
    VARPULIS_CHECK(from_.get(element.time));
    VARPULIS_CHECK(from_.get(element.root));
    VARPULIS_CHECK(from_.get(element.position));
    if (row.is_missing()) return {};
    if (row.kind() != data::Kind::integer || static_cast<std::uint64_t>(row.as_integer()) >= rows_.size()) return impossible_runs();
    element.row = rows_[static_cast<std::size_t>(row.as_integer())];
    events_.add_reference(element.row);
    return {};
  }

 private:
  state::SnapshotReader& from_;
  std::span<const std::uint32_t> rows_;
  Events& events_;
};

/// Beside the step of an element: the partition's key as its event spells it follows, unlike that of the run's first event.
constexpr std::uint64_t has_spelling = std::uint64_t{1} << 32;

/// In place of what a run has to read: it is there to be shown (Run::is_past), and reads nothing.
constexpr std::uint64_t past = UINT64_MAX;

Result<void> get_number(state::SnapshotReader& from, std::uint32_t& number) {
  std::uint64_t wide = 0;
  VARPULIS_CHECK(from.get(wide));
  number = static_cast<std::uint32_t>(wide);
  return {};
}

}  // namespace

Result<void> Runs::load_v1(state::SnapshotReader& from, std::span<const std::uint32_t> rows, Events& events) {
  ElementReader elements(from, rows, events);
  std::uint64_t next_serial = 0;
  VARPULIS_CHECK(from.get(next_serial));
  std::uint64_t most = 0;
  VARPULIS_CHECK(from.get(most));
  std::uint64_t count = 0;
  VARPULIS_CHECK(from.get(count));
  for (std::uint64_t r = 0; r < count; ++r) {
    std::uint32_t step = 0;
    VARPULIS_CHECK(get_number(from, step));
    if (step >= program_.steps.size() || !shares(step)) return impossible_runs();
    const std::uint32_t id = make_repetition(step, none);
    Repetition& made = repetitions_[id];
    VARPULIS_CHECK(from.get(made.latest_start));
    for (Value& value : made.captured) VARPULIS_CHECK(from.get(value));
    std::uint64_t begin = 0, size = 0;
    VARPULIS_CHECK(from.get(begin));
    VARPULIS_CHECK(from.get(size));
    made.elements.start_at(begin);
    made.values.clear();
    for (const std::uint32_t value : values_of(step)) made.values.push_back(make_suffix_value(program_.values[value], begin));
    for (std::uint64_t e = 0; e < size; ++e) {
      const std::uint32_t element = new_element();
      Element taken{.step = step};
      VARPULIS_CHECK(elements.get(taken));
      store(element, taken);
      add_event(made, element, events);
    }
  }
  VARPULIS_CHECK(from.get(count));
  for (std::uint64_t r = 0; r < count; ++r) {
    std::uint32_t step = 0;
    VARPULIS_CHECK(get_number(from, step));
    if (step >= program_.steps.size() || (backlog_steps_ >> step & 1U) == 0) return impossible_runs();
    Backlog& made = backlogs_[make_backlog(step, none)];
    std::uint64_t begin = 0, size = 0;
    VARPULIS_CHECK(from.get(begin));
    VARPULIS_CHECK(from.get(size));
    made.events.start_at(begin);
    for (std::uint64_t e = 0; e < size; ++e) {
      Backlog::Noted event{.element = new_element()};
      Element taken{.step = step};
      VARPULIS_CHECK(elements.get(taken));
      store(event.element, taken);
      VARPULIS_CHECK(from.get(event.number));
      add(made, event);
    }
  }
  VARPULIS_CHECK(from.get(count));
  for (std::uint64_t r = 0; r < count; ++r) {
    RunHeaderV1 loaded;
    Value key;
    VARPULIS_CHECK(from.get(loaded.serial));
    VARPULIS_CHECK(from.get(loaded.start));
    VARPULIS_CHECK(from.get(loaded.position));
    VARPULIS_CHECK(get_number(from, loaded.backlog));
    VARPULIS_CHECK(from.get(loaded.unread));
    VARPULIS_CHECK(from.get(key));
    const std::uint32_t id = open(program_.partitioned ? partitions_.find_or_add(std::span<const Value>(&key, 1)).id : 0);
    runs_[id].serial = loaded.serial & Run::serial_max;
    sharing_.edit(id).backlog = loaded.backlog;
    runs_[id].is_past = loaded.unread == past;
    sharing_.edit(id).unread = loaded.unread == past ? 0 : loaded.unread;
    if (program_.shows_partition) VARPULIS_CHECK(from.get(spellings_.edit(id)));
    for (Value& value : captured(id)) VARPULIS_CHECK(from.get(value));
    for (std::uint32_t s = 0; s < program_.sequences.size(); ++s) {
      Progress& at = progress(id, s);
      VARPULIS_CHECK(get_number(from, at.current));
      VARPULIS_CHECK(get_number(from, at.taken));
      std::uint64_t gaps = 0;
      VARPULIS_CHECK(from.get(gaps));
      set_blocked(id, s, gaps);
      if (at.current != none && at.current >= program_.sequences[s].steps.size()) return impossible_runs();
    }
    std::uint64_t chain = 0;
    VARPULIS_CHECK(from.get(chain));
    for (std::uint64_t e = 0; e < chain; ++e) {
      Element element;
      bool is_share = false;
      std::uint64_t step = 0;
      VARPULIS_CHECK(from.get(step));
      element.step = static_cast<std::uint32_t>(step);
      Value spelling;
      if ((step & has_spelling) != 0) VARPULIS_CHECK(from.get(spelling));
      VARPULIS_CHECK(from.get(is_share));
      if (element.step >= program_.steps.size()) return impossible_runs();
      if (!is_share) {
        VARPULIS_CHECK(elements.get(element));
        restore_element(id, element, events);
        if (element.step == sliding_step_ && program_.shows_partition) {
          add_spelling(id, (step & has_spelling) != 0 ? spelling : partition_value(id));
        }
        continue;
      }
      Share share;
      VARPULIS_CHECK(get_number(from, share.repetition));
      VARPULIS_CHECK(from.get(share.from));
      VARPULIS_CHECK(from.get(share.to));
      if (share.repetition >= repetitions_.size()) return impossible_runs();
      const Repetition& shared = repetitions_[share.repetition];
      const bool is_open = share.to == Share::open;
      const std::uint64_t end = is_open ? shared.elements.end() : share.to;
      if (shared.step != element.step || share.from < shared.elements.begin() || share.from >= end || end > shared.elements.end()) return impossible_runs();
      if (!is_open) {
        share.results.resize(values_of(element.step).size());
        for (Value& result : share.results) VARPULIS_CHECK(from.get(result));
        runs_[id].taken += static_cast<std::uint32_t>(end - share.from);
      }
      const std::uint32_t repetition = share.repetition;
      put(id, make_share(std::move(share), element.step));
      if (is_open) sharing_.edit(id).repetition = repetition;
    }
    if (runs_[id].first == none) return impossible_runs();
    if (elements_[runs_[id].first].share != none) set_start(id, loaded.start, loaded.position);
  }
  serial_ = next_serial;
  most_ = most;
  attach_repetitions_v1();
  find_begins(events);
  return attach_backlogs_v1() ? Result<void>() : impossible_runs();
}

/// Tells the backlogs which runs read them. False: a run cannot read what the snapshot says.
bool Runs::attach_backlogs_v1() {
  std::vector<std::vector<std::uint64_t>> begins(backlogs_.size());
  for (const std::uint32_t run : in_order()) {
    const std::uint32_t id = std::exchange(sharing_.edit(run).backlog, none);
    if (id == none) continue;
    if (id >= backlogs_.size() || sharing_[run].unread < backlogs_[id].events.begin() ||
        sharing_[run].unread > backlogs_[id].events.end())
      return false;
    Backlog& backlog = backlogs_[id];
    wait(run, backlog.step);
    backlog.list = list_of(run, backlog.step);
    if (backlog.list == none) return false;
    tables_[backlog.step].lists.edit(backlog.list).backlog = id;
    stop_waiting(run, backlog.step);
    sharing_.edit(run).backlog = id;
    begins[id].push_back(sharing_[run].unread);
  }
  for (std::uint32_t id = 0; id < backlogs_.size(); ++id) {
    std::ranges::sort(begins[id]);
    TruncatableDeque<Repetition::Begin>& of_backlog = backlogs_[id].begins;
    for (const std::uint64_t from : begins[id]) {
      if (of_backlog.empty() || of_backlog.back().from != from) of_backlog.push_back({.from = from, .shares = 0});
      ++of_backlog.back().shares;
    }
  }
  return true;
}

/// Brings what is known of loaded runs into the repetitions that they share.
void Runs::attach_repetitions_v1() {
  const std::vector<std::uint32_t> runs = in_order();
  for (const std::uint32_t run : runs) {
    const std::uint32_t id = sharing_[run].repetition;
    if (id == none) continue;
    Repetition& shared = repetitions_[id];
    sharing_.edit(run).repetition = none;
    wait(run, shared.step);
    sharing_.edit(run).repetition = id;
    shared.partition = runs_[run].partition;
    shared.list = list_of(run, shared.step);
    tables_[shared.step].lists.edit(shared.list).repetition = id;
    unlink(run, shared.step, tables_[shared.step].first.edit(shared.list));
    link(run, shared.step, shared.first);
  }
}

/// Of each step a OneRunMatcher had the number of events and the last one.
Result<void> Runs::load_of_one_run_v1(state::SnapshotReader& from, std::span<const std::uint32_t> rows, Events& events) {
  std::uint64_t next_serial = 0, most = 0, open_runs = 0;
  VARPULIS_CHECK(from.get(next_serial));
  VARPULIS_CHECK(from.get(most));
  VARPULIS_CHECK(from.get(open_runs));
  std::size_t next_row = 0;
  for (std::uint64_t i = 0; i < open_runs; ++i) {
    RunHeaderV1 loaded;
    std::uint64_t step = 0;
    Value key;
    VARPULIS_CHECK(from.get(loaded.serial));
    VARPULIS_CHECK(from.get(loaded.start));
    VARPULIS_CHECK(from.get(loaded.position));
    VARPULIS_CHECK(from.get(step));
    VARPULIS_CHECK(from.get(key));
    if (step >= program_.steps.size()) return impossible_runs();
    const std::uint32_t id = open(program_.partitioned ? partitions_.find_or_add(std::span<const Value>(&key, 1)).id : 0);
    if (program_.shows_partition) VARPULIS_CHECK(from.get(spellings_.edit(id)));
    for (Value& value : captured(id)) VARPULIS_CHECK(from.get(value));
    Value unused;
    if (program_.slots == 0) VARPULIS_CHECK(from.get(unused));
    for (std::uint32_t s = 0; s <= step; ++s) {
      std::uint64_t taken = 0;
      VARPULIS_CHECK(from.get(taken));
      if (taken == 0) return impossible_runs();
      // Of the events only the first one's time is known: they leave together.
      Element element{.step = s, .time = loaded.start, .root = unknown_place, .position = unknown_place};
      for (std::uint64_t e = 0; e < taken; ++e) {
        const bool is_first = runs_[id].first == none;
        element.position = is_first ? loaded.position : unknown_place;
        element.root = is_first && !program_.has_other_roots ? loaded.position : unknown_place;
        if (e + 1 == taken && (program_.shown >> s & 1U) != 0) {
          if (next_row == rows.size()) return impossible_runs();
          element.row = rows[next_row++];
          events.add_reference(element.row);
        }
        restore_element(id, element, events);
        if (s == sliding_step_ && program_.shows_partition) add_spelling(id, partition_value(id));
      }
      progress(id, 0) = {.current = s, .taken = static_cast<std::uint32_t>(taken)};
    }
    runs_[id].serial = loaded.serial & Run::serial_max;
  }
  serial_ = next_serial;
  most_ = most;
  return next_row == rows.size() ? Result<void>() : impossible_runs();
}

}  // namespace varpulis::pattern
