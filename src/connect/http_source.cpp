#include "connect/http_source.h"

#include <algorithm>
#include <deque>

#include "connect/http_events.h"
#include "connect/http_settings.h"
#include "connect/http_stream.h"
#include "connect/loaded_lookup.h"
#include "connect/network.h"
#include "connect/taken_requests.h"
#include "data/fingerprint.h"
#include "data/text.h"
#include "net/credentials.h"
#include "net/http_server.h"
#include "net/listener.h"

namespace varpulis::connect {
namespace {

constexpr std::uint16_t hook_port = 8080;
constexpr std::size_t key_bytes_max = 255;

struct HookSettings {
  net::HttpServer::Options server;
  std::string path;
  std::vector<std::string> topics;  // below the path
  std::vector<Secret> keys;         // each lets in
  Secret authorization;             // the same for a user with a password
  bool takes_whole = false;         // a body is one message, in a format that the program reads itself
  [[nodiscard]] bool is_open() const { return keys.empty() && authorization.empty(); }
};

/// Whether the events are those of a server at an address, and not sent to us.
bool is_asked(const catalog::ConnectorSettings& settings) {
  const auto has = [&](std::string_view name) { return settings.find(name) != nullptr; };
  return (has("url") || has("base_url")) && !has("port") && !has("path") && !has("bind");
}

std::string_view without_slashes(std::string_view path) {
  while (path.starts_with('/')) path.remove_prefix(1);
  while (path.ends_with('/')) path.remove_suffix(1);
  return path;
}

Result<HookSettings> hook_settings(const std::vector<catalog::ConnectorSettings>& subscriptions) {
  const catalog::ConnectorSettings& first = subscriptions.front();
  const auto text = [&](std::string_view name, std::string_view otherwise = {}) {
    const std::string_view given = text_of(first, name);
    return std::string(given.empty() ? otherwise : given);
  };
  HookSettings hook;
  net::Address& address = hook.server.address;
  address.host = text("bind", "127.0.0.1");
  address.port = hook_port;
  const data::Value* const port = first.find("port");
  if (port != nullptr && port->kind() == data::Kind::integer) {
    if (port->as_integer() < 0 || port->as_integer() > UINT16_MAX)
      return wrong_http_setting(first, fmt::format("`port` must be from 0 to 65535, got {}", port->as_integer()));
    address.port = static_cast<std::uint16_t>(port->as_integer());
  }
  hook.path = fmt::format("/{}", without_slashes(text("path", "events")));
  for (const catalog::ConnectorSettings& each : subscriptions) hook.topics.emplace_back(without_slashes(text_of(each, "topic")));
  for (const std::string_view name : {"api_key", "token"}) {
    if (std::string key = text(name); !key.empty()) hook.keys.emplace_back(std::move(key));
  }
  if (const std::string user = text("username"), password = text("password"); !user.empty() || !password.empty()) {
    hook.authorization = Secret(net::basic_authorization(user, password));
  }
  if (const std::string certificate = text("certificate_file"); !certificate.empty()) {
    address.tls = net::Tls{.ca_file = {}, .certificate_file = certificate, .key_file = text("key_file")};
  }
  const std::string_view format = text_of(first, "format");
  hook.takes_whole = !format.empty() && format != "json" && format != "json-nested";
  VARPULIS_TRY(const bool is_private, net::is_loopback(address.host));
  if (!is_private && hook.is_open()) {
    return wrong_http_setting(
        first,
        fmt::format("cannot listen on {} without authentication, because any client could send events. Hint: add "
                    "`api_key: \"...\"`, or listen on 127.0.0.1",
                    address.host));
  }
  return hook;
}

bool equals_ignoring_case(std::string_view one, std::string_view other) {
  return std::ranges::equal(one, other, {}, [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; },
                            [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; });
}

enum class BodyKind : std::uint8_t { json, text, other };

/// curl calls everything a form if it is not told otherwise, and others say nothing: then the body itself tells.
BodyKind body_kind(std::string_view content_type) {
  std::string media(content_type.substr(0, content_type.find(';')));
  std::ranges::transform(media, media.begin(), [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; });
  if (media.empty() || media.find("json") != std::string::npos || media.starts_with("application/x-www-form-urlencoded")) return BodyKind::json;
  return media.starts_with("text/") ? BodyKind::text : BodyKind::other;
}

net::HttpAnswer refusal(int status, std::string_view why, std::string headers = {}) {
  std::string body = "{\"error\": ";
  data::append_json_text(body, why);
  return {.status = status, .body = body + "}\n", .headers = std::move(headers)};
}

net::HttpAnswer success(std::size_t count) { return {.status = 200, .body = fmt::format("{{\"status\": \"ok\", \"count\": {}}}\n", count), .headers = {}}; }

/// Answers each request when its events are safe.
class WebHook final : public catalog::Source, net::HttpHandler {
 public:
  explicit WebHook(HookSettings settings) : settings_(std::move(settings)) {}

  Result<void> start(const std::vector<catalog::SourcePlace>& places, catalog::SourcePort& port) override {
    port_ = &port;
    taken_.restore(places);
    VARPULIS_TRY(server_, net::HttpServer::open(network(), settings_.server, *this));
    net::Address address = settings_.server.address;
    address.port = server_->port();
    port.tell(fmt::format("listening for events at {}://{}{}", address.tls ? "https" : "http", address.text(),
                          settings_.path));
    server_->start();
    return {};
  }
  void resume() override {
    network().post([this] { has_room_ = true; });
  }
  void confirm(std::uint64_t number) override {
    network().post([this, number] {
      safe_ = number;
      for (; !waiting_.empty() && waiting_.front().last <= safe_; waiting_.pop_front()) server_->answer(waiting_.front().request, success(waiting_.front().count));
    });
  }

 private:
  struct Waiting {
    std::uint64_t request = 0;
    std::uint64_t last = 0;  // number of its last event
    std::size_t count = 0;
  };

  std::optional<net::HttpAnswer> check(const net::HttpRequest& request) override {
    const bool asks = request.method == "GET" || request.method == "HEAD";
    if (request.path == "/health" && asks) return net::HttpAnswer{.status = 200, .body = "{\"status\": \"ok\"}\n", .headers = {}};
    if (!topic_of(request.path))
      return refusal(404, fmt::format("path not found. Hint: send events to {}", settings_.path));
    if (!is_allowed(request.headers))
      return refusal(401,
                     "missing or invalid API key. Hint: send it in the X-API-Key header, or as "
                     "Authorization: Bearer",
                     "WWW-Authenticate: Bearer\r\n");
    if (request.method != "POST")
      return refusal(405, "method not allowed. Hint: send events with POST", "Allow: POST\r\n");
    if (!settings_.takes_whole && body_kind(request.headers["Content-Type"]) == BodyKind::other)
      return refusal(415, "unsupported Content-Type. Hint: use application/json or text/plain");
    const std::string_view encoding = request.headers["Content-Encoding"];
    if (!encoding.empty() && encoding != "identity")
      return refusal(415, "unsupported Content-Encoding. Hint: send the body uncompressed",
                     "Accept-Encoding: identity\r\n");
    if (!has_room_) return refusal(503, "the pipeline's input buffer is full. Hint: retry later", "Retry-After: 1\r\n");
    return std::nullopt;
  }

  void handle(std::uint64_t number, net::HttpRequest&& request) override {
    std::string_view key = request.headers["Idempotency-Key"];
    if (key.size() >= 2 && key.starts_with('"') && key.ends_with('"')) key = key.substr(1, key.size() - 2);
    if (key.size() > key_bytes_max)
      return server_->answer(
          number, refusal(400, fmt::format("Idempotency-Key exceeds the limit of {} bytes. Hint: use a shorter key",
                                           key_bytes_max)));
    const std::string_view topic = topic_of(request.path).value_or(std::string_view());
    TakenRequest taken;
    if (!key.empty()) {
      taken.fingerprint = data::fingerprint(fmt::format("{}\n{}", topic, request.body));
      if (const TakenRequest* const known = taken_.find(key)) return repeat(number, *known, taken);
    }
    const Result<std::vector<std::string_view>> events = settings_.takes_whole ? Result(std::vector<std::string_view>{request.body})
                                                                               : events_of_body(request.body, body_kind(request.headers["Content-Type"]) == BodyKind::text);
    if (!events) return server_->answer(number, refusal(400, events.error().message()));
    if (events->empty()) return server_->answer(number, success(0));
    messages_.clear();
    for (const std::string_view event : *events) messages_.push_back({.payload = event, .topic = topic});
    last_ += messages_.size();
    taken.last = last_;
    taken.count = messages_.size();
    waiting_.push_back({.request = number, .last = last_, .count = taken.count});
    const catalog::SourcePlace place = key.empty() ? catalog::SourcePlace() : taken_.add(key, std::move(taken));
    if (!port_->take(messages_, place)) has_room_ = false;
  }
  /// Answers a request whose key is known as the first one is, or will be.
  void repeat(std::uint64_t number, const TakenRequest& known, const TakenRequest& now) {
    if (known.fingerprint != now.fingerprint)
      return server_->answer(number, refusal(422,
                                             "this Idempotency-Key was already used for a different "
                                             "request. Hint: use a unique key for each request"));
    if (known.last <= safe_) return server_->answer(number, success(known.count));
    const auto behind = std::ranges::upper_bound(waiting_, known.last, {}, &Waiting::last);
    waiting_.insert(behind, {.request = number, .last = known.last, .count = known.count});
  }

  /// What is behind our path, if a subscription wants events from there.
  [[nodiscard]] std::optional<std::string_view> topic_of(std::string_view path) const {
    const std::string_view own = settings_.path == "/" ? std::string_view() : std::string_view(settings_.path);
    if (!path.starts_with(own)) return std::nullopt;
    path.remove_prefix(own.size());
    if (!path.empty() && !path.starts_with('/')) return std::nullopt;
    path = without_slashes(path);
    return std::ranges::find(settings_.topics, path) == settings_.topics.end() ? std::nullopt : std::optional(path);
  }
  [[nodiscard]] bool is_allowed(const net::HttpHeaders& headers) const {
    static constexpr std::string_view bearer = "Bearer ";
    if (settings_.is_open()) return true;
    const std::string_view authorization = headers["Authorization"];
    std::string_view key = headers["X-API-Key"];
    if (key.empty() && equals_ignoring_case(authorization.substr(0, bearer.size()), bearer)) key = authorization.substr(bearer.size());
    bool is_known = !settings_.authorization.empty() && settings_.authorization.matches(authorization);
    for (const Secret& each : settings_.keys) is_known = each.matches(key) || is_known;
    return is_known;
  }

  const HookSettings settings_;
  catalog::SourcePort* port_ = nullptr;

  // Of the network thread, from start() on.
  bool has_room_ = true;
  std::uint64_t last_ = 0, safe_ = 0;  // events
  std::deque<Waiting> waiting_;        // for their events to be safe; ascending
  TakenRequests taken_;
  std::vector<catalog::SourceMessage> messages_;

  std::unique_ptr<net::HttpServer> server_;  // last: it uses the rest
};

}  // namespace

Result<std::unique_ptr<catalog::Source>> open_http_source(const std::vector<catalog::ConnectorSettings>& subscriptions, const catalog::SourceHost& host) {
  if (is_asked(subscriptions.front())) return open_http_stream(subscriptions, host);
  if (host.permissions != nullptr && !host.permissions->may_listen) {
    return Error(ErrorCode::permission_denied, fmt::format("connector {} listens on a port, which this server does not "
                                                           "allow. Hint: send events through the server's API, or "
                                                           "ask the administrator to set --allow-listen",
                                                           subscriptions.front().connector));
  }
  VARPULIS_TRY(HookSettings settings, hook_settings(subscriptions));
  return std::unique_ptr<catalog::Source>(std::make_unique<WebHook>(std::move(settings)));
}

bool is_http_topic_of(const catalog::ConnectorSettings& subscription, std::string_view topic) {
  return is_asked(subscription) || without_slashes(text_of(subscription, "topic")) == topic;
}

catalog::Recurrence recurrence_of_http(const catalog::ConnectorSettings& subscription) {
  return is_asked(subscription) ? catalog::Recurrence::never : catalog::Recurrence::until_confirmed;
}

}  // namespace varpulis::connect
