#pragma once
// Learns how long a source normally pauses.
#include <cstdint>
#include <optional>

#include "base/time.h"

namespace varpulis::server {

/// The normal pause is the second longest of the last two periods, so a single outage does not become normal.
class Cadence {
 public:
  static constexpr std::int64_t limit_min = 20 * ns_per_s, limit_factor = 4, period_min = ns_per_day;
  static constexpr std::uint64_t pauses_min = 8;

  /// Silence counts from `date` until the first message.
  explicit Cadence(std::int64_t date) : silent_since_(date), period_begin_(date) {}

  /// `messages` is a running count, which may restart from 0.
  void observe(std::uint64_t messages, std::int64_t date);

  [[nodiscard]] bool has_received() const { return has_received_; }
  [[nodiscard]] std::int64_t silent_since() const { return silent_since_; }
  /// A longer silence is abnormal. None: the history is too short.
  [[nodiscard]] std::optional<std::int64_t> limit() const;

 private:
  struct Period {
    std::uint64_t pauses = 0;
    std::int64_t longest = 0, second_longest = 0;

    void add(std::int64_t pause);
  };

  std::uint64_t messages_ = 0;
  bool has_received_ = false;
  std::int64_t silent_since_, period_begin_;
  Period current_, previous_;
};

}  // namespace varpulis::server
