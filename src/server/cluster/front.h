#pragma once
// The port of a node that answers its own probes and forwards other requests to the leader.
#include <atomic>

#include "base/clock.h"
#include "net/ip_address.h"
#include "server/cluster/proxy.h"
#include "telemetry/process_numbers.h"

namespace varpulis::server {

class Front : protected net::HttpHandler {
 public:
  struct Options {
    net::Address address;
    std::string version;
    Secret key;  // of the cluster; empty: it has none
    std::vector<net::IpNetwork> proxies;
    bool has_probes_alone = false;           // for any client
    std::size_t direct_connections_max = 0;  // in addition to those for other nodes and forwarded requests
  };
  virtual ~Front() = default;
  [[nodiscard]] std::uint16_t port() const { return http_->port(); }
  void start() { http_->start(); }
  [[nodiscard]] Result<void> renew_certificate() { return http_->renew_certificate(); }

 protected:
  Front(net::Loop& loop, Clock& clock, Options options) : loop_(loop), clock_(clock), options_(std::move(options)) {}
  /// `role` and `target` as for Proxy.
  [[nodiscard]] Result<void> listen(std::size_t body_limit, std::string_view role, std::string_view target);
  /// For the destructor of the derived class, because requests call it until this returns.
  void close();
  void drained(std::uint64_t number) override { proxy_->drained(number); }
  void gone(std::uint64_t number) override { proxy_->gone(number); }
  void message(std::uint64_t number, std::string_view text) override { proxy_->message(number, text); }

  net::Loop& loop_;
  Clock& clock_;
  const Options options_;
  std::atomic<bool> ends_soon_ = false;
  // Of the network thread.
  std::unique_ptr<Proxy> proxy_;
  std::unique_ptr<net::HttpServer> http_;
};

[[nodiscard]] bool is_own_probe(const net::HttpRequest& request);
/// An answer refuses it. `key` is that of the cluster, and may be empty.
[[nodiscard]] std::optional<net::HttpAnswer> check_probe(const net::HttpRequest& request, const Secret& key);
[[nodiscard]] net::HttpAnswer metrics_answer(const telemetry::ProcessNumbers& process);

}  // namespace varpulis::server
