#include "hosting/alert_queue.h"

#include <algorithm>

namespace varpulis::hosting {
namespace {

/// The store applies resolutions after the alerts of their batch, so each goes with the alerts that precede it.
std::vector<Alerts> split_into_batches(Alerts whole) {
  const Alerts blank{.program = whole.program, .may_be_repeated = whole.may_be_repeated, .version = whole.version};
  std::vector<Alerts> parts{blank};
  parts.front().missed = whole.missed;
  std::size_t bytes = 0;
  const auto part_for = [&](const auto& item) -> Alerts& {
    if (bytes >= AlertQueue::batch_bytes) {
      parts.push_back(blank);
      bytes = 0;
    }
    bytes += item.bytes();
    return parts.back();
  };
  std::ranges::stable_sort(whole.resolutions, {}, &AlertResolution::position);
  auto next = whole.resolutions.begin();
  for (Alert& alert : whole.list) {
    for (; next != whole.resolutions.end() && next->position < alert.position; ++next)
      part_for(*next).resolutions.push_back(std::move(*next));
    part_for(alert).list.push_back(std::move(alert));
  }
  for (; next != whole.resolutions.end(); ++next) part_for(*next).resolutions.push_back(std::move(*next));
  return parts;
}

bool can_be_joined(const Alerts& first, const Alerts& second) {
  return first.program == second.program && first.version == second.version &&
         first.may_be_repeated == second.may_be_repeated && first.resolutions.empty() && second.resolutions.empty();
}

}  // namespace

/// A rule may resolve on every normal reading, which would soon fill the queue during an outage.
bool AlertQueue::Pipeline::absorb(const AlertResolution& resolution) {
  const auto found = resolutions.find(Group(resolution.rule, resolution.key));
  if (found == resolutions.end() || found->second.first->is_taken) return false;
  AlertResolution& queued = *found->second.second;
  queued.time = std::max(queued.time, resolution.time);
  queued.position = std::max(queued.position, resolution.position);
  return true;
}

void AlertQueue::add(Alerts alerts) {
  std::vector<Alerts> batches = split_into_batches(std::move(alerts));
  const MutexLock lock(mutex_);
  for (Alerts& batch : batches) add_batch(std::move(batch));
}

void AlertQueue::add_batch(Alerts alerts) {
  if (alerts.count() == 0 && alerts.missed == 0) return;
  Pipeline& pipeline = pipelines_[alerts.program];
  for (const Alert& alert : alerts.list) pipeline.resolutions.erase(Group(alert.rule, alert.key));
  std::erase_if(alerts.resolutions, [&pipeline](const AlertResolution& each) { return pipeline.absorb(each); });
  if (alerts.count() == 0 && alerts.missed == 0) return;

  const std::size_t bytes = sizeof(Batch) + alerts.bytes();
  Batch& batch = pipeline.batches.emplace_back(Batch{.alerts = std::move(alerts), .bytes = bytes});
  for (AlertResolution& each : batch.alerts.resolutions) {
    // The old key points into another batch.
    pipeline.resolutions.erase(Group(each.rule, each.key));
    pipeline.resolutions.try_emplace(Group(each.rule, each.key), &batch, &each);
  }
  for (const Alert& alert : batch.alerts.list) {
    const auto found = pipeline.resolutions.find(Group(alert.rule, alert.key));
    if (found != pipeline.resolutions.end() && found->second.second->position < alert.position)
      pipeline.resolutions.erase(found);
  }
  order_.push_back(&batch);
  pipeline.bytes += bytes;
  bytes_ += bytes;
  added_ += batch.alerts.count();
}

bool AlertQueue::has_room(std::string_view program) const {
  const MutexLock lock(mutex_);
  const auto found = pipelines_.find(program);
  if (found == pipelines_.end() || found->second.bytes < limits_.reserved_bytes) return true;
  return found->second.bytes < limits_.pipeline_bytes && bytes_ < limits_.total_bytes;
}

void AlertQueue::visit_pending(std::string_view program, const std::function<void(const Alerts&)>& visit) const {
  const MutexLock lock(mutex_);
  const auto found = pipelines_.find(program);
  if (found == pipelines_.end()) return;
  for (const Batch& batch : found->second.batches) visit(batch.alerts);
}

std::uint64_t AlertQueue::added() const {
  const MutexLock lock(mutex_);
  return added_;
}

std::uint64_t AlertQueue::acknowledged() const {
  const MutexLock lock(mutex_);
  return acknowledged_;
}

std::vector<Alerts> AlertQueue::take(std::size_t bytes_wanted) {
  std::vector<Alerts> copies;
  const MutexLock lock(mutex_);
  for (std::size_t bytes = 0; taken_ < order_.size() && bytes < bytes_wanted; ++taken_) {
    Batch& batch = *order_[taken_];
    batch.is_taken = true;
    bytes += batch.bytes;
    if (copies.empty() || !can_be_joined(copies.back(), batch.alerts)) {
      copies.push_back(batch.alerts);
      continue;
    }
    copies.back().missed += batch.alerts.missed;
    std::ranges::copy(batch.alerts.list, std::back_inserter(copies.back().list));
  }
  return copies;
}

void AlertQueue::acknowledge() {
  const MutexLock lock(mutex_);
  for (; taken_ > 0; --taken_, order_.pop_front()) {
    const Batch& batch = *order_.front();
    const auto owner = pipelines_.find(batch.alerts.program);
    Pipeline& pipeline = owner->second;
    for (const AlertResolution& each : batch.alerts.resolutions) {
      const auto found = pipeline.resolutions.find(Group(each.rule, each.key));
      if (found != pipeline.resolutions.end() && found->second.first == &batch) pipeline.resolutions.erase(found);
    }
    acknowledged_ += batch.alerts.count();
    bytes_ -= batch.bytes;
    pipeline.bytes -= batch.bytes;
    pipeline.batches.pop_front();
    if (pipeline.batches.empty()) pipelines_.erase(owner);
  }
}

void AlertQueue::rewind() {
  const MutexLock lock(mutex_);
  while (taken_ > 0) {
    Batch& batch = *order_[--taken_];
    batch.is_taken = false;
    batch.alerts.may_be_repeated = true;
  }
}

}  // namespace varpulis::hosting
