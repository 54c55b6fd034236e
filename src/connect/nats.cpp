// nats: NATS: subjects, and streams of JetStream.
#include <charconv>

#include "client/nats_subject.h"
#include "client/task_share.h"
#include "connect/loaded_connector.h"
#include "connect/loaded_lookup.h"
#include "connect/loaded_sink.h"
#include "connect/loaded_source.h"
#include "connect/parameters.h"
#include "connect/row_format.h"
#include "connect/schemas/schema_formats.h"
#include "connect/start_time.h"
#include "data/text.h"

namespace varpulis::connect {
namespace {

using catalog::ConnectorSettings;

bool is_stored(const ConnectorSettings& settings) { return !text_of(settings, "stream").empty(); }

/// As the part names it.
ConnectorSettings in_part(ConnectorSettings settings) {
  settings.type = is_stored(settings) ? "nats_stream" : "nats";
  return settings;
}

/// Adds the subscription, or for a task one subscription for each of its partitions.
Result<void> add_subjects(const ConnectorSettings& subscription, std::vector<ConnectorSettings>& to) {
  constexpr std::int64_t partitions_max = 1024;
  const auto share = client::TaskShare::parse(text_of(subscription, client::TaskShare::setting));
  if (share.count == 1) {
    to.push_back(subscription);
    return {};
  }
  const std::string subject(text_of(subscription, "topic"));
  const std::size_t token = fmt::format(".{}.", subject).find(".*.");
  if (token == std::string::npos) {
    return Error(
        ErrorCode::invalid_argument,
        fmt::format("subject `{}` has no `*` for the partition number. Hint: write a `topic` such as \"orders.*.>\"",
                    subject));
  }
  const data::Value* const given = subscription.find("partitions");
  const std::int64_t partitions = given != nullptr && given->kind() == data::Kind::integer ? given->as_integer() : 0;
  if (partitions < 1 || partitions > partitions_max) {
    return Error(ErrorCode::invalid_argument,
                 fmt::format("invalid `partitions` {} for subject `{}`. Hint: use an integer from 1 to {}",
                             given == nullptr ? "(none)" : data::display(*given), subject, partitions_max));
  }
  const std::string remedy =
      fmt::format("set `partitions` to {}, and publish to that many subjects", share.next_multiple(partitions));
  if (std::string fault = share.mismatch("subject " + subject, partitions, remedy); !fault.empty())
    return Error(ErrorCode::invalid_argument, std::move(fault));
  for (std::int64_t partition = 0; partition < partitions; ++partition) {
    if (!share.includes(partition)) continue;
    for (auto& [name, value] : to.emplace_back(subscription).parameters) {
      if (name == "topic") value = data::Value::text(std::string(subject).replace(token, 1, std::to_string(partition)));
    }
  }
  return {};
}

Result<std::unique_ptr<catalog::Source>> open_source(const std::vector<ConnectorSettings>& subscriptions, const catalog::SourceHost& host) {
  std::vector<ConnectorSettings> named;
  for (const ConnectorSettings& each : subscriptions) VARPULIS_CHECK(add_subjects(in_part(each), named));
  for (const ConnectorSettings& each : named) {
    if (!is_stored(each) && each.find(start_time_parameter.name) != nullptr)
      return Error(ErrorCode::invalid_argument,
                   fmt::format("connector {}: `start_time` needs JetStream, because core NATS retains no messages. "
                               "Hint: set `stream`, or remove `start_time`",
                               each.connector));
  }
  VARPULIS_CHECK(resolve_start_times(named));
  return open_loaded_source("nats", named, host);
}

/// The members of a JetStream message begin with its sequence number.
std::uint64_t sequence_of(const catalog::SourceMessage& message) {
  const std::string_view digits = message.members.substr(message.members.find(' ') + 1);
  std::uint64_t sequence = 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), sequence);
  return sequence;
}

catalog::Recurrence recurrence(const ConnectorSettings& settings) {
  if (!is_stored(settings)) return catalog::Recurrence::never;
  return text_of(settings, "durable").empty() ? catalog::Recurrence::from_every_place : catalog::Recurrence::until_confirmed;
}

constexpr catalog::SourceSupport sources = {
    .open = &open_source,
    .matches =
        [](const ConnectorSettings& subscription, std::string_view topic) {
          const std::string_view filter = text_of(subscription, "topic");
          return client::matches_nats_subject(filter.empty() ? ">" : filter, topic);
        },
    .recurrence = &recurrence,
    .offset_after = &sequence_of,
};
constexpr catalog::SinkSupport sinks = {
    .target = &target_of_loaded,
    .open = [](const ConnectorSettings& settings,
               const catalog::SinkHost& host) { return open_loaded_sink("nats", in_part(settings), host); },
    .batch_bytes = 64U << 10U,
    .delivery =
        [](const ConnectorSettings& settings) {
          return is_stored(settings) ? catalog::Delivery::confirmed : catalog::Delivery::unconfirmed;
        },
    .check = [](const ConnectorSettings& settings) -> Result<void> {
      VARPULIS_CHECK(row_writer(settings));
      return {};
    },
    .row_id = "header Nats-Msg-Id, which JetStream uses for deduplication within the stream's duplicate window",
};

}  // namespace

using catalog::ParameterKind;

catalog::ConnectorDescriptor nats_connector() {
  catalog::ConnectorDescriptor descriptor = {
      .name = "nats",
      .parameters = {setting("url", ParameterKind::text,
                             "Server URL: `nats://user:password@host:port`, `nats://token@host`, `tls://...`. "
                             "Default: `nats://localhost:4222`."),
                     setting("servers", ParameterKind::names, "Server URLs for failover, as an alternative to `url`."),
                     anywhere("topic", ParameterKind::text,
                              "Subject. Sources accept the wildcards `*` and `>`. Default: `>` for sources, "
                              "`<name>-output` for sinks."),
                     source_only("queue_group", ParameterKind::text, "Queue group whose members share the messages."),
                     anywhere("stream", ParameterKind::text,
                              "JetStream stream. Sources consume it; sinks wait for it to acknowledge their rows."),
                     source_only("durable", ParameterKind::text,
                                 "Durable consumer whose clients share the stream's messages. Default: the "
                                 "pipeline receives all messages."),
                     source_only("begin", ParameterKind::text,
                                 "Initial position of `.from` in the stream: start or end. Default: start."),
                     start_time_parameter,
                     source_only("partitioned_by", ParameterKind::text,
                                 "Field that determines the partition number at the first `*` of `topic`. With `deploy "
                                 "--partitions`, each task then reads its own subjects."),
                     source_only("partitions", ParameterKind::integer,
                                 "Number of partitions for `partitioned_by`, numbered from 0."),
                     sink_only("format", ParameterKind::text, format_summary),
                     setting("username", ParameterKind::text, "User name."),
                     secret("password", "Password."),
                     secret("token", "Access token."),
                     names_file(setting("credentials", ParameterKind::text, "Path of a credentials file (.creds).")),
                     names_file(setting("nkey_file", ParameterKind::text, "Path of an NKey seed file (SU...).")),
                     setting("tls", ParameterKind::boolean, "Encrypt the connection. Default: false."),
                     names_file(setting("ca_file", ParameterKind::text,
                                        "File of trusted CA certificates. Default: the system trust store.")),
                     names_file(
                         setting("certificate_file", ParameterKind::text, "Client certificate file for mutual TLS.")),
                     names_file(setting("key_file", ParameterKind::text,
                                        "Private key file, if the key is not in `certificate_file`."))},
      .plain_texts = {"queue_group", "stream", "durable", "begin", "partitioned_by", "token"},
      .summary = "NATS subjects and JetStream streams.",
      .example = "connector Bus = nats(url: \"nats://localhost:4222\")",
      .test = [](const ConnectorSettings& settings,
                 catalog::ConnectorUse /*use*/) { return reach_by_part("nats", in_part(settings)); },
  };
  return with_schema_formats<sources, sinks>(std::move(descriptor));
}

}  // namespace varpulis::connect
