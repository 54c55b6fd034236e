#include "ops/event_time/arrival_windows.h"

#include "ops/windows/session_window.h"
#include "ops/windows/tumbling_window.h"
#include "ops/windows/window_spellings.h"

namespace varpulis::ops {
namespace {

/// What follows the aggregates in the state of ops/windows/aggregated_window.cpp.
Result<void> read_lacking_rows(state::SnapshotReader& from, ClosedWindows& closed) {
  std::uint64_t count = 0;
  VARPULIS_CHECK(from.get(count));
  for (std::string_view ring; count > 0; --count) {  // empty, because these windows do not slide
    VARPULIS_CHECK(from.get(ring));
    VARPULIS_CHECK(from.get(ring));
  }
  VARPULIS_CHECK(from.get(count));
  for (std::uint64_t slot = 0, rows = 0; count > 0; --count) {
    VARPULIS_CHECK(from.get_numbers(slot, rows));
    closed.note_lacking_rows(static_cast<std::uint32_t>(slot));
  }
  return {};
}

}  // namespace

Result<EventTime> read_arrival_windows(const EventTimeWindow& window, state::SnapshotReader& from, WindowKeys& keys,
                                       ClosedWindows& closed, std::vector<KeyRows>& by_slot) {
  const auto plan = window.gap > 0 ? session_window(window.gap, 0) : tumbling_window(LocalGrid(window.windows.grid), 0);
  const std::unique_ptr<WindowPolicy> policy = plan->make(true);
  VARPULIS_CHECK(keys.load(from));
  VARPULIS_CHECK(policy->load(from));
  VARPULIS_CHECK(WindowSpellings().load(from));
  VARPULIS_CHECK(closed.load(from));
  VARPULIS_CHECK(read_lacking_rows(from, closed));
  by_slot.resize(keys.slot_end());
  for (std::uint32_t slot = 0; slot < by_slot.size(); ++slot) {
    if (policy->rows(slot) == 0) continue;
    const WindowPolicy::Open open = policy->open_window(slot);
    KeyRows& key = by_slot[slot];
    key.deadline = open.end;
    key.first = open.start;
    key.folded_last = open.last;
    key.folded = true;
    key.stale = closed.resume(slot, key);
  }
  return policy->time();
}

}  // namespace varpulis::ops
