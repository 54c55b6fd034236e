// amqp: AMQP 0.9.1 brokers such as RabbitMQ: events as JSON messages.
#include "connect/parameters.h"

namespace varpulis::connect {

using catalog::ParameterKind;

catalog::ConnectorDescriptor amqp_connector() {
  return {
      .name = "amqp",
      .parameters = {setting("url", ParameterKind::text, "Server URL. Default: `amqp://localhost:5672`."),
                     setting("host", ParameterKind::text, "Host name or IP address of the broker."),
                     setting("port", ParameterKind::integer, "Port. Default: 5672."),
                     anywhere("topic", ParameterKind::text, "Routing key."),
                     anywhere("exchange", ParameterKind::text,
                              "Exchange name. Default: the broker's default exchange."),
                     source_only("queue", ParameterKind::text, "Queue to read."),
                     setting("username", ParameterKind::text, "User name."), secret("password", "Password.")},
      .plain_texts = {"exchange", "queue"},
      .summary = "AMQP 0.9.1 brokers such as RabbitMQ: events as JSON messages.",
      .example = "connector Queue = amqp(url: \"amqp://localhost:5672\")",
      .unavailable = "AMQP is not supported; for RabbitMQ, enable the rabbitmq_mqtt plugin and use an mqtt connector",
  };
}

}  // namespace varpulis::connect
