#pragma once
// A worker, and a coordinator that stands by, pass the requests of clients on as they came, so that any machine answers
// everything.
#include <list>
#include <map>
#include <memory>

#include "base/secret.h"
#include "net/http_client.h"
#include "net/http_server.h"
#include "net/timer.h"

namespace varpulis::server {

/// With the key of the cluster or the secret of its coordinators in the first one, a coordinator believes the second.
inline constexpr std::string_view proxy_key_header = "x-varpulis-proxy", client_address_header = "x-varpulis-client";

/// Used on the network thread; any other one destroys it, after close().
class Proxy {
 public:
  /// `loop` and `http` outlive it. Messages call this machine a `role`, and that of lead_to() `target`.
  Proxy(net::Loop& loop, net::HttpServer& http, std::string_view role, std::string_view target);
  ~Proxy();
  Proxy(const Proxy&) = delete;
  Proxy& operator=(const Proxy&) = delete;

  /// Where requests go from now on; those that wait for another one are refused. `key` may be empty.
  void lead_to(std::optional<net::Address> coordinator, Secret key);
  /// In HttpHandler::check(). An answer: as many are under way as there is room for.
  [[nodiscard]] std::optional<net::HttpAnswer> take_seat(const net::HttpRequest& request, std::uint64_t body_bytes_max);
  /// In HttpHandler::handle(): whether take_seat() has admitted the request.
  [[nodiscard]] bool has_seated(const net::HttpRequest& request) const { return request.seat->get() == load_.get(); }
  /// `client`: its address.
  void pass_on(std::uint64_t number, const net::HttpRequest& request, std::string_view client);
  // As in net::HttpHandler.
  void drained(std::uint64_t number);
  void gone(std::uint64_t number);
  void message(std::uint64_t number, std::string_view text);
  /// Ends the streams and WebSockets.
  void end_streams();
  /// Not on the network thread. It has no connections when this returns, and refuses all.
  void close();

 private:
  class Line;
  class Socket;
  struct Load {
    std::size_t requests = 0;
    std::uint64_t body_bytes = 0;
  };

  void send(std::uint64_t number, std::string request);
  void refuse(std::uint64_t number, std::string_view cause);
  /// Streams that began before the switch to mutual TLS would stay unencrypted.
  void end_streams_after_switch();
  /// No event of a connection may destroy it.
  void discard(std::shared_ptr<void> connection);

  net::Loop& loop_;
  net::HttpServer& http_;
  const std::string role_, target_;
  std::optional<net::Address> coordinator_;
  Secret key_;
  bool is_closed_ = false;
  std::optional<net::Timer> switch_timer_;
  const std::shared_ptr<Load> load_ = std::make_shared<Load>();
  std::vector<std::shared_ptr<Line>> idle_;
  std::map<std::uint64_t, std::shared_ptr<Line>> lines_;
  std::map<std::uint64_t, std::shared_ptr<Socket>> sockets_;
};

}  // namespace varpulis::server
