#pragma once
// What may happen to events on their way, and to the program.
#include <array>
#include <cstdint>
#include <string>
#include <string_view>

namespace varpulis::chaos {

enum class Fault : std::uint8_t { late, reordered, doubled, lost, clocks, restart };
inline constexpr std::array<std::string_view, 6> fault_names = {"late", "reordered", "doubled",
                                                                "lost", "clocks",    "restart"};
[[nodiscard]] inline std::string_view name(Fault fault) { return fault_names[static_cast<std::size_t>(fault)]; }

/// One run with a fault. Each event draws a lot from the seed and its position, and the rounds take the lots in turn:
/// after 1 / `share` of them every event was hit once.
struct Disturbance {
  Fault fault = Fault::late;
  double share = 0.1;      // of the events that are hit
  std::int64_t delay = 0;  // ns: how late they come at most, and how far clocks differ
  std::uint64_t seed = 0;
  std::uint32_t round = 0;

  /// Which events share a clock.
  enum class Clocks : std::uint8_t { by_field, by_type, two_by_lot };
  Clocks clocks = Clocks::two_by_lot;
  std::string clock_field = {};
  bool keeps_state = false;  // a restart goes on from a checkpoint
};

}  // namespace varpulis::chaos
