#pragma once
// An HTTP/1.1 server whose answers may take their time: connections do not wait for each other.
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "base/result.h"
#include "net/address.h"
#include "net/http_message.h"
#include "net/loop.h"

namespace varpulis::net {

struct HttpRequest {
  std::string_view method;
  std::string_view path;   // as it was sent, without what follows a `?`
  std::string_view query;  // behind the `?`
  HttpHeaders headers;
  std::string body;
  std::string_view peer = {};         // the address of the other side, without its port
  bool is_secure = false;             // it came by TLS
  std::string_view certificate = {};  // the common name in the client's certificate, which was verified; empty: none
  /// Set by HttpHandler::check(), and visible to body_bytes_max() and handle(). It lives until the response has ended
  /// or the client has gone, so that the handler can count the connections of a client.
  std::shared_ptr<void>* seat = nullptr;
  /// The cluster requires mutual TLS between its nodes, and this client has shown no member certificate.
  bool is_outsider = false;
  /// The port requires client certificates, and this client has none: it has connected to the cluster certificate.
  bool lacks_certificate = false;
  /// It came by HTTP, which is turned off.
  bool lacks_tls = false;
};

struct HttpAnswer {
  int status = 200;
  std::string body;
  std::string headers;  // further ones, each with its line end
  std::string_view content_type = "application/json";
  bool is_last = false;  // the connection ends after it
};

/// Called on the network thread; must not block.
class HttpHandler {
 public:
  /// The headers of a request have come, its body perhaps not yet. An answer here refuses it.
  [[nodiscard]] virtual std::optional<HttpAnswer> check(const HttpRequest& request) = 0;
  /// How large the body of a request may be that check() has let pass. What goes beyond it is refused as soon as that is clear. Never more than
  /// HttpServer::Options has.
  [[nodiscard]] virtual std::size_t body_bytes_max(const HttpRequest& /*request*/) { return SIZE_MAX; }
  /// The server itself refuses what came: it is broken or too large, or took too long, or there are too many connections. The handler may add to the
  /// answer. `request` is null where its headers have not come.
  virtual void refusing(const HttpRequest* /*request*/, std::string_view /*peer*/, HttpAnswer& /*answer*/) {}
  /// With Options::makes_room: so many connections were closed for new ones.
  virtual void made_room(std::size_t /*connections*/) {}
  /// The request is complete: it waits for HttpServer::answer() or begin() with this number, which no other request ever has. Its views end with
  /// the call.
  virtual void handle(std::uint64_t number, HttpRequest&& request) = 0;
  /// The client has taken all that was sent by HttpServer::send() so far: the time for more.
  virtual void drained(std::uint64_t /*number*/) {}
  /// The connection ended before the answer did. Not called for requests that were answered or ended.
  virtual void gone(std::uint64_t /*number*/) {}
  /// A message has come by the WebSocket that HttpServer::upgrade() made of this request.
  virtual void message(std::uint64_t /*number*/, std::string_view /*text*/) {}

 protected:
  ~HttpHandler() = default;
};

/// What takes a number is called on the network thread, and does nothing where the client has gone meanwhile or the request is answered.
class HttpServer {
 public:
  struct Options {
    Address address;  // as for Listener
    std::size_t connections_max = 512;  // a process often may have 1,024 files, and needs others too
    /// At the limit a new connection takes the place of one that has no seat (HttpRequest::seat) and waits for no answer: of the address that has
    /// most of those, the one that has been quiet for longest. False, or where there is none: the new one gets 503.
    bool makes_room = false;
    std::size_t body_bytes_max = std::size_t{16} << 20U;
    std::chrono::seconds request_limit{60};  // for a request to come in completely
    std::chrono::seconds idle_limit{75};     // between requests, and for a client that does not take its answer
    std::size_t message_bytes_max = std::size_t{1} << 20U;  // that come by a WebSocket
    std::chrono::seconds ping_interval{30};                 // a client that has not answered one until the next has gone
  };
  /// Takes the address; no client is served before start(). `loop` and `handler` outlive the server. Errors as for
  /// Listener.
  [[nodiscard]] static Result<std::unique_ptr<HttpServer>> open(Loop& loop, Options options, HttpHandler& handler);
  /// Closes all connections. The handler is not called afterwards. Not on the network thread.
  ~HttpServer();
  HttpServer(const HttpServer&) = delete;
  HttpServer& operator=(const HttpServer&) = delete;

  [[nodiscard]] std::uint16_t port() const;
  void start();
  /// As Listener::renew_certificate().
  [[nodiscard]] Result<void> renew_certificate();

  void answer(std::uint64_t number, HttpAnswer answer);
  /// In HttpHandler::handle(): the next request of this connection may be handled before this one is answered, if it has
  /// the same method and path. For requests that take effect in the order of handle(), and end with answer().
  void read_on(std::uint64_t number);

  /// Begins an answer whose length is not known: events, or more than should be in memory. The `body` of `head` is its beginning. There is no time
  /// limit until end().
  void begin(std::uint64_t number, const HttpAnswer& head);
  void send(std::uint64_t number, std::string_view bytes);
  void end(std::uint64_t number);
  /// Bytes that the client has not taken yet. They are in memory: a caller that sends without end has to look.
  [[nodiscard]] std::size_t unsent(std::uint64_t number) const;

  /// Whether a request asks for a WebSocket. Browsers send one from every page that the user opens: the header `Origin`
  /// says which.
  [[nodiscard]] static bool is_upgrade(const HttpRequest& request);
  /// Makes a WebSocket of such a request; others are refused. It ends with close() or gone(). `headers` are further ones, each with its line end:
  /// `Sec-WebSocket-Protocol`, if the client named some and one of them was chosen. There are no extensions, and messages are text.
  void upgrade(std::uint64_t number, std::string_view headers = {});
  /// They are UTF-8, and leave with one write. For unsent() and drained() as send().
  void send_messages(std::uint64_t number, std::span<const std::string> texts);
  /// `code` is one of RFC 6455, such as 1000 at the end and 1001 when the server stops. The reason may have 123 bytes; what is longer is cut.
  void close(std::uint64_t number, std::uint16_t code, std::string_view why);

  /// For an end in good order. No client can connect any more, idle connections are closed, and the others after their
  /// answer. Streams and WebSockets go on until the caller ends them. On the network thread.
  void stop_accepting();
  /// How many connections have a request that is not answered, or an answer that has not arrived completely. On the network thread.
  [[nodiscard]] std::size_t busy() const;

 private:
  struct Work;
  explicit HttpServer(std::shared_ptr<Work> work);
  std::shared_ptr<Work> work_;
};

}  // namespace varpulis::net
