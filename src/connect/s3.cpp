// s3: objects of Amazon S3 and stores that speak its language, in JSON Lines or CSV.
#include "base/time.h"
#include "connect/loaded_lookup.h"
#include "connect/loaded_sink.h"
#include "connect/parameters.h"
#include "connect/s3_sink.h"
#include "connect/s3_source.h"

namespace varpulis::connect {
namespace {

constexpr catalog::SourceSupport sources = {
    .open = &open_s3_source,
    .matches = [](const catalog::ConnectorSettings& subscription, std::string_view key) { return key.starts_with(text_of(subscription, "prefix")); },
    .recurrence = [](const catalog::ConnectorSettings&) { return catalog::Recurrence::from_every_place; },
};
constexpr catalog::SinkSupport sinks = {
    .target = &target_of_loaded,
    .open = &open_s3_sink,
    .batch_bytes = 64U << 10U,
    .delivery = [](const catalog::ConnectorSettings&) { return catalog::Delivery::can_go_back; },
    .check = &check_s3_sink,
    .has_one_topic = true,
    .batch_delay = [](const catalog::ConnectorSettings&) { return s3_batch_delay_ms * ns_per_ms; },
};

}  // namespace

using catalog::ParameterKind;

catalog::ConnectorDescriptor s3_connector() {
  return {
      .name = "s3",
      .parameters = {required(setting("bucket", ParameterKind::text, "Bucket.")),
                     setting("url", ParameterKind::text,
                             "Endpoint URL of an S3-compatible store, such as `http://localhost:9000`. Default: the "
                             "AWS endpoint."),
                     anywhere("prefix", ParameterKind::text,
                              "Object key prefix. `.from` reads all objects with this prefix; `.to` appends the "
                              "pipeline's run ID and row numbers."),
                     setting("region", ParameterKind::text,
                             "AWS region. Default: AWS_REGION, or us-east-1 if that is not set."),
                     setting("format", ParameterKind::text,
                             "Object format: json (JSON Lines), csv (with a header), parquet, arrow or avro. `.from` "
                             "also accepts the "
                             "other message formats, one message per line. Default: json."),
                     sink_only("compression", ParameterKind::text,
                               "Compression codec: none, gzip or zstd. `.from` detects compression "
                               "automatically. Default: none."),
                     sink_only("max_bytes", ParameterKind::integer,
                               "Uncompressed size in bytes at which a new object is started. Default: 8 MB."),
                     sink_only("timestamp_unit", ParameterKind::text,
                               "Unit of Parquet and Arrow timestamps: ms, us or ns. Default: ns."),
                     source_only("sheet", ParameterKind::text,
                                 "Sheet of Excel workbooks. Default: the first visible sheet."),
                     source_only("poll_interval", ParameterKind::duration,
                                 "Interval at which `.from` polls for new objects. Default: 10 seconds."),
                     setting("timeout", ParameterKind::duration, "Response timeout. Default: 30 seconds."),
                     secret("access_key", "Access key. Default: AWS_ACCESS_KEY_ID."),
                     secret("secret_key", "Secret key. Default: AWS_SECRET_ACCESS_KEY."),
                     secret("session_token", "Session token for temporary credentials. Default: AWS_SESSION_TOKEN."),
                     names_file(setting("ca_file", ParameterKind::text,
                                        "File of trusted CA certificates. Default: the system trust store."))},
      .plain_texts = {"bucket", "prefix", "region", "sheet", "compression", "access_key", "secret_key", "session_token",
                      "timestamp_unit"},
      .summary = "JSON Lines, CSV, Parquet, Arrow or Avro objects in Amazon S3 and compatible stores.",
      .example = "connector Lake = s3(url: \"http://localhost:9000\", bucket: \"events\")",
      .sources = &sources,
      .sinks = &sinks,
      .test = &reach_s3,
  };
}

}  // namespace varpulis::connect
