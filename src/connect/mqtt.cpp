// mqtt: MQTT brokers: events as JSON messages under topics.
#include "connect/mqtt_quality.h"
#include "connect/mqtt_sink.h"
#include "connect/mqtt_source.h"
#include "connect/parameters.h"
#include "connect/reach.h"
#include "connect/row_format.h"
#include "connect/schemas/schema_formats.h"

namespace varpulis::connect {
namespace {

/// With quality of service 0 no message is confirmed.
bool is_confirmed(const catalog::ConnectorSettings& settings) {
  const Result<std::uint8_t> qos = mqtt_qos(settings);
  return !qos || *qos > 0;
}

catalog::Recurrence recurrence_of_mqtt(const catalog::ConnectorSettings& settings) {
  const Result<std::uint8_t> qos = mqtt_qos(settings);
  if (qos && *qos == 2) return catalog::Recurrence::once_until_confirmed;
  return is_confirmed(settings) ? catalog::Recurrence::until_confirmed : catalog::Recurrence::never;
}

constexpr catalog::SourceSupport sources = {
    .open = &open_mqtt_source,
    .matches = &is_mqtt_topic_of,
    .recurrence = &recurrence_of_mqtt,
};
constexpr catalog::SinkSupport sinks = {
    .target = &target_of_mqtt,
    .open = &open_mqtt_sink,
    .batch_bytes = 64U << 10U,
    .delivery = [](const catalog::ConnectorSettings& settings) { return is_confirmed(settings) ? catalog::Delivery::confirmed : catalog::Delivery::unconfirmed; },
    .check = &check_mqtt_sink,
};

}  // namespace

using catalog::ParameterKind;

catalog::ConnectorDescriptor mqtt_connector() {
  catalog::ConnectorDescriptor descriptor = {
      .name = "mqtt",
      .parameters = {setting("host", ParameterKind::text, "Host name or IP address of the broker. Default: localhost."),
                     setting("port", ParameterKind::integer, "Port. Default: 1883, or 8883 with TLS."),
                     setting("url", ParameterKind::text,
                             "Broker URL, as an alternative to `host` and `port`: `mqtt://host:port`, `mqtts://...`, "
                             "`mqtt://user:password@host`."),
                     anywhere("topic", ParameterKind::text,
                              "Topic. Sources accept the wildcards `+` and `#`. Default for sinks: `<name>-output`."),
                     anywhere("client_id", ParameterKind::text,
                              "Client identifier. Default: derived from the connector name."),
                     anywhere("qos", ParameterKind::integer, "Quality of service: 0, 1 or 2. Default: 1."),
                     sink_only("format", ParameterKind::text, format_summary),
                     sink_only("retain", ParameterKind::boolean,
                               "Have the broker retain the topic's last message for new subscribers. Default: false."),
                     setting("version", ParameterKind::integer, "Protocol version: 3 (MQTT 3.1.1) or 5. Default: 3."),
                     setting("username", ParameterKind::text, "User name."), secret("password", "Password."),
                     setting("tls", ParameterKind::boolean, "Encrypt the connection. Default: false."),
                     names_file(setting("ca_file", ParameterKind::text,
                                        "File of trusted CA certificates. Default: the system trust store.")),
                     names_file(
                         setting("certificate_file", ParameterKind::text, "Client certificate file for mutual TLS.")),
                     names_file(setting("key_file", ParameterKind::text,
                                        "Private key file, if the key is not in `certificate_file`."))},
      .plain_texts = {"client_id"},
      .summary = "MQTT topics: events as JSON messages.",
      .example = "connector Bus = mqtt(host: \"localhost\", port: 1883)",
      .test = &reach_mqtt,
  };
  return with_schema_formats<sources, sinks>(std::move(descriptor));
}

}  // namespace varpulis::connect
