#include "clients/redis/redis_connection.h"

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <vector>

#include "os/host.h"
#include "os/process.h"
#include "os/socket.h"

namespace varpulis::clients {

std::string key_beside(const std::string& key, std::string_view name) {
  const std::size_t open = key.find('{');
  const std::size_t close = open == std::string::npos ? open : key.find('}', open);
  const bool has_tag = close != std::string::npos && close > open + 1;
  return (has_tag ? key : "{" + key + "}") + ":varpulis:" + std::string(name);
}

std::string own_name(const Host& host) {
  return host.identity.empty() ? os::host_name() + "-" + std::to_string(os::process_id()) : host.identity;
}

RedisConnection::RedisConnection(const Settings& settings, const Egress& egress) : address_(settings), egress_(egress) {
  const std::string url = settings.get("url");
  if (url.find("://") != std::string::npos && !url.starts_with("redis://"))
    wrong_ = "`url` has an unsupported scheme. Hint: use redis://";
  if (address_.host.empty()) address_.host = "localhost";
  for (const auto& [name, value] : address_.parameters) {
    if (name == "db") address_.name = value;
    else wrong_ = "`" + name + "` in `url` is not supported. Hint: the only supported parameter is db=NUMBER";
  }
  const char* const end = address_.port.data() + address_.port.size();
  if (!address_.port.empty() && std::from_chars(address_.port.data(), end, port_).ptr != end)
    wrong_ = "`" + address_.port + "` in `url` is not a valid port. Hint: use an integer from 1 to 65535";
}

std::string RedisConnection::place() const {
  const bool is_ipv6 = address_.host.find(':') != std::string::npos;
  return (is_ipv6 ? "[" + address_.host + "]" : address_.host) + ":" + std::to_string(port_);
}

bool RedisConnection::open() {
  has_timed_out_ = false;
  std::vector<std::string> hosts{address_.host};
  if (egress_.is_limited()) {
    hosts = egress_.allowed(address_.host, cause_);
    if (hosts.empty()) return false;
  }
  for (const std::string& host : hosts) {
    context_.reset(redisConnectWithTimeout(host.c_str(), port_, time_left()));
    if (context_ == nullptr || context_->err == 0) break;
  }
  if (context_ == nullptr) {
    cause_ = "out of memory";
    return false;
  }
  if (context_->err != 0) {
    fail();
    return false;
  }
  if (!address_.password.empty() &&
      !(address_.user.empty() ? is_accepted({"AUTH", address_.password.reveal()})
                              : is_accepted({"AUTH", address_.user, address_.password.reveal()})))
    return false;
  return address_.name.empty() || is_accepted({"SELECT", address_.name});
}

bool RedisConnection::is_accepted(std::initializer_list<std::string_view> words) {
  const RedisReply reply = ask(words);
  if (reply == nullptr) return false;
  if (!is_error(*reply)) return true;
  cause_ = text_of(*reply);
  context_.reset();
  return false;
}

/// The connection broke: another one has to be made.
void RedisConnection::fail() {
  cause_ = context_->errstr;
  has_timed_out_ = (context_->err == REDIS_ERR_IO && (errno == EAGAIN || errno == EWOULDBLOCK || errno == ETIMEDOUT)) || cause_.find("timed out") != std::string::npos;
  if (has_timed_out_) cause_ = "timed out waiting for a response";
  context_.reset();
}

/// A time of 0 would mean to wait for ever.
timeval RedisConnection::time_left() const {
  const auto left = std::chrono::duration_cast<std::chrono::milliseconds>(deadline_ - Clock::now()).count();
  const std::int64_t ms = std::max<std::int64_t>(left, 1);
  return {.tv_sec = ms / 1000, .tv_usec = ms % 1000 * 1000};
}

RedisReply RedisConnection::ask(std::span<const std::string_view> words) {
  add(words);
  return next();
}

void RedisConnection::add(std::span<const std::string_view> words) {
  if (context_ == nullptr) return;
  std::vector<const char*> texts;
  std::vector<std::size_t> sizes;
  for (const std::string_view word : words) {
    texts.push_back(word.data());
    sizes.push_back(word.size());
  }
  redisAppendCommandArgv(context_.get(), static_cast<int>(words.size()), texts.data(), sizes.data());
}

RedisReply RedisConnection::next() {
  if (context_ == nullptr) return nullptr;
  cause_.clear();
  redisSetTimeout(context_.get(), time_left());  // of each read, so that all commands together keep to the limit
  void* reply = nullptr;
  if (redisGetReply(context_.get(), &reply) != REDIS_OK) fail();
  return RedisReply(static_cast<redisReply*>(reply));
}

bool RedisConnection::send() {
  int is_done = 0;
  while (context_ != nullptr && is_done == 0) {
    if (redisBufferWrite(context_.get(), &is_done) != REDIS_OK) fail();
  }
  return context_ != nullptr;
}

RedisReply RedisConnection::wait_for_message(std::chrono::milliseconds wait) {
  cause_.clear();
  const Clock::time_point end = Clock::now() + wait;
  // A read that hiredis breaks off makes the connection useless, so it only begins where there is something.
  while (true) {
    void* reply = nullptr;
    if (redisGetReplyFromReader(context_.get(), &reply) != REDIS_OK) break;
    if (reply != nullptr) return RedisReply(static_cast<redisReply*>(reply));
    const auto left = std::chrono::duration_cast<std::chrono::milliseconds>(end - Clock::now()).count();
    if (os::wait_for(os::Socket{context_->fd}, os::Readiness::readable, left)) return nullptr;
    if (redisBufferRead(context_.get()) != REDIS_OK) break;
  }
  fail();
  return nullptr;
}

}  // namespace varpulis::clients
