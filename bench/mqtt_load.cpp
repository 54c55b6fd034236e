// Receives or sends many messages with QoS 1, for bench/mqtt.py.
//   mqtt_load PORT VERSION receive COUNT DELAY   as the client "ours-VERSION"; acknowledges every DELAY ms, 0: at once
//   mqtt_load PORT VERSION send COUNT            100 bytes each, to the topic "load"
#include <atomic>
#include <condition_variable>
#include <cstdlib>

#include <fmt/format.h>

#include "base/mutex.h"
#include "mqtt/client.h"

namespace {

using namespace varpulis;

class Counted final : public mqtt::ClientEvents {
 public:
  std::atomic<std::uint64_t> received_count = 0, published_count = 0;
  mqtt::Client* acknowledges_at_once = nullptr;

  /// False: not within the time.
  bool wait_for(const std::atomic<std::uint64_t>& count, std::uint64_t wanted,
                std::chrono::milliseconds time = std::chrono::hours(1)) {
    MutexLock lock(mutex_);
    return changed_.wait_for(lock, time, [&] { return count >= wanted; });
  }

  void connected(bool /*session_present*/) override {}
  void disconnected(const std::string& cause, std::chrono::milliseconds /*retry_in*/) override {
    fmt::print(stderr, "{}\n", cause);
  }
  void received(std::span<const mqtt::Message> messages) override {
    received_count += messages.size();
    if (acknowledges_at_once != nullptr) acknowledges_at_once->acknowledge(received_count);
    tell();
  }
  void published(std::uint64_t number) override {
    published_count = number;
    tell();
  }
  void refused(std::uint64_t /*number*/, const std::string& /*payload*/, const std::string& cause) override {
    fmt::print(stderr, "{}\n", cause);
  }
  void warned(const std::string& what) override { fmt::print(stderr, "{}\n", what); }

 private:
  void tell() {
    const MutexLock lock(mutex_);
    changed_.notify_one();
  }
  Mutex mutex_;
  std::condition_variable changed_;
};

}  // namespace

int main(int arguments, char** argument) {
  if (arguments < 5) return 2;
  const std::string_view version = argument[2];
  const bool is_receiving = argument[3] == std::string_view("receive");
  const std::uint64_t count = std::strtoull(argument[4], nullptr, 10);
  std::chrono::milliseconds delay(arguments > 5 ? std::atoi(argument[5]) : 0);
  mqtt::ClientOptions options{.host = "127.0.0.1"};
  options.port = static_cast<std::uint16_t>(std::atoi(argument[1]));
  options.version = version == "5" ? 5 : 4;
  std::vector<mqtt::Subscription> subscriptions;
  if (is_receiving) {
    options.client_id = fmt::format("ours-{}", version);
    options.keeps_session = true;
    subscriptions.push_back({.filter = "load", .qos = 1});
  }
  Counted counted;
  net::Loop loop;
  mqtt::Client client(loop, options, subscriptions, counted);
  if (is_receiving && delay.count() == 0) counted.acknowledges_at_once = &client;
  client.start();
  if (is_receiving) {
    if (delay.count() == 0) delay = std::chrono::hours(1);
    while (!counted.wait_for(counted.received_count, count, delay)) client.acknowledge(counted.received_count);
    return 0;
  }
  const std::string payload(100, 'x');
  for (std::uint64_t i = 0; i < count; ++i) {
    while (true) {
      const std::uint64_t before = counted.published_count;
      if (client.publish("load", payload, 1, false)) break;
      counted.wait_for(counted.published_count, before + 1);
    }
  }
  counted.wait_for(counted.published_count, count);
}
