#include "server/server.h"

#include <algorithm>
#include <charconv>
#include <future>

#include "base/display_width.h"

#include "net/credentials.h"
#include "net/http_head.h"
#include "server/body.h"
#include "server/callers.h"
#include "server/cluster/cluster.h"
#include "server/cluster/peers.h"
#include "server/cluster/proxy.h"
#include "server/cluster/transport_policy.h"
#include "server/editors.h"
#include "server/request_text.h"
#include "server/trials.h"

namespace varpulis::server {
namespace {

constexpr std::string_view page_headers = "authorization, content-type, idempotency-key, traceparent, x-admin-key, x-api-key, x-org-id, x-request-id";

/// The operator's monitors ask them often, and from everywhere.
bool is_probe(const Route& route) {
  return route.path.starts_with("/health") || route.path == "/ready" || route.path == "/metrics" ||
         route.path.starts_with("/raft/");
}

/// What became of a call. An answer 201 says by what id the new thing is known.
void note_answer(tenancy::AuditEntry& entry, const net::HttpAnswer& answer) {
  using Outcome = tenancy::AuditEntry::Outcome;
  entry.outcome = answer.status < 400 ? Outcome::success : answer.status == 401 || answer.status == 403 ? Outcome::denied : Outcome::failure;
  if (entry.outcome == Outcome::success && answer.status != 201) return;
  const Result<Body> body = Body::parse(answer.body);
  const Result<std::string> text = body ? body->text(answer.status == 201 ? "id" : "error") : Result<std::string>(body.error());
  if (text) (answer.status == 201 ? entry.target : entry.detail) = *text;
}

/// How much memory the body of a request is going to take. A chunked one does not say: it counts as what its route is there for.
std::uint64_t announced_bytes(const net::HttpRequest& request, const Route& route) {
  if (!request.headers["Transfer-Encoding"].empty()) return route.body_bytes_max > Route::small_body ? route.body_bytes_max : Route::quick_body;
  const std::string_view length = request.headers["Content-Length"];
  std::uint64_t bytes = 0;
  std::from_chars(length.data(), length.data() + length.size(), bytes);
  return bytes > route.body_bytes_max ? 0 : bytes;  // a larger one is refused at once
}

/// Events and programs are refused before their bodies are read and before they count for a quota. Removals go on: they make room.
std::optional<net::HttpAnswer> check_room(const Services& services, const Route& route) {
  const bool brings_work = route.method == "POST" && route.access != Route::Access::operators &&
                           (route.right == tenancy::Right::inject || route.right == tenancy::Right::deploy);
  if (!brings_work || route.makes_room) return std::nullopt;
  const hosting::Shortage shortage = services.gateway.shortage();
  if (shortage.disk) return refusal(503, "disk_full", shortage.disk->message(), "Retry-After: 5\r\n");
  if (shortage.memory) return refusal(503, "out_of_memory", shortage.memory->message(), "Retry-After: 1\r\n");
  return std::nullopt;
}

Result<void> check_body(const Call& call) {
  if (call.route->takes.empty() || (call.route->is_body_optional && call.body.empty())) return {};
  VARPULIS_TRY(const Shape shape, Shape::parse(call.route->takes));
  VARPULIS_TRY(const Body body, Body::parse(call.body));
  return body.check(shape);
}

}  // namespace

Server::Server(net::Loop& loop, Services& services, Options options)
    : loop_(loop), services_(services), options_(std::move(options)), shares_(options_.connections, services.connections) {
  options_.http.connections_max = options_.connections.all;
  options_.http.makes_room = true;
  if (!options_.has_probes_alone) services.connections.most = options_.connections.all;
  options_.http.body_bytes_max = Route::state_body;  // each route has its own limit
  limits_.set(options_.settings.rate);
}

void Server::change(Settings settings) {
  loop_.post([this, settings = std::move(settings)] { apply(settings); });
}

void Server::apply(const Settings& settings) {
  const auto is_same = [](const net::RateLimit::Options& one, const net::RateLimit::Options& other) {
    return one.per_second == other.per_second && one.burst == other.burst;
  };
  const std::optional<net::RateLimit::Options>& before = options_.settings.rate;
  if (before.has_value() != settings.rate.has_value() || (before && !is_same(*before, *settings.rate)))
    limits_.set(settings.rate);
  options_.settings = settings;
  publish_policy();
}

void Server::start() {
  loop_.post([this] { publish_policy(); });
  http_->start();
}

void Server::publish_policy() const {
  if (services_.cluster == nullptr || options_.has_probes_alone) return;
  const Settings& settings = options_.settings;
  services_.cluster->snapshots().set_policy({.anonymous_tenant = services_.anonymous_tenant,
                                             .public_url = services_.public_url,
                                             .is_for_this_machine = options_.is_for_this_machine,
                                             .origins = settings.origins.allowed(),
                                             .requests_per_second = settings.rate ? settings.rate->per_second : 0,
                                             .request_burst = settings.rate ? settings.rate->burst : 0,
                                             .sockets_max = settings.sockets_max,
                                             .connections_max = options_.connections.all,
                                             .connections_per_key = options_.connections.of_key,
                                             .connections_per_address = options_.connections.of_address});
}

void Server::adopt(const cluster::ClientPolicy& policy) {
  // Anonymous clients have no key whose revocation would end their streams.
  if (std::exchange(services_.anonymous_tenant, policy.anonymous_tenant) != policy.anonymous_tenant)
    end_streams("the authentication settings have changed; reconnect");
  services_.public_url = policy.public_url;
  options_.is_for_this_machine = policy.is_for_this_machine;
  Settings settings{
      .origins = Origins(policy.origins), .proxies = options_.settings.proxies, .sockets_max = policy.sockets_max};
  if (policy.requests_per_second > 0)
    settings.rate = net::RateLimit::Options{.per_second = policy.requests_per_second, .burst = policy.request_burst};
  apply(settings);
  services_.connections.most = std::min<std::size_t>(policy.connections_max, options_.connections.all);
  shares_.set_limits({.all = services_.connections.most,
                      .of_key = policy.connections_per_key,
                      .of_address = policy.connections_per_address,
                      .body_bytes = options_.connections.body_bytes});
}

std::unique_ptr<Server> Server::attach(net::Loop& loop, Services& services, net::HttpServer& http, Options options) {
  std::unique_ptr<Server> server(new Server(loop, services, std::move(options)));
  server->http_ = &http;
  return server;
}

Result<std::unique_ptr<Server>> Server::open(net::Loop& loop, Services& services, Options options) {
  std::unique_ptr<Server> server(new Server(loop, services, std::move(options)));
  VARPULIS_TRY(server->own_http_, net::HttpServer::open(loop, server->options_.http, *server));
  server->http_ = server->own_http_.get();
  return server;
}

Server::~Server() {
  services_.drain();
  if (services_.trials != nullptr) services_.trials->close();
  services_.work.drain();  // for what those have left to the audit log
  std::vector<std::uint64_t> open;
  {
    const MutexLock lock(mutex_);
    for (const auto& [number, stream] : streams_) open.push_back(number);
  }
  for (const std::uint64_t number : open) gone(number);
  if (services_.editors != nullptr) services_.editors->drain();
  own_http_.reset();
}

std::optional<net::HttpAnswer> Server::authorize(const Route& route, const net::HttpRequest& request, Call& call) const {
  if (options_.has_probes_alone) {
    call.is_administrator = true;
    return std::nullopt;
  }
  return check_caller(services_, options_.administrator_key, route, request, call);
}

std::optional<net::HttpAnswer> Server::turn_away(const FoundRoute& found, const net::HttpRequest& request, Call& call) const {
  std::optional<net::HttpAnswer> refused = authorize(*found.route, request, call);
  if (!refused || found.route->action.empty()) return refused;
  if (call.peer.empty()) call.peer = client_of(request);
  tenancy::AuditEntry entry = entry_of(call, found.route->action, found.parameters.empty() ? std::string_view() : found.parameters.back());
  note_answer(entry, *refused);
  services_.audit.add_denied(std::move(entry));
  return refused;
}

std::string Server::client_of(const net::HttpRequest& request) const {
  if (const std::string_view shown = services_.cluster == nullptr ? "" : request.headers[proxy_key_header];
      !shown.empty()) {
    const node::PeerWatch* const peers = services_.cluster->parts().peers;
    if (options_.administrator_key.matches(shown) || (peers != nullptr && net::is_same_secret(shown, peers->secret())))
      return std::string(request.headers[client_address_header]);
  }
  return client_address(request.peer, request.headers.all("X-Forwarded-For"), options_.settings.proxies);
}

const FoundRoute& Server::find(const net::HttpRequest& request) {
  if (request.method == last_route_.method && request.path == last_route_.path) return last_route_.found;
  last_route_.method = request.method;
  last_route_.path = request.path;
  FoundRoute found = find_route(request.method, request.path, services_.cluster != nullptr);
  const bool is_hidden = options_.has_probes_alone && (found.route == nullptr || !is_probe(*found.route));
  return last_route_.found = is_hidden ? FoundRoute() : std::move(found);
}

std::optional<net::HttpAnswer> Server::check(const net::HttpRequest& request) {
  const FoundRoute& found = find(request);
  const std::string peer = client_of(request);
  std::optional<net::HttpAnswer> refused = refuse(request, found, peer);
  if (refused) report_refusal(&request, peer, found.pattern, *refused);
  return refused;
}

std::size_t Server::body_bytes_max(const net::HttpRequest& request) {
  const FoundRoute& found = find(request);
  return found.route == nullptr ? 0 : std::min<std::uint64_t>(found.route->body_bytes_max, std::max<std::uint64_t>(options_.connections.body_bytes, Route::small_body));
}

void Server::refusing(const net::HttpRequest* request, std::string_view peer, net::HttpAnswer& answer) {
  const Result<Body> body = Body::parse(answer.body);
  const Result<std::string> why = body ? body->text("error") : Result<std::string>(body.error());
  answer.body = refusal_text(net::refusal_code(answer.status), why ? std::string_view(*why) : std::string_view(), {});
  if (request == nullptr) return report_refusal(nullptr, peer, {}, answer);
  const FoundRoute& found = find(*request);
  report_refusal(request, client_of(*request), found.pattern, answer);
}

void Server::report_refusal(const net::HttpRequest* request, std::string_view peer, std::string_view route, net::HttpAnswer& answer) {
  const std::unique_ptr<RequestReports::Report> report = services_.reports.begin(request, peer, route);
  if (answer.body.ends_with('}')) answer.body.replace(answer.body.size() - 1, 1, fmt::format(", \"request_id\": \"{}\"}}", report->id));
  answer.headers += report->headers();
  if (request != nullptr) answer.headers += options_.settings.origins.headers(request->headers["Origin"]);
  services_.reports.end(*report, answer.status);
}

std::optional<net::HttpAnswer> Server::refuse(const net::HttpRequest& request, const FoundRoute& found, const std::string& peer) {
  if (std::optional<net::HttpAnswer> rejected = check_transport(request)) return rejected;
  // A report that is refused would have the programs of a healthy worker go elsewhere.
  if (Call worker; found.route != nullptr && found.route->access == Route::Access::worker && !check_page(request) &&
                   !authorize(*found.route, request, worker))
    return std::nullopt;
  // One look at the console takes dozens of files, which are the same for everybody, whichever page asks.
  if (found.route != nullptr && found.route->path == console_path) {
    Call call;
    call.peer = peer;
    if (std::optional<net::HttpAnswer> refused = check_host(request)) return refused;
    return take_seat(request, *found.route, call);
  }
  const RequestLimits::Time now{std::chrono::nanoseconds(services_.clock.now())};
  const bool is_limited = found.route == nullptr || found.route->access != Route::Access::open || !is_probe(*found.route);
  if (is_limited) {
    if (std::optional<net::HttpAnswer> refused = limits_.take_address(peer, now)) return refused;
  }
  if (std::optional<net::HttpAnswer> refused = check_page(request)) return refused;
  const bool asks_beforehand = request.method == "OPTIONS" && !found.allowed.empty();
  if (asks_beforehand) {
    return net::HttpAnswer{.status = 204,
                           .body = {},
                           .headers = fmt::format("Allow: {0}, OPTIONS\r\nAccess-Control-Allow-Methods: {0}\r\nAccess-Control-Allow-Headers: {1}\r\nAccess-Control-Max-Age: 600\r\n", found.allowed, page_headers)};
  }
  if (found.route == nullptr && !found.allowed.empty())
    return refusal(405, "method_not_allowed",
                   fmt::format("method not allowed. Hint: this path supports {}", found.allowed),
                   fmt::format("Allow: {}\r\n", found.allowed));
  if (found.route == nullptr)
    return refusal(
        404, "not_found",
        options_.has_probes_alone
            ? "there is no such path. Hint: this port serves only health checks and metrics; send the request to the "
              "API port (--port)"
            : "there is no such path. Hint: check the URL; GET /api/v1/openapi.json lists the routes of this server");
  Call call;
  call.peer = peer;
  if (std::optional<net::HttpAnswer> refused = turn_away(found, request, call)) return refused;
  if (!is_limited) return std::nullopt;
  if (std::optional<net::HttpAnswer> refused = limits_.take_key(call.caller.session_id.empty() ? call.caller.key_id : call.caller.session_id, now)) return refused;
  if (std::optional<net::HttpAnswer> refused = check_room(services_, *found.route)) return refused;
  return options_.has_probes_alone ? std::nullopt : take_seat(request, *found.route, call);
}

std::optional<net::HttpAnswer> Server::take_seat(const net::HttpRequest& request, const Route& route, const Call& call) {
  const tenancy::Caller& caller = call.caller;
  ConnectionShares::Client client{.key = caller.user_id.empty() ? caller.key_id : caller.user_id, .address = net::rate_key(call.peer), .body_bytes = announced_bytes(request, route)};
  // Without keys all callers are one tenant, and only their addresses tell them apart.
  if (!client.key.empty()) client.tenant = tenancy::family_of(caller.tenant);
  // Callers that have shown nothing must not take the whole share of an address, behind which there may be tenants too.
  if (route.access == Route::Access::open) {
    client.key = client.address;
    client.tenant = "(without a key)";
  }
  const bool sees_all_metrics = is_probe(route) && (services_.is_for_this_machine || (!caller.key_id.empty() && caller.key_id == services_.own_key));
  client.administers = sees_all_metrics || (call.is_administrator && route.access != Route::Access::tenant);
  return shares_.take(std::move(client), *request.seat);
}

/// A page that is open in a browser can send requests to all that the machine reaches.
std::optional<net::HttpAnswer> Server::check_page(const net::HttpRequest& request) const {
  const std::string_view origin = request.headers["Origin"], host = request.headers["Host"];
  // Its own pages may, where people are told apart: a foreign host name that leads here has no cookie of ours.
  const bool is_own = services_.anonymous_tenant.empty() && is_own_page(origin, host, services_.public_url);
  if (!is_own && !options_.settings.origins.allows(origin))
    return refusal(403, "forbidden_origin",
                   fmt::format("origin {} is not allowed. Hint: add it to --cors-origins", one_line(origin)));
  return check_host(request);
}

/// Where no key is asked for, a name that leads here must not open what is for this machine.
std::optional<net::HttpAnswer> Server::check_host(const net::HttpRequest& request) const {
  if (options_.is_for_this_machine && !is_local_host(request.headers["Host"]))
    return refusal(
        403, "forbidden_origin",
        "a server without an API key accepts only requests addressed to localhost. Hint: use localhost in the "
        "URL, or start the server with --api-key");
  return std::nullopt;
}

void Server::handle(std::uint64_t number, net::HttpRequest&& request) {
  const auto call = std::make_shared<Call>();
  call->client = this;
  call->number = number;
  const FoundRoute& found = find(request);
  call->route = found.route;
  call->parameters = found.parameters;
  call->peer = client_of(request);
  // The key may have been revoked since the headers came.
  if (std::optional<net::HttpAnswer> refused = turn_away(found, request, *call)) {
    report_refusal(&request, call->peer, found.pattern, *refused);
    return http_->answer(number, *refused);
  }
  call->report = services_.reports.begin(&request, call->peer, found.pattern);
  call->request_id = call->report->id;
  call->headers = options_.settings.origins.headers(request.headers["Origin"]) + call->report->headers();
  if (!found.route->action.empty()) {
    call->entry = std::make_unique<tenancy::AuditEntry>(entry_of(*call, found.route->action, call->parameters.empty() ? std::string_view() : call->parameters.back()));
  }
  call->query = query_of(request.query);
  call->query_text = request.query;
  call->idempotency_key = request.headers["Idempotency-Key"];
  call->cookies = request.headers["Cookie"];
  call->body = std::move(request.body);
  for (const std::string_view word : words_of(request.headers["Sec-WebSocket-Protocol"])) {
    if (word == socket_protocol) call->protocol = word;
  }
  if (found.route->path == console_path) call->takes_gzip = takes_gzip(request.headers["Accept-Encoding"]);
  call->is_upgrade = net::HttpServer::is_upgrade(request);
  if (call->is_upgrade && services_.sockets >= options_.settings.sockets_max) {
    return call->refuse(
        503, "unavailable",
        fmt::format("too many WebSocket connections: the limit is {}. Hint: close unused connections, or "
                    "increase --max-websockets",
                    options_.settings.sockets_max),
        "Retry-After: 5\r\n");
  }
  const bool is_quick = found.route->pace != Route::Pace::slow;
  if (is_quick && call->body.size() <= Route::quick_body) {
    if (found.route->pace == Route::Pace::pipelined) http_->read_on(number);
    return found.route->handle(services_, call);
  }
  const bool is_taken = services_.work.try_add(call->caller.tenant.empty() ? call->peer : call->caller.tenant, [this, call, is_quick] {
    const Result<void> checked = is_quick ? Result<void>() : check_body(*call);
    if (!checked) return call->refuse(checked.error());
    call->route->handle(services_, call);
  });
  if (!is_taken)
    call->refuse(503, "unavailable", "too many of your requests are queued. Hint: retry with backoff",
                 "Retry-After: 1\r\n");
}

void Server::gone(std::uint64_t number) {
  std::function<void()> gone;
  {
    const MutexLock lock(mutex_);
    const auto stream = streams_.find(number);
    if (stream == streams_.end()) return;
    gone = std::move(stream->second.gone);
    if (stream->second.heard) --services_.sockets;
    streams_.erase(stream);
  }
  gone();
}

void Server::message(std::uint64_t number, std::string_view text) {
  std::function<void(std::string_view)> heard;
  {
    const MutexLock lock(mutex_);
    const auto stream = streams_.find(number);
    if (stream != streams_.end()) heard = stream->second.heard;
  }
  if (heard) heard(text);
}

void Server::open_socket(const Call& call, std::string headers, std::function<void(std::string_view text)> heard, std::function<void()> gone) {
  {
    const MutexLock lock(mutex_);
    streams_[call.number] = {.caller = call.caller, .gone = std::move(gone), .heard = std::move(heard)};
  }
  ++services_.sockets;
  report(call, 101);
  http_->upgrade(call.number, headers);
}

void Server::report(const Call& call, int status) const {
  if (call.report) services_.reports.end(*call.report, status);
}

void Server::answer(const Call& call, net::HttpAnswer answer) {
  report(call, answer.status);
  if (!call.entry) return send_answer(call.number, std::move(answer));
  note_answer(*call.entry, answer);
  if (call.entry->target.empty()) {
    // It did not come to be: what it would have been called is all there is.
    const Result<Body> body = Body::parse(call.body);
    if (const Result<std::string> name = body ? body->text("name") : Result<std::string>(body.error())) call.entry->target = *name;
  }
  const auto unshared = [this, number = call.number, headers = call.headers](const std::string& sentence) {
    net::HttpAnswer refused = refusal(503, "unavailable", sentence);
    refused.headers += headers;
    send_answer(number, std::move(refused));
  };
  services_.audit.add(
      std::move(*call.entry), [this, number = call.number, answer = std::move(answer)] { send_answer(number, answer); },
      unshared);
}

void Server::send_answer(std::uint64_t number, net::HttpAnswer answer) {
  if (loop_.is_here()) return http_->answer(number, std::move(answer));
  loop_.post([this, number, answer = std::move(answer)]() mutable { http_->answer(number, std::move(answer)); });
}

hosting::Lend Server::lend() {
  if (!loop_.is_here()) return nullptr;
  return [this](net::Loop::Borrower borrower) { loop_.lend(std::move(borrower)); };
}

void Server::begin(const Call& call, net::HttpAnswer head, std::function<void()> gone) {
  report(call, head.status);
  {
    const MutexLock lock(mutex_);
    streams_[call.number] = {.caller = call.caller, .gone = std::move(gone)};
  }
  loop_.post([this, number = call.number, head = std::move(head)] { http_->begin(number, head); });
}

bool Server::send(std::uint64_t number, std::string bytes) {
  {
    const MutexLock lock(mutex_);
    const auto found = streams_.find(number);
    if (found == streams_.end()) return false;
    Stream& stream = found->second;
    if (stream.waiting_bytes + stream.unsent > stream_bytes_max) return false;
    stream.waiting_bytes += bytes.size();
    stream.waiting.push_back(std::move(bytes));
    if (stream.waiting.size() > 1) return true;  // it goes with the first one
  }
  loop_.post([this, number] { send_waiting(number); });
  return true;
}

void Server::send_waiting(std::uint64_t number) {
  std::vector<std::string> waiting;
  bool is_socket = false;
  {
    const MutexLock lock(mutex_);
    const auto found = streams_.find(number);
    if (found == streams_.end()) return;
    waiting.swap(found->second.waiting);
    found->second.unsent += std::exchange(found->second.waiting_bytes, 0);
    is_socket = found->second.heard != nullptr;
  }
  if (is_socket) http_->send_messages(number, waiting);
  else http_->send(number, fmt::format("{}", fmt::join(waiting, "")));
  drained(number);
}

void Server::drained(std::uint64_t number) {
  const MutexLock lock(mutex_);
  if (const auto stream = streams_.find(number); stream != streams_.end())
    stream->second.unsent = http_->unsent(number);
}

void Server::end(std::uint64_t number) { end(number, 1001, "the server is shutting down"); }

void Server::end(std::uint64_t number, std::uint16_t code, std::string_view why) {
  loop_.post([this, number, code, why] {
    http_->close(number, code, why);
    http_->end(number);
    gone(number);
  });
}

void Server::end_outdated() {
  const std::int64_t now = services_.clock.date();
  const auto is_valid = [&](const tenancy::Caller& caller) {
    const std::shared_ptr<const tenancy::Tenant> tenant = services_.directory.tenant(caller.tenant);
    if (!tenant || !tenant->is_open(now)) return false;
    if (!caller.session_id.empty()) {
      const UserPtr user = services_.directory.user(caller.user_id);
      return user && rights_of(user->role) == caller.rights && services_.sign_in->is_signed_in(caller);
    }
    if (caller.key_id.empty()) return true;
    const std::shared_ptr<const tenancy::Key> key = services_.directory.key(caller.key_id);
    return key && key->revoked_at == 0 && (key->expires_at == 0 || now < key->expires_at);
  };
  const MutexLock lock(mutex_);
  for (const auto& [number, stream] : streams_) {
    if (!is_valid(stream.caller))
      end(number, 1008, "the API key or session is no longer valid; log in again or use another key");
  }
}

void Server::end_streams(std::string_view why) {
  const MutexLock lock(mutex_);
  for (const auto& [number, stream] : streams_) end(number, 1001, why);
}

bool Server::finish(std::chrono::milliseconds limit) {
  loop_.post([this] {
    http_->stop_accepting();
    std::vector<std::uint64_t> open;
    {
      const MutexLock lock(mutex_);
      for (const auto& [number, stream] : streams_) open.push_back(number);
    }
    for (const std::uint64_t number : open) end(number);
  });
  constexpr std::chrono::milliseconds look_interval{10};
  for (;; limit -= look_interval) {
    const auto busy = std::make_shared<std::promise<std::size_t>>();
    loop_.post([this, busy] { busy->set_value(http_->busy()); });
    if (busy->get_future().get() == 0) return true;
    if (limit.count() <= 0) return false;
    static_cast<void>(services_.clock.wait_until(services_.clock.now() + std::chrono::nanoseconds(look_interval).count()));
  }
}

}  // namespace varpulis::server
