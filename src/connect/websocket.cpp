// websocket: WebSocket connections: events as JSON messages.
#include "connect/http_sink.h"
#include "connect/loaded_lookup.h"
#include "connect/parameters.h"
#include "connect/row_format.h"
#include "connect/websocket_link.h"

namespace varpulis::connect {
namespace {

constexpr catalog::SourceSupport websocket_sources = {.open = &open_websocket_source, .matches = nullptr};
Result<void> check_websocket_sink(const catalog::ConnectorSettings& settings) {
  if (const codec::FormatDescriptor* const format = row_format(settings); format != nullptr && format->is_binary)
    return Error(
        ErrorCode::invalid_argument,
        fmt::format("the binary format {} cannot be sent in WebSocket text messages. Hint: use `format: \"json\"`",
                    format->name));
  return check_http_sink(settings);
}

constexpr catalog::SinkSupport websocket_sinks = {.target = &target_of_http, .open = &open_websocket_sink, .batch_bytes = 64U << 10U, .check = &check_websocket_sink, .has_one_topic = true};

}  // namespace

using catalog::ParameterKind;

catalog::ConnectorDescriptor websocket_connector() {
  return {
      .name = "websocket",
      .parameters = {setting("url", ParameterKind::text, "Server URL, starting with `ws://` or `wss://`."),
                     anywhere("topic", ParameterKind::text, "Path appended to the URL."),
                     sink_only("format", ParameterKind::text, format_summary),
                     source_only("subscribe", ParameterKind::text,
                                 "Subscription message, sent to the server on every new connection."),
                     setting("headers", ParameterKind::text, "Additional headers, one `Name: value` per line."),
                     setting("timeout", ParameterKind::duration, "Connection timeout. Default: 5 seconds."),
                     secret("token", "Bearer token."), setting("username", ParameterKind::text, "User name."),
                     secret("password", "Password."),
                     names_file(setting("ca_file", ParameterKind::text,
                                        "File of trusted CA certificates. Default: the system trust store.")),
                     names_file(
                         setting("certificate_file", ParameterKind::text, "Client certificate file for mutual TLS.")),
                     names_file(setting("key_file", ParameterKind::text,
                                        "Private key file, if the key is not in `certificate_file`."))},
      .plain_texts = {"subscribe", "headers", "token"},
      .summary = "WebSocket connections: events as JSON messages.",
      .example = "connector Feed = websocket(url: \"wss://localhost/feed\")",
      .sources = &websocket_sources,
      .sinks = &websocket_sinks,
  };
}

}  // namespace varpulis::connect
