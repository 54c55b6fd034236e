#pragma once
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>

#include "base/time.h"

namespace varpulis::hosting {

/// The most positions that a pipeline takes into one epoch, so that other pipelines get their turn. Only CPU time
/// lowers it: smaller epochs do not shorten a wait for a lookup, a task or a processor, but repeat it more often.
class EpochLimit {
 public:
  struct Epoch {
    std::uint64_t positions = 0;
    std::int64_t elapsed_ns = 0;
    std::optional<std::int64_t> cpu_ns;  // none: the system cannot measure it
  };

  /// The CPU time that an epoch should take. One with round trips is longer, so that many share each wait.
  static constexpr std::int64_t local_slice = 5 * ns_per_ms, remote_slice = 200 * ns_per_ms;
  /// Epochs that take this long do not grow, because requests and checkpoints wait for their end.
  static constexpr std::int64_t elapsed_max = 500 * ns_per_ms;
  /// A new program starts with one position, because its rules may need megabytes for each. Up to `usual`, the limit
  /// grows after every epoch that fits its slice.
  static constexpr std::size_t usual = 64, largest = std::size_t{1} << 20U;

  [[nodiscard]] std::size_t positions() const { return positions_; }

  void observe(const Epoch& epoch, std::int64_t slice) {
    if (epoch.positions == 0) return;
    if (epoch.cpu_ns && *epoch.cpu_ns > slice) {
      const auto fitting =
          epoch.positions * static_cast<std::uint64_t>(slice) / static_cast<std::uint64_t>(*epoch.cpu_ns);
      positions_ = std::max<std::size_t>(fitting, 1);
    } else if (is_starting_) {
      positions_ = std::max(positions_, std::min<std::size_t>(4 * epoch.positions, usual));
      is_starting_ = positions_ < usual;
    } else if (epoch.positions >= positions_ && epoch.cpu_ns.value_or(epoch.elapsed_ns) < slice / 2 &&
               epoch.elapsed_ns < elapsed_max) {
      positions_ = std::min(2 * positions_, largest);
    }
  }

 private:
  std::size_t positions_ = 1;
  bool is_starting_ = true;
};

}  // namespace varpulis::hosting
