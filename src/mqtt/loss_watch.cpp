#include "mqtt/loss_watch.h"

namespace varpulis::mqtt {
namespace {

// `max_queued_messages` and `max_inflight_messages` as mosquitto 2 comes.
constexpr std::uint64_t usual_queue = 1'000, usual_in_flight = 20;
constexpr std::chrono::seconds quiet_time{1}, gathering_time{10};
constexpr std::string_view remedy = "raise `max_queued_messages` on the broker";

}  // namespace

void LossWatch::connected(bool session_present) {
  ids_.begin();
  backlog_ = 0;
  if (!session_present) return;
  quiet_.emplace(loop_);
  watch_backlog();
}

void LossWatch::received(std::span<const Message> messages) {
  for (const Message& message : messages) {
    ++received_;
    if (message.qos == 0) continue;
    awaited_ = received_;
    ++backlog_;
    ids_.see(message.id);
  }
  if (ids_.has_any() && !is_gathering_) tell_skipped();
}

/// A gap shows only with the message behind it, which may be long in coming. Until then the size of the backlog is the only sign.
void LossWatch::watch_backlog() {
  quiet_->start(quiet_time, [this, before = received_, was_waited_for = acknowledged_ < awaited_, dropped = dropped_] {
    if (backlog_ > usual_queue + usual_in_flight || dropped_ > dropped) return;
    if (received_ > before || was_waited_for) return watch_backlog();
    if (backlog_ < usual_queue) return;
    events_.warned(fmt::format(
        "{} had queued {} messages, which is Mosquitto's default limit, so later messages may be lost. Hint: {}",
        broker_, backlog_, remedy));
  });
}

void LossWatch::tell_skipped() {
  const std::uint64_t count = ids_.take();
  is_gathering_ = count > 0;
  if (count == 0) return;
  dropped_ += count;
  events_.warned(fmt::format(
      "{} dropped {} {} for this client, according to gaps in its packet identifiers ({} since startup). Hint: {}",
      broker_, count, count == 1 ? "message" : "messages", dropped_, remedy));
  if (!gathering_) gathering_.emplace(loop_);
  gathering_->start(gathering_time, [this] { tell_skipped(); });
}

void LossWatch::end() {
  tell_skipped();
  is_gathering_ = false;
  quiet_.reset();
  gathering_.reset();
}

}  // namespace varpulis::mqtt
