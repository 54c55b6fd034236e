// rest: requests to a REST service.
#include "connect/parameters.h"

namespace varpulis::connect {

using catalog::ParameterKind;

catalog::ConnectorDescriptor rest_connector() {
  return {
      .name = "rest",
      .parameters = {anywhere("url", ParameterKind::text, "URL of the service."),
                     setting("base_url", ParameterKind::text, "Alias of `url`."),
                     anywhere("topic", ParameterKind::text, "Path appended to the URL."),
                     sink_only("method", ParameterKind::text, "HTTP method: POST, PUT or PATCH. Default: POST."),
                     setting("headers", ParameterKind::text, "Additional headers, one `Name: value` per line."),
                     setting("timeout", ParameterKind::duration, "Response timeout. Default: 5 seconds."),
                     secret("token", "Bearer token.")},
      .plain_texts = {"method", "headers", "token"},
      .summary = "Requests to a REST service.",
      .example = "connector Api = rest(url: \"http://localhost/api\")",
      .is_source = false,
      .unavailable = no_client,
  };
}

}  // namespace varpulis::connect
