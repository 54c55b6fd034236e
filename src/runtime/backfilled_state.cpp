#include "runtime/backfilled_state.h"

#include <algorithm>

#include "runtime/late_starts.h"
#include "runtime/saved_position.h"

namespace varpulis::runtime {
namespace {

Result<SavedPosition> position_in(const state::SavedState& saved) {
  SavedPosition position;
  state::SnapshotReader reader(saved.find({}, program_part)->bytes);
  VARPULIS_CHECK(position.load(reader));
  return position;
}

std::string encoded(const SavedPosition& position) {
  state::SnapshotWriter bytes;
  position.save(bytes);
  return bytes.take();
}

}  // namespace

Result<std::string> with_backfilled_streams(std::string_view current, const BackfilledStreams& backfilled,
                                            const plan::Plan& plan) {
  VARPULIS_TRY(const state::SavedState own, state::SavedState::open(current));
  VARPULIS_TRY(const state::SavedState other, state::SavedState::open(backfilled.state));
  VARPULIS_TRY(const SavedPosition before, position_in(own));
  VARPULIS_TRY(SavedPosition after, position_in(other));
  after.next = std::max(after.next, before.next);
  after.ticks = before.ticks + (after.next - before.next);  // the number of events stays the same
  after.clock = std::max(after.clock, before.clock);

  std::string bytes;
  bytes.reserve(current.size() + backfilled.state.size());
  state::SavedStateWriter to([&bytes](std::string_view more) { bytes += more; });
  const auto is_backfilled = [&](const state::Blob& blob) {
    return std::ranges::count(backfilled.streams, blob.name.stream) > 0;
  };
  for (const state::Blob& blob : own.blobs()) {
    const bool is_global = blob.name.stream.empty();
    if (is_global && blob.name.part == program_part)
      to.add(blob.name, encoded(after).append(blob.bytes.substr(encoded(before).size())));
    else if (is_global ? blob.name.part != late_starts_part : !is_backfilled(blob)) to.add(blob.name, blob.bytes);
  }
  for (const state::Blob& blob : other.blobs()) {
    if (is_backfilled(blob)) to.add(blob.name, blob.bytes);
  }
  VARPULIS_CHECK(replace_late_starts(own, plan, backfilled.streams, backfilled.missing_until, to));
  to.finish();
  return bytes;
}

}  // namespace varpulis::runtime
