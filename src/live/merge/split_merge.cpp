#include "live/merge/split_merge.h"

#include <algorithm>

namespace varpulis::live {

void SplitMerge::wait_for(WaitList list) {
  list_ = std::move(list);
  std::erase_if(queues_, [](const auto& each) { return each.second.batches.empty(); });
  for (auto& [key, queue] : queues_) queue.awaited = nullptr;
  for (const WaitList::Connector& connector : list_.connectors) {
    for (const WaitList::Split& split : connector.awaited) queues_[{connector.name, split.name}].awaited = &split;
  }
  groups_.assign(list_.connectors.size() + fixed_groups, {});
  empty_awaited_ = empty_behind_ = 0;
  if (lookahead_ == 0) suspects_.clear();
  for (auto& [key, queue] : queues_) {
    queue.group = group_of(key);
    if (queue.events <= lookahead_) count_empty(queue, 1);
    if (!queue.batches.empty()) add_head(queue);
    examine_head(queue);
  }
}

SplitKey SplitMerge::split_of(std::string_view connector, std::string_view part) const {
  const WaitList::Connector* const listed = list_.find(connector);
  return {std::string(connector), listed != nullptr && listed->selected ? *listed->selected : std::string(part)};
}

bool SplitMerge::must_queue(const SplitKey& split) const {
  if (is_suspended_) return true;
  if (list_.find(split.connector) == nullptr) return !groups_[unlisted_group].heads.empty();
  return list_.horizon || !empty() || queues_.size() > queues_.count(split);
}

void SplitMerge::retime(const std::function<void(Batch&)>& change) {
  for (auto& [key, queue] : queues_) {
    for (const std::unique_ptr<Batch>& batch : queue.batches) change(*batch);
  }
  wait_for(WaitList(list_));  // rebuilds the heaps
}

void SplitMerge::push(std::unique_ptr<Batch> batch) {
  batch->serial = ++serials_;
  if (is_sorted(batch->split)) batch->split.split = std::string(sorted_split) + std::to_string(batch->serial);
  Queue& queue = queues_[batch->split];
  queue.group = group_of(batch->split);
  queue.batches.push_back(std::move(batch));
  ++batch_count_;
  set_size(queue, queue.events + queue.batches.back()->left());
  if (queue.batches.size() == 1) add_head(queue);
}

SplitMerge::Run SplitMerge::peek(std::size_t count_max) const {
  if (is_suspended_) return {};
  if (const Queue* const fast = suspects_.empty() ? nullptr : fast_queue())
    return {.batch = fast->batches.front().get(), .count = 1, .group = fast->group, .is_fast = true};
  if (lookahead_ > 0) count_max = 1;  // each head is examined
  Head first{.time = INT64_MAX, .serial = UINT64_MAX}, second = first;
  for (std::size_t i = 0; i < groups_.size(); ++i) {
    const Group& group = groups_[i];
    if (is_held(i)) continue;
    if (group.heads.empty() || group.heads.front().time > time_limit(i) || (i == sorted_group && is_waiting()))
      continue;
    // The two earliest heads of a heap are among its root and the root's children.
    for (std::size_t k = 0; k < std::min<std::size_t>(group.heads.size(), 3); ++k) {
      if (first > group.heads[k]) second = std::exchange(first, group.heads[k]);
      else if (second > group.heads[k]) second = group.heads[k];
    }
  }
  if (first.queue == nullptr) return {};
  if (const Head last{.time = time_limit(first.queue->group), .serial = UINT64_MAX}; second > last) second = last;
  Batch& batch = *first.queue->batches.front();
  const std::size_t limit = std::min(count_max, batch.left());
  std::size_t count = 1;
  while (count < limit &&
         second >
             Head{.time = batch.times[batch.next + count], .broker_time = first.broker_time, .serial = batch.serial})
    ++count;
  return {.batch = &batch, .count = count, .group = first.queue->group};
}

void SplitMerge::pop(const Run& run, std::size_t count) {
  std::vector<Head>& heads = groups_[run.group].heads;
  if (run.is_fast) {
    const auto head = std::ranges::find(heads, run.batch->serial, &Head::serial);
    *head = {.time = INT64_MIN, .broker_time = INT64_MIN, .serial = 0, .queue = head->queue};
    std::push_heap(heads.begin(), head + 1, std::greater<>());  // lifts it to the top
  }
  Queue& queue = *heads.front().queue;
  run.batch->next += count;
  std::unique_ptr<Batch> finished;
  if (run.batch->left() == 0) {
    finished = std::move(queue.batches.front());
    queue.batches.pop_front();
    --batch_count_;
  }
  set_size(queue, queue.events - count);
  if (!queue.batches.empty()) return replace_top(heads, head_of(queue));
  std::pop_heap(heads.begin(), heads.end(), std::greater<>());
  heads.pop_back();
  if (queue.awaited == nullptr) queues_.erase(run.batch->split);
}

void SplitMerge::set_size(Queue& queue, std::size_t events) {
  const bool was_empty = std::exchange(queue.events, events) <= lookahead_;
  if (was_empty != (events <= lookahead_)) count_empty(queue, was_empty ? -1 : 1);
  examine_head(queue);
}

bool SplitMerge::is_held(std::size_t group) const {
  return group != unlisted_group && (empty_behind_ > 0 || groups_[group].empty_unreachable > 0);
}

bool SplitMerge::is_drained() const {
  return empty() || (list_.horizon && !is_suspended_ && !is_waiting() && peek(1).batch == nullptr);
}

bool SplitMerge::horizon_admits(std::int64_t clock) const {
  if (!list_.horizon || is_suspended_ || is_waiting()) return false;
  return list_.horizon->is_idle && clock <= list_.horizon->limit && is_drained();
}

std::int64_t SplitMerge::time_limit(std::size_t group) const {
  return list_.horizon && group != unlisted_group ? list_.horizon->limit : INT64_MAX;
}

std::optional<std::int64_t> SplitMerge::last_time(const SplitKey& split) const {
  const auto found = queues_.find(split);
  if (found == queues_.end() || found->second.batches.empty()) return std::nullopt;
  return found->second.batches.back()->times.back();
}

std::vector<SplitMerge::Batch*> SplitMerge::batches() const {
  std::vector<Batch*> all;
  for (const auto& [key, queue] : queues_) {
    for (const std::unique_ptr<Batch>& batch : queue.batches) all.push_back(batch.get());
  }
  std::ranges::sort(all, {}, &Batch::serial);
  return all;
}

SplitMerge::Head SplitMerge::head_of(Queue& queue) {
  const Batch& batch = *queue.batches.front();
  return {.time = batch.times[batch.next],
          .broker_time = batch.breaks_ties ? batch.broker_time() : INT64_MAX,
          .serial = batch.serial,
          .queue = &queue};
}

/// One pass, where pop_heap() and push_heap() would take two.
void SplitMerge::replace_top(std::vector<Head>& heads, Head head) {
  std::size_t at = 0;
  for (std::size_t child = 1; child < heads.size(); child = 2 * at + 1) {
    child += child + 1 < heads.size() && heads[child] > heads[child + 1] ? 1U : 0U;
    if (heads[child] > head) break;
    heads[std::exchange(at, child)] = heads[child];
  }
  heads[at] = head;
}

/// A group's index follows from the position of its first connector.
std::size_t SplitMerge::group_of(const SplitKey& split) const {
  if (is_sorted(split)) return sorted_group;
  const WaitList::Connector* const listed = list_.find(split.connector);
  if (listed == nullptr) return unlisted_group;
  const auto first = std::ranges::find(list_.connectors, listed->group, &WaitList::Connector::group);
  return static_cast<std::size_t>(first - list_.connectors.begin()) + fixed_groups;
}

void SplitMerge::add_head(Queue& queue) {
  std::vector<Head>& heads = groups_[queue.group].heads;
  heads.push_back(head_of(queue));
  std::push_heap(heads.begin(), heads.end(), std::greater<>());
}

void SplitMerge::count_empty(const Queue& queue, int change) {
  if (queue.awaited == nullptr) return;
  empty_awaited_ += change;
  (queue.awaited->is_unreachable ? groups_[queue.group].empty_unreachable : empty_behind_) += change;
}

}  // namespace varpulis::live
