#pragma once
#include <atomic>
#include <string>
#include <vector>

#include "base/clock.h"

namespace varpulis {

/// The machine's clock; Ctrl-C ends its waiting.
class RunClock final : public Clock {
 public:
  /// `interrupted` outlives the clock. After Ctrl-C it goes on waiting for `grace` ns in all.
  explicit RunClock(const std::atomic<bool>& interrupted, std::int64_t grace = 0) : interrupted_(interrupted), grace_(grace) {}
  [[nodiscard]] std::int64_t now() override;
  [[nodiscard]] std::int64_t date() override;
  [[nodiscard]] std::uint64_t jumps() override;
  [[nodiscard]] bool wait_until(std::int64_t moment) override;

 private:
  const std::atomic<bool>& interrupted_;
  std::int64_t grace_;
};

/// Of the time of day, which all clocks of the process share (live/calendar.h).
[[nodiscard]] std::uint64_t clock_jumps();
/// Looks at it, and says what has happened to it since the last call. To be called several times a second.
[[nodiscard]] std::vector<std::string> clock_news();

}  // namespace varpulis
