#include "clients/redis/redis_connection.h"
#include "clients/redis/redis_connectors.h"

namespace varpulis::clients {

varpulis_result reach_redis(const varpulis_settings* settings, const varpulis_host* host, varpulis_take_text take, void* to) {
  RedisConnection connection(Settings(settings->settings, settings->count), Egress(host->egress));
  if (!connection.wrong().empty()) return detail::give(never(connection.wrong()), take, to);
  connection.set_limit(std::chrono::seconds(5));
  if (!connection.open()) return detail::give(not_now(connection.place() + ": " + connection.cause()), take, to);
  // A server that requires signing in says so at the first command.
  const RedisReply pong = connection.ask({"PING"});
  if (pong == nullptr || is_error(*pong)) return detail::give(not_now(connection.place() + ": " + (pong == nullptr ? connection.cause() : std::string(text_of(*pong)))), take, to);
  return detail::give({.text = "connected to " + connection.place() + (connection.user().empty() ? "" : " as " + connection.user())}, take, to);
}

}  // namespace varpulis::clients
