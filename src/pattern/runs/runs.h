#pragma once
#include <memory>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "data/key_table.h"
#include "pattern/events.h"
#include "pattern/runs/backlog.h"
#include "pattern/runs/lazy_array.h"
#include "pattern/runs/probe_index.h"
#include "pattern/runs/repetition.h"
#include "pattern/runs/runs_by_limit.h"
#include "pattern/runs/sequence_state.h"
#include "pattern/saved_runs.h"

namespace varpulis::pattern {

/// An event that a run has taken, or several in a row that it shares with others.
struct Element {
  std::uint32_t row = none;       // its kept copy
  std::uint32_t previous = none;  // of the run
  std::uint32_t step = 0;
  std::uint32_t share = none;  // of several; then `time` and `position` are set only in a run's first element
  std::int64_t time = 0;
  std::uint64_t root = 0;
  std::uint64_t position = 0;     // in the whole input
};

/// How far a run has come in one sequence.
struct Progress {
  std::uint32_t current = none;  // step, counted in the sequence; none: nothing taken
  std::uint32_t taken = 0;       // by the current step; while it shares a Repetition: 1, and its minimum when it has that
};

/// A partial match. What only some patterns need is in the lazy arrays of Runs.
struct Run {
  static constexpr std::uint64_t serial_max = (std::uint64_t{1} << 61U) - 1;

  std::uint64_t serial : 61 = 0;  // order of opening; no other run of the program has it
  bool live : 1 = false;
  bool is_past : 1 = false;           // its first event is too old: it takes nothing any more, and is there to be shown
  bool is_chronological : 1 = false;  // see Runs::mark_chronological()
  std::uint32_t partition = 0;
  std::uint32_t last = none;    // element
  std::uint32_t first = none;   // element
  std::uint32_t taken = 0;      // events, but for those of a share that grows
  std::uint32_t older = none, newer = none;  // runs, in the order of opening
};

/// How a run takes the events of a repeated step together with other runs.
struct RunSharing {
  std::uint32_t repetition = none;  // that it shares now; then Run::last stands for its part of it
  std::uint32_t backlog = none;     // that it has yet to read, from `unread` on
  std::uint64_t unread = 0;
};

/// The runs of one program: what each holds, and lists of those that wait for an item of one key.
class Runs {
 public:
  explicit Runs(const Program& program);
  /// Steps whose events are taken alike by all runs that wait in one list: given before the first run.
  void set_shared_steps(std::uint64_t steps) { shared_steps_ = steps; }

  // ---- Runs ----
  [[nodiscard]] std::uint32_t open(std::uint32_t partition);
  /// Gives up everything that the run holds.
  void close(std::uint32_t run, Events& events);
  [[nodiscard]] Run& run(std::uint32_t id) { return runs_[id]; }
  [[nodiscard]] const Run& run(std::uint32_t id) const { return runs_[id]; }
  [[nodiscard]] std::uint32_t size() const { return live_; }
  /// All ids are below.
  [[nodiscard]] std::uint32_t id_end() const { return static_cast<std::uint32_t>(runs_.size()); }
  /// The most there were at a time.
  [[nodiscard]] std::uint64_t most() const { return most_; }
  /// The one that opened first, or none.
  [[nodiscard]] std::uint32_t oldest() const { return oldest_; }
  /// All of them, oldest first.
  [[nodiscard]] std::vector<std::uint32_t> in_order() const;
  /// The time of the first event, which the run must have taken.
  [[nodiscard]] std::int64_t start_of(std::uint32_t run) const { return elements_[runs_[run].first].time; }
  /// The position of that event in the whole input.
  [[nodiscard]] std::uint64_t position_of(std::uint32_t run) const { return elements_[runs_[run].first].position; }
  /// Marks a run, unless it starts before one marked earlier. Marked runs expire in the order of opening, so they need
  /// no deadline queue. Call it in that order, and only for runs whose start never changes.
  [[nodiscard]] bool mark_chronological(std::uint32_t run);
  /// The oldest marked run, or none.
  [[nodiscard]] std::uint32_t first_chronological() const { return first_chronological_; }
  /// The repetition that the run shares now, or none.
  [[nodiscard]] std::uint32_t repetition_of(std::uint32_t run) const { return sharing_[run].repetition; }
  /// The gaps, by number in the sequence, in which a negated event was seen.
  [[nodiscard]] std::uint64_t blocked(std::uint32_t run, std::uint32_t sequence) const {
    return blocked_[run * program_.sequences.size() + sequence];
  }
  void set_blocked(std::uint32_t run, std::uint32_t sequence, std::uint64_t gaps) {
    blocked_.set(run * program_.sequences.size() + sequence, gaps);
  }

  [[nodiscard]] std::span<data::Value> captured(std::uint32_t run) { return {captured_.data() + run * program_.slots, program_.slots}; }
  [[nodiscard]] std::span<const data::Value> captured(std::uint32_t run) const {
    return {captured_.data() + run * program_.slots, program_.slots};
  }
  [[nodiscard]] Progress& progress(std::uint32_t run, std::uint32_t sequence) { return progress_[run * program_.sequences.size() + sequence]; }
  [[nodiscard]] const Progress& progress(std::uint32_t run, std::uint32_t sequence) const {
    return progress_[run * program_.sequences.size() + sequence];
  }
  /// The last element that a step took, or none.
  [[nodiscard]] std::uint32_t last_of(std::uint32_t run, std::uint32_t step) const {
    return last_event(last_of_step_[run * program_.steps.size() + step]);
  }
  /// Of all events of a run; it has taken one.
  [[nodiscard]] std::uint32_t first_of(std::uint32_t run) const {
    const std::uint32_t first = runs_[run].first;
    return elements_[first].share == none ? first : event_at(shares_[elements_[first].share], shares_[elements_[first].share].from);
  }
  [[nodiscard]] std::uint32_t last_of(std::uint32_t run) const { return last_event(runs_[run].last); }
  /// How many it has taken.
  [[nodiscard]] std::uint32_t events_of(std::uint32_t run) const;
  /// The partition's key as the first event spells it (Program::shows_partition).
  [[nodiscard]] const data::Value& partition_value(std::uint32_t run) const {
    const bool is_key = spellings_[run].is_missing() && partitions_.holds(runs_[run].partition);
    return is_key ? partitions_.key(runs_[run].partition)[0] : spellings_[run];
  }
  /// A value over a step that has taken something; nothing where it has to be computed from the elements.
  [[nodiscard]] std::optional<data::Value> result(std::uint32_t run, std::size_t value) const;
  /// The element of a step by its place, or none: `first`, and `a[i]`. O(-i) from the end where the events are not shared.
  [[nodiscard]] std::uint32_t element_at(std::uint32_t run, std::size_t value) const;

  /// The run takes an event for a step: captures, element, values.
  void take(std::uint32_t run, std::uint32_t step, std::uint32_t event, Events& events);
  // ---- Events that runs read later (backlog.cpp) ----
  /// Steps whose events may be read later: given before the first run.
  void set_backlog_steps(std::uint64_t steps) { backlog_steps_ = steps; }
  [[nodiscard]] std::uint64_t backlog_steps() const { return backlog_steps_; }
  /// From how many runs on that wait for such a step they read its events later.
  void set_many(std::size_t runs) { many_ = runs; }
  /// Notes the event for the runs that are in the step with its key.
  void add_to_backlog(std::uint32_t step, std::uint32_t event, std::uint32_t partition, Events& events);
  /// The run, which is in a step and waits for more of its events, reads them later if many runs wait for them.
  void read_later(std::uint32_t run, std::uint32_t step);
  [[nodiscard]] bool has_backlog(std::uint32_t run) const { return sharing_[run].backlog != none; }
  /// Whether events that come for the step are noted for it.
  [[nodiscard]] bool reads_later(std::uint32_t run, std::uint32_t step) const {
    return has_backlog(run) && backlogs_[sharing_[run].backlog].step == step &&
           backlogs_[sharing_[run].backlog].list != none;
  }
  /// Whether what it has to read is in order of time.
  [[nodiscard]] bool has_ordered_backlog(std::uint32_t run) const {
    return has_backlog(run) && backlogs_[sharing_[run].backlog].ascends;
  }
  /// Calls use(noted) for what was noted for the run before the event at hand, until it says false. Then the run has no backlog.
  template <typename Use>
  void read_backlog(std::uint32_t run, Events& events, Use use) {
    const std::uint32_t id = std::exchange(sharing_.edit(run).backlog, none);
    const TruncatableDeque<Backlog::Noted>& noted_events = backlogs_[id].events;
    const std::uint64_t end = noted_events.end() - (backlogs_[id].event == event_ && !noted_events.empty() ? 1 : 0);
    for (std::uint64_t at = sharing_[run].unread; at < end && use(noted_events[at]); ++at) {}
    end_reading(id, sharing_[run].unread, events);
  }
  /// The run takes an event that was noted for it.
  void take_noted(std::uint32_t run, std::uint32_t element, Events& events);

  // ---- Repetitions that runs share (repetitions.cpp) ----
  [[nodiscard]] bool shares(std::uint32_t step) const { return (shared_steps_ >> step & 1U) != 0; }
  [[nodiscard]] std::uint64_t shared_steps() const { return shared_steps_; }
  /// Another event begins; for take_shared().
  void begin_event() { ++event_; }
  /// The one that runs with the event's key share, or none.
  [[nodiscard]] std::uint32_t repetition_for(std::uint32_t step, std::uint32_t event, std::uint32_t partition, const Events& events) const;
  [[nodiscard]] const Repetition& repetition(std::uint32_t id) const { return repetitions_[id]; }
  /// The event that all runs in it took last, if that was before the event at hand; or none.
  [[nodiscard]] std::uint32_t last_shared(std::uint32_t repetition) const {
    const Repetition& shared = repetitions_[repetition];
    return shared.elements.empty() || shared.event == event_ ? none : shared.elements.back();
  }
  /// All ids of repetitions are below.
  [[nodiscard]] std::uint32_t repetition_end() const { return static_cast<std::uint32_t>(repetitions_.size()); }
  /// All runs in the step take the event. Those that have enough by that are added to `enough`.
  void take_shared(std::uint32_t repetition, std::uint32_t event, Events& events, std::vector<std::uint32_t>& enough);
  /// The run takes the event, its first one of the step, and shares the step's events from now on.
  void join(std::uint32_t run, std::uint32_t step, std::uint32_t event, Events& events);
  /// The run takes no more of the events that it shares, if it does; what it has of them stays.
  void leave(std::uint32_t run, Events& events);
  /// All runs in the step get elements of their own, and wait each for itself. Those runs.
  std::vector<std::uint32_t> stop_sharing(std::uint32_t repetition, Events& events);
  /// Captured values of the step that a run shares are up to date in it from now to the next event.
  void refresh(std::uint32_t run);
  [[nodiscard]] std::uint64_t repetitions() const { return repetitions_.size() - free_repetitions_.size(); }

  // ---- Runs whose first events leave (sliding_runs.cpp) ----
  /// The first step, whose events can leave: given before the first run. NullSink shares them.
  void slide_in(std::uint32_t step);
  /// For an event of this time the run is without what is too old, until show_left_out() or let_go_of_left_out(). False: nothing is left, and it
  /// is as it was.
  [[nodiscard]] bool leave_out_older(std::uint32_t run, std::int64_t time, std::int64_t within);
  /// Events that have reached the deadline are too old for whatever comes from now on. False: no other one is left.
  [[nodiscard]] bool pass(std::uint32_t run, std::int64_t deadline, std::int64_t within);
  /// Likewise without its first event; it has another one of that step.
  void leave_out_first(std::uint32_t run);
  void show_left_out(std::uint32_t run);
  [[nodiscard]] bool leaves_out(std::uint32_t run) const {
    const Share* const own = sliding_step_ == none ? nullptr : share_of(run, sliding_step_);
    return own != nullptr && own->from != repetitions_[own->repetition].elements.begin();
  }
  void let_go_of_left_out(std::uint32_t run, Events& events);
  /// The time of the first event that is not.
  [[nodiscard]] std::int64_t next_start(std::uint32_t run) const;
  /// When the run begins for an event of this time.
  [[nodiscard]] std::int64_t start_at(std::uint32_t run, std::int64_t time, std::int64_t within) const;

  /// After an epoch: kept events are called by their new numbers.
  void settle(const Events& events);
  [[nodiscard]] Element element(std::uint32_t id) const {
    const StoredElement& own = elements_[id];
    return {.row = own.row,
            .previous = own.previous,
            .step = own.step,
            .share = own.share,
            .time = own.time,
            .root = own.position - root_offsets_[id],
            .position = own.position};
  }
  /// The elements of a run, or of one step of it, in order.
  void elements_of(std::uint32_t run, std::vector<std::uint32_t>& into) const;
  void elements_of(std::uint32_t run, std::uint32_t step, std::vector<std::uint32_t>& into) const;
  /// Whether some event of the run, taken at this position or later, stems from the root. O(events that it has taken since).
  [[nodiscard]] bool holds_root(std::uint32_t run, std::uint64_t root, std::uint64_t from) const;

  // ---- Waiting ----
  /// Lists are doubly linked by run; `item` may also be all_runs, whose list holds every run of a partition.
  [[nodiscard]] std::uint32_t all_runs() const { return items_; }
  /// The run waits for an item from now on, if it has all keys that the item's condition needs. Without effect if it does already.
  void wait(std::uint32_t run, std::uint32_t item);
  void stop_waiting(std::uint32_t run, std::uint32_t item);
  /// The first run in the list that fits an event, or none; next() gives the others.
  [[nodiscard]] std::uint32_t first_waiting(std::uint32_t item, std::uint32_t event, std::uint32_t partition, const Events& events) const;
  [[nodiscard]] std::uint32_t first_of_partition(std::uint32_t partition) const { return first_of_lists(all_runs(), partition); }
  [[nodiscard]] std::uint32_t last_of_partition(std::uint32_t partition) const {
    return tables_[all_runs()].links[first_of_partition(partition)].previous;
  }
  [[nodiscard]] std::uint32_t next(std::uint32_t run, std::uint32_t item) const {
    return tables_[item].links[run].next;
  }
  /// The number that events of an item have to exceed for this run; RunsByLimit::always if it has to be asked for each.
  [[nodiscard]] double limit_of(std::uint32_t item, std::uint32_t run, Events& events) const;
  /// From now on, many runs that wait for an event beyond a limit of their own are kept by that limit: before the first run.
  void keep_by_limit(bool keeps) { keeps_by_limit_ = keeps; }
  /// The runs that the index of an item's condition finds for an event, oldest first; valid until the next call.
  /// Null: the condition has none, or few runs wait.
  [[nodiscard]] const std::vector<std::uint32_t>* probed(std::uint32_t item, std::uint32_t event,
                                                         std::uint32_t partition, Events& events) {
    return tables_[item].probes ? probe(item, list_for(item, event, partition, events), event, events) : nullptr;
  }
  /// Calls use(run) for those that may fit an event, in the order in which they came to wait, besides those whose limit it does not exceed.
  template <typename Use>
  void each_waiting(std::uint32_t item, std::uint32_t event, std::uint32_t partition, Events& events, Use use) {
    if (const std::vector<std::uint32_t>* const found = probed(item, event, partition, events)) {
      for (const std::uint32_t run : *found) use(run);
      return;
    }
    const std::uint32_t number = list_for(item, event, partition, events);
    if (number == none) return;
    const List& list = tables_[item].lists[number];
    if (list.by_limit != none) {
      orders_[list.by_limit].each_up_to(
          number_of(item, event, events), [&](std::uint32_t run) { return limit_of(item, run, events); },
          [&](std::uint32_t run, std::uint32_t place) { tables_[item].places.edit(run) = place; }, use);
      return;
    }
    std::size_t count = 0;
    for (std::uint32_t run = tables_[item].first[number]; run != none; run = next(run, item)) {
      use(run);
      ++count;
    }
    if (count >= many_ && (backlog_steps_ >> item & 1U) != 0) tables_[item].lists.edit(number).is_long = true;
    if (keeps_by_limit_ && count >= by_limit_from && (program_.condition(item).limit || is_limited_by_time(item))) order_by_limit(item, number);
  }

  // ---- Runs that end with the next event of their partition that they do not take ----
  /// They are known from now on: before the first run.
  void list_ending();
  /// As an item: of those that take events for themselves.
  [[nodiscard]] std::uint32_t ending() const { return items_ + 1; }
  [[nodiscard]] std::uint32_t first_ending(std::uint32_t partition) const { return first_of_lists(ending(), partition); }
  /// The others share the one repetition of their step that took the last event; none: there are no others.
  [[nodiscard]] std::uint32_t ending_repetition(std::uint32_t partition, std::uint32_t step) const;
  void set_ending_repetition(std::uint32_t partition, std::uint32_t step, std::uint32_t repetition);

  // ---- Partitions ----
  [[nodiscard]] data::KeyTable& partitions() { return partitions_; }
  [[nodiscard]] const data::KeyTable& partitions() const { return partitions_; }
  /// Forgets the partitions that have no run left; ids that the epoch looked up are not valid any more.
  void forget_empty_partitions();
  void may_be_empty(std::span<const std::uint32_t> partitions) { emptied_.insert(emptied_.end(), partitions.begin(), partitions.end()); }

  [[nodiscard]] std::uint64_t elements() const { return live_elements_; }

  // ---- Memory (runs_memory.cpp) ----
  /// Whether there are too many runs for the processor's cache.
  [[nodiscard]] bool needs_prefetch() const { return live_ > cached_runs_max; }
  /// Starts fetching the runs that the events in [begin, end) will visit.
  void prefetch(std::uint32_t begin, std::uint32_t end, const Events& events);
  /// Resident memory, without the copies of events. O(1).
  [[nodiscard]] std::uint64_t bytes() const;
  /// About the memory that the runs need, copies of events included; it does not depend on how it was allocated.
  [[nodiscard]] std::uint64_t needed_bytes() const { return live_ * bytes_of_run(program_) + elements() * bytes_of_element; }
  static constexpr std::uint64_t bytes_of_element = 104;  // with a copy of the event
  /// A run of a program without its elements.
  [[nodiscard]] static std::uint64_t bytes_of_run(const Program& program);

  // ---- Snapshots (runs_state.cpp) ----
  /// The kept copies of events that something refers to.
  void add_rows(RowNumbers& to) const;
  void save(state::SnapshotWriter& to, const RowNumbers& rows) const;
  /// Fills an empty one. The caller lets the runs wait for what they can take next.
  [[nodiscard]] Result<void> load(state::SnapshotReader& from, SavedEvents& saved, Events& events);
  // The same of release 0.1 (runs_state_v1.cpp): `rows` are the kept copies by their numbers in the snapshot. The second one reads what a OneRunMatcher
  // has saved.
  [[nodiscard]] Result<void> load_v1(state::SnapshotReader& from, std::span<const std::uint32_t> rows, Events& events);
  [[nodiscard]] Result<void> load_of_one_run_v1(state::SnapshotReader& from, std::span<const std::uint32_t> rows, Events& events);

 private:
  struct ListId {
    std::uint32_t id = 0;
    bool is_backlog = false;  // else a repetition
  };
  /// All repetitions and backlogs, by the oldest run that uses them, so that references in a snapshot stay local.
  [[nodiscard]] std::vector<ListId> lists_by_age() const;

  class Loader;
  static constexpr std::uint32_t cached_runs_max = 32'768;
  /// An Element without its root, which usually equals its position.
  struct StoredElement {
    std::uint32_t row = none, previous = none, step = 0, share = none;
    std::int64_t time = 0;
    std::uint64_t position = 0;
  };
  struct Link {
    std::uint32_t next = none;
    std::uint32_t previous = none;  // of the first run: the last one; none: does not wait
  };
  /// What only long lists and those of repeated steps have.
  struct List {
    std::uint32_t repetition = none;  // of those that are in the step
    std::uint32_t by_limit = none;    // of orders_: where there are many with limits
    std::uint32_t backlog = none;     // of those that are in the step and read its events later
    bool is_long = false;             // there were many runs
  };
  /// The lists of one item, by key.
  struct Table {
    std::size_t width = 0;             // 0: one list for each partition
    data::KeyTable keys{1};
    LazyArray<std::uint32_t> first{none};  // run, by key or partition
    LazyArray<List> lists;                 // likewise
    LazyArray<Link> links;                 // by run
    LazyArray<std::uint32_t> key_of_run;   // unless the width is 0
    LazyArray<std::uint32_t> places;       // by run: in its RunsByLimit
    std::unique_ptr<ProbeIndex> probes;    // null: the condition has none
  };
  [[nodiscard]] const std::vector<std::uint32_t>* probe(std::uint32_t item, std::uint32_t list, std::uint32_t event,
                                                        Events& events);
  void reserve(std::size_t runs);
  void store(std::uint32_t id, const Element& from) {
    elements_[id] = {.row = from.row,
                     .previous = from.previous,
                     .step = from.step,
                     .share = from.share,
                     .time = from.time,
                     .position = from.position};
    root_offsets_.set(id, from.position - from.root);
  }
  /// For a run whose first element is a share.
  void set_start(std::uint32_t run, std::int64_t time, std::uint64_t position) {
    elements_[runs_[run].first].time = time;
    elements_[runs_[run].first].position = position;
  }
  void set_partition_value(std::uint32_t run, const data::Value& spelling);
  /// The list in which a run waits for an item, or none.
  [[nodiscard]] std::uint32_t list_of(std::uint32_t run, std::uint32_t item) const {
    const Table& table = tables_[item];
    if (table.links[run].previous == none) return none;
    return table.width == 0 ? runs_[run].partition : table.key_of_run[run];
  }
  [[nodiscard]] std::uint32_t new_element();
  void free_element(std::uint32_t element, Events& events);
  /// Of the program's values, those over a step.
  [[nodiscard]] std::span<const std::uint32_t> values_of(std::uint32_t step) const { return values_of_step_[step]; }
  [[nodiscard]] SequenceState& value(std::uint32_t run, std::size_t value) { return values_[run * program_.values.size() + value]; }
  [[nodiscard]] const SequenceState& value(std::uint32_t run, std::size_t value) const {
    return values_[run * program_.values.size() + value];
  }
  void begin_run(std::uint32_t run, std::uint32_t event, const Events& events);
  void put(std::uint32_t run, std::uint32_t element);
  /// take() of an event that is kept already, without captures.
  std::uint32_t restore_element(std::uint32_t run, const Element& element, Events& events);
  [[nodiscard]] std::uint32_t list_for(std::uint32_t item, std::uint32_t event, std::uint32_t partition, const Events& events) const;
  [[nodiscard]] std::uint32_t first_of_lists(std::uint32_t item, std::uint32_t partition) const {
    return tables_[item].first[partition];
  }
  void link(std::uint32_t run, std::uint32_t item, std::uint32_t& first);
  void unlink(std::uint32_t run, std::uint32_t item, std::uint32_t& first);
  void forget_unused(std::uint32_t item, std::uint32_t list);

  // ---- Runs by limit ----
  static constexpr std::size_t by_limit_from = 128;  // below, a look at each is as fast
  void order_by_limit(std::uint32_t item, std::uint32_t list);
  /// Whether runs that wait for a step do so up to a time that they have for good: after the one event of the step before it.
  [[nodiscard]] bool is_limited_by_time(std::uint32_t item) const { return (limited_by_time_ >> item & 1U) != 0; }
  [[nodiscard]] double number_of(std::uint32_t item, std::uint32_t event, const Events& events) const;

  // ---- Backlogs ----
  void add(Backlog& to, const Backlog::Noted& event);
  void end_reading(std::uint32_t backlog, std::uint64_t from, Events& events);
  [[nodiscard]] std::uint32_t make_backlog(std::uint32_t step, std::uint32_t list);

  // ---- Repetitions ----
  [[nodiscard]] const Share* share_of(std::uint32_t run, std::uint32_t step) const {
    const std::uint32_t last = last_of_step_[run * program_.steps.size() + step];
    return last == none || elements_[last].share == none ? nullptr : &shares_[elements_[last].share];
  }
  [[nodiscard]] std::uint64_t end_of(const Share& share) const {
    return share.to == Share::open ? repetitions_[share.repetition].elements.end() : share.to;
  }
  [[nodiscard]] std::uint32_t event_at(const Share& share, std::uint64_t place) const { return repetitions_[share.repetition].elements[place]; }
  [[nodiscard]] std::uint32_t last_event(std::uint32_t element) const {
    if (element == none || elements_[element].share == none) return element;
    const Share& share = shares_[elements_[element].share];
    return event_at(share, end_of(share) - 1);
  }
  [[nodiscard]] std::uint32_t make_repetition(std::uint32_t step, std::uint32_t list);
  [[nodiscard]] std::uint32_t make_share(Share share, std::uint32_t step);
  void add_event(Repetition& to, std::uint32_t element, Events& events);
  void drop_share(std::uint32_t share, Events& events);
  void free_repetition(std::uint32_t repetition);
  void let_go_before_shares(std::uint32_t repetition, Events& events);
  void note_results(Share& share, const Events& events) const;
  void attach_repetitions_v1();
  void find_begins(Events& events);
  // ---- Runs whose first events leave ----
  std::uint32_t add_to_first_step(std::uint32_t run, const Element& taken, Events& events);
  void add_spelling(std::uint32_t run, data::Value key);
  void begin_at(std::uint32_t run, std::uint64_t place);
  [[nodiscard]] bool attach_backlogs_v1();

  const Program& program_;
  std::uint32_t items_;
  std::size_t links_each_;
  data::LargeVector<Run> runs_;
  std::uint32_t free_run_ = none;  // a list through Run::newer
  std::uint32_t first_chronological_ = none;
  std::int64_t chronological_until_ = 0;  // the start of the run that was marked last
  std::uint32_t live_ = 0;
  std::uint64_t most_ = 0;
  std::uint32_t oldest_ = none, newest_ = none;
  std::uint64_t serial_ = 0;
  data::LargeVector<data::Value> captured_;
  data::LargeVector<Progress> progress_;
  data::LargeVector<std::uint32_t> last_of_step_;
  data::LargeVector<SequenceState> values_;
  LazyArray<RunSharing> sharing_;     // by run
  LazyArray<std::uint64_t> blocked_;  // as progress_
  LazyArray<data::Value> spellings_;  // by run; missing: the key of its partition
  data::LargeVector<StoredElement> elements_;
  LazyArray<std::uint64_t> root_offsets_;  // by element: position minus root, modulo 2^64
  std::vector<std::uint32_t> recent_;  // elements made since the last settle()
  std::uint32_t free_element_ = none;  // a list through StoredElement::previous
  std::uint32_t live_elements_ = 0;
  std::uint64_t shared_steps_ = 0;
  std::uint64_t event_ = 0;            // counted for Repetition::event
  std::uint32_t sliding_step_ = none;
  std::uint64_t backlog_steps_ = 0;
  std::size_t many_ = by_limit_from;
  std::vector<Backlog> backlogs_;
  std::vector<std::uint32_t> free_backlogs_;
  std::vector<Repetition> repetitions_;
  std::vector<std::uint32_t> free_repetitions_;
  std::vector<std::uint32_t> ending_repetitions_;  // by partition and step
  std::vector<Share> shares_;
  std::vector<std::uint32_t> free_shares_;
  std::vector<std::vector<std::uint32_t>> values_of_step_;
  std::vector<std::uint32_t> place_of_value_;  // among those of its step
  std::vector<Table> tables_;
  bool keeps_by_limit_ = false;
  std::uint64_t limited_by_time_ = 0;  // steps
  std::vector<RunsByLimit> orders_;
  std::vector<std::uint32_t> free_orders_;
  data::KeyTable partitions_{1};
  std::vector<std::uint32_t> emptied_;
  std::vector<data::Value> key_;  // scratch
  std::vector<std::uint32_t> prefetched_, probed_;  // scratch
};

}  // namespace varpulis::pattern
