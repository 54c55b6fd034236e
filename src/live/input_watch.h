#pragma once
// Distinguishes idle input from unreachable input. Only the former may advance a pipeline's idle clock.
#include <cstdint>
#include <optional>

#include "base/mutex.h"
#include "base/time.h"

namespace varpulis::live {

/// Tracks the outages of one input path. The clock is held during an outage and for a grace period after it, in which
/// producers reconnect and send their backlog. Times are those of Clock::now(). Thread-safe.
class InputWatch {
 public:
  /// A longer gap between two confirmations is an outage.
  static constexpr std::int64_t gap_max = 5 * ns_per_s;
  static constexpr std::int64_t grace_max = 30 * ns_per_s;

  /// The path works now. Regular confirmations are expected from the first one on.
  void confirm(std::int64_t now);
  /// No further confirmations are expected.
  void stop_expecting();
  /// For a path that reports its outages itself.
  void note_outage(std::int64_t begin, std::int64_t end);
  void hold_until(std::int64_t moment);

  [[nodiscard]] bool is_interrupted(std::int64_t now) const;
  /// The end of the last grace period.
  [[nodiscard]] std::int64_t held_until() const;
  [[nodiscard]] bool holds_clock(std::int64_t now) const { return is_interrupted(now) || now < held_until(); }

 private:
  mutable Mutex mutex_;
  std::optional<std::int64_t> confirmed_at_ VARPULIS_GUARDED_BY(mutex_);
  std::int64_t held_until_ VARPULIS_GUARDED_BY(mutex_) = INT64_MIN;
};

}  // namespace varpulis::live
