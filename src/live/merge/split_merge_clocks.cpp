// Recognizes a fast clock in a split without usable broker times: the events behind it agree with the other splits.
// Each decision follows from the queued events alone, so a merge that is restored from a checkpoint repeats it.
#include <algorithm>
#include <cmath>

#include "base/time.h"
#include "live/merge/split_merge.h"

namespace varpulis::live {
namespace {

/// A smaller lead is ordinary disorder.
constexpr double fast_lead_min = ns_per_minute;

/// As floats, so that the difference of any two times is defined.
void append_first_times(const std::list<std::unique_ptr<SplitMerge::Batch>>& batches, std::size_t count,
                        std::vector<double>& times) {
  for (const std::unique_ptr<SplitMerge::Batch>& batch : batches) {
    for (std::size_t i = batch->next; i < batch->times.size(); ++i) {
      if (count-- == 0) return;
      if (batch->times[i] != INT64_MIN) times.push_back(static_cast<double>(batch->times[i]));
    }
  }
}

double nth_latest(std::vector<double>& times, std::size_t n) {
  std::ranges::nth_element(times, times.begin() + static_cast<std::ptrdiff_t>(n), std::greater<>());
  return times[n];
}

}  // namespace

void SplitMerge::set_lookahead(std::size_t events) {
  if (std::exchange(lookahead_, events) != events) wait_for(WaitList(list_));
}

void SplitMerge::examine_head(Queue& queue) {
  if (lookahead_ == 0) return;
  if (queue.suspicion) suspects_.erase(*queue.suspicion);
  queue.suspicion.reset();
  if (queue.batches.empty()) return;
  const Head head = head_of(queue);
  const auto time = static_cast<double>(head.time);
  times_.clear();
  append_first_times(queue.batches, 1 + lookahead_, times_);
  const std::size_t stragglers = times_.size() / 25;  // a few late events say nothing about the head
  std::erase_if(times_, [time](double each) { return time - each <= fast_lead_min; });
  if (times_.size() <= stragglers) return;
  const double followers = nth_latest(times_, stragglers), lead = time - followers;
  // If the broker confirms the head's time, the followers are slow.
  if (std::abs(static_cast<double>(queue.batches.front()->broker_time()) - time) < lead / 2) return;
  queue.suspicion = {followers + lead / 10, head.serial};
  suspects_[*queue.suspicion] = &queue;
}

SplitMerge::Queue* SplitMerge::fast_queue() const {
  constexpr std::size_t events_per_split = 8, sample_size = 128;
  const auto& [suspicion, suspect] = *suspects_.rbegin();
  if (is_held(suspect->group)) return nullptr;
  times_.clear();
  for (auto each = queues_.begin(); each != queues_.end() && times_.size() < sample_size; ++each) {
    if (&each->second != suspect) append_first_times(each->second.batches, events_per_split, times_);
  }
  return !times_.empty() && nth_latest(times_, times_.size() / 2) < suspicion.first ? suspect : nullptr;
}

}  // namespace varpulis::live
