#include "node/health/member_probes.h"

#include <fmt/format.h>

#include "cluster/protocol.h"
#include "node/directory.h"

namespace varpulis::node {

PeriodicProbe::PeriodicProbe(const Context& context, std::string name, Check check)
    : clock_(context.clock), name_(std::move(name)), thread_(context.scheduler) {
  thread_.start([this, check = std::move(check), log = context.tell] { run(check, log); });
}

std::string PeriodicProbe::error() const {
  const MutexLock lock(mutex_);
  if (clock_.now() < valid_until_) return {};
  return last_error_.empty() ? fmt::format("the {} probe has no recent result", name_)
                             : fmt::format("the {} probe is failing: {}", name_, last_error_);
}

bool PeriodicProbe::attempt(const Check& check) {
  const std::int64_t started_at = clock_.now();
  const Result<void> result = check();
  const MutexLock lock(mutex_);
  if (result) valid_until_ = started_at + validity;
  last_error_ = result ? std::string() : result.error().message();
  return result.ok();
}

void PeriodicProbe::run(const Check& check, const Log& log) {
  constexpr std::int64_t after_success = 2 * ns_per_s, after_failure = 200 * ns_per_ms;
  // Checks fail during every startup.
  const std::int64_t quiet_until = clock_.now() + validity;
  bool has_succeeded = false, has_warned = false;
  do {
    has_succeeded = attempt(check);
    const std::string message = clock_.now() < quiet_until ? std::string() : error();
    if (std::exchange(has_warned, !message.empty()) != !message.empty())
      log(has_warned, has_warned ? message : fmt::format("the {} probe succeeds", name_));
  } while (thread_.pause(has_succeeded ? after_success : after_failure));
}

std::string CoordinatorHealth::error() const {
  if (etcd && !etcd->empty()) return *etcd;
  return jetstream && !jetstream->empty() && !is_forming && local.empty() ? *jetstream : local;
}

hosting::Cause CoordinatorHealth::summary() const {
  if (etcd && !etcd->empty()) return {"etcd_unavailable", "the etcd probe is failing"};
  if (jetstream && !jetstream->empty() && !is_forming)
    return {"jetstream_unavailable", "the JetStream probe is failing"};
  if (local.empty()) return {};
  return {"local_storage_failing", "the local disk is full, or a local replica is not in sync"};
}

hosting::Cause CoordinatorHealth::reason_at(std::string_view path) const {
  // The missing coordinators may join through a load balancer that follows `/ready`.
  if (is_forming && path != "/ready") return {"cluster_forming", "JetStream is waiting for more coordinators to join"};
  return summary();
}

MemberProbes::MemberProbes(Context context, const StorageSettings& settings, Membership& membership, NatsMember* nats,
                           std::string etcd_directory)
    : context_(std::move(context)),
      servers_(settings.servers.value_or(std::vector<std::string>())),
      membership_(membership),
      nats_(nats),
      etcd_directory_(std::move(etcd_directory)),
      etcd_(context_, "etcd",
            [this] { return etcd_round_trip(membership_.etcd(), context_.scheduler, membership_.own().url); }),
      node_(context_, "node", [this] { return check_node(); }) {
  Context once_formed = context_;
  once_formed.tell = [this](bool is_warning, const std::string& message) {
    if (!is_forming()) context_.tell(is_warning, message);
  };
  if (settings.is_replicated) jetstream_.emplace(once_formed, "JetStream", [this] { return check_jetstream(); });
  if (nats_ != nullptr) replica_.emplace(once_formed, "JetStream replica", [this] { return check_replica(); });
}

CoordinatorHealth MemberProbes::health() const {
  CoordinatorHealth result{.etcd = etcd_.error(), .local = node_.error(), .is_forming = is_forming()};
  if (const std::uint64_t bytes = free_disk_bytes_; bytes != UINT64_MAX) result.free_disk_bytes = bytes;
  if (jetstream_) result.jetstream = jetstream_->error();
  if (replica_ && result.local.empty() && !result.is_forming) result.local = replica_->error();
  return result;
}

Result<void> MemberProbes::connect() {
  cluster::StorageAccess access{.servers = servers_};
  if (nats_ != nullptr) { VARPULIS_TRY(access, nats_->access()); }
  if (storage_) return storage_->renew(access);
  VARPULIS_TRY(storage_, ClusterStorage::open(context_.loop, context_.scheduler, access, {}, context_.folder + "/probe",
                                              "127.0.0.1", nullptr));
  return {};
}

Result<void> MemberProbes::check_jetstream() {
  if (is_forming())
    return Error(ErrorCode::unavailable,
                 "JetStream, which stores the journals, has not started yet. Hint: it starts automatically when enough "
                 "coordinators have joined; if this persists, check that they are all running");
  // An existing connection still works when a renewed certificate cannot be saved.
  if (Result<void> connected = connect(); !storage_) return connected;
  return round_trip_.run(storage_->stream());
}

Result<void> MemberProbes::check_node() {
  free_disk_bytes_ = std::min(free_disk_space(context_.folder).value_or(UINT64_MAX),
                              free_disk_space(etcd_directory_).value_or(UINT64_MAX));
  VARPULIS_CHECK(check_disk_space(context_.folder));
  VARPULIS_CHECK(check_disk_space(etcd_directory_));
  const Membership::Condition etcd = membership_.condition();
  if (!etcd.trouble.empty()) return Error(ErrorCode::unavailable, etcd.trouble);
  if (etcd.is_learner)
    return Error(ErrorCode::unavailable,
                 "the local etcd member is still catching up. Hint: this is normal after a coordinator joins; if it "
                 "persists, check the network between the coordinators");
  return {};
}

Result<void> MemberProbes::check_replica() const {
  std::string error = nats_->condition().replica_error;
  return error.empty() ? Result<void>() : Error(ErrorCode::unavailable, std::move(error));
}

}  // namespace varpulis::node
