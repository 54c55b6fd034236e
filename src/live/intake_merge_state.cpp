// The merge in a checkpoint. Its lines are stored like those that no journal has, so an older release that takes over
// during a rolling upgrade processes them in arrival order. This index restores their splits, entries and times.
#include <algorithm>

#include "live/intake_merge.h"
#include "state/snapshot.h"

namespace varpulis::live {
namespace {

constexpr std::uint64_t merge_index_version = 1;

Error corrupt_merge_index() {
  return {ErrorCode::invalid_data,
          "the queued events in the checkpoint are corrupt, or were written by a newer release. Hint: use that "
          "release, or restore the state from a backup"};
}

}  // namespace

std::string Intake::save_merge_index() const {
  state::SnapshotWriter to;
  to.put(merge_index_version);
  to.put(merge_->wait_list().encode());
  to.put(passed_time_.value_or(EventTime::min()));
  for (const SplitMerge::Batch* const batch : merge_->batches()) {
    to.put(batch->split.connector);
    to.put(batch->split.split);
    to.put(static_cast<const QueuedBatch*>(batch)->lines.front().number);
    to.put(std::uint64_t{batch->left()});
    for (std::size_t i = batch->next; i < batch->times.size(); ++i) to.put(batch->times[i]);
  }
  return to.take();
}

/// Moves the first restored lines into the merge. `ties` has Batch::breaks_ties as digits, or is empty.
Result<void> Intake::load_merge_index(std::string_view index, std::string_view ties) {
  state::SnapshotReader from(index);
  std::uint64_t version = 0;
  std::string_view encoded;
  EventTime passed;
  if (!from.get(version) || version != merge_index_version || !from.get(encoded) || !from.get(passed))
    return corrupt_merge_index();
  std::optional<WaitList> list = WaitList::decode(encoded);
  if (!list) return corrupt_merge_index();
  merge_->wait_for(std::move(*list));
  if (passed != EventTime::min()) passed_time_ = passed;
  while (!from.at_end()) {
    auto batch = std::make_unique<QueuedBatch>();
    std::uint64_t entry = 0, count = 0, restored = 0;
    if (!from.get(batch->split.connector) || !from.get(batch->split.split) || !from.get(entry) || !from.get(count))
      return corrupt_merge_index();
    while (batch->times.size() < count) {
      if (!from.get(batch->times.emplace_back())) return corrupt_merge_index();
    }
    for (; restored < count && !lines_.empty(); lines_.pop_front()) {
      Lines& lines = batch->lines.emplace_back(std::move(lines_.front()));
      lines.origin = origin_named(batch->split.connector);
      lines.number = entry;
      restored += static_cast<std::uint64_t>(std::ranges::count(lines.text, '\n'));
    }
    if (restored != count) return corrupt_merge_index();
    batch->breaks_ties = ties.starts_with('1');
    ties.remove_prefix(ties.empty() ? 0 : 1);
    enqueue(std::move(batch));
  }
  return {};
}

}  // namespace varpulis::live
