#include "connect/kinesis_sink.h"

#include <algorithm>

#include "base/base64.h"
#include "connect/kinesis_stream.h"
#include "connect/loaded_connector.h"
#include "connect/loaded_lookup.h"
#include "connect/loaded_sink.h"
#include "connect/own_client.h"
#include "data/text.h"

namespace varpulis::connect {
namespace {

constexpr std::size_t record_bytes_max = std::size_t{1} << 20U, request_bytes_max = std::size_t{4} << 20U, records_max = 500, key_characters_max = 256;

class Records {
 public:
  explicit Records(std::unique_ptr<KinesisStream> stream) : stream_(std::move(stream)) {}

  varpulis_result send(const varpulis_record* records, std::size_t count, std::uint64_t first, std::size_t& taken, std::string& cause) {
    // Of the last request some may be there, and others not.
    std::erase_if(arrived_, [first](std::uint64_t number) { return number < first; });
    std::vector<std::size_t> sent;
    std::string members = "\"Records\": [";
    std::size_t refused = count;
    for (std::size_t i = 0; i < count && members.size() < request_bytes_max; ++i) {
      if (std::ranges::binary_search(arrived_, first + i)) continue;
      const std::string_view payload = text_of(records[i].payload);
      if (payload.size() > record_bytes_max) {
        refused = i;
        break;
      }
      if (!sent.empty()) members += ", ";
      members += R"({"PartitionKey": )";
      data::append_json_text(members, key_of(records[i], first + i));
      members += R"(, "Data": ")";
      append_base64(members, payload);
      members += "\"}";
      sent.push_back(i);
    }
    members += ']';
    KinesisStream::Failure failure;
    data::Map answer;
    if (!sent.empty() && !stream_->ask("PutRecords", members, answer, failure)) return cause = failure.cause, varpulis_not_now;
    const std::vector<const data::Map*> results = objects_in(answer, "Records");
    for (std::size_t i = 0; i < std::min(results.size(), sent.size()); ++i) {
      if (text_in(*results[i], "ErrorCode").empty()) arrived_.push_back(first + sent[i]);
      else cause = fmt::format("{}: {}", text_in(*results[i], "ErrorCode"), text_in(*results[i], "ErrorMessage"));
    }
    std::ranges::sort(arrived_);
    while (taken < count && std::ranges::binary_search(arrived_, first + taken)) ++taken;
    if (!cause.empty()) return varpulis_not_now;
    if (taken == refused)
      cause = fmt::format("the row exceeds the Kinesis record limit of {} KB. Hint: emit fewer or smaller fields",
                          record_bytes_max >> 10U);
    else if (taken < count) return send(records, count, first, taken, cause);
    return varpulis_fine;
  }

 private:
  /// It chooses the shard, and has to be there.
  static std::string key_of(const varpulis_record& record, std::uint64_t number) {
    const std::string_view key = text_of(record.key);
    if (key.empty()) return fmt::format("{}", number);
    std::size_t size = std::min(key.size(), key_characters_max);
    while (size > 0 && size < key.size() && (static_cast<unsigned char>(key[size]) & 0xc0U) == 0x80U) --size;
    return std::string(key.substr(0, size));
  }

  std::unique_ptr<KinesisStream> stream_;
  std::vector<std::uint64_t> arrived_;  // of the rows that are not settled, ascending
};

const varpulis_sink_client kinesis_sink_client = {
    .open = [](const varpulis_settings* given, const varpulis_host* host, varpulis_take_text take, void* to) -> void* {
      Result<std::unique_ptr<KinesisStream>> stream = KinesisStream::open(settings_of_part(*given, *host), egress_of_part(*host));
      if (stream) return new Records(std::move(*stream));
      return refuse(stream.error().message(), take, to);
    },
    .last_number = nullptr,
    .send = [](void* sink, const varpulis_record* records, std::size_t count, std::uint64_t first, std::size_t* taken, varpulis_take_text take, void* to) {
      std::string cause;
      const varpulis_result result = static_cast<Records*>(sink)->send(records, count, first, *taken, cause);
      return cause.empty() ? result : say(result, cause, take, to);
    },
    .close = [](void* sink) { delete static_cast<Records*>(sink); },
    .records_max = records_max,
    .gather_ms = 100,
};

}  // namespace

Result<std::string> reach_kinesis(const catalog::ConnectorSettings& settings, catalog::ConnectorUse /*use*/) {
  VARPULIS_TRY(const std::unique_ptr<KinesisStream> stream, KinesisStream::open(settings, nullptr));
  data::Map answer;
  KinesisStream::Failure failure;
  if (!stream->ask("ListShards", {}, answer, failure)) return Error(ErrorCode::unavailable, failure.cause);
  return fmt::format("connected to {}; stream {} exists", stream->place(), text_of(settings, "stream"));
}

Result<std::unique_ptr<catalog::Sink>> open_kinesis_sink(const catalog::ConnectorSettings& settings, const catalog::SinkHost& host) {
  catalog::ConnectorSettings own = settings;
  for (auto& [name, value] : own.parameters) {
    if (name == "partition_key") name = "key";
  }
  return make_loaded_sink(kinesis_sink_client, own, host);
}

}  // namespace varpulis::connect
