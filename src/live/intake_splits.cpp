// The reading thread's use of the split tracker: wait lists, resuming paused splits, and statistics.
#include <algorithm>

#include "live/intake_merge.h"

namespace varpulis::live {

/// Puts a changed list behind the batches that have arrived. True: the reading thread has something to do.
bool Intake::queue_wait_list() {
  const std::int64_t now = clock_.now();
  const bool was_waiting = splits_->is_waiting();
  std::optional<std::string> list = splits_->take_wait_list(now);
  if (!list) return splits_->is_waiting() != was_waiting;
  MessageBatch batch;
  batch.is_wait_list = true;
  batch.encode(wait_list_connector, arrivals_.at(clock_.date(), now), {.part = {}, .text = std::move(*list)}, {});
  waiting_bytes_ += batch.bytes.size();
  waiting_.push_back(std::move(batch));
  return true;
}

void Intake::review_splits() {
  std::vector<catalog::Source*> resumable;
  {
    const MutexLock lock(mutex_);
    const bool has_connectors = !origins_.empty() && origins_.front()->type != nullptr;
    if (!has_connectors) return;
    splits_->review(clock_.now(), lacks_room_ || waiting_bytes_ >= pause_bytes() / 2, warnings_);
    limit_task_rows();
    queue_wait_list();
    if (lines_.empty() && merge_->is_drained() && kept_.empty() && batches_.empty() && waiting_.empty())
      splits_->note_drained();
    for (std::size_t i = 0; i < origins_.size(); ++i) {
      const Origin& origin = *origins_[i];
      if (origin.source && !origin.has_paused && splits_->take_resumable(i)) resumable.push_back(origin.source.get());
    }
  }
  for (catalog::Source* const source : resumable) source->resume();
}

std::vector<std::string> Intake::warnings() { return std::exchange(warnings_, {}); }

bool Intake::has_backlog() {
  const MutexLock lock(mutex_);
  return splits_->has_backlog();
}

void Intake::add_split_statistics(Statistics& statistics) {
  for (std::size_t i = 0; i < origins_.size() && origins_[i]->type != nullptr; ++i) {
    Statistics::Connector& connector = statistics.connectors[i];
    SplitTracker::Status status = splits_->status(i);
    for (SplitStatus& split : status.splits) {
      if (const auto lag = connector.lags.find(split.name); lag != connector.lags.end()) split.lag = lag->second;
    }
    connector.splits = std::move(status.splits);
    connector.waits_expired = status.waits_expired;
    connector.overflows = status.overflows;
  }
  for (const SplitMerge::Batch* const batch : merge_->batches()) {
    if (merge_->horizon() && batch->times[batch->next] > merge_->horizon()->limit) continue;  // not a backlog
    const auto connector =
        std::ranges::find(statistics.connectors, batch->split.connector, &Statistics::Connector::name);
    if (connector != statistics.connectors.end()) connector->waiting += batch->left();
    statistics.waiting_bytes += batch->left() * static_cast<const QueuedBatch*>(batch)->bytes_per_line;
  }
}

}  // namespace varpulis::live
