// Stands for all files that need a network, in a program that is built without (VARPULIS_CONNECTIONS): it checks the same programs.
#include "connect/elasticsearch_sink.h"
#include "connect/email_sink.h"
#include "connect/http_sink.h"
#include "connect/http_source.h"
#include "connect/kafka_sign_in.h"
#include "connect/kinesis_sink.h"
#include "connect/kinesis_source.h"
#include "connect/loaded_connector.h"
#include "connect/loaded_sink.h"
#include "connect/loaded_source.h"
#include "connect/lookup_egress.h"
#include "connect/mqtt_quality.h"
#include "connect/mqtt_sink.h"
#include "connect/mqtt_source.h"
#include "connect/reach.h"
#include "connect/s3_sink.h"
#include "connect/s3_source.h"
#include "connect/schemas/schema_formats.h"
#include "connect/syslog_sink.h"
#include "connect/syslog_source.h"
#include "connect/websocket_link.h"

namespace varpulis::connect {
namespace {

Error no_network(std::string_view connector) {
  return {
      ErrorCode::unsupported,
      fmt::format("connector {} requires network support, which this build does not include. Hint: use a full build "
                  "(`./dev build --release`)",
                  connector)};
}

}  // namespace

using Subscriptions = std::vector<catalog::ConnectorSettings>;
using catalog::ConnectorSettings, catalog::ConnectorUse, catalog::SinkHost, catalog::SourceHost;
using OpenedSource = Result<std::unique_ptr<catalog::Source>>;
using OpenedSink = Result<std::unique_ptr<catalog::Sink>>;

OpenedSource open_http_source(const Subscriptions& subscriptions, const SourceHost& /*host*/) { return no_network(subscriptions.front().connector); }
OpenedSource open_kinesis_source(const Subscriptions& subscriptions, const SourceHost& /*host*/) { return no_network(subscriptions.front().connector); }
OpenedSource open_s3_source(const Subscriptions& subscriptions, const SourceHost& /*host*/) { return no_network(subscriptions.front().connector); }
OpenedSource open_syslog_source(const Subscriptions& subscriptions, const SourceHost& /*host*/) { return no_network(subscriptions.front().connector); }
// NOLINTBEGIN(performance-unnecessary-value-param): the real definition moves it
OpenedSource open_loaded_source(std::string_view /*part*/, const Subscriptions& subscriptions,
                                const SourceHost& /*host*/, std::shared_ptr<TokenRefresher> /*tokens*/) {
  return no_network(subscriptions.front().connector);
}
// NOLINTEND(performance-unnecessary-value-param)
OpenedSource open_mqtt_source(const Subscriptions& subscriptions, const SourceHost& /*host*/) { return no_network(subscriptions.front().connector); }
OpenedSource open_websocket_source(const Subscriptions& subscriptions, const SourceHost& /*host*/) { return no_network(subscriptions.front().connector); }
OpenedSource open_schema_source(const catalog::SourceSupport& /*inner*/, const Subscriptions& subscriptions,
                                const SourceHost& /*host*/) {
  return no_network(subscriptions.front().connector);
}
OpenedSink open_schema_sink(const catalog::SinkSupport& /*inner*/, const ConnectorSettings& settings,
                            const SinkHost& /*host*/) {
  return no_network(settings.connector);
}
bool is_http_topic_of(const ConnectorSettings& /*subscription*/, std::string_view /*topic*/) { return true; }
catalog::Recurrence recurrence_of_http(const ConnectorSettings& /*settings*/) { return catalog::Recurrence::never; }
bool is_mqtt_topic_of(const ConnectorSettings& /*subscription*/, std::string_view /*topic*/) { return true; }
Result<std::uint8_t> mqtt_qos(const ConnectorSettings& /*settings*/) { return std::uint8_t{1}; }

OpenedSink open_elasticsearch_sink(const ConnectorSettings& settings, const SinkHost& /*host*/) { return no_network(settings.connector); }
OpenedSink open_kinesis_sink(const ConnectorSettings& settings, const SinkHost& /*host*/) { return no_network(settings.connector); }
OpenedSink open_s3_sink(const ConnectorSettings& settings, const SinkHost& /*host*/) { return no_network(settings.connector); }
OpenedSink open_email_sink(const ConnectorSettings& settings, const SinkHost& /*host*/) { return no_network(settings.connector); }
OpenedSink open_http_sink(const ConnectorSettings& settings, const SinkHost& /*host*/) { return no_network(settings.connector); }
OpenedSink open_http_sink(const ConnectorSettings& settings, const SinkHost& /*host*/, RowText /*text*/) { return no_network(settings.connector); }
// NOLINTNEXTLINE(performance-unnecessary-value-param): the real definition moves it
OpenedSink open_http_array_sink(const ConnectorSettings& settings, const SinkHost& /*host*/, RowText /*text*/,
                                std::size_t /*rows_max*/) {
  return no_network(settings.connector);
}
// NOLINTBEGIN(performance-unnecessary-value-param): the real definition moves it
OpenedSink open_loaded_sink(std::string_view /*part*/, const ConnectorSettings& settings, const SinkHost& /*host*/,
                            std::unique_ptr<codec::OutputWriter> /*writer*/,
                            std::shared_ptr<TokenRefresher> /*tokens*/) {
  return no_network(settings.connector);
}
// NOLINTEND(performance-unnecessary-value-param)
OpenedSink open_mqtt_sink(const ConnectorSettings& settings, const SinkHost& /*host*/) { return no_network(settings.connector); }
OpenedSink open_syslog_sink(const ConnectorSettings& settings, const SinkHost& /*host*/) { return no_network(settings.connector); }
OpenedSink open_websocket_sink(const ConnectorSettings& settings, const SinkHost& /*host*/) { return no_network(settings.connector); }
/// No program has permissions: they come with the server.
std::shared_ptr<const varpulis_egress> egress_of_parts(std::shared_ptr<const net::Egress> /*egress*/) { return nullptr; }
std::int64_t batch_delay_of_email(const ConnectorSettings& /*settings*/) { return 0; }
std::string target_of_email(const ConnectorSettings& settings) { return settings.connector; }
std::string target_of_http(const ConnectorSettings& settings) { return settings.connector; }
std::string target_of_loaded(const ConnectorSettings& settings) { return settings.connector; }
std::string target_of_mqtt(const ConnectorSettings& settings) { return settings.connector; }
std::string target_of_syslog(const ConnectorSettings& settings) { return settings.connector; }
Result<void> check_elasticsearch_sink(const ConnectorSettings& /*settings*/) { return {}; }
Result<void> check_s3_sink(const ConnectorSettings& /*settings*/) { return {}; }
Result<void> check_email(const ConnectorSettings& /*settings*/) { return {}; }
Result<void> check_http_sink(const ConnectorSettings& /*settings*/) { return {}; }
Result<void> check_mqtt_sink(const ConnectorSettings& /*settings*/) { return {}; }
Result<void> check_syslog(const ConnectorSettings& /*settings*/) { return {}; }

Result<std::shared_ptr<TokenRefresher>> take_kafka_sign_in(std::span<ConnectorSettings> settings,
                                                           const catalog::PermissionsPtr& /*permissions*/) {
  return no_network(settings.front().connector);
}
Result<std::string> reach_kafka(const ConnectorSettings& settings) { return no_network(settings.connector); }
Result<std::string> reach_kinesis(const ConnectorSettings& settings, ConnectorUse /*use*/) { return no_network(settings.connector); }
Result<std::string> reach_s3(const ConnectorSettings& settings, ConnectorUse /*use*/) { return no_network(settings.connector); }
Result<std::string> reach_email(const ConnectorSettings& settings, ConnectorUse /*use*/) { return no_network(settings.connector); }
Result<std::string> reach_mqtt(const ConnectorSettings& settings, ConnectorUse /*use*/) { return no_network(settings.connector); }
Result<std::string> reach_registry(const ConnectorSettings& settings) { return no_network(settings.connector); }
Result<std::string> reach_url(const ConnectorSettings& settings, ConnectorUse /*use*/) { return no_network(settings.connector); }

}  // namespace varpulis::connect
