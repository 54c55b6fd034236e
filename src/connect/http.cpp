// http: HTTP: sends events as JSON requests, receives them as a webhook, looks up data.
#include "connect/http_sink.h"
#include "connect/http_source.h"
#include "connect/loaded_lookup.h"
#include "connect/parameters.h"
#include "connect/row_format.h"

namespace varpulis::connect {
namespace {

using catalog::ConnectorSettings;

constexpr std::size_t requests_max = 16;

Result<void> check_lookups(const ConnectorSettings& settings) {
  const std::string_view url = text_of(settings, settings.find("url") == nullptr ? "base_url" : "url");
  if (!url.starts_with("http://") && !url.starts_with("https://"))
    return Error(ErrorCode::invalid_argument,
                 "`url` has a missing or unsupported scheme. Hint: use http:// or https://");
  const std::string_view method = text_of(settings, "method");
  if (!method.empty() && method != "GET" && method != "POST")
    return Error(ErrorCode::invalid_argument,
                 fmt::format("`method` must be GET or POST for lookups, got \"{}\"", method));
  return {};
}

constexpr catalog::LookupSupport lookups = {
    .check = &check_lookups,
    .load = [] { return load_lookup_part("http"); },
    .open =
        [](const ConnectorSettings& settings, const catalog::PermissionsPtr& permissions) {
          return open_lookup_part("http", settings, requests_max, permissions);
        },
    .package = "install libcurl4, and build varpulis with libcurl4-openssl-dev installed",
};

constexpr catalog::SourceSupport sources = {.open = &open_http_source, .matches = &is_http_topic_of, .recurrence = &recurrence_of_http};
constexpr catalog::SinkSupport sinks = {.target = &target_of_http, .open = &open_http_sink, .batch_bytes = 64U << 10U, .check = &check_http_sink, .has_one_topic = true, .row_id = "`Idempotency-Key`"};

}  // namespace

using catalog::ParameterKind;

catalog::ConnectorDescriptor http_connector() {
  return {
      .name = "http",
      .parameters = {anywhere("url", ParameterKind::text,
                              "URL of the endpoint that receives rows, serves lookups or streams server-sent events."),
                     setting("base_url", ParameterKind::text, "Base URL to which each topic is appended."),
                     setting("bind", ParameterKind::text,
                             "Local address on which to listen for events. Default: 127.0.0.1."),
                     setting("port", ParameterKind::integer,
                             "Port to listen on; 0 selects a free port. Default: 8080."),
                     setting("path", ParameterKind::text, "URL path that accepts events. Default: `/events`."),
                     secret("api_key", "API key that clients must present to send events."),
                     anywhere("topic", ParameterKind::text, "Path appended to the URL."),
                     sink_only("method", ParameterKind::text,
                               "HTTP method: POST, PUT or PATCH for events; GET or POST for lookups. Default: POST "
                               "for events, GET for lookups."),
                     sink_only("format", ParameterKind::text,
                               "Output format: json, json-nested, csv, raw or msgpack. Default: json."),
                     sink_only("batch_size", ParameterKind::integer,
                               "Maximum rows per request, sent as JSON Lines. Default: 1, sent as a JSON object."),
                     setting("headers", ParameterKind::text, "Additional headers, one `Name: value` per line."),
                     setting("timeout", ParameterKind::duration, "Response timeout. Default: 5 seconds."),
                     secret("token", "Bearer token."), setting("username", ParameterKind::text, "User name."),
                     secret("password", "Password."),
                     names_file(setting("ca_file", ParameterKind::text,
                                        "File of trusted CA certificates. Default: the system trust store.")),
                     names_file(setting("certificate_file", ParameterKind::text,
                                        "TLS certificate file. When set, the listener uses HTTPS.")),
                     names_file(setting("key_file", ParameterKind::text,
                                        "Private key file, if the key is not in `certificate_file`."))},
      .plain_texts = {"path", "api_key", "method", "headers", "token"},
      .summary = "HTTP: sends events as JSON requests, receives them as a webhook, looks up data.",
      .example = "connector Hook = http(url: \"http://localhost:8080/events\")",
      .lookups = &lookups,
      .sources = &sources,
      .sinks = &sinks,
  };
}

}  // namespace varpulis::connect
