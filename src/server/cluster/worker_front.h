#pragma once
// What answers at the port of a worker: its own probes, the calls of other machines, and for all else the coordinator.
#include <atomic>

#include "cluster/worker/call_service.h"
#include "net/ip_address.h"
#include "server/cluster/proxy.h"
#include "telemetry/process_numbers.h"

namespace varpulis::server {

class WorkerFront final : net::HttpHandler {
 public:
  struct Options {
    net::Address address;
    std::string id, version;
    Secret key = {};    // of the cluster; empty: it has none
    Secret token = {};  // as in cluster::Endpoint
    std::vector<net::IpNetwork> proxies = {};
    bool has_probes_alone = false;  // for any client
  };
  /// Takes the address. `loop`, `clock` and `worker` outlive it.
  [[nodiscard]] static Result<std::unique_ptr<WorkerFront>> open(net::Loop& loop, Clock& clock,
                                                                 const hosting::Worker& worker, Options options);
  /// Not on the network thread. Calls that are answered later get no answer.
  virtual ~WorkerFront();
  WorkerFront(const WorkerFront&) = delete;
  WorkerFront& operator=(const WorkerFront&) = delete;

  [[nodiscard]] std::uint16_t port() const { return http_->port(); }
  void start() { http_->start(); }
  /// Where the requests of clients go from now on.
  void lead_to(net::Address coordinator);
  /// The worker has registered. `calls` outlives it.
  void serve(const cluster::CallService& calls) { calls_ = &calls; }
  /// From now on it is not ready, and streams end.
  void prepare_close();
  [[nodiscard]] Result<void> renew_certificate() { return http_->renew_certificate(); }

 private:
  WorkerFront(net::Loop& loop, Clock& clock, const hosting::Worker& worker, Options options)
      : loop_(loop), clock_(clock), worker_(worker), options_(std::move(options)), started_at_(clock.now()) {}

  std::optional<net::HttpAnswer> check(const net::HttpRequest& request) override;
  [[nodiscard]] std::size_t body_bytes_max(const net::HttpRequest& request) override;
  void handle(std::uint64_t number, net::HttpRequest&& request) override;
  void drained(std::uint64_t number) override;
  void gone(std::uint64_t number) override;
  void message(std::uint64_t number, std::string_view text) override;

  [[nodiscard]] net::HttpAnswer probe(const net::HttpRequest& request) const;
  [[nodiscard]] net::HttpAnswer metrics() const;

  net::Loop& loop_;
  Clock& clock_;
  const hosting::Worker& worker_;
  const Options options_;
  const std::int64_t started_at_;
  std::atomic<const cluster::CallService*> calls_ = nullptr;
  std::atomic<bool> ends_soon_ = false;
  // Of the network thread.
  const std::shared_ptr<net::HttpServer*> answering_ = std::make_shared<net::HttpServer*>();  // null: it has ended
  std::unique_ptr<Proxy> proxy_;
  std::unique_ptr<net::HttpServer> http_;
};

}  // namespace varpulis::server
