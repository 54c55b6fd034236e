#pragma once
// Keeps watermarks from passing the slowest active partition of a live input (docs/adr/0070).
#include <span>
#include <string>
#include <vector>

#include "base/time.h"

namespace varpulis::data {

/// A watermark over events of this type must assume that the input has reached only `time`.
struct WatermarkLimit {
  std::string type;
  EventTime time;

  friend bool operator==(const WatermarkLimit&, const WatermarkLimit&) = default;
};
using WatermarkLimits = std::vector<WatermarkLimit>;

/// All limits from a position of an epoch up to the next change.
struct LimitChange {
  std::uint32_t position = 0;
  WatermarkLimits limits;
};

/// Finds the least limit of some types. Positions near the last one cost no search.
class LimitReader {
 public:
  LimitReader() = default;
  /// `types` is sorted. Both outlive the reader.
  LimitReader(std::span<const LimitChange> changes, std::span<const std::string> types)
      : changes_(changes), types_(types), count_(changes.empty() ? UINT32_MAX : 0) {}

  /// EventTime::max(): there is none.
  [[nodiscard]] EventTime at(std::uint32_t position) {
    if (position - begin_ >= count_) [[unlikely]]
      seek(position);
    return limit_;
  }

 private:
  void seek(std::uint32_t position);

  std::span<const LimitChange> changes_;
  std::span<const std::string> types_;
  std::uint32_t begin_ = 0, count_ = UINT32_MAX;  // the positions of `limit_`
  EventTime limit_ = EventTime::max();
};

}  // namespace varpulis::data
