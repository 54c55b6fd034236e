// An MQTT client that a test drives: options as KEY=VALUE on the command line, commands on standard input, events on standard output.
#include <atomic>
#include <cstdio>
#include <iostream>
#include <thread>

#include <fmt/format.h>

#include "mqtt/client.h"

namespace {

using namespace varpulis;

template <typename... Parts>
void say(fmt::format_string<Parts...> text, Parts&&... parts) {
  const std::string line = fmt::format(text, std::forward<Parts>(parts)...) + "\n";
  std::fwrite(line.data(), 1, line.size(), stdout);
  std::fflush(stdout);
}

class Told final : public mqtt::ClientEvents {
 public:
  void connected(bool session_present) override { say("connected {}", session_present ? "session" : "anew"); }
  void disconnected(const std::string& cause, std::chrono::milliseconds retry_in) override {
    say("disconnected {} {}", retry_in.count(), cause);
  }
  void received(std::span<const mqtt::Message> messages) override {
    for (const mqtt::Message& message : messages) {
      say("received {} {} qos={}{}{} {}", ++number_, message.topic, message.qos, message.retained ? " retained" : "",
          message.repeated ? " repeated" : "", message.payload);
    }
  }
  void published(std::uint64_t number) override { say("published {}", number); }
  void refused(std::uint64_t number, const std::string& /*payload*/, const std::string& cause) override { say("refused {} {}", number, cause); }
  void warned(const std::string& what) override { say("warned {}", what); }

  [[nodiscard]] std::uint64_t number() const { return number_; }

 private:
  std::atomic<std::uint64_t> number_ = 0;
};

/// The next word of a line, which loses it.
std::string_view word(std::string_view& line) {
  const std::size_t space = line.find(' ');
  const std::string_view found = line.substr(0, space);
  line.remove_prefix(space == std::string_view::npos ? line.size() : space + 1);
  return found;
}

int number(std::string_view text) { return std::stoi(std::string(text)); }

}  // namespace

int main(int count, char** arguments) {
  mqtt::ClientOptions options{.host = "127.0.0.1"};
  options.now = [] { return std::chrono::nanoseconds(std::chrono::steady_clock::now().time_since_epoch()).count(); };
  std::vector<mqtt::Subscription> subscriptions;
  std::chrono::milliseconds acknowledge_after{0};
  for (int i = 1; i < count; ++i) {
    const std::string_view argument = arguments[i];
    const std::string_view key = argument.substr(0, argument.find('='));
    const std::string value(argument.substr(key.size() + 1));
    if (key == "host") options.host = value;
    if (key == "port") options.port = static_cast<std::uint16_t>(number(value));
    if (key == "version") options.version = number(value);
    if (key == "client_id") options.client_id = value;
    if (key == "username") options.username = value;
    if (key == "password") options.password = varpulis::Secret(value);
    if (key == "keeps_session") options.keeps_session = value == "true";
    if (key == "keep_alive") options.keep_alive = std::chrono::seconds(number(value));
    if (key == "unacknowledged_max") options.unacknowledged_max = static_cast<std::size_t>(number(value));
    if (key == "outgoing_max_bytes") options.outgoing_max_bytes = static_cast<std::size_t>(number(value));
    if (key == "connect_limit") options.connect_limit = std::chrono::milliseconds(number(value));
    if (key == "retry") {
      options.retry_min = std::chrono::milliseconds(number(value));
      options.retry_max = 3 * options.retry_min;
    }
    if (key == "acknowledge_after") acknowledge_after = std::chrono::milliseconds(number(value));
    if (key == "will") options.will = mqtt::Will{.topic = value, .payload = "gone", .qos = 1};
    if (key.starts_with("tls") && !options.tls) options.tls.emplace();
    if (key == "tls_ca") options.tls->ca_file = value;
    if (key == "tls_certificate") options.tls->certificate_file = value;
    if (key == "tls_key") options.tls->key_file = value;
    if (key.starts_with("qos")) subscriptions.push_back({value, static_cast<std::uint8_t>(number(key.substr(3)))});
  }
  Told told;
  net::Loop loop;
  mqtt::Client client(loop, options, subscriptions, told);
  client.start();
  std::jthread journal;  // syncs now and then, and everything until then is safe
  if (acknowledge_after.count() > 0) {
    journal = std::jthread([&](const std::stop_token& stop) {
      while (!stop.stop_requested()) {
        const std::uint64_t last = told.number();
        std::this_thread::sleep_for(acknowledge_after);
        client.acknowledge(last);
      }
    });
  }
  for (std::string text; std::getline(std::cin, text);) {
    std::string_view line = text;
    const std::string_view command = word(line);
    if (command == "acknowledge") client.acknowledge(static_cast<std::uint64_t>(number(line)));
    if (command == "pause") client.pause();
    if (command == "resume") client.resume();
    if (command == "state") say("state {}", client.state());
    if (command == "publish" || command == "retain") {  // publish QOS TOPIC PAYLOAD
      const auto qos = static_cast<std::uint8_t>(number(word(line)));
      const std::string_view topic = word(line);
      const std::optional<std::uint64_t> given = client.publish(topic, line, qos, command == "retain");
      say("given {}", given ? std::to_string(*given) : "none");
    }
  }
}
