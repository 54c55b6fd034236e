#include "cluster/worker/routing_table.h"

namespace varpulis::cluster {
namespace {

template <typename Record>
void apply_delta(const TableDelta<Record>& delta, tenancy::Contents& contents) {
  // An id may have been reused, and a table cannot update the creation time of a record.
  for (const std::string& id : delta.changed) contents.take(tenancy::Removed<Record>{id});
  for (const Record& record : delta.records) contents.take(std::make_shared<const Record>(record));
}

void apply_records(const RoutingSnapshot& snapshot, tenancy::Contents& contents) {
  apply_delta(snapshot.tenants, contents);
  apply_delta(snapshot.keys, contents);
  apply_delta(snapshot.programs, contents);
  apply_delta(snapshot.placements, contents);
  apply_delta(snapshot.moves, contents);
  for (const std::string& tenant : snapshot.tenants.changed) contents.usage.erase(tenant);
  for (const tenancy::Usage& usage : snapshot.usage) contents.take(usage);
}

}  // namespace

void RoutingTable::apply(const RoutingSnapshot& snapshot) {
  const std::shared_ptr<const Members> before = members();
  Members after{.workers = snapshot.workers.value_or(before->workers),
                .heartbeat_timeout = snapshot.heartbeat_timeout,
                .journal_full = snapshot.journal_full};
  for (auto& [id, worker] : after.workers) {
    const auto known = before->workers.find(id);
    if (worker.endpoint.url.empty() && known != before->workers.end()) worker.endpoint = known->second.endpoint;
  }
  {
    const MutexLock lock(mutex_);
    members_ = std::make_shared<const Members>(std::move(after));
  }
  if (!snapshot.is_full) return directory_->update_replica([&](auto& contents) { apply_records(snapshot, contents); });
  tenancy::Contents full;
  apply_records(snapshot, full);
  directory_->update_replica([&full](tenancy::Contents& contents) { std::swap(contents, full); });
}

std::shared_ptr<const RoutingTable::Members> RoutingTable::members() const {
  const MutexLock lock(mutex_);
  return members_;
}

std::optional<Located> RoutingTable::locate(std::string_view program, std::int64_t date) const {
  static const auto running = std::make_shared<const TaskReport>(
      TaskReport{.state = {},
                 .phase = TaskReport::Phase::open,
                 .status = hosting::Status{.state = hosting::Status::State::running}});
  Located located;
  PlacementView& placement = located.placement;
  directory_->read([&](const tenancy::Contents& contents) {
    placement.program = contents.program_or_task(program);
    if (!placement.program) return;
    placement.record =
        contents.placements.find(tenancy::placement_id(placement.program->id, placement.program->number));
    placement.wish = wish_for(placement.program.get(), contents, date);
  });
  if (!placement.record) return std::nullopt;
  const std::shared_ptr<const Members> all = members();
  const auto found = all->workers.find(placement.record->machine);
  if (found == all->workers.end()) return located;
  const auto& [id, worker] = *found;
  located.machine = MachineView{
      .record = std::make_shared<const tenancy::Machine>(tenancy::Machine{.id = id, .address = worker.endpoint.url}),
      .endpoint = worker.endpoint,
      .is_silent = worker.is_silent};
  if (!worker.endpoint.url.empty()) placement.at_owner = running;
  for (const TaskReport& task : worker.stopped) {
    if (task.state == placement.record->id && task.generation == placement.record->generation)
      placement.at_owner = {all, &task};
  }
  return located;
}

}  // namespace varpulis::cluster
