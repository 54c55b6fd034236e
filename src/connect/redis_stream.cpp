// redis_stream: Streams of Redis, read from a place or as a member of a consumer group.
#include "connect/loaded_connector.h"
#include "connect/loaded_lookup.h"
#include "connect/loaded_sink.h"
#include "connect/loaded_source.h"
#include "connect/parameters.h"
#include "connect/row_format.h"
#include "connect/schemas/schema_formats.h"

namespace varpulis::connect {
namespace {

using catalog::ConnectorSettings;

Result<void> check_sink(const ConnectorSettings& settings) {
  VARPULIS_CHECK(row_writer(settings));
  const data::Value* const max_len = settings.find("max_len");
  if (max_len != nullptr && max_len->kind() == data::Kind::integer && max_len->as_integer() < 1)
    return Error(ErrorCode::invalid_argument,
                 fmt::format("`max_len` must be at least 1, got {}", max_len->as_integer()));
  return {};
}

constexpr catalog::SourceSupport sources = {
    .open = [](const std::vector<ConnectorSettings>& subscriptions, const catalog::SourceHost& host) { return open_loaded_source("redis", subscriptions, host); },
    .matches = [](const ConnectorSettings& subscription, std::string_view topic) { return text_of(subscription, "stream_key") == topic; },
    .recurrence = [](const ConnectorSettings& settings) { return text_of(settings, "group").empty() ? catalog::Recurrence::from_every_place : catalog::Recurrence::until_confirmed; },
};
constexpr catalog::SinkSupport sinks = {
    .target = &target_of_loaded,
    .open = [](const ConnectorSettings& settings, const catalog::SinkHost& host) { return open_loaded_sink("redis", settings, host); },
    .batch_bytes = 64U << 10U,
    .delivery = [](const ConnectorSettings&) { return catalog::Delivery::can_go_back; },
    .check = &check_sink,
};

}  // namespace

using catalog::ParameterKind;

catalog::ConnectorDescriptor redis_stream_connector() {
  catalog::ConnectorDescriptor descriptor = {
      .name = "redis_stream",
      .parameters = {setting("url", ParameterKind::text,
                             "Server URL: `redis://user:password@host:port/db`. Default: `redis://localhost:6379`."),
                     anywhere("stream_key", ParameterKind::text, "Stream key. Default for sinks: `<name>-output`."),
                     source_only("begin", ParameterKind::text,
                                 "Initial position of `.from` in the stream: start or end. Default: start."),
                     source_only("group", ParameterKind::text,
                                 "Consumer group whose members share the entries. Default: the pipeline receives "
                                 "all entries."),
                     source_only("consumer", ParameterKind::text,
                                 "Consumer name within the group. Default: derived from the connector name and "
                                 "the pipeline's state."),
                     source_only("claim_after", ParameterKind::duration,
                                 "Time after which the unacknowledged entries of other consumers in the "
                                 "group are claimed; `0s` disables claiming. Default: 5 minutes."),
                     source_only("batch_size", ParameterKind::integer, "Maximum entries per read. Default: 100."),
                     sink_only("max_len", ParameterKind::integer,
                               "Approximate maximum stream length, above which Redis trims the oldest entries. "
                               "Default: unlimited."),
                     sink_only("format", ParameterKind::text, format_summary),
                     setting("username", ParameterKind::text, "User name."), secret("password", "Password.")},
      .plain_texts = {"stream_key", "begin", "group", "consumer"},
      .summary = "Redis Streams, read from an offset or through a consumer group.",
      .example = "connector Log = redis_stream(url: \"redis://localhost:6379\", stream_key: \"events\")",
      .test = [](const ConnectorSettings& settings,
                 catalog::ConnectorUse /*use*/) { return reach_by_part("redis", settings); },
  };
  return with_schema_formats<sources, sinks>(std::move(descriptor));
}

}  // namespace varpulis::connect
