#pragma once
// The transports of all routes of a process: direct (in memory, or HTTP between workers), NATS and MQTT.

#include <map>

#include "cluster/link.h"
#include "cluster/routes/route_protocol.h"
#include "cluster/transport/nats_client.h"
#include "live/route_spec.h"
#include "mqtt/client.h"

namespace varpulis::cluster {

/// A message of the direct transport.
struct RouteCall {
  static constexpr std::string_view name = "route";
  using Answer = Nothing;
  std::string route;
  bool is_for_sender = false;
  std::string bytes;

  static auto wire_members(auto& of) { return std::tie(of.route, of.is_for_sender, of.bytes); }
};

/// Thread-safe, and outlives all pipelines. It has its own network thread, so that large frames do not delay clients.
class RouteNetwork final : public live::RouteConnector {
 public:
  struct Options {
    std::function<std::string()> unique_word;
    /// How to reach the broker in a route's settings, within the egress restrictions.
    std::function<Result<mqtt::ClientOptions>(const catalog::ConnectorSettings& settings)> mqtt_options;
  };
  explicit RouteNetwork(Options options) : options_(std::move(options)) {}
  ~RouteNetwork() override;
  RouteNetwork(const RouteNetwork&) = delete;
  RouteNetwork& operator=(const RouteNetwork&) = delete;

  /// Sends a call to the worker of a pipeline, without blocking.
  using Forward = std::function<void(const std::string& pipeline, const RouteCall& call, Done<Nothing> done)>;
  /// Null: all pipelines run in this process. The previous function is not called after this returns.
  void set_forward(Forward forward);
  /// Without servers, as after restoring a cluster's backup to a single server, NATS routes are direct.
  void set_nats_servers(std::vector<NatsServer> servers);
  void deliver(RouteCall call);

  [[nodiscard]] std::unique_ptr<catalog::Source> open_source(const catalog::ConnectorSettings& settings) override;
  [[nodiscard]] std::unique_ptr<live::RouteSink> open_sink(const catalog::ConnectorSettings& settings,
                                                           std::function<bool()> is_current) override;

 private:
  class Transport;
  class Direct;
  class Nats;
  class Mqtt;
  class Channel;

  [[nodiscard]] Result<std::unique_ptr<RouteChannel>> open_channel(const catalog::ConnectorSettings& settings,
                                                                   bool is_sender, RouteEnd& end);

  const Options options_;
  RouteWaits waits_;
  net::Loop loop_;
  std::atomic<bool> has_channels_ = false, has_nats_ = false;
  // Of the network thread.
  Forward forward_;
  std::vector<NatsServer> nats_servers_;
  std::unique_ptr<NatsClient> nats_;
  std::multimap<std::string, Direct*> direct_;  // by route
};

}  // namespace varpulis::cluster
