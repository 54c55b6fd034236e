#include "ops/windows/session_window.h"

#include "ops/rows/saturated_time.h"
#include "ops/windows/closing_windows.h"

namespace varpulis::ops {
namespace {

struct Session {
  static constexpr bool inclusive = false;
  std::uint64_t gap = 0;

  [[nodiscard]] static std::int64_t start(std::int64_t time) { return time; }
  [[nodiscard]] std::int64_t end(std::int64_t time) const { return later_by(time, gap); }
  [[nodiscard]] static std::int64_t span_end(const OpenWindow& window) { return window.last; }
  void extend(OpenWindow& window, std::int64_t) const { window.end = end(window.last); }
  [[nodiscard]] bool past(const OpenWindow& window, std::int64_t time) const { return time > window.end; }
  void lengthen(OpenWindow& window, std::uint64_t) const { window.end = end(window.last); }
};

}  // namespace

std::shared_ptr<const WindowPolicyPlan> session_window(std::uint64_t gap, std::uint64_t early) {
  return std::make_shared<ClosingPlan<Session>>(Session{.gap = gap}, early);
}

}  // namespace varpulis::ops
