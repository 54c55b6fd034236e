#pragma once
#include <atomic>
#include <cstdint>
#include <optional>

namespace varpulis::live {

/// The unprocessed input of one split. The later stages update it, and the fetch stage pauses the split by it.
struct SplitMeter {
  std::atomic<std::size_t> arriving_bytes = 0;  // on their way through the journal
  std::atomic<std::size_t> queued_bytes = 0;    // in the merge
  std::atomic<std::uint64_t> queued = 0;
  std::optional<std::int64_t> event_time;  // only for the reading thread

  [[nodiscard]] std::size_t bytes() const { return arriving_bytes + queued_bytes; }
  /// Whether the merge needs more input before it can release an event of this split.
  [[nodiscard]] bool is_starved(std::size_t lookahead) const { return arriving_bytes == 0 && queued <= lookahead; }
};

}  // namespace varpulis::live
