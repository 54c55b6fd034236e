// syslog: messages of machines, taken where logs are collected, or sent there.
#include "connect/parameters.h"
#include "connect/syslog_sink.h"
#include "connect/syslog_source.h"

namespace varpulis::connect {
namespace {

constexpr catalog::SourceSupport sources = {.open = &open_syslog_source, .matches = nullptr, .format = "syslog"};
constexpr catalog::SinkSupport sinks = {
    .target = &target_of_syslog,
    .open = &open_syslog_sink,
    .batch_bytes = 0,
    .delivery = [](const catalog::ConnectorSettings&) { return catalog::Delivery::unconfirmed; },
    .check = &check_syslog,
    .tells_people = true,
};

}  // namespace

using catalog::ParameterKind;

catalog::ConnectorDescriptor syslog_connector() {
  return {
      .name = "syslog",
      .parameters = {setting("host", ParameterKind::text, "Host name or IP address of the syslog server, for `.to`."),
                     setting("bind", ParameterKind::text,
                             "Local address on which `.from` listens. Default: 127.0.0.1."),
                     setting("port", ParameterKind::integer, "Port. Default: 514, or 6514 with `transport: \"tls\"`."),
                     setting("transport", ParameterKind::text, "Transport protocol: udp, tcp or tls. Default: udp."),
                     sink_only("framing", ParameterKind::text,
                               "Message framing: length (octet counting) or line (newline-delimited). `.from` "
                               "accepts both. Default: length for tls, line for tcp."),
                     names_file(setting("ca_file", ParameterKind::text,
                                        "File of trusted CA certificates. If set for `.from`, clients must "
                                        "present a certificate from one of these CAs. Default: the system trust "
                                        "store.")),
                     names_file(setting("certificate_file", ParameterKind::text,
                                        "Server certificate file, for `.from` with TLS.")),
                     names_file(setting("key_file", ParameterKind::text,
                                        "Private key file, if the key is not in `certificate_file`."))},
      .plain_texts = {"transport", "framing"},
      .summary =
          "Receives syslog messages (RFC 3164, RFC 5424, CEF), or sends the `text` field of each row, or all fields, "
          "to a syslog server. "
          "The `severity` field sets the severity.",
      .example = "connector Log = syslog(host: \"localhost\")",
      .sources = &sources,
      .sinks = &sinks,
      .test = [](const catalog::ConnectorSettings& settings, catalog::ConnectorUse use) -> Result<std::string> {
        if (use == catalog::ConnectorUse::source)
          return std::string("listens for messages; there is no remote endpoint to test");
        VARPULIS_CHECK(check_syslog(settings));
        return std::string("syslog has no acknowledgments; verify delivery on the syslog server");
      },
  };
}

}  // namespace varpulis::connect
