#pragma once
// Learns how long a source normally pauses.
#include <cstdint>
#include <optional>
#include <tuple>

#include "base/time.h"

namespace varpulis::server {

/// The normal pause is the second longest of the last two periods, so a single outage does not become normal.
class Cadence {
 public:
  static constexpr std::int64_t limit_min = 20 * ns_per_s, limit_factor = 4, period_min = ns_per_day;
  static constexpr std::uint64_t pauses_min = 8;

  Cadence() = default;
  /// Silence counts from `date` until the first message.
  explicit Cadence(std::int64_t date) : silent_since_(date), period_begin_(date) {}

  /// `messages` is a running count, which may restart from 0.
  void observe(std::uint64_t messages, std::int64_t date);
  /// Continues after a time without samples, from which no pause is learned. `last_arrival` is 0 if there was none.
  void resume(std::uint64_t messages, std::int64_t last_arrival);

  [[nodiscard]] std::uint64_t messages() const { return messages_; }
  [[nodiscard]] bool has_received() const { return has_received_; }
  [[nodiscard]] std::int64_t silent_since() const { return silent_since_; }
  /// A longer silence is abnormal. None: the history is too short.
  [[nodiscard]] std::optional<std::int64_t> limit() const;

  static auto wire_members(auto& of) {
    return std::tie(of.messages_, of.has_received_, of.silent_since_, of.period_begin_, of.current_, of.previous_);
  }

 private:
  struct Period {
    std::uint64_t pauses = 0;
    std::int64_t longest = 0, second_longest = 0;

    void add(std::int64_t pause);
    static auto wire_members(auto& of) { return std::tie(of.pauses, of.longest, of.second_longest); }
  };

  std::uint64_t messages_ = 0;
  bool has_received_ = false;
  std::int64_t silent_since_ = 0, period_begin_ = 0;
  Period current_, previous_;
};

}  // namespace varpulis::server
