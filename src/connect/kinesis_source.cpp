#include "connect/kinesis_source.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <thread>

#include "base/base64.h"
#include "base/time.h"
#include "connect/kinesis_stream.h"
#include "connect/loaded_connector.h"
#include "connect/loaded_lookup.h"
#include "connect/loaded_source.h"
#include "connect/own_client.h"
#include "data/text.h"

namespace varpulis::connect {
namespace {

using Clock = std::chrono::steady_clock;

constexpr std::int64_t poll_interval_ms = 200, records_usual = 1'000, records_limit = 10'000;
constexpr std::int64_t read_spacing_ms = 200;  // a shard allows five GetRecords calls a second
constexpr std::chrono::seconds list_interval{10};
constexpr std::string_view all_taken = "over", since_mark = "since ";

std::string member(std::string_view name, std::string_view text) {
  std::string json;
  data::append_json_text(json, name);
  json += ": ";
  data::append_json_text(json, text);
  return json;
}

struct Shard {
  std::string id;
  std::array<std::string, 2> parents;  // a second one where two were joined
  std::string place;     // a sequence number, `since` and seconds since 1970, or `over`; empty: from its beginning
  std::string iterator;  // empty: to be asked for
  Clock::time_point next_read;                               // after throttling
  std::optional<varpulis_split_state> state = std::nullopt;  // as reported
  bool is_closed = false;  // it was split or merged, so its children may have a backlog
};

class Shards {
 public:
  Shards(std::unique_ptr<KinesisStream> stream, const catalog::ConnectorSettings& settings)
      : stream_(std::move(stream)),
        interval_(std::max<std::int64_t>(number_of(settings, "poll_interval", poll_interval_ms), 1)),
        records_max_(std::clamp<std::int64_t>(number_of(settings, "batch_size", records_usual), 1, records_limit)),
        begins_at_end_(text_of(settings, "begin") != "start"),
        topic_(text_of(settings, "stream")) {}

  void go_on_from(std::string_view shard, std::string_view place) {
    shards_.push_back({.id = std::string(shard), .parents = {}, .place = std::string(place), .iterator = {}, .next_read = {}});
    is_new_ = false;
  }

  varpulis_result poll(std::int64_t wait_ms, const varpulis_taker& taker, std::string& cause) {
    if (!taker.is_survey)
      std::this_thread::sleep_until(std::min(Clock::now() + std::chrono::milliseconds(wait_ms), next_round_));
    if (Clock::now() >= next_list_ && !list(taker, cause)) return varpulis_not_now;
    announce(taker);
    return Clock::now() < next_round_ || read_round(taker, cause) ? varpulis_fine : varpulis_not_now;
  }

 private:
  static void report(Shard& shard, varpulis_split_state state, const varpulis_taker& taker) {
    shard.state = state;
    taker.set_state(taker.to, part_text(shard.id), state);
  }

  /// A parent holds event time until its children take over. Announced earlier, they would block the parent's records.
  void announce(const varpulis_taker& taker) {
    for (Shard& shard : shards_) {
      if ((taker.is_survey || !shard.state) && may_read(shard)) report(shard, varpulis_behind, taker);
    }
    for (Shard& shard : shards_) {
      if (shard.place == all_taken && shard.state != varpulis_closed) report(shard, varpulis_closed, taker);
    }
  }

  /// All shards share one schedule, so that records that arrive together are merged with each other.
  bool read_round(const varpulis_taker& taker, std::string& cause) {
    const Clock::time_point now = Clock::now();
    next_round_ = now + std::chrono::milliseconds(std::min(interval_, read_spacing_ms));
    const bool reads_idle = now >= next_idle_read_;
    if (reads_idle) next_idle_read_ = now + std::chrono::milliseconds(interval_);
    for (Shard& shard : shards_) {
      if (!shard.state || !may_read(shard) || now < shard.next_read) continue;
      if (shard.state == varpulis_caught_up && !reads_idle) continue;
      shard.state = varpulis_behind;  // unless the response says otherwise
      if (!taker.is_paused(taker.to, part_text(shard.id)) && !read(shard, taker, cause)) return false;
      report(shard, *shard.state, taker);
    }
    return true;
  }

  bool list(const varpulis_taker& taker, std::string& cause) {
    std::vector<Shard> found;
    std::string members;
    KinesisStream::Failure failure;
    do {
      data::Map answer;
      if (!stream_->ask("ListShards", members, answer, failure)) return cause = failure.cause, false;
      for (const data::Map* const each : objects_in(answer, "Shards")) {
        found.push_back({.id = std::string(text_in(*each, "ShardId")), .parents = {std::string(text_in(*each, "ParentShardId")), std::string(text_in(*each, "AdjacentParentShardId"))},
                         .place = {}, .iterator = {}, .next_read = {}});
        const data::Value* const range = each->find("SequenceNumberRange");
        found.back().is_closed = range != nullptr && range->kind() == data::Kind::map &&
                                 !text_in(range->as_map(), "EndingSequenceNumber").empty();
      }
      const std::string_view token = text_in(answer, "NextToken");
      members = token.empty() ? std::string() : member("NextToken", token);
    } while (!members.empty());
    pass_over_expired(found, taker);
    for (Shard& shard : found) {
      const auto known = std::ranges::find(shards_, shard.id, &Shard::id);
      if (known != shards_.end()) {
        known->parents = shard.parents;
        known->is_closed = shard.is_closed;
        continue;
      }
      if (is_new_ && begins_at_end_) {
        const auto now = std::chrono::duration_cast<std::chrono::seconds>(std::chrono::system_clock::now().time_since_epoch());
        // A run that is killed early is to begin here, too.
        shard.place = shard.is_closed ? std::string(all_taken) : fmt::format("{}{}", since_mark, now.count());
        taker.take(taker.to, nullptr, 0, {.part = part_text(shard.id), .place = part_text(shard.place)});
      }
      shards_.push_back(std::move(shard));
    }
    if (std::exchange(is_new_, false) || !has_told_) {
      const std::string text = fmt::format("connected to {}, {} {}", stream_->place(), found.size(), found.size() == 1 ? "shard" : "shards");
      taker.tell(taker.to, part_text(text));
      has_told_ = true;
    }
    next_list_ = Clock::now() + list_interval;
    return true;
  }

  /// A shard that was divided or joined leaves the list when the stream has kept its records for long enough.
  void pass_over_expired(const std::vector<Shard>& listed, const varpulis_taker& taker) {
    for (Shard& shard : shards_) {
      if (shard.place == all_taken || std::ranges::find(listed, shard.id, &Shard::id) != listed.end()) continue;
      const bool has_read = !shard.place.empty() && !shard.place.starts_with(since_mark);
      const std::string text = fmt::format(
          "shard {} expired before it was fully read ({} since startup); its records{} are lost. Hint: increase "
          "the retention period of the stream",
          shard.id, ++expired_, has_read ? " after sequence number " + shard.place : std::string());
      taker.tell(taker.to, part_text(text));
      shard.place = all_taken;
      hand_over(shard, {}, taker);
    }
  }

  /// What a shard was made of comes first.
  [[nodiscard]] bool may_read(const Shard& shard) const {
    if (shard.place == all_taken) return false;
    return !shard.place.empty() || std::ranges::all_of(shard.parents, [this](const std::string& id) {
      const auto parent = std::ranges::find(shards_, id, &Shard::id);
      return parent == shards_.end() || parent->place == all_taken;
    });
  }

  /// False: it did not work.
  bool read(Shard& shard, const varpulis_taker& taker, std::string& cause) {
    KinesisStream::Failure failure;
    if (shard.iterator.empty() && !ask_iterator(shard, failure)) return fail(failure, cause);
    data::Map answer;
    if (!stream_->ask("GetRecords", fmt::format("{}, \"Limit\": {}", member("ShardIterator", shard.iterator), records_max_), answer, failure)) {
      shard.iterator.clear();
      if (failure.kind == "ExpiredIteratorException") return true;
      if (failure.kind != "ProvisionedThroughputExceededException") return fail(failure, cause);
      shard.next_read = Clock::now() + std::chrono::seconds(1);  // others read it, too
      return true;
    }
    shard.iterator = text_in(answer, "NextShardIterator");
    const std::vector<const data::Map*> records = objects_in(answer, "Records");
    if (!records.empty()) next_idle_read_ = {};
    if (!records.empty()) shard.place = text_in(*records.back(), "SequenceNumber");
    const bool is_over = shard.iterator.empty();
    if (is_over) {
      shard.place = all_taken;
      next_list_ = {};  // there are others now
    }
    // An empty response does not mean the end of a shard, and the lag is too coarse to rule out more after a full one.
    const data::Value* const lag = answer.find("MillisBehindLatest");
    const bool is_at_end = lag != nullptr && lag->is_number() ? lag->as_double() <= 0 : records.empty();
    if (is_at_end && !is_over && !shard.is_closed && std::ssize(records) < records_max_)
      shard.state = varpulis_caught_up;
    if (!records.empty() || is_over) hand_over(shard, records, taker);
    return true;
  }

  bool fail(const KinesisStream::Failure& failure, std::string& cause) {
    if (failure.kind == "ResourceNotFoundException") next_list_ = {};  // the list tells whether that is the shard or the stream
    cause = failure.cause;
    return false;
  }

  bool ask_iterator(Shard& shard, KinesisStream::Failure& failure) {
    std::string members = member("ShardId", shard.id);
    if (shard.place.empty()) members += R"(, "ShardIteratorType": "TRIM_HORIZON")";
    else if (shard.place.starts_with(since_mark)) members += fmt::format(R"(, "ShardIteratorType": "AT_TIMESTAMP", "Timestamp": {})", shard.place.substr(since_mark.size()));
    else members += fmt::format(R"(, "ShardIteratorType": "AFTER_SEQUENCE_NUMBER", {})", member("StartingSequenceNumber", shard.place));
    data::Map answer;
    if (!stream_->ask("GetShardIterator", members, answer, failure)) return false;
    shard.iterator = text_in(answer, "ShardIterator");
    return true;
  }

  void hand_over(const Shard& shard, const std::vector<const data::Map*>& records, const varpulis_taker& taker) {
    struct Record {
      std::string payload, members;
      std::int64_t time = varpulis_no_time;
    };
    std::vector<Record> texts;
    texts.reserve(records.size());
    for (const data::Map* const each : records) {
      // What is no base64 is handed over as it is, and becomes a dead letter if it cannot be decoded.
      const std::string_view data = text_in(*each, "Data");
      Record& record = texts.emplace_back();
      record.payload = from_base64(data).value_or(std::string(data));
      record.members = fmt::format("{}, {}, {}", member("_key", text_in(*each, "PartitionKey")), member("_shard", shard.id), member("_sequence", text_in(*each, "SequenceNumber")));
      const data::Value* const time = each->find("ApproximateArrivalTimestamp");
      if (time != nullptr && time->is_number()) record.time = static_cast<std::int64_t>(time->as_double() * 1'000.0) * ns_per_ms;
    }
    std::vector<varpulis_message> messages;
    messages.reserve(texts.size());
    for (const Record& record : texts) messages.push_back({.payload = part_text(record.payload), .topic = part_text(topic_), .time = record.time, .members = part_text(record.members)});
    taker.take(taker.to, messages.data(), messages.size(), {.part = part_text(shard.id), .place = part_text(shard.place)});
  }

  std::unique_ptr<KinesisStream> stream_;
  std::int64_t interval_, records_max_;
  bool begins_at_end_;
  std::string topic_;
  std::vector<Shard> shards_;
  bool is_new_ = true, has_told_ = false;
  std::uint64_t expired_ = 0;  // shards, with records that may not have been read
  Clock::time_point next_list_, next_round_, next_idle_read_;
};

const varpulis_source_client kinesis_source_client = {
    .open = [](const varpulis_settings* subscriptions, std::size_t count, const varpulis_host* host, const varpulis_place* places, std::size_t place_count, varpulis_take_text take, void* to) -> void* {
      const catalog::ConnectorSettings settings = settings_of_part(subscriptions[0], *host);
      for (std::size_t i = 1; i < count; ++i) {
        if (text_of(settings_of_part(subscriptions[i], *host), "stream") == text_of(settings, "stream")) continue;
        return refuse("one kinesis connector cannot read several streams. Hint: declare a connector for each stream",
                      take, to);
      }
      Result<std::unique_ptr<KinesisStream>> stream = KinesisStream::open(settings, egress_of_part(*host));
      if (!stream) return refuse(stream.error().message(), take, to);
      auto shards = std::make_unique<Shards>(std::move(*stream), settings);
      for (std::size_t i = 0; i < place_count; ++i) shards->go_on_from(text_of(places[i].part), text_of(places[i].place));
      return shards.release();
    },
    .poll = [](void* source, std::int64_t wait_ms, const varpulis_taker* taker, varpulis_take_text take, void* to) {
      std::string cause;
      const varpulis_result result = static_cast<Shards*>(source)->poll(wait_ms, *taker, cause);
      return result == varpulis_fine ? result : say(result, cause, take, to);
    },
    .confirm = nullptr,
    .close = [](void* source) { delete static_cast<Shards*>(source); },
};

}  // namespace

Result<std::unique_ptr<catalog::Source>> open_kinesis_source(const std::vector<catalog::ConnectorSettings>& subscriptions, const catalog::SourceHost& host) { return make_loaded_source(kinesis_source_client, subscriptions, host); }

}  // namespace varpulis::connect
