#include "ops/windows/sliding_count_window.h"

#include <deque>

#include "data/container_bytes.h"
#include "data/large_memory.h"
#include "ops/windows/greatest_time.h"
#include "state/keyed_items.h"

namespace varpulis::ops {
namespace {

using catalog::WindowStep;

class SlidingCountWindows final : public WindowPolicy {
 public:
  SlidingCountWindows(std::uint64_t rows, std::uint64_t slide, bool tells_spans) : rows_(rows), slide_(slide), tells_spans_(tells_spans) {}

  void arrive(const WindowRows& rows, WindowChanges& changes) override {
    if (rows.slots > windows_.size()) data::resize(windows_, rows.slots);
    if (tells_spans_) {
      if (rows.slots > times_.size()) times_.resize(rows.slots);
      // A row may be in several windows, so that the times of all are kept.
      std::size_t at = 0;
      arrive_in<true>(rows, changes, [&](std::uint32_t slot, std::size_t i, std::int64_t last) {
        for (; at <= i; ++at) remember(rows.slot == nullptr ? 0 : rows.slot[at], rows.time[at]);
        changes.emitted_by_row(rows, i, last);
        changes.span(times_[slot].front(), last);
      });
      for (; at < rows.count; ++at) remember(rows.slot == nullptr ? 0 : rows.slot[at], rows.time[at]);
    } else if (PlainStamps::is_for(rows)) {
      PlainStamps stamps(rows, changes);
      if (rows.slot == nullptr && slides_at_each(rows)) {
        slide_at_each(rows, changes);
        stamps.add_all(0);
        return;
      }
      const auto emit = [&](std::uint32_t slot, std::size_t i, std::int64_t last) { stamps.add(slot, i, last); };
      rows.slot == nullptr ? arrive_in<false>(rows, changes, emit) : arrive_in<true>(rows, changes, emit);
    } else {
      arrive_in<true>(rows, changes, [&](std::uint32_t, std::size_t i, std::int64_t last) { changes.emitted_by_row(rows, i, last); });
    }
  }

  [[nodiscard]] std::uint64_t rows(std::uint32_t slot) const override { return slot < windows_.size() ? std::min(windows_[slot].arrived, rows_) : 0; }
  [[nodiscard]] std::uint64_t occupied() const override { return windows_.size(); }
  [[nodiscard]] std::uint64_t left_open() const override {
    return static_cast<std::uint64_t>(std::ranges::count_if(windows_, [](const Window& window) { return window.since > 0; }));
  }
  [[nodiscard]] std::uint64_t bytes() const override {
    return data::nested_bytes(windows_, [](const Window& window) { return window.last.heap_bytes(); }) +
           data::nested_bytes(times_, [](const std::deque<std::int64_t>& times) { return data::deque_bytes(times); });
  }

  void save(state::SnapshotWriter& to) const override {
    state::begin_table(to, state::TableKind::all_slots, windows_.size(), tells_spans_ ? with_times : 0);
    for (std::size_t slot = 0; slot < windows_.size(); ++slot) {
      const state::Record record(to, {.slot = slot});
      to.put(windows_[slot].arrived);
      to.put(windows_[slot].since);
      windows_[slot].last.save(to);
      if (!tells_spans_) continue;
      to.put(std::uint64_t{times_[slot].size()});
      for (const std::int64_t time : times_[slot]) to.put(time);
    }
  }
  Result<void> load(state::SnapshotReader& from) override {
    windows_.clear();
    std::uint64_t size = 0;
    VARPULIS_CHECK(from.get(size));
    const bool has_times = (size & with_times) != 0;
    size &= ~with_times;
    times_.clear();
    for (std::uint64_t i = 0; i < size; ++i) {
      Window& window = windows_.emplace_back();
      VARPULIS_CHECK(from.get(window.arrived));
      VARPULIS_CHECK(from.get(window.since));
      VARPULIS_CHECK(window.last.load(from));
      std::deque<std::int64_t> times;  // from the first row on that came while times were kept
      std::uint64_t count = 0;
      if (has_times) VARPULIS_CHECK(from.get(count));
      for (std::uint64_t row = 0; row < count; ++row) VARPULIS_CHECK(from.get(times.emplace_back()));
      if (tells_spans_) times_.push_back(std::move(times));
    }
    return {};
  }

 private:
  static constexpr std::uint64_t with_times = std::uint64_t{1} << 63U;  // in the saved number of windows

  void remember(std::uint32_t slot, std::int64_t time) {
    times_[slot].push_back(time);
    if (times_[slot].size() > rows_) times_[slot].pop_front();
  }

  struct Window {
    std::uint64_t arrived = 0;  // rows of the key, ever
    std::uint64_t since = 0;    // rows since the window last came out
    GreatestTime last;
  };

  /// Whether the one window is full, comes out at each of these rows, and each is the latest.
  [[nodiscard]] bool slides_at_each(const WindowRows& rows) const {
    if (slide_ != 1 || rows.count == 0) return false;  // without rows, there may be no window yet
    const Window& window = windows_[0];
    return window.arrived >= rows_ && window.last.is_latest(rows.time[0]) &&
           std::is_sorted(rows.time, rows.time + rows.count);
  }
  void slide_at_each(const WindowRows& rows, WindowChanges& changes) {
    changes.script.steps.assign(rows.count, {.slot = 0, .evictions = 1, .what = WindowStep::add | WindowStep::emit});
    changes.script.slides.assign(1, {.slot = 0, .steps = static_cast<std::uint32_t>(rows.count)});
    changes.script.evicted += static_cast<std::uint32_t>(rows.count);
    windows_[0].arrived += rows.count;
    windows_[0].last.add(windows_[0].arrived - 1, rows.time[rows.count - 1]);
  }

  template <bool keyed, typename Emit>
  void arrive_in(const WindowRows& rows, WindowChanges& changes, Emit emit) {
    std::vector<WindowStep>& steps = changes.script.steps;
    steps.resize(rows.count);
    std::uint32_t evicted = 0;
    for (std::size_t i = 0; i < rows.count; ++i) {
      const std::uint32_t slot = keyed && rows.slot != nullptr ? rows.slot[i] : 0;
      if (keyed && rows.slot != nullptr && i + fetch_ahead < rows.count) __builtin_prefetch(&windows_[rows.slot[i + fetch_ahead]]);
      Window& window = windows_[slot];
      window.last.add(window.arrived++, rows.time[i]);
      ++window.since;
      const std::uint32_t leaving = window.arrived > rows_ ? 1 : 0;
      if (leaving != 0) window.last.leave_before(window.arrived - rows_);
      evicted += leaving;
      const bool emits = window.arrived >= rows_ && window.since >= slide_;
      const unsigned what = emits ? WindowStep::add | WindowStep::emit : WindowStep::add;
      steps[i] = {.slot = slot, .evictions = leaving, .what = static_cast<std::uint8_t>(what)};
      if (!emits) continue;
      window.since = 0;
      emit(slot, i, window.last.time());
    }
    changes.script.evicted += evicted;
  }

  std::uint64_t rows_, slide_;
  bool tells_spans_;
  std::vector<std::deque<std::int64_t>> times_;  // by slot, if tells_spans_: of the last rows
  data::LargeVector<Window> windows_;  // by slot
};

class SlidingCountPlan final : public WindowPolicyPlan {
 public:
  SlidingCountPlan(std::uint64_t rows, std::uint64_t slide) : rows_(rows), slide_(slide) {}
  [[nodiscard]] std::unique_ptr<WindowPolicy> make(bool tells_spans) const override {
    return std::make_unique<SlidingCountWindows>(rows_, slide_, tells_spans);
  }
  [[nodiscard]] bool slides() const override { return true; }
  /// What it keeps comes out with the timestamp of a row still to come, so output_time_lower_bound() sets no limit; its own stream time does.
  [[nodiscard]] bool holds_rows() const override { return true; }

 private:
  std::uint64_t rows_, slide_;
};

}  // namespace

std::shared_ptr<const WindowPolicyPlan> sliding_count_window(std::uint64_t rows, std::uint64_t slide) {
  return std::make_shared<SlidingCountPlan>(rows, slide);
}

}  // namespace varpulis::ops
