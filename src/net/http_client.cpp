#include "net/http_client.h"

#include <charconv>

#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>

#include "net/connection.h"
#include "net/credentials.h"
#include "net/timer.h"

namespace varpulis::net {
namespace {

constexpr std::uint32_t response_header_max = 64 * 1024;
constexpr std::size_t body_kept_max = 4 * 1024;

using ResponseParser = boost::beast::http::response_parser<boost::beast::http::string_body>;

/// What may not stand in a request is escaped.
std::string escaped(std::string_view target) {
  std::string text;
  for (const char c : target) {
    if (c > 0x20 && c < 0x7f) text += c;
    else text += fmt::format("%{:02X}", static_cast<unsigned char>(c));
  }
  return text;
}

/// A malformed URL cannot be split reliably, so any `@` hides all of it. Paths and queries can hold tokens too.
std::string url_for_error(std::string_view url) {
  if (url.find('@') != std::string_view::npos) return "(not shown, because it may contain credentials)";
  std::size_t end = url.find_first_of("/?#");
  if (end != std::string_view::npos && url.substr(end).starts_with("//")) end = url.find_first_of("/?#", end + 2);
  if (end == std::string_view::npos || end + 1 == url.size()) return fmt::format("`{}`", url);
  return fmt::format("`{}...`", url.substr(0, end + 1));
}

}  // namespace

Result<HttpUrl> HttpUrl::parse(std::string_view url) {
  const auto wrong = [url](std::string_view why) {
    return Error(ErrorCode::invalid_argument, fmt::format("invalid URL {}: {}", url_for_error(url), why));
  };
  HttpUrl result;
  std::string_view rest = url;
  if (rest.starts_with("https://")) {
    result.server.tls.emplace();
    result.server.port = 443;
  } else if (rest.starts_with("http://")) {
    result.server.port = 80;
  } else {
    return wrong("the scheme must be http:// or https://");
  }
  rest.remove_prefix(rest.find("//") + 2);
  rest = rest.substr(0, rest.find('#'));
  const std::size_t end = std::min(rest.find_first_of("/?"), rest.size());
  std::string_view host = rest.substr(0, end);
  result.target = escaped(rest.substr(end));
  if (!result.target.starts_with('/')) result.target.insert(0, 1, '/');
  if (const std::size_t at = host.rfind('@'); at != std::string_view::npos) {
    const std::string_view user = host.substr(0, at);
    const std::size_t colon = std::min(user.find(':'), user.size());
    result.user = without_escapes(user.substr(0, colon));
    if (colon < user.size()) result.password = Secret(without_escapes(user.substr(colon + 1)));
    host.remove_prefix(at + 1);
  }
  result.host = host;
  const std::size_t bracket = host.starts_with('[') ? host.find(']') : std::string_view::npos;
  const std::size_t colon = host.find(':', bracket == std::string_view::npos ? 0 : bracket);
  if (colon != std::string_view::npos) {
    const std::string_view port = host.substr(colon + 1);
    const auto [behind, error] = std::from_chars(port.data(), port.data() + port.size(), result.server.port);
    if (error != std::errc() || behind != port.data() + port.size() || result.server.port == 0)
      return wrong("invalid port, expected an integer from 1 to 65535");
  }
  result.server.host = bracket == std::string_view::npos ? host.substr(0, colon) : host.substr(1, bracket - 1);
  if (result.server.host.empty() || escaped(host) != host) return wrong("the host is missing or invalid");
  return result;
}

struct HttpClient::Work final : Connection::Events {
  Work(Loop& network, Address address, std::chrono::milliseconds limit, HttpClient::Events& listener)
      : loop(network), server(std::move(address)), timeout(limit), events(listener), timer(network) {}

  void send(std::string text) {
    request = std::move(text);
    is_waiting = true;
    was_resent = false;
    is_sent = false;
    timer.start(timeout, [this] {
      fail(fmt::format("{} did not respond within {:.3g} s", server.text(),
                       std::chrono::duration<double>(timeout).count()));
    });
    if (connection && !connection->needs_member_tls()) connection->wake();
    else connect();
  }
  void connect() {
    has_served = false;
    connection = std::make_unique<Connection>(loop, server, *this);
  }
  void fail(const std::string& cause) {
    connection.reset();
    parser.reset();
    timer.stop();
    is_waiting = false;
    events.failed(cause);
  }
  void succeed() {
    const std::unique_ptr<ResponseParser> done = std::move(parser);
    if (!done->keep_alive()) connection.reset();
    has_served = true;
    is_waiting = false;
    timer.stop();
    events.answered(response(*done));
  }
  [[nodiscard]] static HttpResponse response(const ResponseParser& from) {
    const ResponseParser::value_type& message = from.get();
    return {.status = static_cast<int>(message.result_int()),
            .reason = {message.reason().data(), message.reason().size()},
            .headers = HttpHeaders(static_cast<const boost::beast::http::fields*>(&message)),
            .body = message.body()};
  }

  void opened() override {}
  void fill(std::string& out) override {
    if (!is_waiting || std::exchange(is_sent, true)) return;
    out += request;
  }
  std::size_t received(std::string_view bytes) override {
    if (!is_waiting || !is_sent) {  // no request is waiting
      connection.reset();
      return bytes.size();
    }
    std::size_t used = 0;
    while (used < bytes.size()) {
      if (!parser) {
        parser = std::make_unique<ResponseParser>();
        parser->eager(true);
        parser->header_limit(response_header_max);
        parser->body_limit(UINT64_MAX);  // none at all would refuse every body: Boost 1.74 finds any length greater than that
      }
      boost::beast::error_code failure;
      const std::size_t more = parser->put(boost::asio::buffer(bytes.data() + used, bytes.size() - used), failure);
      if (failure && failure != boost::beast::http::error::need_more) {
        fail(fmt::format("{} did not send a valid HTTP response. Hint: check the URL for a wrong port or scheme",
                         server.text()));
        return bytes.size();
      }
      used += more;
      if (parser->is_header_done()) {
        events.progressed(response(*parser), parser->get().body());
        if (!parser) return bytes.size();  // it was given up
      }
      if (parser->is_done()) {
        if (parser->get().result_int() >= 200) {
          succeed();
          return bytes.size();
        }
        parser.reset();  // the answer itself is still to come
      } else if (more == 0) {
        break;
      }
    }
    return used;
  }
  void closed(const std::string& cause) override {
    connection.reset();
    if (!is_waiting) return;
    if (parser && parser->is_header_done() && parser->need_eof()) {
      boost::beast::error_code failure;
      parser->put_eof(failure);
      if (!failure) return succeed();
    }
    if (!has_served || parser) return fail(cause);
    was_resent = std::exchange(is_sent, false);
    connect();
  }

  Loop& loop;
  Address server;
  std::chrono::milliseconds timeout;
  HttpClient::Events& events;
  Timer timer;
  std::string request;
  bool is_waiting = false;  // for an answer
  bool is_sent = false;     // the request, over this connection
  bool was_resent = false;  // the request
  bool has_served = false;  // the connection
  std::unique_ptr<ResponseParser> parser;  // since the first byte of the answer
  std::unique_ptr<Connection> connection;
};

HttpClient::HttpClient(Loop& loop, Address server, std::chrono::milliseconds timeout, Events& events)
    : work_(std::make_unique<Work>(loop, std::move(server), timeout, events)) {}

HttpClient::~HttpClient() = default;

void HttpClient::Events::progressed(const HttpResponse& /*response*/, std::string& body) {
  if (body.size() > body_kept_max) body.resize(body_kept_max);
}

void HttpClient::send(std::string request) { work_->send(std::move(request)); }
bool HttpClient::was_resent() const { return work_->was_resent; }
void HttpClient::wait_for_ever() { work_->timer.stop(); }
void HttpClient::give_up(const std::string& cause) { work_->fail(cause); }
void HttpClient::set_reading(bool is_reading) {
  if (work_->connection) work_->connection->set_reading(is_reading);
}

}  // namespace varpulis::net
