#include "ops/windows/sliding_window.h"

#include "data/container_bytes.h"
#include "data/deadline_queue.h"
#include "data/held_times.h"
#include "ops/rows/saturated_time.h"
#include "ops/windows/sliding_rows.h"
#include "ops/windows/timed_windows.h"
#include "state/keyed_items.h"

namespace varpulis::ops {
namespace {

using catalog::WindowStep;
using data::DeadlineQueue;

/// A row that can be in no later window leaves as soon as its last one has come out, so what is left at the front is the first row of the
/// next one. Where rows keep coming, deadlines cost one entry of a queue for each window that comes out, and nothing for a row.
class SlidingWindows final : public TimedWindows<SlidingWindows> {
 public:
  SlidingWindows(std::uint64_t size, std::uint64_t slide) : size_(size), slide_(slide) {}

  void arrive(const WindowRows& rows, WindowChanges& changes) override {
    prepare(rows);
    for (std::size_t i = 0; i < rows.count; ++i) arrive(rows, i, changes);
  }

  /// Also where no row came since the window last came out: one may come that waits until then.
  [[nodiscard]] std::optional<catalog::Deadline> next_deadline() override {
    if (!find_front()) return std::nullopt;
    const DeadlineQueue::Entry& front = queue_.front();
    return catalog::Deadline{.time = {front.time}, .inclusive = false, .first = front.first, .first_text = {}};
  }

  void fire(const catalog::Firing& firing, WindowChanges& changes) override {
    if (find_front()) fire_front(firing, changes);
  }

  /// Rows that came since the window last came out wait; it will come out with the greatest time in it.
  [[nodiscard]] EventTime output_time_lower_bound() override {
    return {held_.smallest(static_cast<std::uint32_t>(windows_.size()),
                           [&](std::uint32_t slot) { return windows_[slot].waiting ? windows_[slot].last : EventTime::max().ns; })};
  }

  void finish(WindowChanges& changes, std::size_t results_max) override {
    const catalog::Firing at_end{.position = 0, .deadline = EventTime::max(), .inferred = false};
    arrived_ = 0;
    while (changes.slot.size() < results_max && find_front()) fire_front(at_end, changes);
  }

  [[nodiscard]] std::uint64_t rows(std::uint32_t slot) const override {
    return slot < windows_.size() ? windows_[slot].rows.size() + windows_[slot].gone : 0;
  }
  [[nodiscard]] std::uint32_t stale_rows(std::uint32_t slot) const override {
    return slot < windows_.size() ? windows_[slot].gone : 0;
  }
  [[nodiscard]] std::uint64_t occupied() const override { return windows_.size(); }
  [[nodiscard]] std::uint64_t bytes() const override {
    return queue_.size() * sizeof(DeadlineQueue::Entry) + data::nested_bytes(windows_, [](const Window& window) {
             return data::allocation_bytes(window.rows.bytes());
           });
  }

  void save(state::SnapshotWriter& to) const override {
    to.put(with_deadlines);
    state::put_max(to, time_);
    state::put_max(to, inferred_);
    state::put_max(to, newest_);
    state::put_slots(to, windows_, [&](const Window& window) {
      to.put(window.last);
      to.put(window.came_out);
      to.put(window.any);
      to.put(window.waiting);
      to.put(std::uint64_t{window.fresh});
      to.put(std::uint64_t{window.gone});
      to.put(std::uint64_t{window.rows.size()});
      for (std::uint32_t i = 0; i < window.rows.size(); ++i) {
        to.put(window.rows.time(i));
        to.put(std::uint64_t{window.rows.position(i)});
      }
    });
  }

  Result<void> load(state::SnapshotReader& from) override {
    windows_.clear();
    queue_.clear();
    held_.clear();
    newest_ = 0;
    std::uint64_t size = 0;
    VARPULIS_CHECK(from.get(size));
    const bool is_released = size != with_deadlines;
    if (!is_released) {
      VARPULIS_CHECK(from.get(time_));
      VARPULIS_CHECK(from.get(inferred_));
      VARPULIS_CHECK(from.get(newest_));
      VARPULIS_CHECK(from.get(size));
    }
    for (std::uint64_t i = 0; i < size; ++i) {
      Window& window = windows_.emplace_back();
      VARPULIS_CHECK(is_released ? load_released(window, from) : load(window, from));
      window.look_for_disorder();
    }
    for (std::uint32_t slot = 0; slot < windows_.size(); ++slot) {
      Window& window = windows_[slot];
      window.due = later_by(window.came_out, slide_);
      take_out(window, window.due);
      if (window.any) wait(slot, window);
    }
    return {};
  }

 private:
  friend class TimedWindows<SlidingWindows>;
  /// Stands where release 0.1.0, whose windows had no deadlines, put the number of windows.
  static constexpr std::uint64_t with_deadlines = 0xffff'ffff'0000'0002;
  static constexpr std::int64_t not_queued = -1;
  static constexpr std::int64_t no_row_yet = EventTime::max().ns;

  struct Window {
    SlidingRows rows;                          // those that may still come out, in the order of arrival
    std::int64_t last = EventTime::min().ns;   // the greatest time of a row; it leaves after all others
    std::int64_t came_out = 0;                 // the time at which it last did
    std::int64_t due = 0;                      // one slide later
    std::int64_t first_disordered = EventTime::max().ns;  // no row that came after a later one is older
    std::int64_t queued = not_queued;          // DeadlineQueue::Entry::first of the entry that counts
    std::uint32_t fresh = 0;                   // rows that came since it last came out: the newest ones
    std::uint32_t gone = 0;                    // rows that have left and of which the script does not say so yet
    bool any = false;                          // it came out before
    bool waiting = false;                      // rows came since

    void look_for_disorder() {
      first_disordered = EventTime::max().ns;
      std::int64_t greatest = EventTime::min().ns;
      for (std::uint32_t i = 0; i < rows.size(); ++i) {
        const std::int64_t time = rows.time(i);
        if (time < greatest) first_disordered = std::min(first_disordered, time);
        greatest = std::max(greatest, time);
      }
    }
    /// Whether the i-th row is not in the window that ends a `size` after `bound`: one just as old is only if it is new.
    [[nodiscard]] bool is_out(std::uint32_t i, std::int64_t bound) const {
      const std::int64_t time = rows.time(i);
      return time < bound || (time == bound && i + fresh < rows.size());
    }
    void pop() {
      if (fresh == rows.size()) --fresh;
      rows.pop();
    }
  };

  void prepare(const WindowRows& rows) {
    arrived_ = 0;
    if (rows.slots > windows_.size()) windows_.resize(rows.slots);
  }

  void arrive(const WindowRows& rows, std::size_t i, WindowChanges& changes) {
    const std::uint32_t slot = rows.slot == nullptr ? 0 : rows.slot[i];
    const std::int64_t time = rows.time[i];
    if (rows.slot != nullptr && i + fetch_ahead < rows.count) __builtin_prefetch(&windows_[rows.slot[i + fetch_ahead]]);
    Window& window = windows_[slot];
    newest_ = static_cast<std::int64_t>(rows.first_position + rows.position[i]);
    // Behind what holds rows back a row may be ahead of stream time.
    if (window.waiting && time > window.due && complete(slot, window, changes)) {
      changes.emitted_by_row(rows, i, window.last);
      settle(slot, window, window.due, changes);
    }
    if (window.any && time < window.came_out) ++changes.out_of_order;
    window.rows.push(time, static_cast<std::uint32_t>(newest_));
    ++window.fresh;
    arrived_ = i + 1;
    if (!changes.joining.empty()) changes.joining.push_back(static_cast<std::uint32_t>(i));
    if (time < window.last) window.first_disordered = std::min(window.first_disordered, time);
    else window.last = time;
    if (window.any && time < window.due) {
      changes.step(slot, WindowStep::add, std::exchange(window.gone, 0));
      if (window.waiting && window.rows.size() > 1) return;
      take_out(window, window.due);
      if (!window.waiting) held_.hold(slot, window.last);
      window.waiting = true;
      wait(slot, window);
      return;
    }
    take_out(window, time);
    if (earlier_by(time, size_) < window.first_disordered) {
      changes.step(slot, WindowStep::add | WindowStep::emit, std::exchange(window.gone, 0));
    } else {
      changes.step(slot, WindowStep::add);
      take_out_of_the_middle(slot, window, time, changes);
      changes.step(slot, WindowStep::emit, std::exchange(window.gone, 0));
    }
    changes.emitted_by_row(rows, i, window.last);
    settle(slot, window, time, changes);
  }

  /// The rows at the front that are not in the window when it comes out at `at` leave.
  void take_out(Window& window, std::int64_t at) const {
    const std::int64_t bound = earlier_by(at, size_);
    for (; !window.rows.empty() && window.is_out(0, bound); ++window.gone) window.pop();
  }

  /// The same for rows behind others that stay: turns the window once around.
  void take_out_of_the_middle(std::uint32_t slot, Window& window, std::int64_t at, WindowChanges& changes) const {
    const std::int64_t bound = earlier_by(at, size_);
    const std::uint32_t before = window.rows.size();
    std::uint32_t out = 0;
    while (out < before && !window.is_out(out, bound)) ++out;
    if (out < before) {
      if (changes.joining.empty()) {
        for (std::uint32_t row = 0; row < arrived_; ++row) changes.joining.push_back(row);
      }
      if (window.gone > 0) changes.step(slot, 0, std::exchange(window.gone, 0));
      const std::uint32_t old = before - window.fresh;
      for (std::uint32_t turn = 0; turn < before; ++turn) {
        const std::int64_t time = window.rows.time(0);
        if (time < bound || (time == bound && turn < old)) {
          if (turn >= old) --window.fresh;
          window.rows.pop();
          changes.step(slot, 0, 1);
        } else {
          window.rows.rotate();
          changes.joining.push_back(WindowChanges::rotated);
          changes.step(slot, WindowStep::add, 1);
        }
      }
    }
    window.look_for_disorder();
  }

  /// Makes the window what it is at its deadline, with a step that emits. False: no row in it is new, so it does not come out.
  bool complete(std::uint32_t slot, Window& window, WindowChanges& changes) {
    take_out(window, window.due);
    if (earlier_by(window.due, size_) >= window.first_disordered) take_out_of_the_middle(slot, window, window.due, changes);
    window.waiting = false;
    if (window.fresh == 0) return false;
    changes.step(slot, WindowStep::emit, std::exchange(window.gone, 0));
    return true;
  }

  /// The window has come out at `at`.
  void settle(std::uint32_t slot, Window& window, std::int64_t at, WindowChanges& changes) {
    changes.span(earlier_by(at, size_), at);
    if (changes.history != nullptr) changes.reaches_back_to(later_by(earlier_by(at, size_), 1));
    window.any = true;
    window.waiting = false;
    window.fresh = 0;
    window.came_out = at;
    window.due = later_by(at, slide_);
    window.queued = not_queued;
    take_out(window, window.due);
    wait(slot, window);
  }

  /// Puts the window's deadline into the queue, where it stands by the first row that will come out.
  void wait(std::uint32_t slot, Window& window) {
    const std::int64_t first = window.rows.empty() ? no_row_yet : position_of(window.rows.position(0));
    if (first == window.queued) return;
    window.queued = first;
    queue_.push({.time = window.due, .serial = turn(first, slot), .first = first, .slot = slot});
  }
  /// Deadlines of one time come by the position of the first row; where rows share that, by the key that came first ever.
  [[nodiscard]] static std::uint64_t turn(std::int64_t first, std::uint32_t slot) {
    constexpr unsigned slot_bits = 20;
    return static_cast<std::uint64_t>(first) << slot_bits | std::min(slot, (std::uint32_t{1} << slot_bits) - 1);
  }
  /// The position in the whole input, of which only the last 32 bits are kept: rows as far back as that are in no
  /// visible order.
  [[nodiscard]] std::int64_t position_of(std::uint32_t kept) const {
    return newest_ - static_cast<std::int64_t>(static_cast<std::uint32_t>(newest_) - kept);
  }

  [[nodiscard]] bool counts(const DeadlineQueue::Entry& entry) const {
    return windows_[entry.slot].due == entry.time && windows_[entry.slot].queued == entry.first;
  }
  bool find_front() {
    while (!queue_.empty() && !counts(queue_.front())) queue_.pop();
    return !queue_.empty();
  }
  void fire_front(const catalog::Firing& firing, WindowChanges& changes) {
    const DeadlineQueue::Entry due = queue_.front();
    queue_.pop();
    Window& window = windows_[due.slot];
    window.queued = not_queued;
    if (!window.waiting || !complete(due.slot, window, changes)) return;
    changes.emitted_by_deadline(due.slot, firing, window.last, {.due = {due.time}, .first = due.first});
    settle(due.slot, window, due.time, changes);
  }

  [[nodiscard]] bool reaches(std::int64_t deadline, bool end_of_input) const { return time_ > deadline || (end_of_input && time_ == deadline); }
  bool is_due(bool end_of_input) {
    while (!queue_.empty() && reaches(queue_.front().time, end_of_input)) {
      if (counts(queue_.front())) {
        Window& window = windows_[queue_.front().slot];
        if (window.waiting) return true;
        window.queued = not_queued;
      }
      queue_.pop();
    }
    return false;
  }
  void fire_due(std::uint32_t position, WindowChanges& changes) {
    if (const DeadlineQueue::Entry* next = queue_.ahead(fetch_ahead)) __builtin_prefetch(&windows_[next->slot]);
    fire_front({.position = position, .deadline = {queue_.front().time}, .inferred = inferred_}, changes);
  }

  static Result<void> load(Window& window, state::SnapshotReader& from) {
    VARPULIS_CHECK(from.get(window.last));
    VARPULIS_CHECK(from.get(window.came_out));
    VARPULIS_CHECK(from.get(window.any));
    VARPULIS_CHECK(from.get(window.waiting));
    std::uint64_t fresh = 0, gone = 0, rows = 0, position = 0;
    VARPULIS_CHECK(from.get(fresh));
    VARPULIS_CHECK(from.get(gone));
    VARPULIS_CHECK(from.get(rows));
    for (std::uint64_t row = 0; row < rows; ++row) {
      std::int64_t time = 0;
      VARPULIS_CHECK(from.get(time));
      VARPULIS_CHECK(from.get(position));
      window.rows.push(time, static_cast<std::uint32_t>(position));
    }
    if (fresh > rows)
      return Error(ErrorCode::invalid_data, "corrupt snapshot: a sliding window has inconsistent row counts");
    window.fresh = static_cast<std::uint32_t>(fresh);
    window.gone = static_cast<std::uint32_t>(gone);
    return {};
  }

  /// It knew the position of the key's first row only: all rows have that one, which keeps the keys in order.
  Result<void> load_released(Window& window, state::SnapshotReader& from) {
    std::int64_t first = 0;
    VARPULIS_CHECK(from.get(window.last));
    VARPULIS_CHECK(from.get(window.came_out));
    VARPULIS_CHECK(from.get(first));
    VARPULIS_CHECK(from.get(window.any));
    VARPULIS_CHECK(from.get(window.waiting));
    newest_ = std::max(newest_, first);
    std::uint64_t rows = 0;
    VARPULIS_CHECK(from.get(rows));
    bool is_new = true;
    for (std::uint64_t row = 0; row < rows; ++row) {
      std::int64_t time = 0;
      VARPULIS_CHECK(from.get(time));
      window.rows.push(time, static_cast<std::uint32_t>(first));
      // It came out with the first row of its time, which was the latest until then.
      if (is_new && time == window.came_out) {
        is_new = false;
        window.fresh = 0;
      } else {
        ++window.fresh;
      }
    }
    return {};
  }

  std::uint64_t size_, slide_;
  std::vector<Window> windows_;  // by slot
  DeadlineQueue queue_;          // `first` is the position of the first row that will come out, `serial` turn()
  data::HeldTimes held_;
  std::int64_t newest_ = 0;      // position of the last row
  std::size_t arrived_ = 0;      // rows of the call at hand that the script has added
};

class SlidingPlan final : public WindowPolicyPlan {
 public:
  SlidingPlan(std::uint64_t size, std::uint64_t slide) : size_(size), slide_(slide) {}
  [[nodiscard]] std::unique_ptr<WindowPolicy> make(bool) const override { return std::make_unique<SlidingWindows>(size_, slide_); }
  [[nodiscard]] bool slides() const override { return true; }
  [[nodiscard]] bool rejoins() const override { return true; }
  [[nodiscard]] bool needs_time() const override { return true; }
  [[nodiscard]] bool holds_rows() const override { return true; }
  [[nodiscard]] std::uint64_t repeats_rows_for() const override { return size_; }
  [[nodiscard]] std::uint64_t newest_row_wait() const override { return std::min(size_, slide_); }
  [[nodiscard]] bool keeps_keys() const override { return true; }
  /// A row that waits does so for a deadline that is known already.
  [[nodiscard]] EventTime earliest_deadline(EventTime time) const override { return {later_by(time.ns, slide_)}; }

 private:
  std::uint64_t size_, slide_;
};

}  // namespace

std::shared_ptr<const WindowPolicyPlan> sliding_window(std::uint64_t size, std::uint64_t slide) {
  return std::make_shared<SlidingPlan>(size, slide);
}

}  // namespace varpulis::ops
