#include "cluster/worker/alert_relay.h"

#include "cluster/wire.h"

namespace varpulis::cluster {
namespace {

/// Moves leading elements until `bytes` reaches `bytes_max`.
template <typename Element>
void fill_alert_request(std::vector<Element>& from, std::vector<Element>& to, std::size_t& bytes,
                        std::size_t bytes_max) {
  auto next = from.begin();
  for (; next != from.end() && bytes < bytes_max; ++next) {
    bytes += next->bytes();
    to.push_back(std::move(*next));
  }
  from.erase(from.begin(), next);
}

}  // namespace

void AlertRelay::start(Send send) {
  scheduler_.spawn([this, send = std::move(send)] {
    while (!ends_) {
      deliver(send);
      came_->wait(ns_per_hour);
    }
  });
}

Result<bool> AlertRelay::poll(const Fetch& fetch) {
  const std::uint64_t delivered = delivered_;
  const hosting::AlertViewRequest request = cache_->request();
  VARPULIS_TRY(const std::string bytes, scheduler_.awaited<std::string>([&](Done<std::string> done) {
    fetch(wire_bytes(request), std::move(done));
  }));
  VARPULIS_TRY(hosting::AlertView view, wire_value<hosting::AlertView>(bytes));
  const bool has_changed = view.silences.has_value();
  cache_->update(request, std::move(view), delivered);
  return has_changed;
}

void AlertRelay::start_polling(Fetch fetch, Warn warn) {
  constexpr std::int64_t start_timeout = 3 * ns_per_s, retry_pause = 200 * ns_per_ms;
  constexpr int failures_before_warning = 30;
  // A coordinator of an earlier release lacks the route, and has no silences.
  const auto has_failed = [](const Result<bool>& polled) {
    return !polled && polled.error().code() != ErrorCode::invalid_argument;
  };
  const std::int64_t deadline = scheduler_.now() + start_timeout;
  Result<bool> first = poll(fetch);
  for (; has_failed(first) && scheduler_.now() < deadline; first = poll(fetch)) scheduler_.pause(retry_pause);
  if (has_failed(first)) warn("cannot load the silences, so all alerts are sent for now: " + first.error().message());
  scheduler_.spawn([this, has_failed, fetch = std::move(fetch), warn = std::move(warn)] {
    for (int failures = 0; !ends_;) {
      const Result<bool> changed = poll(fetch);
      failures = has_failed(changed) ? failures + 1 : 0;
      if (failures == failures_before_warning)
        warn("cannot refresh the silences; the known ones remain in use: " + changed.error().message());
      // The next request confirms a change, for which the caller of the API is waiting.
      if (!changed || !*changed) stopped_->wait(ns_per_s);
    }
  });
}

void AlertRelay::stop() {
  ends_ = true;
  stopped_->raise();
  came_->raise();
}

void AlertRelay::add(hosting::Alerts alerts) {
  if (!has_room()) alerts.count_as_missed();
  {
    const MutexLock lock(mutex_);
    if (alerts.missed > 0) missed_[alerts.program] += std::exchange(alerts.missed, 0);
    bytes_ += alerts.bytes();
    added_ += alerts.count();
    if (alerts.count() > 0) waiting_.push_back(std::move(alerts));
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
    fill_alert_request(first.list, part.list, bytes, request_bytes);
    fill_alert_request(first.resolutions, part.resolutions, bytes, request_bytes);
    if (first.count() == 0) waiting_.pop_front();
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
      bytes_ -= alerts.bytes();
      delivered_ += alerts.count();
    }
  }
}

}  // namespace varpulis::cluster
