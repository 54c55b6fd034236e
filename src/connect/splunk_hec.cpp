// splunk_hec: the HTTP Event Collector of Splunk.
#include "connect/parameters.h"

namespace varpulis::connect {

using catalog::ParameterKind;

catalog::ConnectorDescriptor splunk_hec_connector() {
  return {
      .name = "splunk_hec",
      .parameters = {setting("bind", ParameterKind::text, "Local address to listen on."),
                     setting("port", ParameterKind::integer, "Port. Default: 8088."), secret("token", "Token.")},
      .plain_texts = {"token"},
      .summary = "Events sent with the Splunk HTTP Event Collector (HEC) protocol.",
      .example = "connector Collector = splunk_hec(port: 8088)",
      .is_sink = false,
      .unavailable =
          "the Splunk HEC protocol is not supported; have clients post their events to an http connector, such as "
          "http(port: 8088, "
          "token: \"...\")",
  };
}

}  // namespace varpulis::connect
