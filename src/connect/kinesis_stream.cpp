#include "connect/kinesis_stream.h"

#include "codec/json_answer.h"
#include "connect/loaded_lookup.h"
#include "data/text.h"
#include "net/egress.h"

namespace varpulis::connect {

Result<std::unique_ptr<KinesisStream>> KinesisStream::open(const catalog::ConnectorSettings& settings, std::shared_ptr<const net::Egress> egress) {
  std::unique_ptr<KinesisStream> stream(new KinesisStream());
  stream->name_ = text_of(settings, "stream");
  if (stream->name_.empty())
    return Error(ErrorCode::invalid_argument,
                 "missing parameter `stream`. Hint: set it to the name of the Kinesis stream");
  VARPULIS_TRY(stream->service_, AwsService::open(settings, "kinesis", "kinesis.{region}.amazonaws.com", std::move(egress)));
  return stream;
}

bool KinesisStream::ask(std::string_view operation, std::string_view members, data::Map& answer, Failure& failure) {
  std::string body;
  // Some requests go on with a token that names the stream already.
  if (members.find("\"NextToken\"") == std::string_view::npos && members.find("\"ShardIterator\"") == std::string_view::npos) {
    body = "{\"StreamName\": ";
    data::append_json_text(body, name_);
    if (!members.empty()) body += ", ";
  } else {
    body = "{";
  }
  body += members;
  body += '}';
  AwsRequest request{.method = "POST",
                     .path = "/",
                     .query = {},
                     .headers = {{"content-type", "application/x-amz-json-1.1"},
                                 {"x-amz-target", fmt::format("Kinesis_20131202.{}", operation)}},
                     .body = std::move(body)};
  HttpExchange::Answer reply;
  const AwsFailure outcome = service_->ask(std::move(request), reply, AwsRetry());
  failure = {.kind = outcome.code, .cause = outcome.cause};
  if (outcome.fault != AwsFault::none) return false;
  Result<data::Map> content = codec::read_answer(reply.body);
  if (content) answer = std::move(*content);
  else failure.cause = fmt::format("the response of {} is not a JSON object. Hint: check `url`", place());
  return content.ok();
}

std::string_view text_in(const data::Map& map, std::string_view name) {
  const data::Value* const value = map.find(name);
  return value == nullptr || value->kind() != data::Kind::text ? std::string_view() : value->as_text();
}

std::vector<const data::Map*> objects_in(const data::Map& map, std::string_view name) {
  std::vector<const data::Map*> objects;
  const data::Value* const list = map.find(name);
  if (list == nullptr || list->kind() != data::Kind::array) return objects;
  for (const data::Value& each : list->as_array()) {
    if (each.kind() == data::Kind::map) objects.push_back(&each.as_map());
  }
  return objects;
}

}  // namespace varpulis::connect
