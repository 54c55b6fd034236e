#include "connect/mqtt_source.h"

#include <algorithm>
#include <deque>

#include "base/mutex.h"
#include "connect/liveness.h"
#include "connect/loaded_lookup.h"
#include "connect/mqtt_settings.h"
#include "connect/retained_messages.h"
#include "connect/retry_notice.h"
#include "mqtt/topic_filter.h"

namespace varpulis::connect {
namespace {

std::string_view filter_of(const catalog::ConnectorSettings& subscription) {
  const std::string_view topic = text_of(subscription, "topic");
  return topic.empty() ? "#" : topic;
}

/// The places of this source: that an earlier run had a session at the broker, and mqtt::ClientEvents::noted().
constexpr std::string_view session_part = "session", unreleased_part = "unreleased";

/// Hands over what the broker sends, and confirms it when it is safe.
class MqttSource final : public catalog::Source, mqtt::ClientEvents {
 public:
  MqttSource(mqtt::ClientOptions options, std::vector<mqtt::Subscription> subscriptions)
      : address_(fmt::format("{}:{}", options.host, options.port)),
        keeps_session_(options.keeps_session),
        expects_qos_2_(keeps_session_ &&
                       std::ranges::all_of(subscriptions, [](const auto& each) { return each.qos == 2; })),
        client_(network(), std::move(options), std::move(subscriptions), *this) {}
  ~MqttSource() override { liveness_.stop(); }

  Result<void> start(const std::vector<catalog::SourcePlace>& places, catalog::SourcePort& port) override {
    had_session_ = std::ranges::count(places, session_part, &catalog::SourcePlace::part) > 0;
    port_ = &port;
    liveness_.start(port, [this] { client_.ping(); });
    const auto unreleased = std::ranges::find(places, unreleased_part, &catalog::SourcePlace::part);
    retained_.restore(places);
    client_.start(unreleased == places.end() ? std::string() : unreleased->text);
    return {};
  }
  void resume() override { client_.resume(); }
  void confirm(std::uint64_t /*number*/) override {}  // the client's numbers also count skipped messages
  void confirm_places(std::uint64_t calls) override {
    std::optional<Progress> safe;
    {
      const MutexLock lock(mutex_);
      for (; !unconfirmed_.empty() && unconfirmed_.front().calls <= calls; unconfirmed_.pop_front())
        safe = unconfirmed_.front();
    }
    if (!safe) return;
    client_.acknowledge(safe->messages);
    client_.acknowledge_reads(safe->reads);
  }

 private:
  /// Calls of SourcePort::take(), and the client's reads and messages that they cover.
  struct Progress {
    std::uint64_t calls = 0, reads = 0, messages = 0;
  };

  void take(std::span<const catalog::SourceMessage> messages, const catalog::SourcePlace& place) {
    ++progress_.calls;
    {
      const MutexLock lock(mutex_);
      unconfirmed_.push_back(progress_);
    }
    if (!port_->take(messages, place)) client_.pause();
  }
  /// Takes messages_, which are what is left of `read`.
  void take_read(std::span<const mqtt::Message> read) {
    catalog::SourcePlace hashes = keeps_session_ ? retained_.take_changes() : catalog::SourcePlace();
    if (place_.part.empty()) std::swap(place_, hashes);
    // A batch has one offset. A second one may precede it only if a crash in between brings the messages back unflagged.
    const auto returns_live = [](const mqtt::Message& each) { return each.qos > 0 && !each.retained; };
    if (!hashes.part.empty() && std::ranges::all_of(read, returns_live)) take({}, std::exchange(hashes, {}));
    ++progress_.reads;
    progress_.messages += read.size();
    take(messages_, std::exchange(place_, {}));
    if (!hashes.part.empty()) take({}, hashes);
  }
  bool admit(const mqtt::Message& message) {
    const bool is_new =
        retained_.admit(message.topic, message.payload, message.retained, !is_gapless_ || message.qos == 0);
    if (!is_new && !std::exchange(has_reported_copy_, true))
      port_->tell(
          fmt::format("skipping retained messages that were already processed, such as that of {}", message.topic));
    if (message.retained && retained_.is_full() && !std::exchange(has_reported_limit_, true)) {
      port_->tell(
          fmt::format("the limit of {} tracked topics is reached, so the retained messages of further topics repeat "
                      "after a restart. Hint: use `version: 5` with --state-dir",
                      RetainedMessages::topics_max));
    }
    return is_new;
  }

  void connected(bool session_present) override {
    liveness_.set_connected(true);
    is_gapless_ = session_present;
    if (had_session_ && !session_present) {
      port_->tell(
          keeps_session_
              ? fmt::format(
                    "{} no longer has this pipeline's session, so messages published since the last connection are "
                    "lost. Hint: persist sessions on the broker (Mosquitto: `persistence true` and a short "
                    "`autosave_interval`)",
                    address_)
              : std::string(
                    "messages published since the last connection are lost. Hint: use --state-dir, so that the broker "
                    "queues them in a persistent session"));
    }
    if (!std::exchange(had_session_, true) && keeps_session_)
      take({}, {.part = std::string(session_part), .text = "1"});
    port_->tell(fmt::format("connected to {}", address_));
  }
  void heard() override { liveness_.set_connected(true); }
  void disconnected(const std::string& cause, std::chrono::milliseconds retry_in) override {
    liveness_.set_connected(false);
    // Told once, not with every attempt.
    if (std::exchange(told_, cause) == cause) return;
    port_->tell(retry_notice(cause, retry_in));
  }
  void received(std::span<const mqtt::Message> messages) override {
    told_.clear();
    messages_.clear();
    for (const mqtt::Message& message : messages) {
      if (admit(message)) messages_.push_back({.payload = message.payload, .topic = message.topic});
    }
    if (expects_qos_2_ && std::ranges::any_of(messages, [](const mqtt::Message& each) { return each.qos < 2; })) {
      expects_qos_2_ = false;
      port_->tell(
          "messages are arriving with a QoS below 2, so a crash may duplicate or lose them. Hint: configure the "
          "publishers to use QoS 2 as well");
    }
    take_read(messages);
  }
  void noted(const std::string& unreleased) override {
    place_ = {.part = std::string(unreleased_part), .text = unreleased};
  }
  void published(std::uint64_t /*number*/) override {}
  void refused(std::uint64_t /*number*/, const std::string& /*payload*/, const std::string& /*cause*/) override {}
  void warned(const std::string& what) override { port_->tell(what); }

  std::string address_;
  bool keeps_session_;
  bool expects_qos_2_;
  bool had_session_ = false;
  bool is_gapless_ = false;  // the broker has queued the messages since the last connection
  RetainedMessages retained_;
  bool has_reported_copy_ = false, has_reported_limit_ = false;
  Progress progress_;
  Mutex mutex_;
  std::deque<Progress> unconfirmed_ VARPULIS_GUARDED_BY(mutex_);
  catalog::SourcePlace place_;  // of the next read
  catalog::SourcePort* port_ = nullptr;
  std::vector<catalog::SourceMessage> messages_;
  std::string told_;
  Liveness liveness_;
  mqtt::Client client_;  // last: its events use the rest
};

}  // namespace

Result<std::unique_ptr<catalog::Source>> open_mqtt_source(const std::vector<catalog::ConnectorSettings>& subscriptions, const catalog::SourceHost& host) {
  VARPULIS_TRY(mqtt::ClientOptions options, mqtt_options(subscriptions.front(), host.identity));
  options.egress = catalog::egress_of(host.permissions);
  options.notes_unreleased = options.keeps_session = !host.identity.empty();
  options.now = [] { return std::chrono::nanoseconds(std::chrono::steady_clock::now().time_since_epoch()).count(); };
  std::vector<mqtt::Subscription> wanted;
  for (const catalog::ConnectorSettings& each : subscriptions) {
    const std::string_view filter = filter_of(each);
    if (Result<void> checked = mqtt::check_filter(filter); !checked) return std::move(checked).error().during(fmt::format("subscribing to {}", filter));
    VARPULIS_TRY(std::uint8_t qos, mqtt_qos(each));
    // A broker may send a message once for each subscription that matches it, so no two of them may match the same.
    const auto covering = std::ranges::find_if(wanted, [&](const mqtt::Subscription& other) { return mqtt::covers(other.filter, filter); });
    if (covering != wanted.end()) {
      covering->qos = std::max(covering->qos, qos);
      continue;
    }
    for (const mqtt::Subscription& other : wanted) {
      if (mqtt::covers(filter, other.filter)) qos = std::max(qos, other.qos);
    }
    std::erase_if(wanted, [&](const mqtt::Subscription& other) { return mqtt::covers(filter, other.filter); });
    const auto crossing = std::ranges::find_if(wanted, [&](const mqtt::Subscription& other) { return mqtt::overlap(other.filter, filter); });
    if (crossing != wanted.end()) {
      return Error(ErrorCode::invalid_argument,
                   fmt::format("connector {}: topic filters `{}` and `{}` overlap, so messages could be duplicated. "
                               "Hint: declare a second "
                               "connector for one of them, or use one filter that covers both",
                               each.connector, crossing->filter, filter));
    }
    wanted.push_back({.filter = std::string(filter), .qos = qos});
  }
  return std::unique_ptr<catalog::Source>(std::make_unique<MqttSource>(std::move(options), std::move(wanted)));
}

bool is_mqtt_topic_of(const catalog::ConnectorSettings& subscription, std::string_view topic) { return mqtt::matches(filter_of(subscription), topic); }

}  // namespace varpulis::connect
