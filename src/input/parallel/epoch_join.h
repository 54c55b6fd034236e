#pragma once
#include <span>

#include "data/batch.h"

namespace varpulis::codec {

/// An epoch of decoded events, from one of its positions on.
struct EpochTail {
  std::shared_ptr<data::Epoch> epoch;
  std::uint32_t begin = 0;
};
/// The next `count` events of one of the tails.
struct EpochRun {
  std::uint32_t tail = 0, count = 0;
};

/// Copies the runs into one epoch. There is at least one, and none is empty.
[[nodiscard]] data::Epoch join_epochs(std::span<const EpochTail> tails, std::span<const EpochRun> runs);

/// Gives a decoded epoch its place in the whole input. No other thread may use its keys.
void place_epoch(data::Epoch& epoch, std::uint64_t first_position, EventTime clock_before);

}  // namespace varpulis::codec
