// What runs write to a snapshot, and how they are made of it again. What is read later, or shared by several runs, is written once, as a list.
#include <algorithm>

#include "pattern/runs/runs.h"

namespace varpulis::pattern {

using data::Value;
using TakenKind = TakenEvents::Kind;

std::vector<Runs::ListId> Runs::lists_by_age() const {
  std::vector<ListId> lists;
  lists.reserve(repetitions_.size() + backlogs_.size());
  std::vector<bool> is_listed(repetitions_.size() + backlogs_.size());
  const auto add_list = [&](std::uint32_t id, bool is_backlog) {
    const std::size_t at = is_backlog ? repetitions_.size() + id : id;
    if (!is_listed[at]) lists.push_back({.id = id, .is_backlog = is_backlog});
    is_listed[at] = true;
  };
  for (std::uint32_t id = oldest_; id != none && lists.size() < is_listed.size(); id = runs_[id].newer) {
    for (std::uint32_t element = runs_[id].last; element != none; element = elements_[element].previous) {
      if (elements_[element].share != none) add_list(shares_[elements_[element].share].repetition, false);
    }
    if (sharing_[id].backlog != none) add_list(sharing_[id].backlog, true);
  }
  for (std::uint32_t id = 0; id < repetitions_.size(); ++id) add_list(id, false);
  for (std::uint32_t id = 0; id < backlogs_.size(); ++id) add_list(id, true);
  return lists;
}

void Runs::add_rows(RowNumbers& to) const {
  for (const ListId list : lists_by_age()) {
    if (list.is_backlog) {
      const Backlog& each = backlogs_[list.id];
      for (std::uint64_t at = each.events.begin(); at < each.events.end(); ++at)
        to.add(elements_[each.events[at].element].row);
    } else {
      const Repetition& each = repetitions_[list.id];
      for (std::uint64_t at = each.elements.begin(); at < each.elements.end(); ++at)
        to.add(elements_[each.elements[at]].row);
    }
  }
  for (std::uint32_t id = oldest_; id != none; id = runs_[id].newer) {
    for (std::uint32_t element = runs_[id].last; element != none; element = elements_[element].previous) to.add(elements_[element].row);
  }
}

void Runs::save(state::SnapshotWriter& to, const RowNumbers& rows) const {
  const auto event_of = [&](const Element& element) {
    return TakenEvents{
        .step = element.step, .row = rows.of(element.row), .time = element.time, .position = element.position, .root = element.root, .spelling = {}};
  };
  RunsWriter writer(to, program_);
  // What a run keeps for itself is saved with it.
  const bool are_shared = sliding_step_ == none;
  writer.begin(serial_, most_, (are_shared ? repetitions() : 0) + backlogs_.size() - free_backlogs_.size());
  std::vector<std::uint32_t> list_of_repetition(repetitions_.size(), none), list_of_backlog(backlogs_.size(), none);
  std::uint32_t lists = 0;
  for (const ListId list : lists_by_age()) {
    if (list.is_backlog ? !backlogs_[list.id].live : !are_shared || !repetitions_[list.id].live) continue;
    (list.is_backlog ? list_of_backlog : list_of_repetition)[list.id] = lists++;
    const state::Record record(to);
    if (list.is_backlog) {
      const Backlog& each = backlogs_[list.id];
      writer.begin_list(each.step, each.events.size());
      for (std::uint64_t at = each.events.begin(); at < each.events.end(); ++at)
        writer.put(event_of(this->element(each.events[at].element)));
    } else {
      const Repetition& each = repetitions_[list.id];
      writer.begin_list(each.step, each.elements.size());
      for (std::uint64_t at = each.elements.begin(); at < each.elements.end(); ++at)
        writer.put(event_of(this->element(each.elements[at])));
    }
  }
  writer.begin_runs(live_);
  SavedRun saved;
  for (std::uint32_t id = oldest_; id != none; id = runs_[id].newer) {
    const Run& run = runs_[id];
    saved.serial = run.serial;
    saved.position = position_of(id);
    saved.is_past = run.is_past;
    if (program_.partitioned) saved.key = partitions_.key(run.partition)[0];
    if (program_.shows_partition) saved.spelling = partition_value(id);
    saved.values.clear();
    for (const std::uint32_t slot : writer.slots()) saved.values.push_back(captured(id)[slot]);
    if (sharing_[id].repetition != none) {
      const Repetition& shared = repetitions_[sharing_[id].repetition];
      const auto own = std::ranges::search(writer.slots(), program_.steps[shared.step].slots);
      std::ranges::copy(shared.captured, saved.values.begin() + (own.begin() - writer.slots().begin()));
    }
    saved.blocked.clear();
    for (std::uint32_t s = 0; s < program_.sequences.size(); ++s) saved.blocked.push_back(blocked(id, s));
    saved.taken.clear();
    if (sharing_[id].backlog != none) {
      const Backlog& later = backlogs_[sharing_[id].backlog];
      saved.taken.push_back({.kind = TakenKind::unread,
                             .step = later.step,
                             .list = list_of_backlog[sharing_[id].backlog],
                             .from = sharing_[id].unread - later.events.begin(),
                             .spelling = {}});
    }
    for (std::uint32_t element = run.last; element != none; element = elements_[element].previous) {
      const Element taken = this->element(element);
      if (taken.share == none) {
        saved.taken.push_back(event_of(taken));
        if (taken.position == unknown_place && taken.row == none) saved.taken.back() = {.kind = TakenKind::counted, .step = taken.step, .to = 1, .spelling = {}};
        continue;
      }
      const Share& share = shares_[taken.share];
      const Repetition& repetition = repetitions_[share.repetition];
      if (are_shared) {
        const std::uint64_t begin = repetition.elements.begin();
        saved.taken.push_back({.kind = TakenKind::listed, .step = taken.step, .list = list_of_repetition[share.repetition], .from = share.from - begin, .to = end_of(share) - begin, .spelling = {}});
        continue;
      }
      for (std::uint64_t at = end_of(share); at-- > share.from;) {
        saved.taken.push_back(event_of(this->element(event_at(share, at))));
        if (program_.shows_partition && repetition.spellings[at].kind() != saved.spelling.kind()) saved.taken.back().spelling = repetition.spellings[at];
      }
    }
    std::ranges::reverse(saved.taken);
    writer.put(saved);
  }
}

/// Makes runs of a snapshot, which may be of another matcher, and of a program with other conditions. Events of lists are shared as before where all runs
/// still wait for them alike; otherwise each run gets its own.
class Runs::Loader {
 public:
  Loader(Runs& runs, RunsReader& from, Events& events) : runs_(runs), program_(runs.program_), from_(from), events_(events), place_of_step_(program_.steps.size()) {
    for (std::uint32_t s = 0; s < program_.sequences.size(); ++s) {
      const std::vector<std::uint32_t>& steps = program_.sequences[s].steps;
      for (std::uint32_t place = 0; place < steps.size(); ++place) place_of_step_[steps[place]] = {.sequence = s, .place = place};
    }
  }

  [[nodiscard]] Result<void> load() {
    lists_.resize(from_.lists().size());
    SavedRun saved;
    for (std::uint64_t r = 0; r < from_.size(); ++r) {
      VARPULIS_CHECK(from_.next(saved));
      const std::uint32_t id = runs_.open(program_.partitioned ? runs_.partitions_.find_or_add(std::span<const Value>(&saved.key, 1)).id : 0);
      runs_.runs_[id].serial = saved.serial & Run::serial_max;
      runs_.runs_[id].is_past = saved.is_past;
      if (program_.shows_partition) runs_.set_partition_value(id, saved.spelling);
      std::ranges::copy(saved.captured, runs_.captured(id).begin());
      for (std::size_t place = 0; place < saved.taken.size(); ++place) VARPULIS_CHECK(take(id, saved, place));
      for (std::uint32_t s = 0; s < program_.sequences.size(); ++s) runs_.set_blocked(id, s, saved.blocked[s]);
    }
    for (std::size_t list = 0; list < lists_.size(); ++list) fill(lists_[list], from_.lists()[list]);
    runs_.serial_ = from_.next_serial();
    runs_.most_ = from_.most();
    runs_.find_begins(events_);
    return {};
  }

 private:
  struct Place {
    std::uint32_t sequence = none, place = 0;
  };
  /// What a list of the snapshot has become, if some run uses it.
  struct List {
    std::uint32_t repetition = none;
    std::uint32_t backlog = none;     // that goes on
    std::uint32_t old_events = none;  // a backlog that does not
    std::vector<std::pair<std::uint64_t, std::uint32_t>> ended;  // where shares end, and these
    std::vector<std::uint64_t> unread;                           // places from which `backlog` is read on
    std::vector<std::uint64_t> unread_of_old;
  };

  [[nodiscard]] Result<void> take(std::uint32_t run, const SavedRun& saved, std::size_t place) {
    const TakenEvents& taken = saved.taken[place];
    if (place_of_step_[taken.step].sequence == none) return impossible_runs();
    const bool is_first = runs_.runs_[run].first == none;
    switch (taken.kind) {
      case TakenKind::one:
        if (is_first && taken.position == unknown_place) return impossible_runs();
        take_one(run, taken, from_.keep(saved, place));
        return {};
      case TakenKind::counted:
        if (is_first) return impossible_runs();
        for (std::uint64_t i = 0; i < taken.to; ++i) take_one(run, taken, none);
        return {};
      case TakenKind::listed: {
        const bool is_last = place + 1 == saved.taken.size();
        if (share(run, taken, is_last)) return {};
        for (std::uint64_t at = taken.from; at < taken.to; ++at) {
          const TakenEvents& event = from_.lists()[taken.list].events[at];
          take_one(run, event, from_.keep(event));
        }
        return {};
      }
      case TakenKind::unread:
        if (is_first || place + 1 != saved.taken.size()) return impossible_runs();
        read_later(run, taken);
        return {};
    }
    return impossible_runs();
  }

  /// Of an event without a place only its presence matters.
  void take_one(std::uint32_t run, const TakenEvents& taken, std::uint32_t row) {
    const bool is_placed = taken.position != unknown_place || runs_.runs_[run].first == none;
    runs_.restore_element(run,
                          {.row = row,
                           .step = taken.step,
                           .time = is_placed ? taken.time : runs_.start_of(run),
                           .root = taken.root,
                           .position = taken.position},
                          events_);
    if (taken.step == runs_.sliding_step_ && program_.shows_partition)
      runs_.add_spelling(run, taken.spelling.is_missing() ? runs_.partition_value(run) : taken.spelling);
    come_to(run, taken.step, 1);
  }

  void come_to(std::uint32_t run, std::uint32_t step, std::uint32_t events) {
    const Place& to = place_of_step_[step];
    Progress& at = runs_.progress(run, to.sequence);
    at.taken = at.current == to.place ? at.taken + events : events;
    at.current = to.place;
  }

  // ---- Repetitions ----

  /// Whether the run has its part of the list as a share of a repetition.
  [[nodiscard]] bool share(std::uint32_t run, const TakenEvents& taken, bool is_last) {
    if (!runs_.shares(taken.step)) return false;
    List& list = lists_[taken.list];
    const bool grows = is_last && taken.to == from_.lists()[taken.list].events.size();
    if (grows && !join(run, taken.step, list)) return false;
    if (list.repetition == none) list.repetition = runs_.make_repetition(taken.step, none);
    runs_.put(run, runs_.make_share({.repetition = list.repetition, .from = taken.from, .to = grows ? Share::open : taken.to, .results = {}}, taken.step));
    const TakenEvents& first = from_.lists()[taken.list].events[taken.from];
    if (runs_.runs_[run].first == runs_.runs_[run].last) runs_.set_start(run, first.time, first.position);
    const auto size = static_cast<std::uint32_t>(taken.to - taken.from);
    if (grows) {
      Repetition& shared = runs_.repetitions_[list.repetition];
      shared.latest_start = std::max(shared.latest_start, runs_.start_of(run));
      runs_.sharing_.edit(run).repetition = list.repetition;
    } else {
      runs_.runs_[run].taken += size;
      list.ended.emplace_back(taken.to, runs_.elements_[runs_.runs_[run].last].share);
    }
    const std::uint32_t min = program_.steps[taken.step].min;
    come_to(run, taken.step, min > 1 && size >= min ? min : 1);
    return true;
  }

  /// The run goes on in the repetition, if that is for events of its key.
  [[nodiscard]] bool join(std::uint32_t run, std::uint32_t step, List& list) {
    runs_.wait(run, step);
    const std::uint32_t key = runs_.list_of(run, step);
    if (key == none) return false;
    std::uint32_t& of_key = runs_.tables_[step].lists.edit(key).repetition;
    if (of_key == none && list.repetition == none) list.repetition = runs_.make_repetition(step, key);
    if (of_key == none && runs_.repetitions_[list.repetition].list == none) {
      runs_.repetitions_[list.repetition].list = key;
      of_key = list.repetition;
    }
    if (of_key != list.repetition) {
      runs_.stop_waiting(run, step);
      return false;
    }
    Repetition& shared = runs_.repetitions_[of_key];
    runs_.unlink(run, step, runs_.tables_[step].first.edit(key));
    runs_.link(run, step, shared.first);
    shared.partition = runs_.runs_[run].partition;
    const std::vector<std::uint32_t>& slots = program_.steps[step].slots;
    for (std::size_t s = 0; s < slots.size(); ++s) shared.captured[s] = runs_.captured(run)[slots[s]];
    return true;
  }

  // ---- Backlogs ----

  void read_later(std::uint32_t run, const TakenEvents& taken) {
    List& list = lists_[taken.list];
    const bool goes_on = (runs_.backlog_steps_ >> taken.step & 1U) != 0 && note_for_key(run, taken.step, list);
    std::uint32_t& backlog = goes_on ? list.backlog : list.old_events;
    if (backlog == none) backlog = runs_.make_backlog(taken.step, none);
    runs_.sharing_.edit(run).backlog = backlog;
    runs_.sharing_.edit(run).unread = taken.from;
    (goes_on ? list.unread : list.unread_of_old).push_back(taken.from);
  }

  /// Whether what comes from now on with the run's key is noted in the list's backlog.
  [[nodiscard]] bool note_for_key(std::uint32_t run, std::uint32_t step, List& list) {
    runs_.wait(run, step);
    const std::uint32_t key = runs_.list_of(run, step);
    if (key == none) return false;
    const std::uint32_t of_key = runs_.tables_[step].lists[key].backlog;
    if (of_key == none && list.backlog == none) list.backlog = runs_.make_backlog(step, key);
    const bool is_it = runs_.tables_[step].lists[key].backlog == list.backlog && list.backlog != none;
    runs_.stop_waiting(run, step);
    return is_it;
  }

  // ---- Lists ----

  void fill(List& list, const RunsReader::List& from) {
    if (list.repetition != none) {
      std::ranges::sort(list.ended);
      auto next = list.ended.begin();
      for (std::uint64_t at = 0; at < from.events.size(); ++at) {
        runs_.add_event(runs_.repetitions_[list.repetition], new_element(from.events[at]), events_);
        for (; next != list.ended.end() && next->first == at + 1; ++next) runs_.note_results(runs_.shares_[next->second], events_);
      }
    }
    fill(list.backlog, list.unread, from);
    fill(list.old_events, list.unread_of_old, from);
  }

  void fill(std::uint32_t backlog, std::vector<std::uint64_t>& unread, const RunsReader::List& from) {
    if (backlog == none) return;
    Backlog& own = runs_.backlogs_[backlog];
    own.event = UINT64_MAX;
    // Beyond any number: whether it exceeds the limit of a run its condition says.
    for (const TakenEvents& event : from.events) runs_.add(own, {.element = new_element(event), .number = -RunsByLimit::always});
    std::ranges::sort(unread);
    for (const std::uint64_t place : unread) {
      if (own.begins.empty() || own.begins.back().from != place) own.begins.push_back({.from = place, .shares = 0});
      ++own.begins.back().shares;
    }
  }

  [[nodiscard]] std::uint32_t new_element(const TakenEvents& event) {
    const std::uint32_t row = from_.keep(event);
    const std::uint32_t element = runs_.new_element();
    runs_.store(element,
                {.row = row, .step = event.step, .time = event.time, .root = event.root, .position = event.position});
    return element;
  }

  Runs& runs_;
  const Program& program_;
  RunsReader& from_;
  Events& events_;
  std::vector<Place> place_of_step_;
  std::vector<List> lists_;
};

Result<void> Runs::load(state::SnapshotReader& from, SavedEvents& saved, Events& events) {
  RunsReader reader(from, program_, saved);
  VARPULIS_CHECK(reader.begin());
  if (reader.next_serial() > Run::serial_max) return impossible_runs();
  reserve(from.capped(reader.size()));
  return Loader(*this, reader, events).load();
}

/// Finds out how many shares of repetitions begin where, and which runs have not as many events as the step needs.
void Runs::find_begins(Events& events) {
  struct Begin {
    std::uint64_t from;
    std::uint32_t run;
    bool is_open;
  };
  std::vector<std::vector<Begin>> begins(repetitions_.size());
  for (std::uint32_t run = oldest_; run != none && sliding_step_ == none; run = runs_[run].newer) {
    for (std::uint32_t element = runs_[run].last; element != none; element = elements_[element].previous) {
      if (elements_[element].share == none) continue;
      const Share& share = shares_[elements_[element].share];
      begins[share.repetition].push_back({.from = share.from, .run = run, .is_open = share.to == Share::open});
    }
  }
  for (std::uint32_t id = 0; id < repetitions_.size(); ++id) {
    if (begins[id].empty()) continue;
    Repetition& shared = repetitions_[id];
    std::ranges::stable_sort(begins[id], {}, &Begin::from);
    for (const Begin& each : begins[id]) {
      if (shared.begins.empty() || shared.begins.back().from != each.from) shared.begins.push_back({.from = each.from, .shares = 0});
      ++shared.begins.back().shares;
      const bool has_enough = each.from + program_.steps[shared.step].min <= shared.elements.end();
      if (each.is_open && !has_enough) shared.waiting.push_back({.from = each.from, .run = each.run, .serial = runs_[each.run].serial});
    }
    let_go_before_shares(id, events);
  }
}

}  // namespace varpulis::pattern
