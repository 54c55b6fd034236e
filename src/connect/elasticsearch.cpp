// elasticsearch: documents in indices of Elasticsearch and OpenSearch.
#include "connect/elasticsearch_sink.h"
#include "connect/loaded_sink.h"
#include "connect/parameters.h"
#include "connect/reach.h"

namespace varpulis::connect {
namespace {

constexpr catalog::SinkSupport sinks = {
    .target = &target_of_loaded,
    .open = &open_elasticsearch_sink,
    .batch_bytes = 64U << 10U,
    .delivery = [](const catalog::ConnectorSettings&) { return catalog::Delivery::can_go_back; },
    .check = &check_elasticsearch_sink,
};

}  // namespace

using catalog::ParameterKind;

catalog::ConnectorDescriptor elasticsearch_connector() {
  return {
      .name = "elasticsearch",
      .aliases = {"opensearch"},
      .parameters = {setting("url", ParameterKind::text, "Server URL. Default: `http://localhost:9200`."),
                     anywhere("index", ParameterKind::text,
                              "Index name. {yyyy}, {MM} and {dd} expand to the row's date."),
                     anywhere("topic", ParameterKind::text, "Alias of `index`. The value may depend on the event."),
                     setting("timeout", ParameterKind::duration, "Response timeout. Default: 30 seconds."),
                     setting("username", ParameterKind::text, "User name."), secret("password", "Password."),
                     secret("api_key",
                            "Elasticsearch API key in encoded form, as an alternative to a user name and password."),
                     secret("token", "Access token."),
                     names_file(setting("ca_file", ParameterKind::text,
                                        "File of trusted CA certificates. Default: the system trust store."))},
      .plain_texts = {"index", "api_key", "token"},
      .summary = "Indexes documents in Elasticsearch or OpenSearch.",
      .example = "connector Index = elasticsearch(url: \"http://localhost:9200\", index: \"events-{yyyy}\")",
      .is_source = false,
      .sinks = &sinks,
      .test = &reach_url,
  };
}

}  // namespace varpulis::connect
