#include "node/security/trust_agent.h"

#include "node/security/rollout.h"
#include "os/file_system.h"

namespace varpulis::node {
namespace {

constexpr std::int64_t trust_poll_interval = ns_per_s, trust_member_refresh = 5 * ns_per_s;
constexpr std::int64_t trust_warning_interval = 30 * ns_per_s;
/// The status takes up to five seconds to report a JetStream replica that is out of sync.
constexpr std::int64_t replica_settle_time = 6 * ns_per_s;

}  // namespace

TrustAgent::TrustAgent(const Foreground& process, const MachineFile& node, const std::string& directory,
                       std::string engines, Trust applied)
    : name_(node.name),
      release_(process.release),
      directory_(directory),
      engines_(std::move(engines)),
      coordinator_(node.node),
      client_(process.clock, directory, node.cluster),
      certificate_(process.clock, directory, node.address),
      applied_(std::move(applied)) {
  thread_.start([this] { run(); });
}

Trust TrustAgent::applied() const {
  const MutexLock lock(mutex_);
  return applied_;
}

std::vector<std::string> TrustAgent::take_messages() {
  const MutexLock lock(mutex_);
  return std::exchange(messages_, {});
}

void TrustAgent::log(std::string message) {
  const MutexLock lock(mutex_);
  messages_.push_back(std::move(message));
}

void TrustAgent::run() {
  std::int64_t quiet_since = client_.threads().now();
  std::string last_warning;
  do {
    const Result<void> outcome = reconcile();
    const std::int64_t now = client_.threads().now();
    if (!outcome && now - quiet_since < trust_warning_interval) continue;
    quiet_since = now;
    const std::string warning = outcome ? std::string() : outcome.error().message();
    if (std::exchange(last_warning, warning) == warning || outcome) continue;
    const Trust own = applied();
    log(fmt::format("{}: {}",
                    own.is_settled()
                        ? "cannot renew or rotate the cluster certificates and secrets yet (retrying automatically; if "
                          "this persists, check that all nodes are up in `varpulis cluster status`)"
                        : own.description(),
                    warning));
  } while (thread_.pause(trust_poll_interval));
}

Result<void> TrustAgent::reconcile() {
  const Trust own = applied();
  VARPULIS_CHECK(certificate_.renew(own));
  if (const std::int64_t now = client_.threads().now(); now >= next_member_refresh_) {
    VARPULIS_CHECK(client_.coordinators());
    next_member_refresh_ = now + trust_member_refresh;
  }
  VARPULIS_TRY(const SecurityStore::Target target, store_.target());
  // A node never returns to an earlier state, even if etcd has lost the current one.
  if (!target.trust || target.trust->revision < own.revision) return store_.replace(target, own);
  const Trust& trust = *target.trust;
  if (trust.revision > own.revision) VARPULIS_CHECK(apply(trust));
  if (acknowledged_ != trust.revision) {
    VARPULIS_CHECK(check_own_engines(trust));
    VARPULIS_CHECK(store_.acknowledge(name_, {.revision = trust.revision, .release = release_}));
    acknowledged_ = trust.revision;
  }
  return coordinator_ == 0 || trust.is_settled() ? Result<void>() : advance(target);
}

Result<void> TrustAgent::apply(const Trust& target) {
  const bool restarts_engines = target.rotation == Trust::Rotation::trust || target.rotation == Trust::Rotation::retire;
  if (coordinator_ != 0 && restarts_engines) {
    VARPULIS_TRY(const SecurityStore::Nodes nodes, store_.nodes());
    VARPULIS_TRY(const data::Map status, client_.status());
    VARPULIS_CHECK(check_turn(status, nodes, target, coordinator_));
    VARPULIS_CHECK(check_engines_in_sync(status));
  }
  VARPULIS_CHECK(write_trust_file(directory_, target));
  VARPULIS_CHECK(certificate_.issue(target));
  log(std::string(target.description()));
  const MutexLock lock(mutex_);
  applied_ = target;
  return {};
}

Result<void> TrustAgent::check_own_engines(const Trust& target) {
  const std::optional<std::int64_t> since = std::exchange(in_sync_since_, std::nullopt);
  if (coordinator_ == 0 || target.rotation == Trust::Rotation::none) return {};
  const bool has_nats = os::exists(engines_ + "/nats/nats.conf");
  if (!engine_has_revision(engines_, target.revision) ||
      (has_nats && !engine_has_revision(engines_ + "/nats", target.revision)))
    return Error(ErrorCode::unavailable,
                 "waiting for etcd and nats-server on this node to restart; if this persists, check their logs");
  if (!has_nats || target.rotation != Trust::Rotation::retire) return {};
  VARPULIS_TRY(const data::Map status, client_.status());
  VARPULIS_CHECK(check_engines_in_sync(status));
  const std::int64_t now = client_.threads().now();
  in_sync_since_ = since.value_or(now);
  if (now - *in_sync_since_ >= replica_settle_time) return {};
  return Error(ErrorCode::unavailable,
               "waiting for the JetStream replica on this node to stay in sync; this is normal and needs no action");
}

Result<void> TrustAgent::advance(const SecurityStore::Target& target) {
  VARPULIS_TRY(const SecurityStore::Nodes nodes, store_.nodes());
  VARPULIS_TRY(const data::Map status, client_.status());
  VARPULIS_CHECK(check_all_applied(status, nodes, *target.trust));
  return store_.replace(target, target.trust->next());
}

}  // namespace varpulis::node
