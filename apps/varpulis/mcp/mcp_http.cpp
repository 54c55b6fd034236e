#include "apps/varpulis/mcp/mcp_http.h"

#include <condition_variable>
#include <deque>

#include "apps/varpulis/cli/listen_address.h"
#include "apps/varpulis/cli/random_text.h"
#include "apps/varpulis/cli/version.h"
#include "apps/varpulis/server/server_settings.h"
#include "base/json_writer.h"
#include "base/mutex.h"
#include "net/credentials.h"
#include "net/http_server.h"
#include "net/listener.h"
#include "server/origin.h"

namespace varpulis::app {
namespace {

constexpr std::string_view mcp_path = "/mcp";
constexpr std::size_t connections_max = 64, waiting_max = 64;
constexpr std::chrono::milliseconds look_interval{200};  // at whether this program is to end

struct Request {
  std::uint64_t number = 0;
  std::string body, origin;
  mcp::McpServer::Headers headers;
};

/// What is wrong with a request before its message is read.
net::HttpAnswer refusal(int status, std::string_view why, std::string headers = {}) {
  const JsonObject error = JsonObject().set("code", -32000).set("message", why);
  const JsonObject body = JsonObject().set("jsonrpc", "2.0").set("id", nullptr).set("error", error);
  return {.status = status, .body = body.text() + "\n", .headers = std::move(headers)};
}

/// Requests come on the network thread, and wait for the one that answers them.
class Requests final : public net::HttpHandler {
 public:
  Requests(Secret key, bool is_for_this_machine) : key_(std::move(key)), is_for_this_machine_(is_for_this_machine) {}

  /// The next one; none: there was none for a while.
  [[nodiscard]] std::optional<Request> next() {
    MutexLock lock(mutex_);
    const auto has_come = [this]() VARPULIS_REQUIRES(mutex_) { return !waiting_.empty(); };
    if (!came_.wait_for(lock, look_interval, has_come)) return std::nullopt;
    Request request = std::move(waiting_.front());
    waiting_.pop_front();
    return request;
  }
  /// Of an answer to a page that may ask.
  [[nodiscard]] std::string headers_for(std::string_view origin) const { return origins_.headers(origin); }

 private:
  std::optional<net::HttpAnswer> check(const net::HttpRequest& request) override {
    // A page that the user opens could call us under a name of its own that leads to this machine.
    if (is_for_this_machine_ && !server::is_local_host(request.headers["Host"]))
      return refusal(403,
                     "the Host header is not a local address, and "
                     "this server accepts only local requests. Hint: connect to 127.0.0.1 or localhost");
    const std::string_view origin = request.headers["Origin"];
    if (!origins_.allows(origin))
      return refusal(403,
                     "cross-origin request denied: the Origin header is not a local address. Hint: use a page "
                     "served from localhost, or a client that is not a browser");
    if (request.path != mcp_path) return refusal(404, "path not found. Hint: send MCP requests to /mcp");
    if (request.method == "OPTIONS") {
      return net::HttpAnswer{.status = 204, .body = {}, .headers = origins_.headers(origin) + "Access-Control-Allow-Methods: POST\r\nAccess-Control-Allow-Headers: authorization, content-type, mcp-method, mcp-name, mcp-protocol-version, mcp-session-id\r\n"};
    }
    if (request.method != "POST")
      return refusal(405,
                     "method not allowed: event streams and session termination are not supported. Hint: send "
                     "messages with POST",
                     "Allow: POST\r\n" + origins_.headers(origin));
    if (!has_key(request.headers["Authorization"]))
      return refusal(401, "missing or invalid key. Hint: send the header `Authorization: Bearer KEY`",
                     "WWW-Authenticate: Bearer\r\n" + origins_.headers(origin));
    const MutexLock lock(mutex_);
    if (waiting_.size() >= waiting_max)
      return refusal(
          503, fmt::format("the server is busy: {} requests are already queued. Hint: retry in a second", waiting_max),
          "Retry-After: 1\r\n");
    return std::nullopt;
  }
  void handle(std::uint64_t number, net::HttpRequest&& request) override {
    const auto text = [&](std::string_view name) { return std::string(request.headers[name]); };
    Request taken{.number = number, .body = {}, .origin = text("Origin"), .headers = {.version = text("MCP-Protocol-Version"), .method = text("Mcp-Method"), .name = text("Mcp-Name")}};
    taken.body = std::move(request.body);
    const MutexLock lock(mutex_);
    waiting_.push_back(std::move(taken));
    came_.notify_one();
  }
  [[nodiscard]] bool has_key(std::string_view authorization) const {
    constexpr std::size_t scheme_length = std::string_view("Bearer ").size();
    const std::string_view scheme = authorization.substr(0, scheme_length);
    return (scheme == "Bearer " || scheme == "bearer ") && key_.matches(authorization.substr(scheme_length));
  }

  const Secret key_;
  const bool is_for_this_machine_;
  const server::Origins origins_;  // pages of this machine
  Mutex mutex_;
  std::condition_variable came_;
  std::deque<Request> waiting_ VARPULIS_GUARDED_BY(mutex_);
};

}  // namespace

Result<int> serve_mcp_by_http(const Invocation& invocation, Session& session, mcp::McpServer& server) {
  VARPULIS_TRY(net::Address address, listen_address("http", invocation.text("http")));
  VARPULIS_TRY(address.tls, tls_of(invocation));
  VARPULIS_TRY(const bool is_local, net::is_loopback(address.host));
  const Secret given(invocation.text("key")), key = given.empty() ? Secret(random_text()) : given;
  if (session.secrets != nullptr) session.secrets->add(key.reveal());
  if (!is_local && !address.tls)
    session.error.write(
        "note: the key and all traffic are sent unencrypted. Hint: enable HTTPS with --tls-cert and --tls-key\n");

  net::Loop loop;
  Requests requests(key, is_local);
  net::HttpServer::Options options{.address = address};
  options.connections_max = connections_max;
  VARPULIS_TRY(const auto opened, net::HttpServer::open(loop, std::move(options), requests));
  net::HttpServer& http = *opened;
  address.port = http.port();
  http.start();
  session.out.write(fmt::format("varpulis {} is serving the Model Context Protocol at {}://{}{}\n", version(),
                                address.tls ? "https" : "http", address.text(), mcp_path));
  session.out.write(given.empty()
                        ? fmt::format("  key: {}   (generated for this run; use --key to set your own)\n", key.reveal())
                        : std::string("  key: as configured\n"));
  session.out.flush();
  while (!session.interrupted) {
    const std::optional<Request> request = requests.next();
    if (!request) continue;
    const std::optional<mcp::McpServer::Answer> answer = server.take(request->body, &request->headers);
    constexpr int accepted = 202;
    net::HttpAnswer reply{.status = answer ? answer->status : accepted, .body = answer ? answer->text : std::string(), .headers = requests.headers_for(request->origin)};
    loop.post([&http, number = request->number, reply = std::move(reply)] { http.answer(number, reply); });
  }
  return exit_fine;
}

}  // namespace varpulis::app
