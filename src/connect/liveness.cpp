#include "connect/liveness.h"

#include <future>
#include <utility>

#include "catalog/split_port.h"
#include "connect/network.h"

namespace varpulis::connect {
namespace {

constexpr int idle_seconds_before_ping = 5;
constexpr int response_seconds_max = 8;  // under 20 s together with the default poll interval of S3

}  // namespace

void Liveness::start(catalog::SourcePort& port, std::function<void()> ping) {
  port_ = &port;
  ping_ = std::move(ping);
  is_running_ = true;
  // Other input waits for the first connection attempt. A source that polls reports its own splits.
  if (ping_) port.splits().set_state({}, catalog::SplitState::behind);
  network().post([this] {
    timer_.emplace(network());
    schedule();
  });
}

void Liveness::stop() {
  if (!std::exchange(is_running_, false)) return;
  const auto stopped = std::make_shared<std::promise<void>>();
  network().post([this, stopped] {
    timer_.reset();
    stopped->set_value();
  });
  stopped->get_future().wait();
}

void Liveness::set_connected(bool is_connected) {
  const MutexLock lock(mutex_);
  silent_seconds_ = 0;
  if (std::exchange(is_connected_, is_connected) != is_connected) {
    port_->set_connected(is_connected);
    if (ping_) port_->splits().set_state({}, catalog::SplitState::caught_up);
  }
  if (std::exchange(has_timed_out_, false) && is_connected) port_->tell("the server is responding again");
}

void Liveness::extend() {
  const MutexLock lock(mutex_);
  silent_seconds_ = 0;
}

void Liveness::schedule() {
  timer_->start(std::chrono::seconds(1), [this] {
    if (count_second()) ping_();
    schedule();
  });
}

bool Liveness::count_second() {
  const MutexLock lock(mutex_);
  if (!is_connected_.value_or(true)) return false;
  if (++silent_seconds_ == response_seconds_max + (ping_ ? idle_seconds_before_ping : 0)) {
    is_connected_ = false;
    has_timed_out_ = true;
    port_->set_connected(false);
    port_->tell(fmt::format(
        "no response from the server for {} s; still waiting. Hint: check the server and the network path to it",
        silent_seconds_));
  }
  return ping_ && silent_seconds_ == idle_seconds_before_ping;
}

}  // namespace varpulis::connect
