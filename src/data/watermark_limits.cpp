#include "data/watermark_limits.h"

#include <algorithm>

namespace varpulis::data {

void LimitReader::seek(std::uint32_t position) {
  const auto next = std::ranges::upper_bound(changes_, position, {}, &LimitChange::position);
  begin_ = next == changes_.begin() ? 0 : std::prev(next)->position;
  count_ = (next == changes_.end() ? UINT32_MAX : next->position) - begin_;
  limit_ = EventTime::max();
  if (next == changes_.begin()) return;
  for (const WatermarkLimit& each : std::prev(next)->limits) {
    if (each.time < limit_ && std::ranges::binary_search(types_, each.type)) limit_ = each.time;
  }
}

}  // namespace varpulis::data
