#pragma once
// Serves events and result streams on a worker: the handlers of a server, run against the routing snapshot.
#include "cluster/transport/http_link.h"
#include "cluster/worker/allowances.h"
#include "cluster/worker/router.h"
#include "net/member_tls.h"
#include "node/background_thread.h"
#include "server/server.h"

namespace varpulis::server {

class DataPath final : QuotaLease {
 public:
  /// All outlive the data path, except `http`, which is destroyed between close() and the destructor.
  struct Parts {
    net::Loop& loop;
    net::HttpServer& http;
    Clock& clock;
    cluster::Scheduler& scheduler;
    cluster::HttpUplink& uplink;
    const cluster::CallService& calls;
    cluster::RoutingTable& table;  // updated by the data path
    cluster::Allowances& allowances;
    const Compiler& compiler;
    const TenantFiles& files;
    telemetry::Log& log;
  };
  struct Options {
    std::string worker;
    cluster::Endpoint endpoint;
    std::uint64_t term = 0;  // the highest that the worker has seen
    std::vector<net::IpNetwork> proxies;
    ConnectionShares::Limits connections;  // what this machine supports
    std::shared_ptr<net::MemberTls> member_tls;
    tenancy::Chance chance;
  };
  DataPath(const Parts& parts, Options options);

  void start();
  /// Waits up to `limit` ns for forwarded requests.
  void finish(std::int64_t limit);
  /// Called when no more requests arrive, and the pipelines and the connections to other nodes are closed.
  void close();

  /// False: the request is for the leader. On the network thread.
  [[nodiscard]] bool serves(const net::HttpRequest& request);
  [[nodiscard]] bool has_valid_snapshot() const { return parts_.clock.now() < expires_at_; }
  [[nodiscard]] Server& server() { return *server_; }
  [[nodiscard]] Services& services() { return services_; }

 private:
  [[nodiscard]] tenancy::Admission take(const tenancy::Tenant& tenant, std::uint64_t events,
                                        std::uint64_t saved) override;
  [[nodiscard]] std::uint64_t usage(const std::string& tenant, std::uint64_t saved) const override;

  void poll_snapshots();
  [[nodiscard]] Result<cluster::RoutingSnapshot> fetch_snapshot(const cluster::SnapshotVersion& known);
  void maintain();
  [[nodiscard]] bool serves_streams() const;
  [[nodiscard]] bool is_routable(const std::string& tenant, const std::string& pipeline);

  const Parts parts_;
  const Options options_;
  cluster::RoutingTable& table_ = parts_.table;
  cluster::Router router_;
  Quotas quotas_;
  Services services_;
  std::unique_ptr<Server> server_;
  std::atomic<std::int64_t> expires_at_ = INT64_MIN;
  std::atomic<bool> reaches_leader_ = false;
  node::BackgroundThread polling_, maintenance_;
};

}  // namespace varpulis::server
