#include "whynot/thinned_input.h"

#include <algorithm>

namespace varpulis::whynot {

void ThinnedInput::apply(data::Epoch& epoch) {
  if (removed_.empty()) return;
  std::vector<data::Bitmap> kept;
  kept.reserve(epoch.types.size());
  for (const data::Rows& rows : epoch.types) kept.emplace_back(rows.size(), true);
  std::vector<std::size_t> next_row(epoch.types.size());
  for (std::uint32_t position = 0; position < epoch.positions; ++position) {
    const std::uint32_t type = epoch.type_of_position[position];
    if (type == data::Epoch::no_type) {
      clock_ = std::max(clock_, epoch.clock[position]);
    } else if (removed_.contains(epoch.first_position + position)) {
      kept[type].set(next_row[type]++, false);
      epoch.type_of_position[position] = data::Epoch::no_type;
      ++epoch.ticks;
    } else {
      clock_ = std::max(clock_, std::min(epoch.types[type].time(next_row[type]++).ns, epoch.clock[position]));
    }
    epoch.clock[position] = clock_;
  }
  for (std::size_t type = 0; type < kept.size(); ++type) {
    if (kept[type].count() < epoch.types[type].size())
      epoch.types[type] = data::compact(epoch.types[type].where(kept[type]));
  }
}

}  // namespace varpulis::whynot
