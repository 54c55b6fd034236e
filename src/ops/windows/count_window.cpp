#include "ops/windows/count_window.h"

#include <algorithm>
#include <array>

#include "data/large_memory.h"
#include "state/keyed_items.h"

namespace varpulis::ops {
namespace {

using catalog::WindowStep;

constexpr std::array<WindowStep, 256> plain_additions() {
  std::array<WindowStep, 256> steps;
  steps.fill({.slot = 0, .evictions = 0, .what = WindowStep::add});
  return steps;
}

/// There are some. Whether they are in order, and the last one is the latest, is found for several at once: none is
/// negative, and none less than the one before.
std::int64_t latest_of(std::span<const std::int64_t> times) {
  const auto word = [times](std::size_t i) { return static_cast<std::uint64_t>(times[i]); };
  std::uint64_t signs = word(0);
  for (std::size_t i = 1; i < times.size(); ++i) signs |= word(i) | (word(i) - word(i - 1));
  return signs >> 63U == 0 ? times.back() : std::ranges::max(times);
}

class CountWindows final : public WindowPolicy {
 public:
  CountWindows(std::uint64_t rows, bool tells_spans) : rows_(rows), tells_spans_(tells_spans) {}

  void allow_fast_paths() override { has_fast_paths_ = !tells_spans_; }
  void arrive(const WindowRows& rows, WindowChanges& changes) override {
    if (rows.slots > windows_.size()) data::resize(windows_, rows.slots);
    if (tells_spans_ && rows.slots > first_.size()) first_.resize(rows.slots);
    if (!has_fast_paths_ || rows.count == 0) arrive_one_by_one(rows, changes);
    else if (rows.slot == nullptr) arrive_in_stretches(rows, changes);
    else arrive_by_key(rows, changes);
  }

  [[nodiscard]] std::uint64_t rows(std::uint32_t slot) const override { return slot < windows_.size() ? windows_[slot].rows : 0; }
  [[nodiscard]] std::uint64_t occupied() const override { return open_; }
  [[nodiscard]] std::uint64_t left_open() const override { return open_; }
  [[nodiscard]] std::uint64_t bytes() const override { return windows_.size() * sizeof(Window) + first_.size() * sizeof(std::int64_t); }

  void save(state::SnapshotWriter& to) const override {
    state::begin_table(to, state::TableKind::all_slots, windows_.size(), tells_spans_ ? with_first : 0);
    for (std::size_t slot = 0; slot < windows_.size(); ++slot) {
      const state::Record record(to, {.slot = slot});
      to.put(windows_[slot].rows);
      to.put(windows_[slot].last);
      if (tells_spans_) to.put(first_[slot]);
    }
  }
  Result<void> load(state::SnapshotReader& from) override {
    windows_.clear();
    open_ = 0;
    std::uint64_t size = 0;
    VARPULIS_CHECK(from.get(size));
    const bool has_first = (size & with_first) != 0;
    size &= ~with_first;
    first_.clear();
    from.reserve(windows_, size);
    for (std::uint64_t i = 0; i < size; ++i) {
      Window& window = windows_.emplace_back();
      VARPULIS_CHECK(from.get_numbers(window.rows, window.last));
      std::int64_t first = window.last;  // of a window that was opened before starts were kept
      if (has_first) VARPULIS_CHECK(from.get(first));
      if (tells_spans_) first_.push_back(first);
      open_ += window.rows == 0 ? 0U : 1U;
    }
    return {};
  }

 private:
  static constexpr std::uint64_t with_first = std::uint64_t{1} << 63U;  // in the saved number of windows

  struct Window {
    std::uint64_t rows = 0;
    std::int64_t last = 0;  // the greatest timestamp of its rows
  };

  /// A window that has become full.
  struct Full {
    std::size_t row = 0;
    std::int64_t last = 0;
  };
  static constexpr std::uint8_t ends = WindowStep::emit | WindowStep::clear;

  /// Without keys it is known beforehand which rows end a window.
  void arrive_in_stretches(const WindowRows& rows, WindowChanges& changes) {
    std::vector<WindowStep>& steps = changes.script.steps;
    // Copying steps is faster than writing them field by field.
    static constexpr std::array additions = plain_additions();
    while (steps.size() < rows.count) {
      steps.insert(steps.end(), additions.begin(),
                   additions.begin() + std::min(additions.size(), rows.count - steps.size()));
    }
    Window& window = windows_.front();
    for (std::size_t begin = 0; begin < rows.count;) {
      const std::size_t end =
          begin + std::min<std::uint64_t>(rows.count - begin, rows_ - std::min(window.rows, rows_ - 1));
      const std::int64_t last =
          std::max(window.rows == 0 ? INT64_MIN : window.last, latest_of({rows.time + begin, end - begin}));
      window = {.rows = window.rows + (end - begin), .last = last};
      begin = end;
      if (window.rows < rows_) break;
      steps[end - 1].what |= ends;
      changes.emitted_by_row(rows, end - 1, last);
      window.rows = 0;
    }
    open_ = window.rows == 0 ? 0 : 1;
  }

  /// Which row opens or ends the window of its key cannot be predicted, so no branch depends on it.
  void arrive_by_key(const WindowRows& rows, WindowChanges& changes) {
    changes.script.steps.resize(rows.count);
    full_.resize(rows.count);
    WindowStep* const steps = changes.script.steps.data();
    Window* const windows = windows_.data();
    Full* const full = full_.data();
    const std::span slots(rows.slot, rows.count);
    const std::int64_t* const times = rows.time;
    const std::uint64_t size = rows_;
    constexpr std::size_t ahead = 3 * fetch_ahead;  // rows take little time here
    std::size_t opened = 0, closed = 0;
    for (std::size_t i = 0; i < slots.size(); ++i) {
      if (i + ahead < slots.size()) __builtin_prefetch(&windows[slots[i + ahead]], 1);
      Window& window = windows[slots[i]];
      const std::uint64_t before = window.rows;
      const auto opens = static_cast<std::uint64_t>(before == 0),
                 closes = static_cast<std::uint64_t>(before + 1 >= size);
      const std::int64_t greatest = std::max(window.last, times[i]);
      const std::int64_t last = greatest ^ ((greatest ^ times[i]) & -static_cast<std::int64_t>(opens));
      window = {.rows = (before + 1) & (closes - 1), .last = last};
      steps[i].slot = slots[i];
      steps[i].what = static_cast<std::uint8_t>(WindowStep::add + closes * ends);
      full[closed] = {.row = i, .last = last};
      opened += opens;
      closed += closes;
    }
    open_ = open_ + opened - closed;
    for (const Full& each : std::span(full, closed)) {
      changes.emitted_by_row(rows, each.row, each.last);
      changes.emitting_rows.push_back(static_cast<std::uint32_t>(each.row));
    }
  }

  void arrive_one_by_one(const WindowRows& rows, WindowChanges& changes) {
    const bool keyed = rows.slot != nullptr;
    std::vector<WindowStep>& steps = changes.script.steps;
    steps.resize(rows.count);
    for (std::size_t i = 0; i < rows.count; ++i) {
      const std::uint32_t slot = keyed ? rows.slot[i] : 0;
      if (keyed && i + fetch_ahead < rows.count) __builtin_prefetch(&windows_[rows.slot[i + fetch_ahead]]);
      Window& window = windows_[slot];
      window.last = window.rows == 0 ? rows.time[i] : std::max(window.last, rows.time[i]);
      open_ += window.rows == 0 ? 1U : 0U;
      if (tells_spans_ && window.rows == 0) first_[slot] = rows.time[i];
      if (++window.rows < rows_) {
        steps[i] = {.slot = slot, .evictions = 0, .what = WindowStep::add};
        continue;
      }
      steps[i] = {.slot = slot, .evictions = 0, .what = WindowStep::add | WindowStep::emit | WindowStep::clear};
      changes.emitted_by_row(rows, i, window.last);
      if (tells_spans_) changes.span(first_[slot], window.last);
      window.rows = 0;
      --open_;
    }
  }

  std::uint64_t rows_;
  bool tells_spans_;
  bool has_fast_paths_ = false;
  data::Buffer<Full> full_;          // of the call at hand; kept for its memory
  std::vector<std::int64_t> first_;  // by slot, if tells_spans_: the time of the first row
  std::uint64_t open_ = 0;  // slots with rows
  data::LargeVector<Window> windows_;  // by slot
};

class CountPlan final : public WindowPolicyPlan {
 public:
  explicit CountPlan(std::uint64_t rows) : rows_(rows) {}
  [[nodiscard]] std::unique_ptr<WindowPolicy> make(bool tells_spans) const override { return std::make_unique<CountWindows>(rows_, tells_spans); }
  /// What it keeps comes out with the timestamp of a row still to come, so output_time_lower_bound() sets no limit; its own stream time does.
  [[nodiscard]] bool holds_rows() const override { return true; }

 private:
  std::uint64_t rows_;
};

}  // namespace

std::shared_ptr<const WindowPolicyPlan> count_window(std::uint64_t rows) { return std::make_shared<CountPlan>(rows); }

}  // namespace varpulis::ops
