#include "ops/windows/count_window.h"

#include "data/large_memory.h"

namespace varpulis::ops {
namespace {

using catalog::WindowStep;

class CountWindows final : public WindowPolicy {
 public:
  CountWindows(std::uint64_t rows, bool tells_spans) : rows_(rows), tells_spans_(tells_spans) {}

  void arrive(const WindowRows& rows, WindowChanges& changes) override {
    if (rows.slots > windows_.size()) data::resize(windows_, rows.slots);
    if (tells_spans_ && rows.slots > first_.size()) first_.resize(rows.slots);
    rows.slot == nullptr ? arrive_in<false>(rows, changes) : arrive_in<true>(rows, changes);
  }

  [[nodiscard]] std::uint64_t rows(std::uint32_t slot) const override { return slot < windows_.size() ? windows_[slot].rows : 0; }
  [[nodiscard]] std::uint64_t occupied() const override { return open_; }
  [[nodiscard]] std::uint64_t left_open() const override { return open_; }
  [[nodiscard]] std::uint64_t bytes() const override { return windows_.size() * sizeof(Window) + first_.size() * sizeof(std::int64_t); }

  void save(state::SnapshotWriter& to) const override {
    to.put(std::uint64_t{windows_.size()} | (tells_spans_ ? with_first : 0));
    for (std::size_t slot = 0; slot < windows_.size(); ++slot) {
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
    for (std::uint64_t i = 0; i < size; ++i) {
      Window& window = windows_.emplace_back();
      VARPULIS_CHECK(from.get(window.rows));
      VARPULIS_CHECK(from.get(window.last));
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

  template <bool keyed>
  void arrive_in(const WindowRows& rows, WindowChanges& changes) {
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
