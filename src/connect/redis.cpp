// redis: Redis: channels, lists as queues, and keys to look up.
#include "client/redis_pattern.h"
#include "connect/loaded_connector.h"
#include "connect/loaded_lookup.h"
#include "connect/loaded_sink.h"
#include "connect/loaded_source.h"
#include "connect/parameters.h"
#include "connect/row_format.h"
#include "connect/schemas/schema_formats.h"

namespace varpulis::connect {
namespace {

using catalog::ConnectorSettings;

constexpr std::size_t connections_max = 8;

bool is_list(const ConnectorSettings& settings) { return !text_of(settings, "list").empty(); }

/// As the part names it.
ConnectorSettings in_part(ConnectorSettings settings) {
  settings.type = is_list(settings) ? "redis_list" : "redis_channel";
  return settings;
}

Result<void> check_lookups(const ConnectorSettings& settings) {
  const std::string_view url = text_of(settings, "url");
  if (!url.empty() && !url.starts_with("redis://"))
    return Error(ErrorCode::invalid_argument, "`url` has an unsupported scheme. Hint: use redis://");
  return {};
}

Result<void> check_sink(const ConnectorSettings& settings) {
  VARPULIS_CHECK(row_writer(settings));
  return check_lookups(settings);
}

Result<std::unique_ptr<catalog::Source>> open_source(const std::vector<ConnectorSettings>& subscriptions, const catalog::SourceHost& host) {
  std::vector<ConnectorSettings> named;
  for (const ConnectorSettings& each : subscriptions) named.push_back(in_part(each));
  return open_loaded_source("redis", named, host);
}

bool is_from(const ConnectorSettings& subscription, std::string_view topic) {
  if (is_list(subscription)) return true;
  const std::string_view channel = text_of(subscription, subscription.find("channel") == nullptr ? "topic" : "channel");
  return channel == topic || client::matches_redis_pattern(channel, topic);
}

constexpr catalog::LookupSupport lookups = {
    .check = &check_lookups,
    .load = [] { return load_lookup_part("redis"); },
    .open =
        [](const ConnectorSettings& settings, const catalog::PermissionsPtr& permissions) {
          return open_lookup_part("redis", settings, connections_max, permissions);
        },
    .package = "build varpulis with libhiredis-dev installed",
};
constexpr catalog::SourceSupport sources = {
    .open = &open_source,
    .matches = &is_from,
    .recurrence = [](const ConnectorSettings& settings) { return is_list(settings) ? catalog::Recurrence::until_confirmed : catalog::Recurrence::never; },
};
constexpr catalog::SinkSupport sinks = {
    .target = &target_of_loaded,
    .open = [](const ConnectorSettings& settings, const catalog::SinkHost& host) { return open_loaded_sink("redis", in_part(settings), host); },
    .batch_bytes = 64U << 10U,
    .delivery = [](const ConnectorSettings& settings) { return is_list(settings) ? catalog::Delivery::can_go_back : catalog::Delivery::unconfirmed; },
    .check = &check_sink,
};

}  // namespace

using catalog::ParameterKind;

catalog::ConnectorDescriptor redis_connector() {
  catalog::ConnectorDescriptor descriptor = {
      .name = "redis",
      .parameters = {setting("url", ParameterKind::text,
                             "Server URL: `redis://user:password@host:port/db`. Default: `redis://localhost:6379`."),
                     anywhere("topic", ParameterKind::text, "Alias of `channel`."),
                     anywhere("channel", ParameterKind::text,
                              "Pub/Sub channel. Sources accept patterns with `*`, `?` and `[...]`. Default for "
                              "sinks: `<name>-output`."),
                     anywhere("list", ParameterKind::text,
                              "List key, as an alternative to `channel`. Sources pop from the left; sinks push to "
                              "the right."),
                     sink_only("format", ParameterKind::text, format_summary),
                     setting("key_prefix", ParameterKind::text, "Prefix added to every key."),
                     setting("username", ParameterKind::text, "User name."), secret("password", "Password.")},
      .plain_texts = {"channel", "list", "key_prefix"},
      .summary = "Redis Pub/Sub channels, lists as queues, and key lookups.",
      .example = "connector Cache = redis(url: \"redis://localhost:6379\")",
      .lookups = &lookups,
      .test = [](const ConnectorSettings& settings,
                 catalog::ConnectorUse /*use*/) { return reach_by_part("redis", in_part(settings)); },
  };
  return with_schema_formats<sources, sinks>(std::move(descriptor));
}

}  // namespace varpulis::connect
