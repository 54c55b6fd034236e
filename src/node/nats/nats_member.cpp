#include "node/nats/nats_member.h"

#include <filesystem>

#include "cluster/transport/jetstream_store.h"
#include "node/directory.h"
#include "node/random.h"
#include "node/security/trust.h"
#include "os/file_system.h"
#include "os/text_file.h"

namespace varpulis::node {
namespace {

constexpr std::int64_t nats_look_interval = 100 * ns_per_ms, nats_servers_interval = ns_per_s;
/// A server that has just died looks alive for a few seconds, and its successor does not yet.
constexpr std::int64_t nats_heard_lately = 3 * ns_per_s, nats_replaced_after = 2 * nats_heard_lately;
constexpr std::uint64_t nats_replicas_max = 5;
constexpr unsigned nats_client_offset = 2, nats_route_offset = 3;  // from Member::ports

std::string nats_url_of(const Member& member) {
  return "tls://" + with_port(member.host, member.ports + nats_client_offset);
}

}  // namespace

NatsMember::NatsMember(Context context, StorageSettings settings, const Membership& membership)
    : context_(std::move(context)), settings_(std::move(settings)), membership_(membership) {
  thread_.start([this] { keep_running(); });
}

Result<Certificates> NatsMember::certificates() {
  const MutexLock lock(mutex_);
  // By the date, which goes on while a machine sleeps.
  const std::int64_t now = context_.clock.date(), revision = membership_.trust_revision();
  if (now >= renews_at_ || now < issued_at_ || revision != issued_revision_) {
    VARPULIS_TRY(certificates_, membership_.nats_certificates());
    renews_at_ = now + std::max(time_to_expiry(certificates_.server) / 3, ns_per_s);
    issued_at_ = now;
    issued_revision_ = revision;
  }
  return certificates_;
}

Result<cluster::StorageAccess> NatsMember::access() {
  VARPULIS_TRY(const Certificates now, certificates());
  const Member own = membership_.own();
  cluster::StorageAccess access{
      .servers = {nats_url_of(own)}, .authority = now.authority, .certificate = now.client, .key = now.client_key};
  for (const Member& each : membership_.members()) {
    if (each.node != own.node) access.servers.push_back(nats_url_of(each));
  }
  return access;
}

std::uint64_t NatsMember::replicas() const {
  return std::clamp<std::uint64_t>(membership_.size(), 1, nats_replicas_max);
}

NatsMember::Condition NatsMember::condition() const {
  const MutexLock lock(mutex_);
  return condition_;
}

void NatsMember::keep_running() {
  do {
    const std::int64_t revision = membership_.trust_revision();
    Result<void> runs = look_after();
    if (runs) runs = confirm_trust(revision);
    const std::string trouble = runs ? std::string() : runs.error().message();
    MutexLock lock(mutex_);
    const bool is_news = std::exchange(condition_.trouble, trouble) != trouble && !runs;
    condition_.pid = process_ ? process_->pid() : 0;
    condition_.restarts = process_ ? process_->restarts() : 0;
    if (process_) condition_.replica_error = process_->replica_error();
    lock.unlock();
    if (is_news) context_.tell(true, "cannot configure nats-server (retrying automatically): " + trouble);
  } while (thread_.pause(nats_look_interval));
  system_.reset();
  process_.reset();
}

Result<void> NatsMember::look_after() {
  const std::vector<Member> members = membership_.members();
  const std::size_t size = membership_.size();
  // Fewer would elect no leader, or one of their own, whose streams the others would not have.
  const bool waits =
      !process_ && (membership_.own().node == 0 || members.size() < size) && !os::exists(folder_ + "/data/name");
  {
    const MutexLock lock(mutex_);
    condition_.lack = !waits ? std::string()
                             : fmt::format("waiting for {} coordinators to join; there {} {} so far", size,
                                           members.size() == 1 ? "is" : "are", members.size());
  }
  if (waits) return {};
  if (const std::string news = process_ ? process_->notice_end() : std::string(); !news.empty())
    context_.tell(true, news + "; restarting");
  // With settings that cannot be renewed, one that runs goes on.
  Result<void> configured = configure(members);
  if (configured && process_->pid() == 0) {
    if (std::string failure = process_->look_after(); !failure.empty())
      return Error(ErrorCode::unavailable, std::move(failure));
  }
  if (system_) check_health();
  if (system_ && replicas() > 1 && context_.scheduler.now() >= next_look_at_servers_) remove_replaced_server();
  return configured;
}

Result<std::string> NatsMember::find_name() const {
  std::error_code error;
  Result<std::string> name = os::read_file(folder_ + "/data/name");
  if (name ? std::filesystem::exists(folder_ + "/data/jetstream", error) : name.error().code() != ErrorCode::not_found)
    return name;
  const std::string drawn = fmt::format("{}-{}", membership_.own().node, random_digits(4));
  VARPULIS_CHECK(write_private(folder_ + "/data", "name", drawn));
  std::filesystem::create_directory(folder_ + "/data/jetstream", error);
  return drawn;
}

Result<void> NatsMember::configure(const std::vector<Member>& members) {
  const Member own = membership_.own();
  std::vector<std::string> routes;
  routes.reserve(members.size());
  for (const Member& each : members) routes.push_back(with_port(each.host, each.ports + nats_route_offset));
  VARPULIS_TRY(const Certificates now, certificates());
  drop_old_connections(now);
  // Before each start: the data may have gone since the last one.
  const std::string name_before = name_;
  if (!process_ || process_->pid() == 0) { VARPULIS_TRY(name_, find_name()); }
  if (routes == routes_ && now.server == configured_certificate_ && name_ == name_before) return {};
  routes_.clear();
  if (!process_) {
    VARPULIS_TRY(const std::string program, find_nats_server(settings_.program));
    const auto port = static_cast<std::uint16_t>(own.ports + nats_client_offset);
    process_.emplace(context_.clock, NatsProcess::Options{program, folder_, settings_.bind, port});
  }
  const NatsProcess::Peers peers{.name = name_,
                                 .host = own.host,
                                 .port = static_cast<std::uint16_t>(own.ports + nats_route_offset),
                                 .routes = routes};
  VARPULIS_CHECK(process_->configure(now, replicas() > 1 ? std::optional(peers) : std::nullopt));
  const cluster::StorageAccess as_system{
      .servers = {nats_url_of(own)}, .authority = now.authority, .certificate = now.client, .key = now.client_key};
  VARPULIS_TRY(std::vector<cluster::NatsServer> servers, servers_of(as_system, folder_, {}));
  servers = process_->as_system_user(std::move(servers));
  if (!system_) system_ = std::make_unique<cluster::JetStream>(context_.loop, std::move(servers), random_digits(8));
  routes_ = std::move(routes);
  configured_certificate_ = now.server;
  return {};
}

void NatsMember::check_health() {
  std::vector streams{cluster::JetStream::journals.name};
  if (settings_.checkpoints == cluster::jetstream_place) streams.push_back(cluster::JetStream::checkpoints.name);
  // With more servers than replicas, this one may have none.
  if (membership_.size() > replicas()) streams.clear();
  if (const std::string message = process_->kill_if_stuck(*system_, streams); !message.empty())
    context_.tell(true, message);
}

void NatsMember::drop_old_connections(const Certificates& now) {
  const bool trusted_two = std::exchange(trusts_two_authorities_, now.authority != now.issuer);
  if (!trusted_two || trusts_two_authorities_) return;
  context_.tell(false, "restarting nats-server: the old authority is no longer trusted");
  system_.reset();
  process_.reset();
  routes_.clear();
}

Result<void> NatsMember::confirm_trust(std::int64_t revision) {
  if (revision == confirmed_revision_ || (system_ && !system_->is_reachable())) return {};
  VARPULIS_CHECK(write_engine_revision(folder_, revision));
  confirmed_revision_ = revision;
  return {};
}

/// Where as many servers answer as there are coordinators, a further one is of a folder that is gone.
void NatsMember::remove_replaced_server() {
  using Replica = cluster::JetStream::Replica;
  const Result<std::vector<Replica>> followers = !system_->is_reachable()
                                                     ? std::vector<Replica>()
                                                     : context_.scheduler.awaited<std::vector<Replica>>(
                                                           [this](const auto& done) { system_->list_followers(done); });
  const std::int64_t now = context_.scheduler.now();
  next_look_at_servers_ = now + nats_servers_interval;
  if (!followers) return replaced_.clear();
  const auto answers = [](const Replica& each) {
    return each.is_current && !each.is_pending && each.silence < nats_heard_lately;
  };
  const auto silent = std::ranges::find_if_not(*followers, answers);
  const auto answering = static_cast<std::size_t>(std::ranges::count_if(*followers, answers)) + 1;
  if (silent == followers->end() || answering < membership_.size()) return replaced_.clear();
  if (std::exchange(replaced_, silent->id) != silent->id) replaced_since_ = now;
  if (now - replaced_since_ < nats_replaced_after) return;
  // All coordinators do this; it fails for those who come late.
  if (context_.scheduler.awaited<void>([&](const auto& done) { system_->remove_server(silent->id, done); }))
    context_.tell(
        false,
        fmt::format("removed nats-server {} from the cluster: a server with a new data directory has replaced it",
                    silent->name));
  replaced_.clear();
}

}  // namespace varpulis::node
