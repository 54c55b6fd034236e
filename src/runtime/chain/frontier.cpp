#include "runtime/chain/frontier.h"

namespace varpulis::runtime {

FrontierReader::FrontierReader(std::span<const FrontierHistory* const> histories, const Timeline& timeline)
    : timeline_(timeline) {
  cursors_.reserve(histories.size());
  for (const FrontierHistory* history : histories)
    cursors_.push_back({.value = history->initial, .changes = history->changes});
  seek(0);
}

void FrontierReader::seek(std::uint32_t index) {
  bound_ = EventTime::max();
  valid_until_ = UINT32_MAX;
  for (Cursor& cursor : cursors_) {
    for (; !cursor.changes.empty(); cursor.changes = cursor.changes.subspan(1)) {
      const std::uint32_t at = timeline_.indices()[cursor.changes.front().first];
      if (at >= index) {
        valid_until_ = std::min(valid_until_, at + 1);
        break;
      }
      cursor.value = cursor.changes.front().second;
    }
    bound_ = std::min(bound_, cursor.value.bound);
  }
}

catalog::DueTime FrontierReader::first_pending(EventTime from, EventTime to) const {
  catalog::DueTime first = catalog::DueTime::never();
  for (const Cursor& cursor : cursors_) {
    const catalog::DueTime& pending = cursor.value.pending;
    if (pending.time >= from && pending.time <= to) first = std::min(first, pending);
  }
  return first;
}

}  // namespace varpulis::runtime
