#include "mqtt/skipped_ids.h"

#include <algorithm>

namespace varpulis::mqtt {

void SkippedIds::see(std::uint16_t id) {
  constexpr std::uint64_t ids = 65'535;  // 0 is none
  const std::uint16_t last = std::exchange(last_, id);
  const std::uint64_t gap = last == 0 ? 0 : (ids + id - last - 1) % ids;
  if (gap == 0) {
    run_ = last == 0 ? 1 : run_ + 1;
    counts_up_ = counts_up_ || run_ >= run_min;
    return;
  }
  // Back to one that has just come: this broker takes the lowest that is free, or sends messages again.
  if (ids - gap <= std::min(run_, ids / 2)) reuses_ = true;
  if (counts_up_ && !reuses_) skipped_ += gap;
  run_ = 1;
}

}  // namespace varpulis::mqtt
