#pragma once
// What tumbling and session windows share: one open window for each slot, which closes at a deadline or when a row of its own key is past
// it.
#include "data/array_growth.h"
#include "data/container_bytes.h"
#include "data/deadline_queue.h"
#include "data/held_times.h"
#include "data/key_class.h"
#include "data/large_memory.h"
#include "data/result_marks.h"
#include "ops/rows/saturated_time.h"
#include "ops/windows/timed_windows.h"
#include "state/closed_ends.h"

namespace varpulis::ops {

using data::DeadlineQueue;

/// An open window. Idle keys cost nothing but the place of one.
struct alignas(32) OpenWindow {  // two of them in a cache line
  std::int64_t end = 0;            // tumbling: past the window; session: the deadline, last + gap
  std::int64_t last = 0;           // the greatest timestamp in it
  std::int64_t closed_before = 0;  // no earlier window of its key ended later
  std::uint64_t serial = 0;        // counts windows as they open; 0: none is open
};

/// `Kind` says how windows begin and end:
///   static constexpr bool inclusive                     whether stream time == end closes
///   std::int64_t start(std::int64_t time)               of the same, for telling when the window began
///   std::int64_t span_end(const OpenWindow&)            and when it ends
///   std::int64_t end(std::int64_t time)                 of a window that a row at `time` opens
///   std::int64_t start_of(const OpenWindow&)            of a tumbling window; a session has `gap` instead
///   void lengthen(OpenWindow&, std::uint64_t added)     as WindowPolicy::lengthen()
///   void extend(OpenWindow&, std::int64_t time)         a row joins
///   bool past(const OpenWindow&, std::int64_t time)     a row at `time` belongs to the next window
template <typename Kind>
class ClosingWindows final : public TimedWindows<ClosingWindows<Kind>> {
 public:
  /// `early`: results also at each multiple of it after a window's start, if rows came since the last one; 0: none.
  ClosingWindows(Kind kind, bool tells_spans, std::uint64_t early = 0)
      : kind_(kind), early_(early), keeps_starts_(tells_spans || early > 0) {}

  void arrive(const WindowRows& rows, WindowChanges& changes) override {
    prepare(rows);
    for (std::size_t i = 0; i < rows.count; ++i) arrive(rows, i, changes);
  }

  void allow_fast_paths() override { joins_in_runs_ = early_ == 0 && !holds_every_row_; }
  /// A session can last without limit, so only its last row counts.
  void hold_every_row() override {
    holds_every_row_ = Kind::inclusive;
    keeps_starts_ = keeps_starts_ || holds_every_row_;
  }
  void stamp_ends() override { stamps_end_ = true; }
  /// Only the start of a session does not follow from its end.
  void follow_history() override {
    if (Kind::inclusive || std::exchange(keeps_starts_, true)) return;
    for (const OpenWindow& window : windows_) starts_.push_back({.time = window.last});
  }
  /// The queue corrects its entries when they reach its front.
  void lengthen(std::uint64_t added) override {
    for (std::uint32_t slot = 0; slot < windows_.size(); ++slot) {
      if (windows_[slot].serial == 0) continue;
      kind_.lengthen(windows_[slot], added);
      if (Kind::inclusive && keeps_starts_) starts_[slot].time = start_of(slot);
    }
  }
  [[nodiscard]] WindowPolicy::Open open_window(std::uint32_t slot) const override {
    const OpenWindow& window = windows_[slot];
    return {.start = Kind::inclusive || keeps_starts_ ? start_of(slot) : window.last,
            .last = window.last,
            .end = window.end};
  }
  [[nodiscard]] EventTime time() const override { return {time_}; }

  /// Follows for_each_position(), but passes over the positions at which no window opens or closes in one loop.
  void advance(catalog::TimeSteps steps, const WindowRows& rows, const WindowEpoch& epoch,
               WindowChanges& changes) override {
    if (!joins_in_runs_) return TimedWindows<ClosingWindows<Kind>>::advance(steps, rows, epoch, changes);
    constexpr std::uint32_t never = 0xffffffff;
    prepare(rows);
    std::uint32_t overdue = (epoch.positions > 0 || epoch.end_of_input) && is_due(epoch.end_of_input) ? 0 : never;
    for (std::size_t i = 0; !steps.empty() || i < rows.count || overdue != never;) {
      const std::uint32_t position = std::min(
          {overdue, steps.empty() ? never : steps.front().position, i < rows.count ? rows.position[i] : never});
      const std::uint64_t opened = opened_;
      for (; !steps.empty() && steps.front().position == position; steps = steps.subspan(1)) set_time(steps.front());
      while (is_due(epoch.end_of_input)) fire_due(position, changes);
      for (; i < rows.count && rows.position[i] == position; ++i) arrive(rows, i, changes);
      overdue = position + 1 < epoch.positions && is_due(epoch.end_of_input) ? position + 1 : never;
      // Where most rows open a window, there are no runs to find.
      if (opened == opened_ && !queue_.empty() && time_ < queue_.front().time) i = join_run(steps, rows, i, changes);
    }
  }

  [[nodiscard]] std::optional<catalog::Deadline> next_deadline() override {
    if (!correct_front()) return std::nullopt;
    const DeadlineQueue::Entry& front = queue_.front();
    return catalog::Deadline{.time = {front.time}, .inclusive = Kind::inclusive, .first = front.first, .first_text = {}};
  }

  void fire(const catalog::Firing& firing, WindowChanges& changes) override {
    if (!correct_front()) return;
    const DeadlineQueue::Entry due = queue_.front();
    queue_.pop();
    close(due, firing, changes);
  }

  [[nodiscard]] EventTime output_time_lower_bound() override {
    return {held_.smallest(static_cast<std::uint32_t>(windows_.size()), [&](std::uint32_t slot) {
      if (windows_[slot].serial == 0) return EventTime::max().ns;
      return holds_every_row_ ? starts_[slot].oldest : result_time(windows_[slot]);
    })};
  }

  void finish(WindowChanges& changes, std::size_t results_max) override {
    const catalog::Firing at_end{.position = 0, .deadline = EventTime::max(), .inferred = false};
    while (changes.slot.size() < results_max && correct_front()) {
      if (is_early(queue_.front())) queue_.pop();
      else fire(at_end, changes);
    }
  }

  [[nodiscard]] std::uint64_t rows(std::uint32_t slot) const override { return slot < windows_.size() && windows_[slot].serial != 0 ? 1 : 0; }
  [[nodiscard]] std::uint64_t occupied() const override { return open_; }
  [[nodiscard]] std::uint64_t bytes() const override {
    return windows_.size() * sizeof(OpenWindow) + starts_.size() * sizeof(Start) +
           queue_.size() * sizeof(DeadlineQueue::Entry) + data::nested_bytes(opened_by_, [](const std::string& order) {
             return data::allocation_bytes(order.size());
           });
  }

  void save(state::SnapshotWriter& to) const override {
    state::put_max(to, time_);
    state::put_max(to, inferred_);
    closed_.save(to);
    std::uint64_t records = 0;
    for_each_open([&](const DeadlineQueue::Entry&) { ++records; });
    // An unsharded run orders the windows that one position opened by serial, which shards cannot compare.
    const bool adds_opened_by = state::divides_whole(to) && share_a_position();
    const bool has_opened_by = state::in_any_shard(to, adds_opened_by || !opened_by_.empty());
    const bool has_starts = state::in_any_shard(to, keeps_starts_);
    state::put_serial_counter(to, opened_, (has_starts ? with_starts : 0) | (has_opened_by ? with_opened_by : 0));
    state::begin_table(to, state::TableKind::some_slots, records);
    for_each_open([&](const DeadlineQueue::Entry& each) {
      const OpenWindow& window = windows_[each.slot];
      std::string tie_break;
      if (adds_opened_by) catalog::append_tie_break(tie_break, static_cast<std::int64_t>(window.serial));
      else tie_break = opened_by(each.slot);
      const state::Record record(to, {.slot = each.slot, .order = {window.end, each.first}});
      state::put_slot(to, each.slot);
      to.put(window.end);
      to.put(window.last);
      to.put(window.closed_before);
      state::put_serial(to, window.serial, {each.first, 0}, tie_break);
      to.put(each.first);
      to.put(std::uint64_t{each.key_class});
      if (has_opened_by) to.put(tie_break);
      if (!has_starts) return;
      const Start start = keeps_starts_ ? starts_[each.slot] : Start{.time = window.last};
      to.put(start.time);
      to.put(holds_every_row_ && early_ == 0 ? start.oldest : start.result);
      to.put(start.waits);
    });
  }
  Result<void> load(state::SnapshotReader& from) override {
    windows_.clear();
    queue_.clear();
    held_.clear();
    VARPULIS_CHECK(from.get(time_));
    VARPULIS_CHECK(from.get(inferred_));
    VARPULIS_CHECK(closed_.load(from));
    VARPULIS_CHECK(from.get(opened_));
    const bool has_starts = (opened_ & with_starts) != 0;
    const bool has_opened_by = (opened_ & with_opened_by) != 0;
    opened_ &= ~(with_starts | with_opened_by);
    keeps_starts_ = keeps_starts_ || (has_starts && !Kind::inclusive);  // follow_history() comes later
    opened_by_.clear();
    starts_.clear();
    std::uint64_t size = 0;
    VARPULIS_CHECK(from.get(size));
    open_ = size;
    from.reserve(windows_, size);
    queue_.reserve(from.capped(size));
    for (std::uint64_t i = 0; i < size; ++i) {
      std::uint64_t slot = 0;
      OpenWindow window;
      DeadlineQueue::Entry entry;
      std::uint64_t key_class = 0;
      VARPULIS_CHECK(
          from.get_numbers(slot, window.end, window.last, window.closed_before, window.serial, entry.first, key_class));
      entry.key_class = static_cast<std::uint32_t>(key_class);
      if (slot >= slots_max) return Error(ErrorCode::invalid_data, "corrupt snapshot: a window has an invalid slot");
      if (slot > windows_.size()) windows_.resize(slot);
      if (slot == windows_.size()) windows_.push_back(window);
      else windows_[slot] = window;
      if (has_opened_by) {
        opened_by_.resize(windows_.size());
        VARPULIS_CHECK(from.get(opened_by_[slot]));
      }
      entry.time = window.end;
      entry.serial = window.serial;
      entry.slot = static_cast<std::uint32_t>(slot);
      queue_.push(entry);
      Start start{.time = window.last};  // of a window that was opened before starts were kept
      if (has_starts) {
        VARPULIS_CHECK(from.get(start.time));
        VARPULIS_CHECK(from.get(start.result));
        VARPULIS_CHECK(from.get(start.waits));
      }
      if (!keeps_starts_) continue;
      start.first = entry.first;
      start.oldest = early_ == 0 ? start.result : start.time;
      starts_.resize(windows_.size());
      starts_[slot] = start;
      if (!start.waits) continue;
      entry.time = start.result;
      entry.key_class |= early_entry;
      queue_.push(entry);
    }
    return {};
  }

 private:
  friend class TimedWindows<ClosingWindows<Kind>>;
  using TimedWindows<ClosingWindows<Kind>>::time_;
  using TimedWindows<ClosingWindows<Kind>>::inferred_;
  static constexpr std::uint64_t slots_max = std::uint64_t{1} << 31U;
  static constexpr std::uint64_t with_starts = std::uint64_t{1} << 63U;    // in the saved `opened_`: windows have a Start
  static constexpr std::uint64_t with_opened_by = std::uint64_t{1} << 62U;  // likewise: `opened_by_` is saved
  static constexpr std::uint32_t early_entry = std::uint32_t{1} << 31U;    // in DeadlineQueue::Entry::key_class: only a result, the window goes on

  /// What is kept of an open window where the program asks when it began, or for early results.
  struct Start {
    std::int64_t time = 0;
    std::int64_t result = EventTime::min().ns;  // the last early result, or the next one
    bool waits = false;                         // the next one: rows came since the last
    std::int64_t oldest = 0;  // the smallest timestamp; without early results, saved in place of `result`
    std::int64_t first = 0;                     // position of the window's first row: early results of one time come in the order of these
  };

  void prepare(const WindowRows& rows) {
    if (rows.count > 0 && rows.slots > windows_.size()) data::resize_releasing(windows_, rows.slots);
    if (keeps_starts_ && rows.slots > starts_.size()) starts_.resize(rows.slots);
  }

  void arrive(const WindowRows& rows, std::size_t i, WindowChanges& changes) {
    const std::uint32_t slot = rows.slot == nullptr ? 0 : rows.slot[i];
    const std::int64_t time = rows.time[i];
    if (rows.slot != nullptr && i + fetch_ahead < rows.count) __builtin_prefetch(&windows_[rows.slot[i + fetch_ahead]]);
    OpenWindow& window = windows_[slot];
    if (closed_.any_after(time)) {
      if (time < (window.serial == 0 ? closed_.until(class_of(rows, i)) : window.closed_before)) ++changes.out_of_order;
    }
    if (window.serial == 0) {
      // A key without window may have been forgotten: all that is known of its last one is that none of a key of its class ended later.
      open(rows, i, slot, closed_.until(class_of(rows, i)));
      if (changes.notes != nullptr) note_opening(rows, i, slot, changes);
    } else if (kind_.past(window, time)) {
      changes.step(slot, catalog::WindowStep::emit | catalog::WindowStep::clear);
      changes.emitted_by_row(rows, i, result_time(window));
      tell_span(slot, changes);
      closed_.add(class_of(rows, i), window.end);
      --open_;
      open(rows, i, slot, std::max(window.closed_before, window.end));
      if (changes.notes != nullptr) note_opening(rows, i, slot, changes);
    } else {
      window.last = std::max(window.last, time);
      kind_.extend(window, time);
      if (holds_every_row_ && early_ == 0 && time < starts_[slot].oldest) held_.hold(slot, starts_[slot].oldest = time);
    }
    changes.step(slot, catalog::WindowStep::add);
    if (early_ > 0) wait_for_early(rows, i, slot);
  }

  void set_time(const catalog::TimeStep& step) {
    time_ = step.time.ns;
    inferred_ = step.inferred;
  }

  /// Takes rows and steps while the rows only join open windows and time stays before all deadlines. Returns the next row.
  std::size_t join_run(catalog::TimeSteps& steps, const WindowRows& rows, std::size_t begin, WindowChanges& changes) {
    const std::int64_t deadline = queue_.front().time;
    const std::size_t count = rows.count;
    const std::uint32_t* const slots = rows.slot;
    const catalog::TimeStep* step = steps.data();
    const catalog::TimeStep* const steps_end = step + steps.size();
    const auto moves_to = [&](std::uint32_t position) {
      for (; step != steps_end && step->position <= position; ++step) {
        if (step->time.ns >= deadline) return false;
      }
      return true;
    };
    std::size_t i = begin;
    for (; i < count && moves_to(rows.position[i]); ++i) {
      if (slots != nullptr && i + fetch_ahead < count) __builtin_prefetch(&windows_[slots[i + fetch_ahead]]);
      OpenWindow& window = windows_[slots == nullptr ? 0 : slots[i]];
      const std::int64_t time = rows.time[i];
      if (window.serial == 0 || kind_.past(window, time) || closed_.any_after(time)) break;
      window.last = std::max(window.last, time);
      kind_.extend(window, time);
    }
    if (step != steps.data()) set_time(step[-1]);
    steps = {step, steps_end};
    add_steps(slots, begin, i, changes);
    return i;
  }

  static void add_steps(const std::uint32_t* slots, std::size_t begin, std::size_t end, WindowChanges& changes) {
    constexpr std::size_t bulk_rows_min = 16;
    if (end - begin < bulk_rows_min) {
      for (std::size_t i = begin; i < end; ++i) changes.step(slots == nullptr ? 0 : slots[i], catalog::WindowStep::add);
      return;
    }
    std::vector<catalog::WindowStep>& steps = changes.script.steps;
    // Written in place: copying a temporary with narrow fields stalls store forwarding.
    steps.resize(steps.size() + end - begin);
    catalog::WindowStep* added = &steps[steps.size() - (end - begin)];
    for (std::size_t i = begin; i < end; ++i, ++added) {
      added->slot = slots == nullptr ? 0 : slots[i];
      added->what = catalog::WindowStep::add;
    }
  }

  void fire_due(std::uint32_t position, WindowChanges& changes) {
    const DeadlineQueue::Entry due = queue_.front();
    queue_.pop();
    if (const DeadlineQueue::Entry* next = queue_.ahead(fetch_ahead)) __builtin_prefetch(&windows_[next->slot]);
    close(due, {.position = position, .deadline = {due.time}, .inferred = inferred_}, changes);
  }

  /// Opens the window of the i-th row.
  void open(const WindowRows& rows, std::size_t i, std::uint32_t slot, std::int64_t closed_before) {
    const std::int64_t time = rows.time[i];
    const std::int64_t end = kind_.end(time);
    ++open_;
    windows_[slot] = {.end = end, .last = time, .closed_before = closed_before, .serial = ++opened_};
    queue_.push({.time = end,
                 .serial = opened_,
                 .first = static_cast<std::int64_t>(rows.first_position + rows.position[i]),
                 .slot = slot,
                 .key_class = class_of(rows, i)});
    if (keeps_starts_) {
      const std::int64_t start = kind_.start(time);
      starts_[slot] = {.time = start,
                       .oldest = early_ == 0 ? time : start,
                       .first = static_cast<std::int64_t>(rows.first_position + rows.position[i])};
    }
    held_.hold(slot, holds_every_row_ ? starts_[slot].oldest : time);
  }

  /// Results of an earlier window open the windows of several shards at one position.
  void note_opening(const WindowRows& rows, std::size_t i, std::uint32_t slot, const WindowChanges& changes) {
    std::string order = rows.list == nullptr ? std::string() : changes.notes->arrival_order(rows.list[i]);
    if (!order.empty()) opened_by_.resize(windows_.size());
    if (slot < opened_by_.size()) opened_by_[slot] = std::move(order);
  }

  /// Calls use(entry) with the deadline of each open window, earliest first.
  template <typename Use>
  void for_each_open(Use use) const {
    queue_.for_each([&](const DeadlineQueue::Entry& entry) {
      if (is_open(entry) && !is_early(entry)) use(entry);
    });
  }

  [[nodiscard]] bool share_a_position() const {
    std::vector<std::int64_t> positions;
    for_each_open([&](const DeadlineQueue::Entry& entry) { positions.push_back(entry.first); });
    std::ranges::sort(positions);
    return std::ranges::adjacent_find(positions) != positions.end();
  }

  [[nodiscard]] std::string_view opened_by(std::uint32_t slot) const {
    return slot < opened_by_.size() ? opened_by_[slot] : std::string_view();
  }

  [[nodiscard]] std::int64_t result_time(const OpenWindow& window) const {
    return stamps_end_ ? window.end - 1 : window.last;
  }

  [[nodiscard]] std::int64_t start_of(std::uint32_t slot) const {
    if constexpr (Kind::inclusive) return kind_.start_of(windows_[slot]);
    else return starts_[slot].time;
  }

  void tell_span(std::uint32_t slot, WindowChanges& changes) const {
    if (changes.history != nullptr) {
      if constexpr (Kind::inclusive) changes.reaches_back_to(start_of(slot));
      else changes.reaches_back_to(earlier_by(start_of(slot), kind_.gap));
    }
    if (changes.tells_spans) changes.span(starts_[slot].time, kind_.span_end(windows_[slot]));
  }

  /// A row has joined: an early result is due at the next multiple, unless the window is over by then.
  void wait_for_early(const WindowRows& rows, std::size_t i, std::uint32_t slot) {
    Start& start = starts_[slot];
    if (start.waits) return;
    const auto since = static_cast<std::uint64_t>(std::max({rows.time[i], start.result, start.time})) - static_cast<std::uint64_t>(start.time);
    const std::int64_t next = later_by(start.time, (since / early_ + 1) * early_);
    if (next >= windows_[slot].end) return;
    start.result = next;
    start.waits = true;
    queue_.push({.time = next,
                 .serial = windows_[slot].serial,
                 .first = start.first,
                 .slot = slot,
                 .key_class = class_of(rows, i) | early_entry});
  }

  void close(const DeadlineQueue::Entry& due, const catalog::Firing& firing, WindowChanges& changes) {
    OpenWindow& window = windows_[due.slot];
    if (is_early(due)) {
      starts_[due.slot].waits = false;
      changes.step(due.slot, catalog::WindowStep::emit);
      changes.emitted_by_deadline(due.slot, firing, result_time(window), {.due = {due.time}, .first = due.first},
                                  data::early_result);
      tell_span(due.slot, changes);
      return;
    }
    changes.step(due.slot, catalog::WindowStep::emit | catalog::WindowStep::clear);
    changes.emitted_by_deadline(due.slot, firing, result_time(window),
                                {.due = {due.time}, .first = due.first, .tie_break = opened_by(due.slot)});
    tell_span(due.slot, changes);
    closed_.add(due.key_class, window.end);
    window.serial = 0;
    --open_;
  }

  [[nodiscard]] static std::uint32_t class_of(const WindowRows& rows, std::size_t i) {
    return rows.key_hash == nullptr ? 0 : data::key_class(rows.key_hash[i]);
  }

  [[nodiscard]] static bool is_early(const DeadlineQueue::Entry& entry) { return (entry.key_class & early_entry) != 0; }
  [[nodiscard]] bool is_open(const DeadlineQueue::Entry& entry) const {
    return entry.slot < windows_.size() && windows_[entry.slot].serial == entry.serial;
  }
  /// Makes the front of the queue a window that is open, with its true end. False: no window is open.
  bool correct_front() {
    while (!queue_.empty()) {
      DeadlineQueue::Entry front = queue_.front();
      if (is_open(front)) {
        if (windows_[front.slot].end == front.time || is_early(front)) return true;
        queue_.pop();
        front.time = windows_[front.slot].end;
        queue_.push(front);
      } else {
        queue_.pop();
      }
    }
    return false;
  }
  [[nodiscard]] bool reaches(std::int64_t end, bool end_of_input) const {
    return time_ > end || ((Kind::inclusive || end_of_input) && time_ == end);
  }
  /// Some window closes by the stream time; the front of the queue is it.
  bool is_due(bool end_of_input) {
    return !queue_.empty() && reaches(queue_.front().time, end_of_input) && correct_front() && reaches(queue_.front().time, end_of_input);
  }

  Kind kind_;
  std::uint64_t early_;
  bool keeps_starts_;
  bool joins_in_runs_ = false;
  bool holds_every_row_ = false;
  bool stamps_end_ = false;
  std::vector<Start> starts_;              // by slot, if keeps_starts_
  data::LargeVector<OpenWindow> windows_;  // by slot
  DeadlineQueue queue_;              // ends of sessions may have moved on since
  std::vector<std::string> opened_by_;  // by slot: ShardNotes::arrival_order() of the first row; only in sharded chains
  data::HeldTimes held_;
  state::ClosedEnds closed_;
  std::uint64_t opened_ = 0;                         // ever
  std::uint64_t open_ = 0;                           // now
};

template <typename Kind>
class ClosingPlan final : public WindowPolicyPlan {
 public:
  ClosingPlan(Kind kind, std::uint64_t early) : kind_(kind), early_(early) {}
  [[nodiscard]] std::unique_ptr<WindowPolicy> make(bool tells_spans) const override {
    return std::make_unique<ClosingWindows<Kind>>(kind_, tells_spans, early_);
  }
  [[nodiscard]] bool needs_time() const override { return true; }
  [[nodiscard]] bool holds_rows() const override { return true; }
  [[nodiscard]] bool gives_early_results() const override { return early_ > 0; }
  [[nodiscard]] EventTime earliest_deadline(EventTime time) const override {
    return early_ > 0 ? time : EventTime{Kind(kind_).end(time.ns)};
  }

 private:
  Kind kind_;  // copied for each thread that asks: it may remember the last answer
  std::uint64_t early_;
};

}  // namespace varpulis::ops
