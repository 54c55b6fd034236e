#include "ops/windows/tumbling_window.h"

#include "ops/rows/saturated_time.h"
#include "ops/windows/closing_windows.h"

namespace varpulis::ops {
namespace {

struct Tumbling {
  static constexpr bool inclusive = true;
  std::uint64_t size = 0;
  bool aligned = false;

  [[nodiscard]] std::int64_t start(std::int64_t time) const { return aligned ? grid_start(time) : time; }
  [[nodiscard]] std::int64_t end(std::int64_t time) const { return later_by(start(time), size); }
  [[nodiscard]] static std::int64_t span_end(const OpenWindow& window) { return window.end; }
  void extend(OpenWindow&, std::int64_t) const {}
  [[nodiscard]] bool past(const OpenWindow& window, std::int64_t time) const { return time >= window.end; }
  [[nodiscard]] std::int64_t start_of(const OpenWindow& window) const { return earlier_by(window.end, size); }
  void lengthen(OpenWindow& window, std::uint64_t added) const {
    window.end = aligned ? end(window.end - 1) : later_by(window.end, added);
  }

 private:
  [[nodiscard]] std::int64_t grid_start(std::int64_t time) const {
    // Times before 1970 are rounded down, too.
    if (size > static_cast<std::uint64_t>(EventTime::max().ns)) return time < 0 ? EventTime::min().ns : 0;
    const auto step = static_cast<std::int64_t>(size);
    const std::int64_t over = time % step;
    return over >= 0 ? time - over : earlier_by(time, static_cast<std::uint64_t>(over + step));
  }
};

struct LocalTumbling {
  static constexpr bool inclusive = true;
  LocalGrid grid;

  [[nodiscard]] std::int64_t start(std::int64_t time) const { return grid.start_of(grid.end_after(time)); }
  [[nodiscard]] std::int64_t end(std::int64_t time) const { return grid.end_after(time); }
  [[nodiscard]] static std::int64_t span_end(const OpenWindow& window) { return window.end; }
  void extend(OpenWindow&, std::int64_t) const {}
  [[nodiscard]] static bool past(const OpenWindow& window, std::int64_t time) { return time >= window.end; }
  [[nodiscard]] std::int64_t start_of(const OpenWindow& window) const { return grid.start_of(window.end); }
  void lengthen(OpenWindow& window, std::uint64_t) const { window.end = end(window.end - 1); }
};

}  // namespace

std::shared_ptr<const WindowPolicyPlan> tumbling_window(std::uint64_t size, bool aligned, std::uint64_t early) {
  return std::make_shared<ClosingPlan<Tumbling>>(Tumbling{.size = size, .aligned = aligned}, early);
}

std::shared_ptr<const WindowPolicyPlan> tumbling_window(const LocalGrid& grid, std::uint64_t early) {
  return std::make_shared<ClosingPlan<LocalTumbling>>(LocalTumbling{.grid = grid}, early);
}

}  // namespace varpulis::ops
