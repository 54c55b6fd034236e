#pragma once
// The share of recent rows that were lost.
#include <cstdint>
#include <optional>
#include <vector>

#include "base/time.h"

namespace varpulis::server {

/// The newest rows never expire: only good input ends a loss, and the absence of input does not.
class LossWindow {
 public:
  static constexpr std::int64_t width = 15 * ns_per_s;
  static constexpr double share_min = 0.01;

  struct Counts {
    std::uint64_t lost = 0, total = 0;

    bool operator==(const Counts&) const = default;
  };

  /// Takes running counts, which may restart from 0.
  void observe(Counts counts, std::int64_t date);
  /// None: less than `share_min` was lost.
  [[nodiscard]] std::optional<Counts> excess(std::int64_t date) const;

 private:
  struct Increase {
    Counts counts;
    std::int64_t date = 0;
  };

  Counts last_;
  std::vector<Increase> increases_;
};

}  // namespace varpulis::server
