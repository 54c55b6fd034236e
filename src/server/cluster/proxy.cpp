#include "server/cluster/proxy.h"

#include <charconv>

#include "base/hinted_message.h"
#include "net/member_tls.h"
#include "net/post_and_wait.h"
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
// Clients have not shown who they are, and must leave room for the other machines.
constexpr std::size_t passed_requests_max = 512;
constexpr std::uint64_t passed_bytes_max = std::uint64_t{128} << 20U;
constexpr std::uint16_t socket_going_away = 1001, socket_try_later = 1013;

}  // namespace

/// A connection to the coordinator, with one request at a time.
class Proxy::Line final : public net::HttpClient::Events {
 public:
  Line(Proxy& proxy, const net::Address& coordinator)
      : proxy_(proxy), client_(proxy.loop_, coordinator, proxy_patience, *this) {}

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
      proxy_.http_.begin(
          number_,
          {.status = response.status, .headers = response.headers.passed_on(), .content_type = "text/event-stream"});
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
    proxy_.http_.answer(number_, answer);
    if (own && proxy_.idle_.size() < idle_lines_max) proxy_.idle_.push_back(std::move(own.mapped()));
    else if (own) proxy_.discard(std::move(own.mapped()));
  }
  void failed(const std::string& cause) override {
    if (auto own = proxy_.lines_.extract(number_)) proxy_.discard(std::move(own.mapped()));
    if (streams_) return proxy_.http_.end(number_);
    proxy_.refuse(number_, cause);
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
  Socket(Proxy& proxy, const net::Address& coordinator, std::uint64_t number, std::string_view target,
         std::string_view headers, std::string protocol, std::string plain)
      : proxy_(proxy),
        number_(number),
        protocol_(std::move(protocol)),
        plain_(std::move(plain)),
        socket_(proxy.loop_, coordinator, target, headers, socket_patience, *this) {}

  /// False: the coordinator does not keep up.
  [[nodiscard]] bool send(std::string_view text) {
    socket_.send(text);
    sent_ += text.size();
    if (sent_ - marked_ >= mark_bytes) socket_.mark(marked_ = sent_);
    return sent_ - reached_ <= unreached_bytes_max;
  }
  void read_on() { socket_.set_reading(true); }
  [[nodiscard]] bool is_open() const { return is_open_; }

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
    proxy_.http_.close(number_, socket_going_away, "the coordinator closed the connection");
  }

  Proxy& proxy_;
  const std::uint64_t number_;
  const std::string protocol_;
  std::string plain_;
  net::WebSocket socket_;
  bool is_open_ = false;
  std::uint64_t sent_ = 0, marked_ = 0, reached_ = 0;  // bytes
};

Proxy::Proxy(net::Loop& loop, net::HttpServer& http, std::string_view role, std::string_view target)
    : loop_(loop), http_(http), role_(role), target_(target) {}

Proxy::~Proxy() = default;

void Proxy::discard(std::shared_ptr<void> connection) {
  loop_.post([connection = std::move(connection)] {});
}

void Proxy::refuse(std::uint64_t number, std::string_view cause) {
  http_.answer(number, refusal(503, "unavailable",
                               with_default_hint(fmt::format("this {} cannot reach {}: {}", role_, target_, cause),
                                                 "retry; if the error persists, check `varpulis cluster status`"),
                               "Retry-After: 1\r\n"));
}

void Proxy::lead_to(std::optional<net::Address> coordinator, Secret key) {
  coordinator_ = is_closed_ ? std::nullopt : std::move(coordinator);
  key_ = std::move(key);
  idle_.clear();
  end_streams();
  for (const auto& [number, line] : std::exchange(lines_, {}))
    refuse(number, "no response, but the request may have been executed. Hint: check the result before you retry");
  switch_timer_.reset();
  if (!coordinator_ || !coordinator_->members || coordinator_->members->connects()) return;
  switch_timer_.emplace(loop_);
  end_streams_after_switch();
}

void Proxy::end_streams_after_switch() {
  if (coordinator_->members->mode() == net::MemberTls::Mode::require) return end_streams();
  switch_timer_->start(std::chrono::seconds(1), [this] { end_streams_after_switch(); });
}

void Proxy::close() {
  net::post_and_wait(loop_, [this] {
    is_closed_ = true;
    lead_to(std::nullopt, {});
  });
  net::post_and_wait(loop_, [] {});  // behind the connections that were discarded
}

std::optional<net::HttpAnswer> Proxy::take_seat(const net::HttpRequest& request, std::uint64_t body_bytes_max) {
  const std::string_view length = request.headers["Content-Length"];
  std::uint64_t bytes = request.headers["Transfer-Encoding"].empty() ? 0 : body_bytes_max;
  std::from_chars(length.data(), length.data() + length.size(), bytes);
  bytes = std::min(bytes, body_bytes_max);
  // One large body finds room beside small ones, and never keeps those out.
  const std::uint64_t counted = std::min(bytes, passed_bytes_max / 2 + 1);
  if (load_->requests >= passed_requests_max || load_->body_bytes + counted > passed_bytes_max)
    return refusal(
        503, "unavailable",
        fmt::format(
            "this {} has reached its limit of forwarded requests. Hint: retry, or send the request directly to {}",
            role_, target_),
        "Retry-After: 1\r\n");
  ++load_->requests;
  load_->body_bytes += counted;
  *request.seat = std::shared_ptr<void>(load_.get(), [load = load_, counted](void* /*own*/) {
    --load->requests;
    load->body_bytes -= counted;
  });
  return std::nullopt;
}

void Proxy::pass_on(std::uint64_t number, const net::HttpRequest& request, std::string_view client) {
  if (!coordinator_) return refuse(number, "this node is starting or shutting down. Hint: retry, or use another node");
  // In front, since the first header of a name counts.
  std::string headers = fmt::format("{}: {}\r\n{}: {}\r\n", proxy_key_header, key_.empty() ? "none" : key_.reveal(),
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
  sockets_[number] =
      std::make_shared<Socket>(*this, *coordinator_, number, target, headers, std::move(protocol), std::move(whole));
}

void Proxy::send(std::uint64_t number, std::string request) {
  if (!coordinator_) return refuse(number, "this node is starting or shutting down. Hint: retry, or use another node");
  if (idle_.empty()) idle_.push_back(std::make_shared<Line>(*this, *coordinator_));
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
  http_.close(number, socket_try_later, "the coordinator cannot keep up; reconnect and send more slowly");
}

void Proxy::end_streams() {
  for (const auto& [number, socket] : std::exchange(sockets_, {})) {
    if (socket->is_open())
      http_.close(number, socket_going_away, "this node is shutting down or the leader has changed; reconnect");
    else
      refuse(number,
             "the node that serves this WebSocket did not respond. Hint: reconnect; if this persists, check `varpulis "
             "cluster status`");
  }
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
