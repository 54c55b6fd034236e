// Lists as queues. What was taken lies in a list of our own until it is confirmed, so that no message is lost with the process that took it.
#include <algorithm>
#include <thread>
#include <utility>

#include "clients/redis/redis_connection.h"
#include "clients/redis/redis_connectors.h"
#include "clients/redis/redis_numbered_sink.h"

namespace varpulis::clients {
namespace {

constexpr std::chrono::seconds patience{5};
constexpr std::size_t messages_max = 1000;

constexpr std::string_view move_many = R"(
local taken = {}
for i = 1, tonumber(ARGV[1]) do
  local message = redis.call('LPOP', KEYS[1])
  if not message then break end
  redis.call('RPUSH', KEYS[2], message)
  taken[i] = message
end
return taken)";
constexpr std::string_view give_back = R"(
while true do
  local message = redis.call('RPOP', KEYS[2])
  if not message then return 0 end
  redis.call('LPUSH', KEYS[1], message)
end)";

std::string list_of(const Settings& settings) {
  const std::string list = settings.get("list");
  return list.empty() ? list : settings.get("key_prefix") + list;
}

/// The own list has the messages behind `confirmed_` up to `taken_`, in their order.
class ListSource {
 public:
  static std::unique_ptr<ListSource> open(const std::vector<Settings>& subscriptions, const Host& host, const std::vector<Place>& /*places*/, std::string& cause) {
    std::unique_ptr<ListSource> source(new ListSource(subscriptions.front(), host));
    cause = source->connection_.wrong();
    for (const Settings& each : subscriptions) {
      if (list_of(each) != source->list_)
        cause =
            "the `.from` clauses of this connector read several lists, or a list and a channel. Hint: "
            "declare a connector for each";
    }
    return cause.empty() ? std::move(source) : nullptr;
  }
  ~ListSource() {
    // No later run comes back for what a program without a stored state has left.
    connection_.set_limit(patience);
    if (is_for_once_ && connection_.is_open() && taken_ > confirmed_) static_cast<void>(connection_.ask({"EVAL", give_back, "2", list_, own_list_}));
  }
  ListSource(const ListSource&) = delete;
  ListSource& operator=(const ListSource&) = delete;

  Outcome poll(std::int64_t wait_ms, const Taker& taker) {
    connection_.set_limit(patience);
    if (!connection_.is_open()) {
      if (!connection_.open()) return connection_.lost();
      if (Outcome outcome = begin(taker); outcome.result != varpulis_fine) return outcome;
      if (!std::exchange(was_connected_, true)) taker.tell("connected to " + connection_.place());
    }
    if (taker.is_paused(list_)) {
      is_behind_ = true;
      std::this_thread::sleep_for(std::chrono::milliseconds(wait_ms));
      return {};
    }
    RedisReply reply = to_take_up_ > 0
                           ? connection_.ask({"LRANGE", own_list_, std::to_string(taken_ - confirmed_),
                                              std::to_string(taken_ - confirmed_ + 999)})
                           : connection_.ask({"EVAL", move_many, "2", list_, own_list_, std::to_string(messages_max)});
    if (reply != nullptr && reply->type == REDIS_REPLY_ARRAY && reply->elements == 0 && !is_behind_ &&
        !taker.is_survey()) {
      const std::string seconds = "0." + std::to_string(1000 + std::min<std::int64_t>(std::max<std::int64_t>(wait_ms, 1), 999)).substr(1);
      reply = connection_.ask({"BLMOVE", list_, own_list_, "LEFT", "RIGHT", seconds});
    }
    if (reply == nullptr) return connection_.lost();
    if (is_error(*reply)) return refused(*reply);
    std::vector<varpulis_message> messages;
    const auto add = [&](const redisReply& message) { messages.push_back({.payload = text(text_of(message)), .topic = text(list_), .time = varpulis_no_time, .members = {}}); };
    if (reply->type == REDIS_REPLY_STRING) add(*reply);
    for (std::size_t i = 0; reply->type == REDIS_REPLY_ARRAY && i < reply->elements; ++i) add(*reply->element[i]);
    // BLMOVE returns only the first message of a burst.
    is_behind_ =
        !messages.empty() && (to_take_up_ > 0 || reply->type == REDIS_REPLY_STRING || messages.size() == messages_max);
    taken_ += messages.size();
    to_take_up_ -= std::min<std::uint64_t>(to_take_up_, messages.size());
    if (!messages.empty()) taker.take(messages, list_);
    taker.set_state(list_, is_behind_ ? varpulis_behind : varpulis_caught_up);
    return {};
  }

  void confirm(std::uint64_t number) {
    if (number <= confirmed_) return;
    to_confirm_ = number - confirmed_;
    connection_.set_limit(patience);
    static_cast<void>(trim());  // where it fails, the next poll() connects anew, tries again and says why
  }

 private:
  ListSource(const Settings& settings, const Host& host)
      : connection_(settings, host.egress), list_(list_of(settings)), own_list_(key_beside(list_, host.connector + ":" + own_name(host))), is_for_once_(host.identity.empty()) {}

  /// On each new connection: what the own list has that this process does not know. It may be of an earlier one, or an answer that was lost.
  Outcome begin(const Taker& taker) {
    const RedisReply length = connection_.ask({"LLEN", own_list_});
    if (length == nullptr) return connection_.lost();
    if (is_error(*length)) return refused(*length);
    const auto has = static_cast<std::uint64_t>(length->integer);
    // The answer to a confirmation was lost, and it was done.
    if (const std::uint64_t count = std::exchange(in_doubt_, 0); count > 0 && has == taken_ - confirmed_ - count) {
      confirmed_ += count;
      to_confirm_ -= count;
    }
    if (has < taken_ - confirmed_) {
      taker.tell(connection_.place() + " was restored to an older state; messages may be redelivered");
      confirmed_ = taken_;
      to_confirm_ = 0;
    }
    to_take_up_ = has - (taken_ - confirmed_);
    return to_confirm_ == 0 ? Outcome() : trim();
  }

  Outcome trim() {
    if (!connection_.is_open()) return connection_.lost();
    const RedisReply reply = connection_.ask({"LTRIM", own_list_, std::to_string(to_confirm_), "-1"});
    if (reply == nullptr) {
      in_doubt_ = to_confirm_;
      return connection_.lost();
    }
    if (is_error(*reply)) return refused(*reply);
    confirmed_ += std::exchange(to_confirm_, 0);
    return {};
  }

  [[nodiscard]] Outcome refused(const redisReply& error) {
    const std::string cause = connection_.close_after(error);
    return text_of(error).find("WRONGTYPE") != std::string_view::npos
               ? never(cause + ". Hint: set `list` to a key of type list")
               : not_now(cause);
  }

  RedisConnection connection_;
  const std::string list_, own_list_;
  const bool is_for_once_;
  bool was_connected_ = false, is_behind_ = true;
  std::uint64_t taken_ = 0, confirmed_ = 0;
  std::uint64_t to_confirm_ = 0;  // more of them, as soon as Redis has heard of it
  std::uint64_t in_doubt_ = 0;    // of these the first ones, to whose confirmation no answer came
  std::uint64_t to_take_up_ = 0;  // messages in the own list that were not handed over by this process
};

class ListSink final : public RedisNumberedSink {
 public:
  static std::unique_ptr<ListSink> open(const Settings& settings, const Host& host, std::string& cause) {
    std::unique_ptr<ListSink> sink(new ListSink(settings, host));
    cause = sink->wrong();
    return cause.empty() ? std::move(sink) : nullptr;
  }

 private:
  ListSink(const Settings& settings, const Host& host) : RedisNumberedSink(settings, host, list_of(settings), "redis.call('RPUSH', KEYS[1], unpack(ARGV, 5))", "") {}
};

}  // namespace

const varpulis_connector redis_list_connector = {.source = &source_client<ListSource>, .sink = &sink_client<ListSink>, .reach = &reach_redis};

}  // namespace varpulis::clients
