#include "clients/redis/redis_numbered_sink.h"

#include <charconv>

namespace varpulis::clients {
namespace {

constexpr std::chrono::seconds patience{5};
/// Numbers of programs that are gone vanish by themselves. Without a stored state a program never asks for them again.
constexpr std::string_view year_ms = "31536000000", day_ms = "86400000";
constexpr std::string_view behind = "NUMBERBEHIND", ahead = "NUMBERAHEAD", outdated = "SUPERSEDED";

/// The generation is the last argument, so that the rows are where the commands that write them expect them.
constexpr std::string_view before = R"(
local generation = tonumber(table.remove(ARGV))
if generation > 0 then
  if tonumber(redis.call('GET', KEYS[3]) or '0') > generation then return redis.error_reply('SUPERSEDED') end
  redis.call('SET', KEYS[3], generation, 'PX', ARGV[3])
end
local last = tonumber(redis.call('GET', KEYS[2]) or '0')
if last > tonumber(ARGV[1]) then return redis.error_reply('NUMBERAHEAD') end
if last < tonumber(ARGV[1]) then return redis.error_reply('NUMBERBEHIND') end
)";
constexpr std::string_view after = R"(
redis.call('SET', KEYS[2], ARGV[2], 'PX', ARGV[3])
return 0
)";

}  // namespace

RedisNumberedSink::RedisNumberedSink(const Settings& settings, const Host& host, std::string key,
                                     std::string_view write, std::string option)
    : connection_(settings, host.egress),
      key_(std::move(key)),
      script_(std::string(before) + std::string(write) + std::string(after)),
      option_(std::move(option)),
      generation_(std::to_string(host.generation)),
      expiry_ms_(host.identity.empty() ? day_ms : year_ms) {}

Outcome RedisNumberedSink::last_number(std::string_view run, std::uint64_t& last) {
  number_key_ = key_beside(key_, run);
  generation_key_ = number_key_ + ":generation";
  connection_.set_limit(patience);
  if (!connection_.is_open() && !connection_.open()) return connection_.lost();
  const RedisReply reply = connection_.ask({"GET", number_key_});
  if (reply == nullptr) return connection_.lost();
  if (is_error(*reply)) return refused(text_of(*reply));
  last_ = 0;
  if (reply->type == REDIS_REPLY_STRING) std::from_chars(reply->str, reply->str + reply->len, last_);
  last = last_;
  return {};
}

Outcome RedisNumberedSink::send(std::span<const varpulis_record> records, std::uint64_t first, std::size_t& taken) {
  const std::string expected = std::to_string(last_), next = std::to_string(first + records.size() - 1);
  std::vector<std::string_view> words{"EVAL",          script_,  "3",  key_,       number_key_,
                                      generation_key_, expected, next, expiry_ms_, option_};
  for (const varpulis_record& record : records) words.push_back(view(record.payload));
  words.emplace_back(generation_);
  connection_.set_limit(patience);
  const RedisReply reply = connection_.ask(words);
  if (reply == nullptr) return connection_.lost();
  if (is_error(*reply)) return refused(text_of(*reply));
  last_ = first + records.size() - 1;
  taken = records.size();
  return {};
}

Outcome RedisNumberedSink::refused(std::string_view error) {
  const std::string cause = connection_.place() + ": " + std::string(error);
  if (error.find(outdated) != std::string_view::npos) return superseded();
  if (error.find(ahead) != std::string_view::npos && generation_ != "0")
    return not_now(
        "the node that previously ran the pipeline has already sent some of these rows; the remaining rows are retried "
        "automatically");
  if (error.find(ahead) != std::string_view::npos)
    return never("another process has sent rows of this pipeline to `" + key_ +
                 "`. Hint: this process stops so that no row is sent twice; keep the other one running, or stop it and "
                 "restart this one");
  if (error.find(behind) != std::string_view::npos)
    return not_now(connection_.place() + " has lost the most recent rows, or the deduplication key " + number_key_ +
                   " was deleted. Hint: set `appendonly yes` in Redis, and do not delete or evict that key");
  if (error.find("WRONGTYPE") != std::string_view::npos)
    return never("the key `" + key_ + "` has the wrong type; delete it or use another key (" + cause + ")");
  return not_now(cause);
}

}  // namespace varpulis::clients
