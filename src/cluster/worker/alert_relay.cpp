#include "cluster/worker/alert_relay.h"

#include "cluster/wire.h"

namespace varpulis::cluster {

void AlertRelay::start(Send send) {
  scheduler_.spawn([this, send = std::move(send)] {
    while (!ends_) {
      deliver(send);
      came_->wait(ns_per_hour);
    }
  });
}

Result<bool> AlertRelay::poll(const Fetch& fetch) {
  const std::uint64_t delivered = queue_.acknowledged();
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
  queue_.add(std::move(alerts));
  came_->raise();
}

void AlertRelay::flush() {
  constexpr std::int64_t patience = 2 * ns_per_s, interval = 10 * ns_per_ms;
  const std::uint64_t added = queue_.added();
  const std::int64_t end = scheduler_.now() + patience;
  while (queue_.acknowledged() < added && !is_failing_ && !ends_ && scheduler_.now() < end) scheduler_.pause(interval);
}

void AlertRelay::deliver(const Send& send) {
  constexpr std::int64_t retry_pause = 500 * ns_per_ms;
  constexpr std::size_t request_bytes_max = std::size_t{4} << 20U;
  for (std::size_t request_bytes = request_bytes_max; !ends_;) {
    const std::vector<hosting::Alerts> request = queue_.take(request_bytes);
    if (request.empty()) return;
    is_failing_ = !scheduler_.awaited<void>([&](Done<void> done) { send(request, std::move(done)); });
    if (is_failing_) {
      // On a slow link, a large request would time out again.
      request_bytes = std::max<std::size_t>(request_bytes / 4, 1);
      queue_.rewind();
      scheduler_.pause(retry_pause);
    } else {
      request_bytes = std::clamp(request_bytes * 2, hosting::AlertQueue::batch_bytes, request_bytes_max);
      queue_.acknowledge();
    }
  }
}

}  // namespace varpulis::cluster
