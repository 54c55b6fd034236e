// Streams. Without a group the program knows how far it has read; with one, Redis does.
#include <algorithm>
#include <charconv>
#include <cstdlib>
#include <deque>
#include <thread>
#include <unordered_set>
#include <utility>

#include "clients/redis/redis_connection.h"
#include "clients/redis/redis_connectors.h"
#include "clients/redis/redis_entry.h"
#include "clients/redis/redis_numbered_sink.h"

namespace varpulis::clients {
namespace {

constexpr std::chrono::seconds patience{5};
constexpr std::string_view claim_after_ms = "300000";
constexpr std::chrono::milliseconds claim_interval_max{30'000};
constexpr std::chrono::seconds pause_min{1};  // between two reads, after which the place is checked
constexpr std::string_view forgetful =
    "it was deleted, or Redis crashed and lost recent writes. Hint: set `appendonly yes` in Redis";

std::string own_consumer(const Host& host) {
  return "varpulis-" + host.connector + "-" + own_name(host);
}

/// Entries have the time of their id, unless the producer counts them: `1-1`.
std::int64_t time_of(std::string_view id) {
  constexpr std::int64_t first_ms = 1'000'000'000'000, ns_per_ms = 1'000'000;  // since 2001
  std::int64_t ms = 0;
  std::from_chars(id.data(), id.data() + id.size(), ms);
  return ms < first_ms || ms > INT64_MAX / ns_per_ms ? varpulis_no_time : ms * ns_per_ms;
}

/// Ids in their order.
std::pair<std::uint64_t, std::uint64_t> numbers_of(std::string_view id) {
  std::pair<std::uint64_t, std::uint64_t> numbers;
  const char* const end = id.data() + id.size();
  const char* const dash = std::from_chars(id.data(), id.data() + id.size(), numbers.first).ptr;
  if (dash != end) std::from_chars(dash + 1, end, numbers.second);
  return numbers;
}

/// In an answer that lists names and values in turn. Null: it has none.
const redisReply* member_of(const redisReply& reply, std::string_view name) {
  for (std::size_t i = 0; reply.type == REDIS_REPLY_ARRAY && i + 1 < reply.elements; i += 2) {
    if (text_of(*reply.element[i]) == name) return reply.element[i + 1];
  }
  return nullptr;
}

/// The last entry that a member got, by the answer to XINFO GROUPS; 0-0 where that does not say.
std::string_view place_of_group(const redisReply& groups, std::string_view group) {
  for (std::size_t i = 0; groups.type == REDIS_REPLY_ARRAY && i < groups.elements; ++i) {
    const redisReply *const name = member_of(*groups.element[i], "name"), *const place = member_of(*groups.element[i], "last-delivered-id");
    if (name != nullptr && place != nullptr && text_of(*name) == group) return text_of(*place);
  }
  return "0-0";
}

class StreamSource {
 public:
  static std::unique_ptr<StreamSource> open(const std::vector<Settings>& subscriptions, const Host& host, const std::vector<Place>& places, std::string& cause) {
    std::unique_ptr<StreamSource> source(new StreamSource(subscriptions.front(), host));
    cause = source->connection_.wrong();
    for (const Settings& each : subscriptions) {
      const std::string key = each.get("stream_key");
      if (key.empty()) cause = "missing parameter `stream_key`. Hint: set it to the stream to read";
      if (each.get("group") != source->group_)
        cause =
            "the `.from` clauses of this connector use different values of `group`. Hint: declare a "
            "connector for each group";
      if (std::ranges::find(source->streams_, key, &Stream::key) != source->streams_.end()) continue;
      const auto place = std::ranges::find(places, key, &Place::part);
      source->streams_.push_back({.key = key, .last = place == places.end() ? "" : place->place, .begins_at_end = each.get("begin") == "end"});
    }
    return cause.empty() ? std::move(source) : nullptr;
  }

  Outcome poll(std::int64_t wait_ms, const Taker& taker) {
    connection_.set_limit(patience);
    if (!connection_.is_open()) {
      if (!connection_.open()) return connection_.lost();
      if (Outcome outcome = begin(taker); outcome.result != varpulis_fine) return outcome;
      if (!std::exchange(was_connected_, true)) taker.tell("connected to " + connection_.place());
    }
    std::vector<Stream*> active;
    for (Stream& stream : streams_) {
      const bool is_paused = taker.is_paused(stream.key);
      stream.is_behind = stream.is_behind || is_paused || taker.is_survey();
      if (is_paused) continue;
      active.push_back(&stream);
      // Writers trim a stream while the program is away, and while it has no room.
      const auto now = RedisConnection::Clock::now();
      if (now - std::exchange(stream.polled, now) >= pause_min && !check_place(stream, taker))
        return connection_.lost();
    }
    const std::uint64_t before = taken_;
    if (Outcome outcome = claim(active, taker); outcome.result != varpulis_fine) return outcome;
    const bool may_wait = taken_ == before && std::ranges::none_of(active, &Stream::is_behind);
    // Redis checks timeouts only ten times a second, which is too slow for a paused stream.
    const bool blocks = may_wait && active.size() == streams_.size();
    if (Outcome outcome = read(active, blocks ? std::max<std::int64_t>(wait_ms, 1) : 0, taker);
        outcome.result != varpulis_fine)
      return outcome;
    if (may_wait && !blocks && taken_ == before) std::this_thread::sleep_for(std::chrono::milliseconds(wait_ms));
    return {};
  }

  void confirm(std::uint64_t number) {
    for (; !unconfirmed_.empty() && unconfirmed_.front().number <= number; unconfirmed_.pop_front()) safe_.push_back(std::move(unconfirmed_.front()));
    connection_.set_limit(patience);
    static_cast<void>(acknowledge());  // where it fails, the next poll() connects anew, tries again and says why
  }

 private:
  struct Stream {
    std::string key, last;  // the id of the last entry that was taken
    bool begins_at_end = false;
    bool is_taking_up = false;  // entries that this consumer got and did not confirm
    std::string taken_up = {};  // of these the last one
    std::unordered_set<std::string> known = {};  // those that wait for their confirmation in this process
    std::string claimed = "0-0";                 // where the search for entries that other members have left goes on
    RedisConnection::Clock::time_point next_claim = {}, polled = {};
    bool is_behind = true;

    [[nodiscard]] std::string_view next() const { return is_taking_up ? std::string_view(taken_up) : std::string_view(last); }
  };
  struct Entry {
    std::uint64_t number;
    const std::string* key;
    std::string id;
  };

  StreamSource(const Settings& settings, const Host& host)
      : connection_(settings, host.egress), group_(settings.get("group")), consumer_(settings.get("consumer", own_consumer(host))), entries_max_(settings.get("batch_size", "100")),
        claim_after_(std::strtoll(settings.get("claim_after", claim_after_ms).c_str(), nullptr, 10)) {}

  [[nodiscard]] bool has_group() const { return !group_.empty(); }

  Outcome read(const std::vector<Stream*>& active, std::int64_t block_ms, const Taker& taker) {
    if (active.empty()) return {};
    const std::string wait = std::to_string(block_ms);
    std::vector<std::string_view> words{"XREAD"};
    if (has_group()) words = {"XREADGROUP", "GROUP", group_, consumer_};
    if (block_ms > 0) words.insert(words.end(), {"BLOCK", wait});
    words.insert(words.end(), {"COUNT", entries_max_, "STREAMS"});
    for (const Stream* const stream : active) words.push_back(stream->key);
    for (const Stream* const stream : active) words.push_back(stream->next());
    connection_.set_limit(std::chrono::milliseconds(block_ms) + patience);
    const RedisReply reply = connection_.ask(words);
    if (reply == nullptr) return connection_.lost();
    if (is_error(*reply)) return refused(*reply);
    // A blocked read returns only the first stream that gets entries, even if a transaction wrote to several.
    const bool may_be_partial =
        block_ms > 0 && active.size() > 1 && reply->type == REDIS_REPLY_ARRAY && reply->elements == 1;
    for (Stream* const stream : active) stream->is_behind = stream->is_taking_up || may_be_partial;
    for (std::size_t i = 0; reply->type == REDIS_REPLY_ARRAY && i < reply->elements; ++i) {
      const redisReply& named = *reply->element[i];
      const auto stream = std::ranges::find(streams_, text_of(*named.element[0]), &Stream::key);
      if (stream == streams_.end()) continue;
      if (named.element[1]->elements >= std::strtoull(entries_max_.c_str(), nullptr, 10)) stream->is_behind = true;
      take(*stream, *named.element[1], false, taker);
    }
    for (const Stream* const stream : active)
      taker.set_state(stream->key, stream->is_behind ? varpulis_behind : varpulis_caught_up);
    return {};
  }

  /// On each new connection.
  Outcome begin(const Taker& taker) {
    for (Stream& stream : streams_) {
      stream.polled = {};
      stream.is_behind = true;
      taker.set_state(stream.key, varpulis_behind);
    }
    if (!has_group()) {
      for (Stream& stream : streams_) {
        if (stream.last.empty() && stream.begins_at_end) {
          const RedisReply newest = connection_.ask({"XREVRANGE", stream.key, "+", "-", "COUNT", "1"});
          if (newest == nullptr) return connection_.lost();
          if (is_error(*newest)) return refused(*newest);
          if (newest->elements > 0) stream.last = text_of(*newest->element[0]->element[0]);
        }
        if (stream.last.empty()) stream.last = "0-0";
        taker.take({}, stream.key, stream.last);
      }
      return {};
    }
    if (Outcome outcome = acknowledge(); outcome.result != varpulis_fine) return outcome;
    for (Stream& stream : streams_) {
      const RedisReply made = connection_.ask({"XGROUP", "CREATE", stream.key, group_, stream.begins_at_end ? "$" : "0", "MKSTREAM"});
      if (made == nullptr) return connection_.lost();
      if (is_error(*made) && !text_of(*made).starts_with("BUSYGROUP")) return refused(*made);
      if (!is_error(*made) && was_connected_)
        taker.tell("consumer group " + group_ + " of " + stream.key +
                   " was missing and has been recreated: " + std::string(forgetful));
      stream.last = ">";
      stream.taken_up = "0-0";
      stream.is_taking_up = true;
      note_known(stream);
    }
    return {};
  }
  /// XREAD goes on behind any id without a word, whatever became of the stream. False: the connection broke.
  bool check_place(Stream& stream, const Taker& taker) {
    std::string last = stream.last;
    if (has_group()) {
      const RedisReply groups = connection_.ask({"XINFO", "GROUPS", stream.key});
      if (groups == nullptr) return false;
      last = place_of_group(*groups, group_);
    }
    if (last == "0-0") return true;
    const RedisReply info = connection_.ask({"XINFO", "STREAM", stream.key});
    if (info == nullptr) return false;
    const redisReply* const newest = member_of(*info, "last-generated-id");
    if (newest == nullptr && text_of(*info).find("no such key") == std::string_view::npos) return true;  // this user may not ask
    if (newest == nullptr || numbers_of(text_of(*newest)) < numbers_of(last)) {
      const std::string end(newest == nullptr ? "0-0" : text_of(*newest));
      taker.tell("the stream " + stream.key + " ends at " + end + ", but was already read up to " + last + ": " +
                 std::string(forgetful));
      // Ids that are counted by hand come again. Times do not, and the place still holds if the entries come back.
      if (!has_group() && time_of(last) == varpulis_no_time) stream.last = end;
      return true;
    }
    const redisReply* const oldest = member_of(*info, "first-entry");
    const bool is_empty = oldest == nullptr || oldest->type != REDIS_REPLY_ARRAY;
    const std::string first(text_of(is_empty ? *newest : *oldest->element[0]));
    if (numbers_of(first) > numbers_of(last)) {
      taker.tell("the stream " + stream.key + " was trimmed beyond " + last +
                 ", the last entry read: any entries from there to " + first +
                 " are lost. Hint: retain more entries in the stream");
    }
    return true;
  }
  void note_known(Stream& stream) const {
    stream.known.clear();
    for (const Entry& each : unconfirmed_) {
      if (*each.key == stream.key) stream.known.insert(each.id);
    }
  }

  /// Redis keeps what a member got and did not confirm for that member, also if it never comes back: another one has to ask for it.
  Outcome claim(const std::vector<Stream*>& active, const Taker& taker) {
    if (!has_group() || claim_after_.count() <= 0) return {};
    const auto now = RedisConnection::Clock::now();
    for (Stream* const each : active) {
      Stream& stream = *each;
      if (stream.is_taking_up || now < stream.next_claim) continue;
      connection_.set_limit(patience);
      const RedisReply reply = connection_.ask({"XAUTOCLAIM", stream.key, group_, consumer_, std::to_string(claim_after_.count()), stream.claimed, "COUNT", entries_max_});
      if (reply == nullptr) return connection_.lost();
      const bool is_refused = reply->type != REDIS_REPLY_ARRAY || reply->elements < 2;
      stream.claimed = is_refused ? "0-0" : text_of(*reply->element[0]);
      if (stream.claimed == "0-0") stream.next_claim = now + std::min(claim_after_, claim_interval_max);
      if (is_refused) {
        // New entries can be read all the same.
        if (std::exchange(has_told_of_claims_, true)) continue;
        taker.tell("cannot claim the pending entries of other consumers in " + stream.key +
                   "; XAUTOCLAIM requires Redis 6.2 (set `claim_after: 0s` to disable "
                   "claiming): " +
                   std::string(text_of(*reply)));
        continue;
      }
      if (reply->elements > 2) tell_deleted(stream, reply->element[2]->elements, taker);  // since Redis 7
      if (reply->element[1]->elements == 0) continue;
      note_known(stream);
      const std::uint64_t before = taken_;
      take(stream, *reply->element[1], true, taker);
      if (taken_ > before)
        taker.tell("claimed " + std::to_string(taken_ - before) + " entries of " + stream.key +
                   " that a consumer in group " + group_ + " received but did not acknowledge");
    }
    return {};
  }
  static void tell_deleted(const Stream& stream, std::size_t count, const Taker& taker) {
    if (count > 0)
      taker.tell(std::to_string(count) + " entries of " + stream.key +
                 " were deleted before they were consumed. Hint: retain more "
                 "entries in the stream");
  }

  void take(Stream& stream, const redisReply& entries, bool are_claimed, const Taker& taker) {
    std::vector<std::string> texts, members;
    std::vector<varpulis_message> messages;
    texts.reserve(entries.elements);
    members.reserve(entries.elements);
    std::size_t deleted = 0;
    for (std::size_t i = 0; i < entries.elements; ++i) {
      const redisReply& entry = *entries.element[i];
      if (entry.type != REDIS_REPLY_ARRAY) {  // as Redis 6.2 answers a claim of one that was deleted
        ++deleted;
        continue;
      }
      const std::string id(text_of(*entry.element[0]));
      if (stream.is_taking_up) stream.taken_up = id;
      else if (!has_group()) stream.last = id;
      if ((stream.is_taking_up || are_claimed) && stream.known.contains(id)) continue;
      if (has_group()) unconfirmed_.push_back({.number = taken_ + messages.size(), .key = &stream.key, .id = id});
      // Another client deleted it before it was confirmed.
      if (entry.element[1]->type != REDIS_REPLY_ARRAY) {
        ++deleted;
        continue;
      }
      if (has_group()) ++unconfirmed_.back().number;
      texts.push_back(message_of(*entry.element[1]));
      members.push_back("\"_id\": \"" + id + "\"");
      messages.push_back({.payload = text(texts.back()), .topic = text(stream.key), .time = time_of(id), .members = text(members.back())});
    }
    if (stream.is_taking_up && entries.elements == 0) stream.is_taking_up = false;
    taken_ += messages.size();
    tell_deleted(stream, deleted, taker);
    if (!messages.empty()) taker.take(messages, stream.key, has_group() ? "" : stream.last);
  }

  /// Where it fails the connection is closed, and it is done with the next one.
  Outcome acknowledge() {
    if (safe_.empty()) return {};
    if (!connection_.is_open()) return connection_.lost();
    for (const Stream& stream : streams_) {
      std::vector<std::string_view> words{"XACK", stream.key, group_};
      const std::size_t before = words.size();
      for (const Entry& each : safe_) {
        if (each.key == &stream.key) words.push_back(each.id);
      }
      if (words.size() == before) continue;
      const RedisReply reply = connection_.ask(words);
      if (reply == nullptr) return connection_.lost();
      if (is_error(*reply)) return refused(*reply);
    }
    safe_.clear();
    return {};
  }

  [[nodiscard]] Outcome refused(const redisReply& error) {
    const std::string cause = connection_.close_after(error);
    return text_of(error).starts_with("WRONGTYPE") ? never(cause + ". Hint: set `stream_key` to a key of type stream")
                                                   : not_now(cause);
  }

  RedisConnection connection_;
  const std::string group_, consumer_, entries_max_;
  std::chrono::milliseconds claim_after_;  // 0: never
  std::vector<Stream> streams_;
  bool was_connected_ = false, has_told_of_claims_ = false;
  std::uint64_t taken_ = 0;
  std::deque<Entry> unconfirmed_;
  std::vector<Entry> safe_;  // that Redis does not know about yet
};

class StreamSink final : public RedisNumberedSink {
 public:
  static std::unique_ptr<StreamSink> open(const Settings& settings, const Host& host, std::string& cause) {
    std::unique_ptr<StreamSink> sink(new StreamSink(settings, host));
    cause = sink->wrong();
    return cause.empty() ? std::move(sink) : nullptr;
  }

 private:
  StreamSink(const Settings& settings, const Host& host)
      : RedisNumberedSink(settings, host, settings.get("stream_key", host.connector + "-output"), R"(
for i = 5, #ARGV do
  if ARGV[4] == '' then redis.call('XADD', KEYS[1], '*', 'data', ARGV[i])
  else redis.call('XADD', KEYS[1], 'MAXLEN', '~', ARGV[4], '*', 'data', ARGV[i]) end
end)",
                          settings.get("max_len")) {}
};

}  // namespace

const varpulis_connector redis_stream_connector = {.source = &source_client<StreamSource>, .sink = &sink_client<StreamSink>, .reach = &reach_redis};

}  // namespace varpulis::clients
