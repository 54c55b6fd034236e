#pragma once
// What may happen to events on their way, and to the program.
#include <array>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "chaos/aim.h"

namespace varpulis::chaos {

enum class Fault : std::uint8_t { late, reordered, doubled, lost, clocks, restart };
inline constexpr std::array<std::string_view, 6> fault_names = {"late", "reordered", "doubled",
                                                                "lost", "clocks",    "restart"};
[[nodiscard]] inline std::string_view name(Fault fault) { return fault_names[static_cast<std::size_t>(fault)]; }

/// One run with a fault; Lots says which events it hits.
struct Disturbance {
  Fault fault = Fault::late;
  double share = 0.1;      // of the events that are hit
  std::int64_t delay = 0;  // ns: how late they come at most, and how far clocks differ
  std::uint64_t seed = 0;
  std::uint32_t round = 0, rounds = 1;
  std::shared_ptr<const Aim> aim = nullptr;  // set before the first round

  /// Which events share a clock.
  enum class Clocks : std::uint8_t { by_field, by_type, two_by_lot };
  Clocks clocks = Clocks::two_by_lot;
  std::string clock_field = {};
  bool keeps_state = false;  // a restart goes on from a checkpoint
};

}  // namespace varpulis::chaos
