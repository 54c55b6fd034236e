#include "cluster/worker/alert_relay.h"

namespace varpulis::cluster {

void AlertRelay::start(Send send) {
  scheduler_.spawn([this, send = std::move(send)] {
    while (!ends_) {
      deliver(send);
      came_->wait(ns_per_hour);
    }
  });
}

void AlertRelay::stop() {
  ends_ = true;
  came_->raise();
}

void AlertRelay::add(hosting::Alerts alerts) {
  if (!has_room()) alerts.missed += std::exchange(alerts.list, {}).size();
  {
    const MutexLock lock(mutex_);
    if (alerts.missed > 0) missed_[alerts.program] += std::exchange(alerts.missed, 0);
    for (const hosting::Alert& alert : alerts.list) bytes_ += alert.bytes();
    added_ += alerts.list.size();
    if (!alerts.list.empty()) waiting_.push_back(std::move(alerts));
  }
  came_->raise();
}

bool AlertRelay::secure() {
  constexpr std::int64_t patience = 2 * ns_per_s, interval = 10 * ns_per_ms, postponement_max = 5 * ns_per_minute;
  const std::uint64_t added = added_, delivered = delivered_;
  const std::int64_t end = scheduler_.now() + patience;
  while (delivered_ < added && !is_failing_ && !ends_ && scheduler_.now() < end) scheduler_.pause(interval);
  // With more alerts than the coordinator accepts, the queue never empties.
  const bool is_moving = delivered_ > delivered;
  return delivered_ >= added || is_moving || scheduler_.now() - sending_since_ > postponement_max;
}

std::vector<hosting::Alerts> AlertRelay::next_request() {
  constexpr std::size_t request_bytes = std::size_t{4} << 20U;
  const MutexLock lock(mutex_);
  std::vector<hosting::Alerts> request;
  for (const auto& [program, count] : std::exchange(missed_, {}))
    request.push_back({.program = program, .missed = count});
  for (std::size_t bytes = 0; !waiting_.empty() && bytes < request_bytes;) {
    hosting::Alerts& first = waiting_.front();
    hosting::Alerts& part =
        request.emplace_back(hosting::Alerts{.program = first.program, .may_be_repeated = first.may_be_repeated});
    auto next = first.list.begin();
    for (; next != first.list.end() && bytes < request_bytes; ++next) {
      bytes += next->bytes();
      part.list.push_back(std::move(*next));
    }
    first.list.erase(first.list.begin(), next);
    if (first.list.empty()) waiting_.pop_front();
  }
  return request;
}

void AlertRelay::deliver(const Send& send) {
  constexpr std::int64_t retry_pause = 500 * ns_per_ms;
  for (std::vector<hosting::Alerts> request = next_request(); !request.empty(); request = next_request()) {
    sending_since_ = scheduler_.now();
    while (!scheduler_.awaited<void>([&](Done<void> done) { send(request, std::move(done)); })) {
      is_failing_ = true;
      if (ends_) return;
      // The answer alone may have been lost.
      for (hosting::Alerts& alerts : request) alerts.may_be_repeated = true;
      scheduler_.pause(retry_pause);
    }
    is_failing_ = false;
    for (const hosting::Alerts& alerts : request) {
      for (const hosting::Alert& alert : alerts.list) bytes_ -= alert.bytes();
      delivered_ += alerts.list.size();
    }
  }
}

}  // namespace varpulis::cluster
