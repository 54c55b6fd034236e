#pragma once
// A worker passes the requests of clients on to its coordinator as they came, so that any machine answers everything.
#include <list>
#include <map>
#include <memory>

#include "net/http_client.h"
#include "net/http_server.h"

namespace varpulis::server {

/// With the key of the cluster in the first one, the coordinator believes the second.
inline constexpr std::string_view proxy_key_header = "x-varpulis-proxy", client_address_header = "x-varpulis-client";

/// Made, used and destroyed on the network thread.
class Proxy {
 public:
  /// `loop` and `http` outlive it. `key` may be empty.
  Proxy(net::Loop& loop, net::HttpServer& http, net::Address coordinator, std::string key);
  ~Proxy();
  Proxy(const Proxy&) = delete;
  Proxy& operator=(const Proxy&) = delete;

  /// `client`: its address.
  void pass_on(std::uint64_t number, const net::HttpRequest& request, std::string_view client);
  // As in net::HttpHandler.
  void drained(std::uint64_t number);
  void gone(std::uint64_t number);
  void message(std::uint64_t number, std::string_view text);
  /// Ends the streams and WebSockets.
  void end_all();

 private:
  class Line;
  class Socket;

  void send(std::uint64_t number, std::string request);
  /// No event of a connection may destroy it.
  void discard(std::shared_ptr<void> connection);

  net::Loop& loop_;
  net::HttpServer& http_;
  const net::Address coordinator_;
  const std::string key_;
  std::vector<std::shared_ptr<Line>> idle_;
  std::map<std::uint64_t, std::shared_ptr<Line>> lines_;
  std::map<std::uint64_t, std::shared_ptr<Socket>> sockets_;
};

}  // namespace varpulis::server
