#pragma once
#include <cstdint>

namespace varpulis {

/// The clock by which a deployed program lives, and its way to wait.
class Clock {
 public:
  virtual ~Clock() = default;
  /// ns since some moment; never goes back.
  [[nodiscard]] virtual std::int64_t now() = 0;
  /// The time of day, in ns since 1970; may jump.
  [[nodiscard]] virtual std::int64_t date() = 0;
  /// How often the machine's time of day was seen to jump.
  [[nodiscard]] virtual std::uint64_t jumps() { return 0; }
  /// Waits until now() would be `moment`. False: before that the program was asked to stop.
  [[nodiscard]] virtual bool wait_until(std::int64_t moment) = 0;
};

}  // namespace varpulis
