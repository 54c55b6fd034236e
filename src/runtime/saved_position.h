#pragma once
#include "state/snapshot.h"

namespace varpulis::runtime {

/// The part of a saved state that belongs to no stream.
inline constexpr std::string_view program_part = "program";

/// The beginning of that part: how far the input was read.
struct SavedPosition {
  std::uint64_t next = 0, ticks = 0;
  EventTime clock = EventTime::min();

  void save(state::SnapshotWriter& to) const {
    to.put(next);
    to.put(ticks);
    to.put(clock);
  }
  [[nodiscard]] Result<void> load(state::SnapshotReader& from) {
    VARPULIS_CHECK(from.get(next));
    VARPULIS_CHECK(from.get(ticks));
    return from.get(clock);
  }
};

}  // namespace varpulis::runtime
