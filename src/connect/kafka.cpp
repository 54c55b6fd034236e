// kafka: Kafka topics: events as JSON records.
#include <algorithm>

#include "client/packed_members.h"
#include "client/topic_pattern.h"
#include "connect/header_fields.h"
#include "connect/kafka_sign_in.h"
#include "connect/loaded_connector.h"
#include "connect/loaded_lookup.h"
#include "connect/loaded_sink.h"
#include "connect/loaded_source.h"
#include "connect/parameters.h"
#include "connect/row_format.h"
#include "connect/schemas/schema_formats.h"
#include "connect/start_time.h"
#include "regex/search.h"

namespace varpulis::connect {
namespace {

constexpr std::string_view part = "kafka";

bool is_exactly_once(const catalog::ConnectorSettings& settings) {
  const data::Value* const given = settings.find("exactly_once");
  return given != nullptr && given->kind() == data::Kind::boolean && given->as_boolean();
}

/// The rule of Kafka's brokers (org.apache.kafka.common.internals.Topic).
Result<void> check_topic_name(std::string_view name) {
  constexpr std::size_t bytes_max = 249;
  const auto is_legal = [](char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '.' || c == '_' || c == '-'; };
  if (name.empty() || name.size() > bytes_max || name == "." || name == ".." || !std::ranges::all_of(name, is_legal)) {
    return Error(ErrorCode::invalid_argument,
                 fmt::format("invalid Kafka topic name. Hint: use 1 to {} of the characters a-z, A-Z, 0-9, `.`, `_` "
                             "and `-`",
                             bytes_max));
  }
  return {};
}

bool is_kafka_topic_of(const catalog::ConnectorSettings& subscription, std::string_view topic) {
  const std::string_view wanted = text_of(subscription, "topic");
  return client::is_topic_pattern(wanted) ? regex::search(wanted, topic) : wanted == topic;
}

Result<void> check_source_topic(const catalog::ConnectorSettings& subscription) {
  const std::string_view topic = text_of(subscription, "topic");
  std::string fault;
  if (client::is_topic_pattern(topic)) {
    if (const std::string error = regex::syntax_error(topic); !error.empty())
      fault = fmt::format("is not a valid regular expression: {}. Hint: use the syntax of RE2", error);
  } else if (topic.find_first_of("*+?[(|$") != std::string_view::npos) {
    fault =
        R"(is not a valid topic name. Hint: a pattern is a regular expression that starts with `^`, such as "^orders-")";
  }
  if (fault.empty()) return {};
  return Error(ErrorCode::invalid_argument, fmt::format("`topic` \"{}\" {}", topic, fault));
}

Result<void> check_kafka_sink(const catalog::ConnectorSettings& settings) {
  VARPULIS_CHECK(row_writer(settings));
  if (const std::string_view topic = text_of(settings, "topic"); client::is_topic_pattern(topic))
    return Error(ErrorCode::invalid_argument,
                 fmt::format("cannot write to the topic pattern \"{}\". Hint: name one topic in `.to`", topic));
  return HeaderFields::check(settings);
}

Result<std::unique_ptr<catalog::Source>> open_kafka_source(const std::vector<catalog::ConnectorSettings>& subscriptions,
                                                           const catalog::SourceHost& host) {
  for (const catalog::ConnectorSettings& each : subscriptions) VARPULIS_CHECK(check_source_topic(each));
  // By a name of its own, so that a program that cannot read client/packed_members.h never gets them.
  std::vector<catalog::ConnectorSettings> chosen = subscriptions;
  chosen.front().type = "kafka, packed members";
  VARPULIS_CHECK(resolve_start_times(chosen));
  VARPULIS_TRY(std::shared_ptr<TokenRefresher> tokens, take_kafka_sign_in(chosen, host.permissions));
  return open_loaded_source(part, chosen, host, std::move(tokens));
}

std::uint64_t kafka_offset_after(const catalog::SourceMessage& message) {
  std::string_view members = message.members.substr(sizeof client::packed_members_mark + sizeof(std::int32_t));
  return client::unpack_number<std::uint64_t>(members) + 1;
}

constexpr catalog::SourceSupport sources = {
    .open = &open_kafka_source,
    .matches = &is_kafka_topic_of,
    .recurrence =
        [](const catalog::ConnectorSettings& /*subscription*/) { return catalog::Recurrence::from_every_place; },
    .offset_after = &kafka_offset_after,
};
constexpr catalog::SinkSupport sinks = {
    .target = &target_of_loaded,
    .open = [](const catalog::ConnectorSettings& settings,
               const catalog::SinkHost& host) -> Result<std::unique_ptr<catalog::Sink>> {
      VARPULIS_CHECK(check_kafka_sink(settings));  // `${...}` is resolved only now
      // The part has a sink for each way, since only transactions keep numbers.
      catalog::ConnectorSettings chosen = settings;
      if (is_exactly_once(settings)) chosen.type = "kafka, exactly once";
      VARPULIS_TRY(std::shared_ptr<TokenRefresher> tokens, take_kafka_sign_in({&chosen, 1}, host.permissions));
      return open_loaded_sink(part, chosen, host, nullptr, std::move(tokens));
    },
    .batch_bytes = 64U << 10U,
    .delivery =
        [](const catalog::ConnectorSettings& settings) {
          return is_exactly_once(settings) ? catalog::Delivery::can_go_back : catalog::Delivery::confirmed;
        },
    .check = &check_kafka_sink,
    .check_stream_as_topic = &check_topic_name,
};

}  // namespace

using catalog::ParameterKind;

catalog::ConnectorDescriptor kafka_connector() {
  catalog::ConnectorDescriptor descriptor = {
      .name = "kafka",
      .parameters =
          {required(
               setting("brokers", ParameterKind::names, "Broker addresses, as an array or a comma-separated string.")),
           required(anywhere("topic", ParameterKind::text,
                             "Topic name. In `.from`, a value that starts with `^` is a regular expression. Default "
                             "for `.to`: the name of the stream.")),
           source_only("group_id", ParameterKind::text,
                       "Consumer group to which offsets are committed for monitoring. Default: "
                       "`varpulis-<name>`."),
           anywhere("partition", ParameterKind::integer, "Single partition to read or write."),
           source_only("partitioned_by", ParameterKind::text,
                       "Field by which producers choose the partition. With `deploy --partitions`, each task then "
                       "reads its own partitions."),
           source_only("auto_offset_reset", ParameterKind::text,
                       "Initial offset for a pipeline without saved state in a new group: "
                       "latest or earliest. Default: latest."),
           start_time_parameter,
           source_only("accept_loss", ParameterKind::boolean,
                       "Resume with the remaining messages if the broker has deleted unread "
                       "ones. Default: the pipeline stops with an error."),
           sink_only("key", ParameterKind::text, "Field to use as the record key. Default: the event type."),
           sink_only("headers", ParameterKind::names,
                     "Fields to send as headers instead of in the payload. A map gives a header for each entry."),
           sink_only("format", ParameterKind::text, format_summary),
           sink_only("batch_size", ParameterKind::integer, "Batch size in bytes. Default: 65536."),
           sink_only("linger_ms", ParameterKind::integer,
                     "Time to wait for a batch to fill, in milliseconds. Default: 5."),
           sink_only("compression_type", ParameterKind::text,
                     "Compression codec: none, gzip, snappy, lz4 or zstd. Default: lz4."),
           sink_only("message_timeout_ms", ParameterKind::integer,
                     "Timeout of each delivery attempt before a retry, in milliseconds. "
                     "Default: 30000."),
           sink_only("exactly_once", ParameterKind::boolean,
                     "Write in transactions, about one per second, to prevent duplicate rows. "
                     "Default: false."),
           sink_only("transactional_id", ParameterKind::text,
                     "Prefix of transactional IDs. Default: `varpulis-<name>`."),
           setting("security_protocol", ParameterKind::text,
                   "Security protocol: plaintext, ssl, sasl_plaintext or sasl_ssl. Default: "
                   "plaintext."),
           setting("sasl_mechanism", ParameterKind::text,
                   "SASL mechanism: PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER or AWS_MSK_IAM. Default: PLAIN "
                   "if a user name is set."),
           setting("username", ParameterKind::text, "User name."),
           secret("password", "Password."),
           setting("sasl_oauthbearer_token_endpoint_url", ParameterKind::text,
                   "For OAUTHBEARER: URL of the token endpoint."),
           setting("sasl_oauthbearer_client_id", ParameterKind::text, "OAuth client ID."),
           secret("sasl_oauthbearer_client_secret", "OAuth client secret."),
           setting("sasl_oauthbearer_scope", ParameterKind::text, "OAuth scopes to request, separated by spaces."),
           setting("sasl_oauthbearer_extensions", ParameterKind::text,
                   "SASL extensions for the broker, as comma-separated `name=value` pairs."),
           setting("sasl_oauthbearer_method", ParameterKind::text,
                   "oidc, as in settings for librdkafka. Not needed for client credentials."),
           names_file(setting("sasl_oauthbearer_ca_file", ParameterKind::text,
                              "File of CA certificates for the token endpoint. Default: the system trust store.")),
           setting("region", ParameterKind::text,
                   "For AWS_MSK_IAM: AWS region. Default: that in the broker names, or AWS_REGION."),
           secret("access_key", "AWS access key. Default: AWS_ACCESS_KEY_ID."),
           secret("secret_key", "AWS secret key. Default: AWS_SECRET_ACCESS_KEY."),
           secret("session_token", "Session token for temporary AWS credentials. Default: AWS_SESSION_TOKEN."),
           names_file(setting("ca_file", ParameterKind::text,
                              "File of trusted CA certificates. Default: the system trust store.")),
           names_file(setting("certificate_file", ParameterKind::text, "Client certificate file for mutual TLS.")),
           names_file(setting("key_file", ParameterKind::text, "Private key file of the client certificate.")),
           setting("*", ParameterKind::text,
                   "Any other librdkafka option, with `_` instead of `.`: `fetch_min_bytes: 1000`.")},
      // `*` stands for options of the library, which the plugin rejects if egress is restricted.
      .plain_texts = {"group_id", "partitioned_by", "auto_offset_reset", "key", "headers", "compression_type",
                      "transactional_id", "security_protocol", "sasl_mechanism", "sasl_oauthbearer_client_id",
                      "sasl_oauthbearer_client_secret", "sasl_oauthbearer_scope", "sasl_oauthbearer_extensions",
                      "sasl_oauthbearer_method", "region", "access_key", "secret_key", "session_token", "*"},
      .summary = "Kafka topics: events as JSON records.",
      .example = "connector Log = kafka(brokers: [\"a:9092\", \"b:9092\"], topic: \"readings\")",
      .test = [](const catalog::ConnectorSettings& settings, catalog::ConnectorUse use) -> Result<std::string> {
        if (use != catalog::ConnectorUse::sink) VARPULIS_CHECK(check_source_topic(settings));
        return reach_kafka(settings);
      },
  };
  return with_schema_formats<sources, sinks>(std::move(descriptor));
}

}  // namespace varpulis::connect
