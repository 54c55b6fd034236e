#include "server/cluster/snapshot_publisher.h"

namespace varpulis::server {
namespace {

/// Null if the change is to another table.
template <typename Record>
const std::string* changed_id(const tenancy::Change& change) {
  if (const auto* const record = std::get_if<std::shared_ptr<const Record>>(&change)) return &(*record)->id;
  const auto* const removed = std::get_if<tenancy::Removed<Record>>(&change);
  return removed == nullptr ? nullptr : &removed->id;
}

template <typename Record>
Record without_secrets(Record record) {
  if constexpr (std::same_as<Record, tenancy::Program>) {
    // Any worker may get a task of such a pipeline, and needs its program to find the keys of events.
    if (!record.partitioning.is_hashed || tenancy::is_task(record.id)) std::string().swap(record.source);
  }
  if constexpr (std::same_as<Record, tenancy::Move>) record.ticket = record.program.source = std::string();
  return record;
}

template <typename Record, typename Table>
void fill_delta(cluster::TableDelta<Record>& delta, const Table& table, const std::set<std::string>& ids,
                bool is_full) {
  delta.changed.assign(ids.begin(), ids.end());
  for (const std::string& id : ids) {
    if (const auto record = table.find(id)) delta.records.push_back(without_secrets(*record));
  }
  if (!is_full) return;
  for (const auto& record : table.all()) delta.records.push_back(without_secrets(*record));
}

bool has_task_stopped(const cluster::TaskReport& task) {
  using Phase = cluster::TaskReport::Phase;
  return task.phase == Phase::failed ||
         (task.phase == Phase::open && task.status && task.status->state == hosting::Status::State::stopped);
}

}  // namespace

SnapshotPublisher::SnapshotPublisher(tenancy::Directory& directory, cluster::Coordinator& coordinator,
                                     std::string leader, std::int64_t ttl)
    : directory_(directory), coordinator_(coordinator), leader_(std::move(leader)), ttl_(ttl) {
  directory_.observe([this](const tenancy::Change& change) { note_change(change); });
}

void SnapshotPublisher::note(Subject subject, const std::string& id) {
  const MutexLock lock(mutex_);
  ++revision_;
  changes_.emplace_back(subject, id);
  if (changes_.size() > changes_max) changes_.pop_front();
  coordinator_.wake();
}

void SnapshotPublisher::note_change(const tenancy::Change& change) {
  if (const auto* const id = changed_id<tenancy::Tenant>(change)) note(Subject::tenant, *id);
  if (const auto* const id = changed_id<tenancy::StoredKey>(change)) note(Subject::key, *id);
  if (const auto* const id = changed_id<tenancy::Program>(change)) note(Subject::program, *id);
  if (const auto* const id = changed_id<tenancy::Placement>(change)) note(Subject::placement, *id);
  if (const auto* const id = changed_id<tenancy::Move>(change)) note(Subject::move, *id);
  if (const auto* const usage = std::get_if<tenancy::Usage>(&change)) note(Subject::tenant, usage->tenant);
}

void SnapshotPublisher::set_policy(cluster::ClientPolicy policy) {
  {
    const MutexLock lock(mutex_);
    policy_ = std::move(policy);
  }
  note(Subject::policy);
}

void SnapshotPublisher::await(const std::string& worker, const cluster::SnapshotVersion& known,
                              cluster::Done<std::string> done) {
  MutexLock lock(mutex_);
  if (is_closed_) {
    lock.unlock();
    return done(Error(ErrorCode::unavailable, "the coordinator is shutting down. Hint: retry after it has restarted"));
  }
  polls_.push_back({.known = known.leader == leader_ ? known.revision : 0,
                    .deadline = coordinator_.scheduler().now() + coordinator_.options().welcome.report_interval,
                    .done = std::move(done)});
  confirmed_[worker] = polls_.back().known;
  if (polls_.back().known != revision_) coordinator_.wake();
}

std::vector<std::string> SnapshotPublisher::workers_before(std::uint64_t revision) {
  const cluster::View view = coordinator_.machines();
  std::vector<std::string> workers;
  const MutexLock lock(mutex_);
  for (const cluster::MachineView& machine : view.machines) {
    const bool serves_no_clients = machine.report && (!machine.report->serves_clients || machine.report->is_leaving);
    // A worker can have renewed its snapshot shortly after its last heartbeat.
    const bool has_expired = machine.silence - coordinator_.options().policy.timeout >= ttl_;
    const bool has_no_snapshot = has_expired || (is_too_large_ && !machine.is_silent);
    if (serves_no_clients || has_no_snapshot) continue;
    const auto known = confirmed_.find(machine.id());
    if (known == confirmed_.end() || known->second < revision) workers.push_back(machine.id());
  }
  return workers;
}

std::vector<std::string> SnapshotPublisher::await_confirmations() {
  constexpr std::int64_t confirmation_timeout = 3 * ns_per_s, confirmation_poll_interval = 10 * ns_per_ms;
  if (ttl_ == 0) return {};
  std::uint64_t revision = 0;
  {
    const MutexLock lock(mutex_);
    revision = revision_;
  }
  cluster::Scheduler& scheduler = coordinator_.scheduler();
  for (const std::int64_t deadline = scheduler.now() + confirmation_timeout;;) {
    std::vector<std::string> pending = workers_before(revision);
    if (pending.empty() || scheduler.now() >= deadline) return pending;
    scheduler.pause(confirmation_poll_interval);
  }
}

void SnapshotPublisher::close() {
  MutexLock lock(mutex_);
  is_closed_ = true;
  std::vector<Poll> polls = std::exchange(polls_, {});
  lock.unlock();
  for (Poll& poll : polls) await({}, {}, std::move(poll.done));
}

void SnapshotPublisher::update_workers() {
  const cluster::View view = coordinator_.machines();
  const auto is_forgotten = [&view](const auto& each) { return view.machine(each.first) == nullptr; };
  std::erase_if(reports_, is_forgotten);
  {
    const MutexLock lock(mutex_);
    std::erase_if(confirmed_, is_forgotten);
  }
  bool has_changed = std::erase_if(workers_, is_forgotten) > 0;
  for (const cluster::MachineView& machine : view.machines) {
    cluster::PeerWorker& known = workers_[machine.id()];
    const bool has_reported = std::exchange(reports_[machine.id()], machine.report) != machine.report;
    if (!has_reported && known.endpoint == machine.endpoint && known.is_silent == machine.is_silent) continue;
    cluster::PeerWorker current{.endpoint = machine.endpoint, .is_silent = machine.is_silent};
    if (machine.report) {
      current.is_legacy = !machine.report->serves_clients;
      std::ranges::copy_if(machine.report->tasks, std::back_inserter(current.stopped), &has_task_stopped);
    }
    has_changed = has_changed || cluster::wire_bytes(current) != cluster::wire_bytes(known);
    known = std::move(current);
  }
  if (has_changed) note(Subject::workers);
}

void SnapshotPublisher::publish(const std::optional<Error>& journal_full) {
  update_workers();
  if (journal_full.has_value() != journal_full_.has_value()) {
    journal_full_ = journal_full ? std::optional(cluster::Failure::of(*journal_full)) : std::nullopt;
    note(Subject::policy);
  }
  bool is_too_large = false;
  directory_.read([&](const tenancy::Contents& all) { is_too_large = all.program_names.size() > pipelines_max; });
  if (!is_too_large_.exchange(is_too_large) && is_too_large)
    coordinator_.options().tell(
        true, fmt::format("the cluster has over {} pipelines, so workers forward events to the leader", pipelines_max));

  const std::int64_t now = coordinator_.scheduler().now();
  std::map<std::uint64_t, std::vector<Poll>> due;  // by known revision
  {
    const MutexLock lock(mutex_);
    for (Poll& poll : std::exchange(polls_, {})) {
      std::vector<Poll>& list = poll.known != revision_ || now >= poll.deadline ? due[poll.known] : polls_;
      list.push_back(std::move(poll));
    }
  }
  for (const auto& [known, polls] : due) {
    const std::string bytes = cluster::wire_bytes(snapshot_since(known));
    for (const Poll& poll : polls) poll.done(bytes);
  }
}

cluster::RoutingSnapshot SnapshotPublisher::snapshot_since(std::uint64_t known) {
  cluster::RoutingSnapshot snapshot{.term = coordinator_.options().term,
                                    .ttl = is_too_large_ ? 0 : ttl_,
                                    .heartbeat_timeout = coordinator_.options().policy.timeout,
                                    .journal_full = journal_full_};
  if (snapshot.ttl == 0) return snapshot;
  directory_.read([&](const tenancy::Contents& contents) {
    std::map<Subject, std::set<std::string>> ids;
    {
      const MutexLock lock(mutex_);
      snapshot.version = {.leader = leader_, .revision = revision_};
      snapshot.policy = policy_;
      snapshot.is_full = known > revision_ || revision_ - known > changes_.size();
      for (std::size_t i = changes_.size() - (snapshot.is_full ? 0 : revision_ - known); i < changes_.size(); ++i)
        ids[changes_[i].first].insert(changes_[i].second);
    }
    if (snapshot.is_full || ids.contains(Subject::workers)) snapshot.workers = workers_;
    fill_delta(snapshot.tenants, contents.tenants, ids[Subject::tenant], snapshot.is_full);
    fill_delta(snapshot.keys, contents.keys, ids[Subject::key], snapshot.is_full);
    fill_delta(snapshot.programs, contents.programs, ids[Subject::program], snapshot.is_full);
    fill_delta(snapshot.placements, contents.placements, ids[Subject::placement], snapshot.is_full);
    fill_delta(snapshot.moves, contents.moves, ids[Subject::move], snapshot.is_full);
    for (const tenancy::Tenant& tenant : snapshot.tenants.records) {
      const auto months = contents.usage.find(tenant.id);
      if (months == contents.usage.end() || months->second.empty()) continue;
      const auto& [month, events] = *months->second.rbegin();
      snapshot.usage.push_back({.tenant = tenant.id, .month = month, .events = events});
    }
  });
  return snapshot;
}

}  // namespace varpulis::server
