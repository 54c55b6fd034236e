// Publish and subscribe. Redis keeps nothing: a disconnected subscriber misses what is published.
#include <algorithm>
#include <utility>

#include "client/redis_pattern.h"
#include "clients/heartbeat.h"
#include "clients/redis/redis_connection.h"
#include "clients/redis/redis_connectors.h"

namespace varpulis::clients {
namespace {

constexpr std::chrono::seconds patience{5};
constexpr int reconnect_after_ms = 25'000;  // of an unanswered ping; late, because reconnecting loses messages
constexpr std::size_t messages_max = 4096;

std::string channel_of(const Settings& settings) { return settings.get("channel", settings.get("topic")); }

/// Reads the reply to one pipelined command.
Outcome confirmation(RedisConnection& connection) {
  const RedisReply reply = connection.next();
  if (reply == nullptr) return connection.lost();
  return is_error(*reply) ? not_now(connection.close_after(*reply)) : Outcome();
}

class ChannelSource {
 public:
  static std::unique_ptr<ChannelSource> open(const std::vector<Settings>& subscriptions, const Host& host, const std::vector<Place>& /*places*/, std::string& cause) {
    std::unique_ptr<ChannelSource> source(new ChannelSource(subscriptions.front(), host));
    cause = source->connection_.wrong();
    for (const Settings& each : subscriptions) {
      const std::string channel = channel_of(each);
      if (!each.get("list").empty())
        cause = "the `.from` clauses of this connector mix a list and a channel. Hint: declare a connector for each";
      else if (channel.empty())
        cause = "missing parameter `channel` or `list`. Hint: set one of them to select what to read";
      source->channels_.push_back(channel);
    }
    return cause.empty() ? std::move(source) : nullptr;
  }

  Outcome poll(std::int64_t wait_ms, const Taker& taker) {
    if (!connection_.is_open()) {
      if (Outcome outcome = begin(); outcome.result != varpulis_fine) return outcome;
      if (!std::exchange(was_connected_, true)) taker.tell("connected to " + connection_.place());
    }
    std::vector<RedisReply> replies;
    std::vector<varpulis_message> messages;
    for (std::chrono::milliseconds wait(wait_ms); replies.size() < messages_max; wait = std::chrono::milliseconds(0)) {
      RedisReply reply = connection_.wait_for_message(wait);
      if (reply == nullptr) break;
      heartbeat_.heard();
      add(*reply, messages);
      replies.push_back(std::move(reply));
    }
    if (!messages.empty()) taker.take(messages);
    if (!connection_.is_open()) return connection_.lost();
    return look_alive();
  }
  void confirm(std::uint64_t /*number*/) {}

 private:
  ChannelSource(const Settings& settings, const Host& host) : connection_(settings, host.egress) {}

  Outcome begin() {
    connection_.set_limit(patience);
    if (!connection_.open()) return connection_.lost();
    for (const std::string& channel : channels_) connection_.add({client::is_redis_pattern(channel) ? "PSUBSCRIBE" : "SUBSCRIBE", channel});
    for (std::size_t i = 0; i < channels_.size(); ++i) {
      if (Outcome outcome = confirmation(connection_); outcome.result != varpulis_fine) return outcome;
    }
    heartbeat_.heard();
    return {};
  }

  /// ["message", channel, payload] or ["pmessage", pattern, channel, payload]. Redis sends a message once for each subscription that matches it: the first counts.
  void add(const redisReply& reply, std::vector<varpulis_message>& messages) const {
    if (reply.type != REDIS_REPLY_ARRAY || reply.elements < 3) return;
    const std::string_view kind = text_of(*reply.element[0]);
    if (kind != "message" && kind != "pmessage") return;
    const std::string_view subscribed = text_of(*reply.element[1]), channel = text_of(*reply.element[reply.elements - 2]), payload = text_of(*reply.element[reply.elements - 1]);
    const auto first = std::ranges::find_if(channels_, [&](const std::string& each) { return each == channel || client::matches_redis_pattern(each, channel); });
    if (first == channels_.end() || *first != subscribed) return;
    messages.push_back({.payload = text(payload), .topic = text(channel), .time = varpulis_no_time, .members = {}});
  }

  /// A connection that broke without a word looks like an idle one.
  Outcome look_alive() {
    if (heartbeat_.is_overdue(reconnect_after_ms)) connection_.close();
    if (heartbeat_.is_overdue()) return unresponsive(connection_.place());
    if (!heartbeat_.is_ping_due()) return {};
    heartbeat_.pinged();
    connection_.add({"PING"});
    return connection_.send() ? Outcome() : connection_.lost();
  }

  RedisConnection connection_;
  std::vector<std::string> channels_;
  bool was_connected_ = false;
  Heartbeat heartbeat_;
};

class ChannelSink {
 public:
  static constexpr std::size_t records_max = 1000;
  static constexpr std::int64_t gather_ms = 0;

  static std::unique_ptr<ChannelSink> open(const Settings& settings, const Host& host, std::string& cause) {
    std::unique_ptr<ChannelSink> sink(new ChannelSink(settings, host));
    cause = sink->connection_.wrong();
    return cause.empty() ? std::move(sink) : nullptr;
  }

  Outcome send(std::span<const varpulis_record> records, std::uint64_t /*first*/, std::size_t& taken) {
    connection_.set_limit(patience);
    if (!connection_.is_open() && !connection_.open()) return connection_.lost();
    for (const varpulis_record& record : records) connection_.add({"PUBLISH", channel_, view(record.payload)});
    for (taken = 0; taken < records.size(); ++taken) {
      if (Outcome outcome = confirmation(connection_); outcome.result != varpulis_fine) return outcome;
    }
    return {};
  }

 private:
  ChannelSink(const Settings& settings, const Host& host) : connection_(settings, host.egress), channel_(channel_of(settings)) {
    if (channel_.empty()) channel_ = host.connector + "-output";
  }

  RedisConnection connection_;
  std::string channel_;
};

}  // namespace

const varpulis_connector redis_channel_connector = {.source = &source_client<ChannelSource>, .sink = &sink_client<ChannelSink>, .reach = &reach_redis};

}  // namespace varpulis::clients
