#pragma once
// The server: requests come in, are checked by the table of routes, and go to their handlers.
#include <atomic>
#include <memory>
#include <string>
#include <unordered_map>

#include "base/mutex.h"
#include "base/secret.h"
#include "net/http_server.h"
#include "net/ip_address.h"
#include "net/loop.h"
#include "server/connection_shares.h"
#include "server/origin.h"
#include "server/request_limits.h"
#include "server/route.h"
#include "server/services.h"

namespace varpulis::cluster {
struct ClientPolicy;
}

namespace varpulis::server {

class Server final : public net::HttpHandler, Client {
 public:
  /// What may change while it serves.
  struct Settings {
    Origins origins = Origins();                         // of pages that may call
    std::optional<net::RateLimit::Options> rate = {};    // of requests, for each address and each key; none: no limit
    std::vector<net::IpNetwork> proxies = {};            // trusted to name the client
    std::size_t sockets_max = 1'024;                     // clients with a WebSocket at a time
  };
  struct Options {
    net::HttpServer::Options http;
    Secret administrator_key = {};  // for x-admin-key; empty: there is no administration
    Settings settings = {};
    ConnectionShares::Limits connections = {};
    bool is_for_this_machine = false;  // clients need no key
    bool has_probes_alone = false;     // it only tells how the server is, to any client
  };
  /// Takes the address. `loop` and `services` outlive the server.
  [[nodiscard]] static Result<std::unique_ptr<Server>> open(net::Loop& loop, Services& services, Options options);
  /// Shares the port of a worker, whose handler passes requests to this one. `http` is destroyed first.
  [[nodiscard]] static std::unique_ptr<Server> attach(net::Loop& loop, Services& services, net::HttpServer& http,
                                                      Options options);
  ~Server();

  [[nodiscard]] std::uint16_t port() const { return http_->port(); }
  void start();
  /// From the next request on. Any thread.
  void change(Settings settings);
  /// Reads the files of its certificate again. Any thread. Errors: one cannot be read; then what was stays.
  [[nodiscard]] Result<void> renew_certificate() { return http_->renew_certificate(); }
  /// Accepts no more clients, and waits until all requests are answered, or so long. False: some were not.
  bool finish(std::chrono::milliseconds limit);
  /// Now and then: keys and trials end by themselves. Any thread.
  void end_outdated() override;
  /// Ends all result streams and WebSockets. `why` is a literal. Any thread.
  void end_streams(std::string_view why);

  // On the network thread.
  /// Applies the leader's settings on a worker.
  void adopt(const cluster::ClientPolicy& policy);
  /// Valid until the next call.
  [[nodiscard]] const FoundRoute& find(const net::HttpRequest& request);

 private:
  /// An answer that goes on.
  struct Stream {
    tenancy::Caller caller;
    std::vector<std::string> waiting = {};  // for the network thread
    std::size_t waiting_bytes = 0;
    std::size_t unsent = 0;  // bytes that the connection has, and the client has not taken
    std::function<void()> gone;
    std::function<void(std::string_view text)> heard = nullptr;  // of a WebSocket
  };
  static constexpr std::size_t stream_bytes_max = std::size_t{1} << 20U;

  Server(net::Loop& loop, Services& services, Options options);

  // On the network thread.
  void apply(const Settings& settings);
  void publish_policy() const;
  std::optional<net::HttpAnswer> check(const net::HttpRequest& request) override;
  [[nodiscard]] std::optional<net::HttpAnswer> refuse(const net::HttpRequest& request, const FoundRoute& found, const std::string& peer);
  /// An answer: the caller has its share of the connections.
  [[nodiscard]] std::optional<net::HttpAnswer> take_seat(const net::HttpRequest& request, const Route& route, const Call& call);
  void made_room(std::size_t connections) override { services_.connections.closed += connections; }
  [[nodiscard]] std::string client_of(const net::HttpRequest& request) const;
  [[nodiscard]] std::size_t body_bytes_max(const net::HttpRequest& request) override;
  void refusing(const net::HttpRequest* request, std::string_view peer, net::HttpAnswer& answer) override;
  /// The log and metrics have it, and the answer the name of the request.
  void report_refusal(const net::HttpRequest* request, std::string_view peer, std::string_view route, net::HttpAnswer& answer);
  [[nodiscard]] std::optional<net::HttpAnswer> check_page(const net::HttpRequest& request) const;
  [[nodiscard]] std::optional<net::HttpAnswer> check_host(const net::HttpRequest& request) const;
  void handle(std::uint64_t number, net::HttpRequest&& request) override;
  void gone(std::uint64_t number) override;
  void send_waiting(std::uint64_t number);
  void drained(std::uint64_t number) override;
  void message(std::uint64_t number, std::string_view text) override;
  /// Fills in the caller as far as known, even if refused.
  [[nodiscard]] std::optional<net::HttpAnswer> authorize(const Route& route, const net::HttpRequest& request, Call& call) const;
  /// Likewise, and the audit log learns of it.
  [[nodiscard]] std::optional<net::HttpAnswer> turn_away(const FoundRoute& found, const net::HttpRequest& request, Call& call) const;

  // On any thread.
  void answer(const Call& call, net::HttpAnswer answer) override;
  void report(const Call& call, int status) const;
  void send_answer(std::uint64_t number, net::HttpAnswer answer);
  void begin(const Call& call, net::HttpAnswer head, std::function<void()> gone) override;
  [[nodiscard]] bool send(std::uint64_t number, std::string bytes) override;
  [[nodiscard]] hosting::Lend lend() override;
  void end(std::uint64_t number) override;
  void end(std::uint64_t number, std::uint16_t code, std::string_view why) override;
  void open_socket(const Call& call, std::string headers, std::function<void(std::string_view text)> heard, std::function<void()> gone) override;

  net::Loop& loop_;
  Services& services_;
  Options options_;
  RequestLimits limits_;  // of the network thread, as are the settings
  ConnectionShares shares_;  // likewise; outlives the connections
  /// A request is looked up several times, and the next one is often like it. Likewise of the network thread.
  struct {
    std::string method, path;
    FoundRoute found;
  } last_route_;
  Mutex mutex_;
  std::unordered_map<std::uint64_t, Stream> streams_ VARPULIS_GUARDED_BY(mutex_);
  std::unique_ptr<net::HttpServer> own_http_;  // null after attach()
  net::HttpServer* http_ = nullptr;
};

}  // namespace varpulis::server
