// The part for Redis. Lookups: the fields of the hash under the key, or else the JSON text under it.

#include <nlohmann/json.hpp>

#include "clients/redis/redis_connection.h"
#include "clients/redis/redis_connectors.h"

namespace varpulis::clients {
namespace {

class Lookup {
 public:
  Lookup(const Settings& settings, const varpulis_egress* egress) : connection_(settings, Egress(egress)), prefix_(settings.get("key_prefix")) {}

  varpulis_outcome request(const varpulis_key& key, std::int64_t timeout_ms, Answer answer) {
    if (!connection_.wrong().empty()) return answer.failed(connection_.wrong());
    connection_.set_limit(std::chrono::milliseconds(timeout_ms));
    const bool was_connected = connection_.is_open();
    varpulis_outcome outcome = ask(key, answer);
    // A connection that lay idle may have been closed by the server.
    if (outcome == varpulis_failed && was_connected && !connection_.is_open()) outcome = ask(key, answer);
    return outcome;
  }

 private:
  varpulis_outcome ask(const varpulis_key& key, Answer answer) {
    if (!connection_.is_open() && !connection_.open()) return lost(answer);
    const std::string name = prefix_ + std::string(key.text.data, key.text.size);
    const RedisReply hash = connection_.ask({"HGETALL", name});
    if (!hash) return lost(answer);
    if (hash->type == REDIS_REPLY_ARRAY && hash->elements > 1) {
      nlohmann::ordered_json fields = nlohmann::ordered_json::object();
      for (std::size_t i = 0; i + 1 < hash->elements; i += 2)
        fields[std::string(text_of(*hash->element[i]))] = text_of(*hash->element[i + 1]);
      return answer.found(fields.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace));
    }
    // Where the key is no hash, Redis says WRONGTYPE.
    if (is_error(*hash) && !text_of(*hash).starts_with("WRONGTYPE")) return answer.failed(text_of(*hash));
    const RedisReply text = connection_.ask({"GET", name});
    if (!text) return lost(answer);
    if (text->type == REDIS_REPLY_NIL) return varpulis_missing;
    if (text->type != REDIS_REPLY_STRING)
      return answer.failed(is_error(*text) ? text_of(*text)
                                           : "unexpected Redis reply type for the lookup key; expected a string. Hint: "
                                             "store lookup values with SET");
    return answer.found(text_of(*text));
  }

  varpulis_outcome lost(Answer answer) { return connection_.has_timed_out() ? varpulis_timed_out : answer.failed(connection_.cause()); }

  RedisConnection connection_;
  std::string prefix_;
};

constexpr varpulis_lookup_client client = lookup_client<Lookup>();

}  // namespace

varpulis_result reach_redis(const varpulis_settings* settings, const varpulis_host* host, varpulis_take_text take,
                            void* to) {
  RedisConnection connection(Settings(settings->settings, settings->count), Egress(host->egress));
  if (!connection.wrong().empty()) return detail::give(never(connection.wrong()), take, to);
  connection.set_limit(std::chrono::seconds(5));
  if (!connection.open()) return detail::give(connection.lost(), take, to);
  // A server that requires signing in says so at the first command.
  const RedisReply pong = connection.ask({"PING"});
  if (pong == nullptr || is_error(*pong))
    return detail::give(
        not_now(connection.place() + ": " + (pong == nullptr ? connection.cause() : std::string(text_of(*pong)))), take,
        to);
  return detail::give(
      {.text = "connected to " + connection.place() + (connection.user().empty() ? "" : " as " + connection.user())},
      take, to);
}

}  // namespace varpulis::clients

extern "C" const varpulis_lookup_client* varpulis_lookup_2() { return &varpulis::clients::client; }

extern "C" const varpulis_connector* varpulis_connector_4(varpulis_text type) {
  using namespace varpulis::clients;
  const std::string_view name = view(type);
  if (name == "redis_stream") return &redis_stream_connector;
  if (name == "redis_list") return &redis_list_connector;
  return name == "redis_channel" ? &redis_channel_connector : nullptr;
}
