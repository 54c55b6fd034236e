#pragma once
// Kafka's default timestamps are set by the producers. A wrong clock would thus confirm its own events to the clock
// guard (docs/guide/clocks.md). But no message was appended later than its successors in the partition.
#include <algorithm>
#include <cstdint>
#include <span>

namespace varpulis::client {

/// Estimates when the messages of one partition were appended. Times are in ms; a negative one is unknown.
class AppendTimes {
 public:
  /// As in the clock guard, this many events establish what is normal.
  static constexpr std::size_t successors = 100;
  /// A smaller lead is ordinary disorder.
  static constexpr std::int64_t lead_min = 60'000;

  /// Replaces a time that jumps ahead of both its predecessors and most of its successors by the time before it.
  /// Unless `is_complete`, it stops at a time that needs more successors. Returns how many it has judged; the next call
  /// continues after them.
  [[nodiscard]] std::size_t correct(std::span<std::int64_t> times, bool is_complete) {
    constexpr std::size_t witnesses_min = 3;
    for (std::size_t i = 0; i < times.size(); ++i) {
      if (times[i] >= 0 && (latest_ < 0 || times[i] - latest_ > lead_min)) {
        const Votes votes = votes_on(times[i], times.subspan(i + 1));
        if (!is_complete && !votes.are_final()) return i;
        if (votes.earlier >= witnesses_min && votes.earlier > votes.agreeing) {
          times[i] = latest_ < 0 ? votes.first_earlier : latest_;
          continue;
        }
      }
      latest_ = std::max(latest_, times[i]);
    }
    return times.size();
  }

 private:
  struct Votes {
    std::size_t earlier = 0, agreeing = 0;
    std::int64_t first_earlier = 0;

    [[nodiscard]] bool are_final() const { return 2 * earlier > successors || 2 * agreeing >= successors; }
  };

  [[nodiscard]] static Votes votes_on(std::int64_t time, std::span<const std::int64_t> following) {
    Votes votes;
    for (auto each = following.begin(); each != following.end() && !votes.are_final(); ++each) {
      if (*each < 0 || time - *each <= lead_min) ++votes.agreeing;
      else if (votes.earlier++ == 0) votes.first_earlier = *each;
    }
    return votes;
  }

  std::int64_t latest_ = -1;  // of the trusted times
};

}  // namespace varpulis::client
