#include "server/cluster/data_path.h"

#include "cluster/routes/route_network.h"
#include "net/credentials.h"
#include "net/post_and_wait.h"
#include "node/random.h"
#include "server/callers.h"

namespace varpulis::server {
namespace {

constexpr std::int64_t forward_retry_interval = 50 * ns_per_ms, snapshot_retry_interval = 250 * ns_per_ms;
constexpr std::int64_t disabled_poll_interval = 2 * ns_per_s;

}  // namespace

DataPath::DataPath(const Parts& parts, Options options)
    : parts_(parts),
      options_(std::move(options)),
      router_(parts.calls, table_, parts.scheduler, options_.endpoint, node::random_digits(8)),
      quotas_(table_.directory(), parts.clock, {}, this),
      services_(table_.directory(), parts.calls.worker, parts.compiler, parts.files, parts.clock, quotas_,
                options_.chance, &router_),
      server_(
          Server::attach(parts.loop, services_, parts.http,
                         {.http = {}, .settings = {.proxies = options_.proxies}, .connections = options_.connections})),
      polling_(parts.scheduler),
      maintenance_(parts.scheduler) {
  services_.relay_message = [this](const RelayedMessage& message, cluster::Done<std::string> done) {
    parts_.uplink.request(options_.worker, "socket", cluster::wire_bytes(message), std::move(done));
  };
}

void DataPath::start() {
  parts_.calls.routes->set_forward(std::bind_front(&cluster::Router::forward, &router_));
  polling_.start([this] { poll_snapshots(); });
  maintenance_.start([this] { maintain(); });
}

void DataPath::finish(std::int64_t limit) {
  for (const std::int64_t end = parts_.clock.now() + limit; router_.is_forwarding() && parts_.clock.now() < end;)
    parts_.scheduler.pause(forward_retry_interval);
}

void DataPath::close() {
  parts_.calls.routes->set_forward(nullptr);
  polling_.join();
  maintenance_.join();
  router_.close();
  services_.work.drain();
  server_->end_streams("the worker is shutting down");
  // Failed calls post their responses in turn.
  for (int pass = 0; pass < 2; ++pass) net::post_and_wait(parts_.loop, [] {});
}

Result<cluster::RoutingSnapshot> DataPath::fetch_snapshot(const cluster::SnapshotVersion& known) {
  // Heartbeats notice a frozen leader long before this request times out.
  const auto check = [this, asked = parts_.uplink.url()]() -> Result<void> {
    if (parts_.uplink.url() == asked && !polling_.is_stopped()) return {};
    return Error(ErrorCode::cancelled,
                 "the coordinator has changed. Hint: retry when `varpulis cluster status` shows a stable leader");
  };
  const auto ask = [&](const cluster::Done<std::string>& done) {
    parts_.uplink.request(options_.worker, "snapshot", cluster::wire_bytes(known), done);
  };
  VARPULIS_TRY(const std::string bytes, parts_.scheduler.awaited<std::string>(ask, check));
  return cluster::wire_value<cluster::RoutingSnapshot>(bytes);
}

void DataPath::poll_snapshots() {
  cluster::SnapshotVersion known;
  for (std::uint64_t term = options_.term; !polling_.is_stopped();) {
    const std::int64_t asked_at = parts_.clock.now();
    const Result<cluster::RoutingSnapshot> snapshot = fetch_snapshot(known);
    // A deposed leader does not know of the keys that its successor has revoked.
    const bool is_current = snapshot && snapshot->term >= term;
    reaches_leader_ = is_current;
    if (is_current) term = snapshot->term;
    if (is_current && snapshot->ttl > 0) {
      table_.apply(*snapshot);
      net::post_and_wait(parts_.loop, [&] { server_->adopt(snapshot->policy); });
      known = snapshot->version;
      expires_at_ = asked_at + std::min(snapshot->ttl, INT64_MAX / 2);
      router_.reconcile();
      continue;
    }
    // A leader of an earlier release, or one with another root key, would never report a revocation.
    const ErrorCode code = snapshot ? ErrorCode::unavailable : snapshot.error().code();
    const bool is_disabled = is_current || code == ErrorCode::invalid_argument || code == ErrorCode::permission_denied;
    if (is_disabled) expires_at_ = INT64_MIN;
    static_cast<void>(polling_.pause(is_disabled ? disabled_poll_interval : snapshot_retry_interval));
  }
}

void DataPath::maintain() {
  const auto requires_tls = [this] {
    return options_.member_tls && options_.member_tls->mode() == net::MemberTls::Mode::require;
  };
  for (bool was_valid = false, required_tls = requires_tls(); maintenance_.pause(forward_retry_interval);) {
    router_.reconcile();
    services_.gateway.poll();
    server_->end_outdated();
    const bool is_valid = has_valid_snapshot();
    if (std::exchange(was_valid, is_valid) && !is_valid) {
      parts_.log.write(telemetry::LogLevel::warn, "worker",
                       "the routing snapshot has expired, so events are accepted only through the leader. Hint: check "
                       "that a coordinator is reachable, and its --snapshot-ttl");
    }
    if (!serves_streams()) server_->end_streams("this worker cannot serve results directly; reconnect");
    if (!required_tls && requires_tls()) {
      required_tls = true;
      server_->end_streams("the cluster has switched to mutual TLS; reconnect");
    }
  }
}

bool DataPath::serves_streams() const {
  const auto is_legacy = [](const auto& each) { return each.second.is_legacy && !each.second.is_silent; };
  const auto members = table_.members();
  // The leader would have declared a dead worker silent by now, so it gets results that this worker does not.
  const bool is_cut_off = reaches_leader_ && parts_.calls.exchange->longest_wait() > 2 * members->heartbeat_timeout;
  return has_valid_snapshot() && !is_cut_off && std::ranges::none_of(members->workers, is_legacy);
}

bool DataPath::serves(const net::HttpRequest& request) {
  const FoundRoute& found = server_->find(request);
  if (found.route == nullptr || !found.route->is_data_path || !has_valid_snapshot() || shows_session(request))
    return false;
  if (found.route->method == "GET" && !serves_streams()) return false;
  // The snapshot may lack a new key or pipeline, and producers drop their events after a 4xx. Only the leader rejects.
  Call call;
  return !check_caller(services_, {}, *found.route, request, call) &&
         (found.parameters.empty() || is_routable(call.caller.tenant, net::without_escapes(found.parameters.front())));
}

bool DataPath::is_routable(const std::string& tenant, const std::string& pipeline) {
  const tenancy::Directory& directory = table_.directory();
  std::shared_ptr<const tenancy::Program> program = directory.program(pipeline);
  if (!program || program->tenant != tenant) {
    const auto named = directory.programs_named(tenant, pipeline);
    if (named.size() != 1) return false;
    program = named.front();
  }
  // Only the leader can hold and forward the events of a pipeline that moves to another server.
  const auto is_leaving = [&program](const auto& move) {
    return move->state == tenancy::Move::State::leaving && move->program.id == program->id;
  };
  const std::optional<hosting::Status> status = router_.status(program->id);
  return status && status->is_active() && std::ranges::none_of(directory.moves(tenant), is_leaving) &&
         services_.gateway.can_route(program);
}

tenancy::Admission DataPath::take(const tenancy::Tenant& tenant, std::uint64_t events, std::uint64_t saved) {
  return parts_.allowances.take(
      tenant.id, events, {.quota = tenant.quota, .saved_usage = saved, .workers = table_.members()->workers.size()},
      parts_.clock.now());
}

std::uint64_t DataPath::usage(const std::string& tenant, std::uint64_t saved) const {
  return parts_.allowances.usage(tenant, saved);
}

}  // namespace varpulis::server
