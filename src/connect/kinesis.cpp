// kinesis: streams of Amazon Kinesis.
#include "connect/kinesis_sink.h"
#include "connect/kinesis_source.h"
#include "connect/loaded_lookup.h"
#include "connect/loaded_sink.h"
#include "connect/parameters.h"
#include "connect/row_format.h"
#include "connect/schemas/schema_formats.h"

namespace varpulis::connect {
namespace {

constexpr catalog::SourceSupport sources = {
    .open = &open_kinesis_source,
    .matches = nullptr,
    .recurrence = [](const catalog::ConnectorSettings&) { return catalog::Recurrence::from_every_place; },
};
constexpr catalog::SinkSupport sinks = {
    .target = &target_of_loaded,
    .open = &open_kinesis_sink,
    .batch_bytes = 64U << 10U,
    .check = [](const catalog::ConnectorSettings& settings) -> Result<void> {
      if (text_of(settings, "stream").empty())
        return Error(ErrorCode::invalid_argument,
                     "missing parameter `stream`. Hint: set it to the name of "
                     "the Kinesis stream");
      VARPULIS_CHECK(row_writer(settings));
      return {};
    },
    .has_one_topic = true,
};

}  // namespace

using catalog::ParameterKind;

catalog::ConnectorDescriptor kinesis_connector() {
  catalog::ConnectorDescriptor descriptor = {
      .name = "kinesis",
      .parameters =
          {anywhere("stream", ParameterKind::text, "Name of the stream."),
           setting("url", ParameterKind::text, "Endpoint URL of a compatible service. Default: the AWS endpoint."),
           setting("region", ParameterKind::text, "AWS region. Default: AWS_REGION, or us-east-1 if that is not set."),
           sink_only("partition_key", ParameterKind::text, "Field that determines the shard. Default: the event type."),
           sink_only("format", ParameterKind::text, format_summary),
           source_only("begin", ParameterKind::text,
                       "Initial position of `.from` in the retained records: start or end. Default: end."),
           source_only("batch_size", ParameterKind::integer, "Maximum records per read. Default: 1000."),
           source_only("poll_interval", ParameterKind::duration, "Polling interval for idle shards. Default: 200 ms."),
           setting("timeout", ParameterKind::duration, "Response timeout. Default: 30 seconds."),
           secret("access_key", "Access key. Default: AWS_ACCESS_KEY_ID."),
           secret("secret_key", "Secret key. Default: AWS_SECRET_ACCESS_KEY."),
           secret("session_token", "Session token for temporary credentials. Default: AWS_SESSION_TOKEN."),
           names_file(setting("ca_file", ParameterKind::text,
                              "File of trusted CA certificates. Default: the system trust store."))},
      .plain_texts = {"stream", "region", "partition_key", "begin", "access_key", "secret_key", "session_token"},
      .summary = "Amazon Kinesis data streams.",
      .example = "connector Feed = kinesis(url: \"http://localhost:4566\", stream: \"events\")",
      .test = &reach_kinesis,
  };
  return with_schema_formats<sources, sinks>(std::move(descriptor));
}

}  // namespace varpulis::connect
