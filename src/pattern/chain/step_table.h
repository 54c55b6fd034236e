#pragma once
#include <array>
#include <cstdint>
#include <span>

#include "data/buffer.h"

namespace varpulis::pattern {

/// A short sequence with one run for each partition as a finite automaton. That is possible where the first step takes
/// one event, every other step one or any number, and an event is compared with nothing but the one that its run took
/// last, as in rises and falls. What an event does is read from a table by the run's step, the event's items and the
/// order of the two numbers: no branch depends on these, which of many partitions cannot be predicted.
class StepTable {
 public:
  static constexpr std::uint32_t steps_max = 4;
  /// The step of a partition without a run. A run is never in the last step: it is a match then.
  static constexpr std::uint32_t idle = steps_max - 1;
  /// In place of an event that was taken before the walk.
  static constexpr std::uint32_t earlier = 0xffffffff;

  struct Step {
    // Accepted orders of an event's number to that of the event before: equal, less and greater are the bits 0 to 2.
    std::uint8_t at_first = 0;
    std::uint8_t behind_another = 0;  // 0: the step does not repeat
  };
  struct Rules {
    std::span<const Step> steps;
    bool strict = false;          // an event that a run does not take ends it
    bool single = false;          // the event that completes a run opens none
    bool replaces_first = false;  // the only event of a run gives way to one that may open a run
  };
  /// What a run has taken, by step; what stands there of later steps means nothing.
  struct Path {
    std::array<std::uint32_t, steps_max> last{};  // event, or `earlier`
    std::array<std::uint32_t, steps_max> events{};
  };
  struct Run {
    Path path;
    std::uint64_t number = 0;  // the bits of that of the event taken last
    std::uint32_t step = idle;
  };
  /// Events, by number.
  struct Input {
    std::uint32_t begin = 0, end = 0;
    const std::uint64_t* items = nullptr;
    const std::uint64_t* numbers = nullptr;
    const std::uint32_t* runs = nullptr;  // whose they are
  };
  struct Output {
    data::Buffer<std::uint32_t> events;  // that completed matches
    data::Buffer<Path> paths;            // of these, before that event
    std::uint32_t live = 0;              // open runs; set by the caller before a walk
    std::uint32_t most = 0;              // of them during the walk
  };

  explicit StepTable(const Rules& rules);

  /// Number: std::int64_t, or double, of which none is NaN.
  template <typename Number>
  void walk(const Input& input, Run* runs, Output& output) const;

 private:
  static constexpr std::uint32_t orders = 4, item_sets = 1U << steps_max;
  struct alignas(8) Move {
    std::uint8_t step = idle;   // of the run afterwards
    std::uint8_t taker = idle;  // the step that takes the event; idle: none
    std::int8_t takes = 0;      // all bits, or none
    std::int8_t repeats = 0;    // likewise: the step has had events before
    std::uint8_t completes = 0;
    std::int8_t opened = 0;  // runs, less those that ended
  };
  [[nodiscard]] static Move move_of(const Rules& rules, std::uint32_t step, std::uint32_t order, std::uint32_t items);

  std::array<Move, std::size_t{steps_max} * orders * item_sets> moves_{};
};

}  // namespace varpulis::pattern
