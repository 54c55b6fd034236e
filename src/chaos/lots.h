#pragma once
// Which events one round hits. Each event draws a lot from the seed and its position, and the rounds take the lots in
// turn: after 1 / share rounds every event was hit once. Contributing events have a larger share where that is needed
// to hit all of them in the rounds that are run, and the events of one alert have lots of different rounds, because a
// fault that hits all of them alike often changes nothing.
#include "chaos/fault.h"

namespace varpulis::chaos {

class Lots {
 public:
  /// `disturbance` outlives this.
  explicit Lots(const Disturbance& disturbance) : disturbance_(disturbance), aim_(*disturbance.aim) {}

  /// For all faults but Fault::clocks.
  [[nodiscard]] bool is_hit(std::uint64_t position) const;
  /// Of an event that Fault::late hits, in ns.
  [[nodiscard]] std::int64_t delay(std::uint64_t position) const;
  /// Under Fault::clocks.
  [[nodiscard]] bool is_ahead(std::uint64_t position) const;

 private:
  /// From 0 to below 1; another one for each `purpose`.
  [[nodiscard]] double lot(std::uint64_t of, std::uint64_t purpose) const;
  [[nodiscard]] double share_of(Target::Evidence evidence) const;
  [[nodiscard]] bool is_in_turn(double ticket, double share) const;
  [[nodiscard]] double drawn(std::uint64_t position, double share) const;
  [[nodiscard]] bool restarts_before(std::uint64_t position) const;

  const Disturbance& disturbance_;
  const Aim& aim_;
};

/// The rounds after which each event was hit once.
[[nodiscard]] std::uint64_t rounds_for_share(double share);
/// The rounds after which each of `clocks` clocks was ahead of each other one.
[[nodiscard]] std::uint64_t rounds_for_clocks(std::uint64_t clocks);
/// The rounds that the fault needs to hit all contributing events, and those of one match separately.
[[nodiscard]] std::uint64_t rounds_for_aim(const Disturbance& disturbance);

}  // namespace varpulis::chaos
