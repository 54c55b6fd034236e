// pulsar: Apache Pulsar topics: events as JSON messages.
#include "connect/parameters.h"

namespace varpulis::connect {

using catalog::ParameterKind;

catalog::ConnectorDescriptor pulsar_connector() {
  return {
      .name = "pulsar",
      .parameters = {setting("url", ParameterKind::text, "Server URL. Default: `pulsar://localhost:6650`."),
                     anywhere("topic", ParameterKind::text, "Topic."),
                     source_only("subscription", ParameterKind::text, "Subscription. Default: `varpulis-<name>`."),
                     source_only("consumer_name", ParameterKind::text, "Name of the consumer."),
                     anywhere("batch_size", ParameterKind::integer, "Messages per batch. Default: 100."),
                     secret("token", "Access token.")},
      .plain_texts = {"subscription", "consumer_name", "token"},
      .summary = "Apache Pulsar topics: events as JSON messages.",
      .example = "connector Bus = pulsar(url: \"pulsar://localhost:6650\")",
      .unavailable =
          "Pulsar is not supported; enable the broker's Kafka (KoP) or MQTT (MoP) protocol handler and use a kafka or "
          "mqtt connector",
  };
}

}  // namespace varpulis::connect
