#pragma once
#include <functional>
#include <span>

#include "data/epoch_builder.h"

namespace varpulis::codec {

/// How the next part of an input is decoded. The positions and clocks of its epochs are provisional.
struct PartRequest {
  static constexpr std::size_t epoch_events_max = 8192;

  // The same for all parts of an input. The projection outlives it.
  const data::Projection* projection = nullptr;
  std::span<const data::Map::Entry> defaults = {};
  // These have no effect on the result.
  std::size_t blocks_ahead = 0;
  std::function<void(data::Epoch&)> precompute = nullptr;

  /// Appends what `builder` holds, if anything.
  void finish(data::EpochBuilder& builder, std::vector<data::Epoch>& epochs) const {
    if (builder.positions() == 0) return;
    epochs.push_back(builder.finish());
    if (precompute) precompute(epochs.back());
  }
};

/// Enough blocks that no thread runs out of work while the caller is busy with one.
[[nodiscard]] constexpr std::size_t blocks_ahead_for(std::size_t threads) { return threads < 2 ? 0 : 2 * threads + 2; }

}  // namespace varpulis::codec
