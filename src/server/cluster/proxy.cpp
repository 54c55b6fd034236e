#include "server/cluster/proxy.h"

#include "net/websocket.h"
#include "server/call.h"
#include "server/request_text.h"

namespace varpulis::server {
namespace {

constexpr std::chrono::minutes proxy_patience{10};  // a drain answers late
constexpr std::chrono::seconds socket_patience{10};
constexpr std::size_t idle_lines_max = 32;
constexpr std::size_t unsent_bytes_max = std::size_t{1} << 20U;
constexpr std::uint64_t mark_bytes = std::uint64_t{64} << 10U, unreached_bytes_max = std::uint64_t{16} << 20U;
constexpr std::uint16_t socket_going_away = 1001, socket_try_later = 1013;

}  // namespace

/// A connection to the coordinator, with one request at a time.
class Proxy::Line final : public net::HttpClient::Events {
 public:
  explicit Line(Proxy& proxy) : proxy_(proxy), client_(proxy.loop_, proxy.coordinator_, proxy_patience, *this) {}
  virtual ~Line() = default;

  void send(std::uint64_t number, std::string request) {
    number_ = number;
    client_.send(std::move(request));
  }
  void read_on() { client_.set_reading(true); }
  [[nodiscard]] bool streams() const { return streams_; }

 private:
  void progressed(const net::HttpResponse& response, std::string& body) override {
    if (!response.headers["Content-Type"].starts_with("text/event-stream")) return;
    if (!std::exchange(streams_, true)) {
      client_.wait_for_ever();
      proxy_.http_.begin(number_, {.status = response.status,
                                   .body = {},
                                   .headers = response.headers.passed_on(),
                                   .content_type = "text/event-stream"});
    }
    if (!body.empty()) proxy_.http_.send(number_, std::exchange(body, {}));
    if (proxy_.http_.unsent(number_) > unsent_bytes_max) client_.set_reading(false);
  }
  void answered(const net::HttpResponse& response) override {
    if (streams_) return failed({});
    type_ = response.headers["Content-Type"];
    const net::HttpAnswer answer{.status = response.status,
                                 .body = std::string(response.body),
                                 .headers = response.headers.passed_on(),
                                 .content_type = type_};
    auto own = proxy_.lines_.extract(number_);
    const std::uint64_t number = number_;
    proxy_.http_.answer(number, answer);
    if (own && proxy_.idle_.size() < idle_lines_max) proxy_.idle_.push_back(std::move(own.mapped()));
    else if (own) proxy_.discard(std::move(own.mapped()));
  }
  void failed(const std::string& cause) override {
    if (auto own = proxy_.lines_.extract(number_)) proxy_.discard(std::move(own.mapped()));
    if (streams_) return proxy_.http_.end(number_);
    proxy_.http_.answer(
        number_, refusal(503, "unavailable", fmt::format("this worker does not reach its coordinator: {}", cause),
                         "Retry-After: 1\r\n"));
  }

  Proxy& proxy_;
  net::HttpClient client_;
  std::uint64_t number_ = 0;
  bool streams_ = false;
  std::string type_;
};

class Proxy::Socket final : public net::WebSocket::Events {
 public:
  /// `plain`: the same request without the wish for a WebSocket.
  Socket(Proxy& proxy, std::uint64_t number, std::string_view target, std::string_view headers, std::string protocol,
         std::string plain)
      : proxy_(proxy),
        number_(number),
        protocol_(std::move(protocol)),
        plain_(std::move(plain)),
        socket_(proxy.loop_, proxy.coordinator_, target, headers, socket_patience, *this) {}
  virtual ~Socket() = default;

  /// False: the coordinator does not keep up.
  [[nodiscard]] bool send(std::string_view text) {
    socket_.send(text);
    sent_ += text.size();
    if (sent_ - marked_ >= mark_bytes) socket_.mark(marked_ = sent_);
    return sent_ - reached_ <= unreached_bytes_max;
  }
  void read_on() { socket_.set_reading(true); }

 private:
  void opened() override {
    is_open_ = true;
    proxy_.http_.upgrade(number_, protocol_);
  }
  void received(std::string_view message) override {
    const std::string text(message);
    proxy_.http_.send_messages(number_, {&text, 1});
    if (proxy_.http_.unsent(number_) > unsent_bytes_max) socket_.set_reading(false);
  }
  void reached(std::uint64_t number) override { reached_ = number; }
  void closed(const std::string& /*cause*/) override {
    auto own = proxy_.sockets_.extract(number_);
    if (!own) return;
    proxy_.discard(std::move(own.mapped()));
    // The client is to read why it was refused, which a WebSocket does not tell.
    if (!is_open_) return proxy_.send(number_, std::move(plain_));
    proxy_.http_.close(number_, socket_going_away, "the coordinator has ended the connection");
  }

  Proxy& proxy_;
  const std::uint64_t number_;
  const std::string protocol_;
  std::string plain_;
  net::WebSocket socket_;
  bool is_open_ = false;
  std::uint64_t sent_ = 0, marked_ = 0, reached_ = 0;  // bytes
};

Proxy::Proxy(net::Loop& loop, net::HttpServer& http, net::Address coordinator, std::string key)
    : loop_(loop), http_(http), coordinator_(std::move(coordinator)), key_(std::move(key)) {}

Proxy::~Proxy() = default;

void Proxy::discard(std::shared_ptr<void> connection) {
  loop_.post([connection = std::move(connection)] {});
}

void Proxy::pass_on(std::uint64_t number, const net::HttpRequest& request, std::string_view client) {
  // In front, since the first header of a name counts.
  std::string headers = fmt::format("{}: {}\r\n{}: {}\r\n", proxy_key_header, key_.empty() ? "none" : key_,
                                    client_address_header, client) +
                        request.headers.passed_on();
  const std::string target = fmt::format("{}{}{}", request.path, request.query.empty() ? "" : "?", request.query);
  const std::string_view method = request.method == "HEAD" ? "GET" : request.method;
  std::string whole =
      fmt::format("{} {} HTTP/1.1\r\n{}Content-Length: {}\r\n\r\n", method, target, headers, request.body.size()) +
      request.body;
  if (!net::HttpServer::is_upgrade(request)) return send(number, std::move(whole));
  const std::vector<std::string_view> offered = words_of(request.headers["Sec-WebSocket-Protocol"]);
  std::string protocol = std::ranges::find(offered, socket_protocol) == offered.end()
                             ? std::string()
                             : fmt::format("Sec-WebSocket-Protocol: {}\r\n", socket_protocol);
  sockets_[number] = std::make_shared<Socket>(*this, number, target, headers, std::move(protocol), std::move(whole));
}

void Proxy::send(std::uint64_t number, std::string request) {
  if (idle_.empty()) idle_.push_back(std::make_shared<Line>(*this));
  const std::shared_ptr<Line> line = lines_[number] = std::move(idle_.back());
  idle_.pop_back();
  line->send(number, std::move(request));
}

void Proxy::drained(std::uint64_t number) {
  if (const auto line = lines_.find(number); line != lines_.end()) line->second->read_on();
  if (const auto socket = sockets_.find(number); socket != sockets_.end()) socket->second->read_on();
}

void Proxy::gone(std::uint64_t number) {
  if (auto line = lines_.extract(number)) discard(std::move(line.mapped()));
  if (auto socket = sockets_.extract(number)) discard(std::move(socket.mapped()));
}

void Proxy::message(std::uint64_t number, std::string_view text) {
  const auto socket = sockets_.find(number);
  if (socket == sockets_.end() || socket->second->send(text)) return;
  gone(number);
  http_.close(number, socket_try_later, "the coordinator does not take messages that fast");
}

void Proxy::end_all() {
  for (const auto& [number, socket] : std::exchange(sockets_, {}))
    http_.close(number, socket_going_away, "the worker stops");
  std::vector<std::uint64_t> streams;
  for (const auto& [number, line] : lines_) {
    if (line->streams()) streams.push_back(number);
  }
  for (const std::uint64_t number : streams) {
    lines_.erase(number);
    http_.end(number);
  }
}

}  // namespace varpulis::server
