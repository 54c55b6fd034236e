#include "net/websocket.h"

#include <openssl/rand.h>

#include <array>
#include <charconv>

#include <boost/beast/http/empty_body.hpp>
#include <boost/beast/http/parser.hpp>

#include "base/base64.h"
#include "net/connection.h"
#include "net/timer.h"
#include "net/websocket_frames.h"
#include "net/websocket_handshake.h"

namespace varpulis::net {
namespace {

constexpr std::uint64_t message_bytes_max = std::uint64_t{16} << 20U;
constexpr std::chrono::seconds heartbeat{30};  // so that nothing in between takes the connection for dead

}  // namespace

struct WebSocket::Work final : Connection::Events {
  Work(Loop& loop, Address address, std::string_view target, std::string_view headers, std::chrono::milliseconds timeout, WebSocket::Events& listener)
      : server(std::move(address)), events(listener), timer(loop) {
    std::array<unsigned char, 16> bytes{};
    ::RAND_bytes(bytes.data(), bytes.size());
    key = to_base64({reinterpret_cast<const char*>(bytes.data()), bytes.size()});
    out = fmt::format("GET {} HTTP/1.1\r\n{}Upgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: {}\r\n\r\n", target, headers, key);
    timer.start(timeout, [this] { fail(fmt::format("{} did not respond in time", server.text())); });
    connection = std::make_unique<Connection>(loop, server, *this);
  }

  void send(WebSocketFrame kind, std::string_view payload) {
    out += websocket_head(kind, payload.size(), true);
    std::array<unsigned char, 4> mask{};
    ::RAND_bytes(mask.data(), mask.size());
    for (const unsigned char byte : mask) out += static_cast<char>(byte);
    for (std::size_t i = 0; i < payload.size(); ++i) out += static_cast<char>(static_cast<unsigned char>(payload[i]) ^ mask[i % mask.size()]);
    connection->wake();
  }
  void beat() {
    if (!has_heard) return fail(fmt::format("{} stopped responding", server.text()));
    has_heard = is_paused;  // the pong cannot be read during backpressure
    send(WebSocketFrame::ping, {});
    timer.start(heartbeat, [this] { beat(); });
  }
  void fail(const std::string& cause) {
    timer.stop();
    connection.reset();
    events.closed(cause);
  }

  void opened() override {}
  void fill(std::string& to) override {
    to += out;
    out.clear();
  }
  void closed(const std::string& cause) override { fail(cause); }
  std::size_t received(std::string_view bytes) override {
    has_heard = true;
    if (is_open) events.heard();
    std::size_t used = 0;
    while (used < bytes.size() && !is_paused) {
      const std::size_t more = is_open ? read_event(bytes.substr(used)) : read_answer(bytes.substr(used));
      if (more == 0) break;
      if (more == gone) return bytes.size();
      used += more;
    }
    return used;
  }

  std::size_t read_answer(std::string_view bytes) {
    namespace http = boost::beast::http;
    static constexpr unsigned switching = 101;
    http::response_parser<http::empty_body> parser;
    boost::beast::error_code failure;
    const std::size_t used = parser.put(boost::asio::buffer(bytes.data(), bytes.size()), failure);
    if (failure == http::error::need_more) return 0;
    const auto& answer = parser.get();
    const auto accepted = answer["Sec-WebSocket-Accept"];
    if (failure || answer.result_int() != switching || std::string_view(accepted.data(), accepted.size()) != websocket_accept(key)) {
      fail(failure
               ? fmt::format("{} did not send a valid HTTP response. Hint: check the URL for a wrong port or scheme",
                             server.text())
               : fmt::format("{} rejected the WebSocket upgrade with {} {}. Hint: check the URL and the credentials",
                             server.text(), answer.result_int(),
                             std::string_view(answer.reason().data(), answer.reason().size())));
      return gone;
    }
    is_open = true;
    timer.start(heartbeat, [this] { beat(); });
    events.opened();
    return used;
  }
  /// Returns how many of the bytes are done with.
  std::size_t read_event(std::string_view bytes) {
    using Kind = WebSocketEvent::Kind;
    std::string_view rest = bytes;
    const WebSocketEvent event = reader.read(rest);
    switch (event.kind) {
      case Kind::none: break;
      case Kind::text:
      case Kind::binary: events.received(event.payload); break;
      case Kind::ping: send(WebSocketFrame::pong, event.payload); break;
      case Kind::pong: {
        std::uint64_t number = 0;
        const auto [end, error] = std::from_chars(event.payload.data(), event.payload.data() + event.payload.size(), number);
        if (error == std::errc() && end == event.payload.data() + event.payload.size()) events.reached(number);
        break;
      }
      case Kind::close: return fail(fmt::format("{} closed the connection{}{}", server.text(), event.payload.empty() ? "" : ": ", event.payload)), gone;
      case Kind::broken:
        if (event.code == websocket_code::too_large) {
          return fail(fmt::format(
                     "{} sent a message that exceeds the limit of {} MiB and was discarded (the sender must split it)",
                     server.text(), message_bytes_max >> 20U)),
                 gone;
        }
        return fail(fmt::format("{} violated the WebSocket protocol: {}. Hint: connect without a proxy, or report the "
                                "fault to the operator of the server",
                                server.text(), event.payload)),
               gone;
    }
    return bytes.size() - rest.size();
  }

  static constexpr std::size_t gone = SIZE_MAX;  // this is not there any more

  Address server;
  WebSocket::Events& events;
  Timer timer;  // for the answer, then for the heartbeat
  std::string key, out;
  // The decoder checks the text.
  WebSocketReader reader{{.is_masked = false, .message_bytes_max = message_bytes_max, .checks_text = false}};
  bool is_open = false, is_paused = false, has_heard = true;
  std::unique_ptr<Connection> connection;
};

WebSocket::WebSocket(Loop& loop, Address server, std::string_view target, std::string_view headers, std::chrono::milliseconds timeout, Events& events)
    : work_(std::make_unique<Work>(loop, std::move(server), target, headers, timeout, events)) {}

WebSocket::~WebSocket() {
  if (work_->is_open && work_->connection) work_->send(WebSocketFrame::close, websocket_end(websocket_code::normal, {}));
}

void WebSocket::send(std::string_view text) { work_->send(WebSocketFrame::text, text); }
void WebSocket::mark(std::uint64_t number) { work_->send(WebSocketFrame::ping, fmt::format("{}", number)); }
void WebSocket::ping() {
  if (work_->is_paused) work_->events.heard();
  else work_->send(WebSocketFrame::ping, {});
}
void WebSocket::set_reading(bool is_reading) {
  work_->is_paused = !is_reading;
  if (work_->connection) work_->connection->set_reading(is_reading);
}

}  // namespace varpulis::net
