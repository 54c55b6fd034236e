// A server that a test drives: options as KEY=VALUE on the command line, commands on standard input, events on standard output.
#include <array>
#include <cstdio>
#include <iostream>
#include <set>

#include <fmt/format.h>

#include "net/http_server.h"

namespace {

using namespace varpulis;

template <typename... Parts>
void say(fmt::format_string<Parts...> text, Parts&&... parts) {
  const std::string line = fmt::format(text, std::forward<Parts>(parts)...) + "\n";
  std::fwrite(line.data(), 1, line.size(), stdout);
  std::fflush(stdout);
}

/// The next word of a line, which loses it.
std::string_view word(std::string_view& line) {
  const std::size_t space = line.find(' ');
  const std::string_view found = line.substr(0, space);
  line.remove_prefix(space == std::string_view::npos ? line.size() : space + 1);
  return found;
}

std::uint64_t number(std::string_view text) { return std::stoull(std::string(text)); }

class Told final : public net::HttpHandler {
 public:
  net::HttpServer* server = nullptr;

  std::optional<net::HttpAnswer> check(const net::HttpRequest& request) override {
    if (request.path != "/refused" && request.headers["X-Refuse"].empty()) return std::nullopt;
    return net::HttpAnswer{.status = 403, .body = "refused", .headers = {}};
  }
  void handle(std::uint64_t number, net::HttpRequest&& request) override {
    if (request.path == "/echo" && net::HttpServer::is_upgrade(request)) {
      echoes_.insert(number);
      return server->upgrade(number);
    }
    if (request.path == "/echo") return server->answer(number, {.status = 200, .body = std::move(request.body), .headers = {}});
    if (request.path == "/size") return server->answer(number, {.status = 200, .body = std::string(std::stoull(std::string(request.query)), 'x'), .headers = {}});
    say("request {} {} {} peer={} secure={} certificate={} {}", number, request.method, request.path, request.peer, request.is_secure, request.certificate, request.body);
    if (request.path == "/pipelined") server->read_on(number);
    if (request.path == "/talk") server->upgrade(number, request.query.empty() ? std::string() : fmt::format("Sec-WebSocket-Protocol: {}\r\n", request.query));
  }
  void drained(std::uint64_t number) override {
    if (!echoes_.contains(number)) say("drained {}", number);
  }
  void gone(std::uint64_t number) override {
    if (echoes_.erase(number) == 0) say("gone {}", number);
  }
  void message(std::uint64_t number, std::string_view text) override {
    if (echoes_.contains(number)) server->send_messages(number, std::array{std::string(text)});
    else say("message {} {}", number, text.size() > 100 ? std::to_string(text.size()) : std::string(text));
  }

 private:
  std::set<std::uint64_t> echoes_;  // sockets that get back what they send
};

void obey(net::HttpServer& server, std::string_view line) {
  const std::string_view command = word(line);
  if (command == "busy") return say("busy {}", server.busy());
  if (command == "stop") return server.stop_accepting();
  const std::uint64_t request = number(word(line));
  if (command == "answer") server.answer(request, {.status = 200, .body = std::string(line), .headers = {}});
  if (command == "begin") server.begin(request, {.status = 200, .body = std::string(line), .headers = "X-Kind: stream\r\n", .content_type = "text/event-stream"});
  if (command == "send") server.send(request, line);
  if (command == "fill") server.send(request, std::string(number(line), 'x'));
  if (command == "end") server.end(request);
  if (command == "upgrade") server.upgrade(request);
  if (command == "message") server.send_messages(request, std::array{std::string(line)});
  if (command == "long_message") server.send_messages(request, std::array{std::string(number(line), 'x')});
  if (command == "close") {
    const auto code = static_cast<std::uint16_t>(number(word(line)));
    server.close(request, code, line);
  }
  if (command == "unsent") say("unsent {}", server.unsent(request));
}

}  // namespace

int main(int count, char** arguments) {
  net::HttpServer::Options options{.address = {.host = "127.0.0.1", .port = 0, .tls = {}}};
  for (int i = 1; i < count; ++i) {
    const std::string_view argument = arguments[i];
    const std::string_view key = argument.substr(0, argument.find('='));
    const std::string value(argument.substr(key.size() + 1));
    if (key == "host") options.address.host = value;
    if (key == "connections_max") options.connections_max = number(value);
    if (key == "idle_limit") options.idle_limit = std::chrono::seconds(number(value));
    if (key == "request_limit") options.request_limit = std::chrono::seconds(number(value));
    if (key == "message_bytes_max") options.message_bytes_max = number(value);
    if (key == "ping_interval") options.ping_interval = std::chrono::seconds(number(value));
    if (key.starts_with("tls") && !options.address.tls) options.address.tls.emplace();
    if (key == "tls_ca") options.address.tls->ca_file = value;
    if (key == "tls_certificate") options.address.tls->certificate_file = value;
    if (key == "tls_key") options.address.tls->key_file = value;
    if (key == "tls_optional") options.address.tls->is_client_certificate_optional = value == "true";
  }
  net::Loop loop;
  Told told;
  auto server = net::HttpServer::open(loop, options, told);
  if (!server) return say("error {}", server.error().message()), 1;
  told.server = server->get();
  (*server)->start();
  say("port {}", (*server)->port());
  for (std::string line; std::getline(std::cin, line);) {
    if (line == "renew") {
      const Result<void> renewed = (*server)->renew_certificate();
      say("{}", renewed ? "renewed" : renewed.error().message());
    } else {
      loop.post([&server = **server, line] { obey(server, line); });
    }
  }
}
