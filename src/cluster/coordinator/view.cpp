#include "cluster/coordinator/view.h"

#include "cluster/releases.h"

namespace varpulis::cluster {
namespace {

/// The causes that the worker cannot report in Status::stall.
hosting::Cause stall_seen_by_leader(const PlacementView& placement, const MachineView& owner) {
  if (owner.is_silent || owner.path.is_interrupted)
    return {"worker_unreachable",
            fmt::format("the leader cannot reach worker {} at {}", owner.id(), owner.record->address), owner.id()};
  if (placement.at_owner && placement.at_owner->journal_wait > ns_per_s)
    return {"jetstream_unavailable", "JetStream is not acknowledging journal writes"};
  return {};
}

}  // namespace

bool MachineView::suits(const std::string& affinity) const {
  return affinity.empty() || id() == affinity ||
         fmt::format(",{},", record->labels).find(fmt::format(",{},", affinity)) != std::string::npos;
}

hosting::Cause MachineView::refusal(bool is_replicated, const MachineView* source) const {
  if (is_silent) return {"worker_silent", "is not sending heartbeats"};
  if (path.is_interrupted) return {"worker_unreachable", "is unreachable from the leader at its --advertise-address"};
  if (record->is_draining) return {"worker_draining", "is drained"};
  if (!report) return {"worker_not_reported", "has not sent its first heartbeat yet"};
  if (report->is_short) return {"worker_low_resources", "is low on disk space or memory"};
  if (programs >= record->programs_max) return {"worker_full", "has reached its pipeline limit (--max-pipelines)"};
  if (is_replicated && !report->reaches_stream) return {"jetstream_unavailable", "cannot reach JetStream"};
  if (source != nullptr && is_later_release(source->record->release, record->release))
    return {"worker_outdated", "runs an older release, which may be unable to read the state"};
  return {};
}

const MachineView* View::machine(std::string_view id) const {
  const auto found =
      std::ranges::lower_bound(machines, id, {}, [](const MachineView& each) { return std::string_view(each.id()); });
  return found != machines.end() && found->id() == id ? &*found : nullptr;
}

const PlacementView* View::placement_of(std::string_view program) const {
  const auto found = std::ranges::find_if(
      placements, [program](const PlacementView& each) { return each.program && each.program->id == program; });
  return found == placements.end() ? nullptr : &*found;
}

Task::Wish wish_for(const tenancy::Program* program, const tenancy::Contents& contents, std::int64_t date) {
  if (program == nullptr || contents.program_or_task(program->id).get() != program) return Task::Wish::rest;
  const std::shared_ptr<const tenancy::Tenant> tenant = contents.tenants.find(program->tenant);
  if (!tenant || !tenant->is_open(date)) return Task::Wish::rest;
  return program->is_stopped ? Task::Wish::pause : Task::Wish::run;
}

hosting::Cause trouble_of(const PlacementView& placement, const MachineView* owner) {
  if (placement.wish != Task::Wish::run) return {};
  if (owner == nullptr) return {"no_worker", "waiting for an available worker"};
  if (owner->is_silent && placement.record->can_fail_over())
    return {"worker_silent",
            fmt::format("worker {} is unresponsive; waiting for an available worker to fail over to", owner->id()),
            owner->id()};
  if (owner->is_silent) {
    return {"worker_silent",
            fmt::format("worker {0} is unresponsive and has the only copy of the state. Hint: bring the worker back to "
                        "resume the pipeline, or run `varpulis "
                        "cluster remove-worker {0}` to restart the pipeline elsewhere with empty state",
                        owner->id()),
            owner->id()};
  }
  if (owner->path.is_interrupted) return stall_seen_by_leader(placement, *owner);
  const TaskReport* const report = placement.at_owner.get();
  hosting::Cause failure = report != nullptr && report->status ? report->status->failure : hosting::Cause();
  if (report != nullptr && report->failure) failure.message = report->failure->message;
  if (!failure.empty()) return failure;
  if (owner->lacks_disk()) return {"disk_full", fmt::format("the disk of worker {} is full", owner->id()), owner->id()};
  if (report != nullptr && report->journal_wait > ns_per_s)
    return {"jetstream_unavailable",
            fmt::format("JetStream has not acknowledged a journal write for {} s", report->journal_wait / ns_per_s)};
  return placement.runs() ? hosting::Cause() : hosting::Cause{"error", placement.trouble};
}

hosting::Status status_of(const PlacementView& placement, const MachineView* owner) {
  using Phase = TaskReport::Phase;
  using State = hosting::Status::State;
  const TaskReport* const report = placement.at_owner.get();
  hosting::Status status = report != nullptr && report->status ? *report->status : hosting::Status();
  status.run = placement.record->generation;
  if (!status.streams) status.streams = std::make_shared<const std::vector<std::string>>();
  const bool is_away = owner == nullptr || owner->is_silent;
  if (placement.wish == Task::Wish::pause) {
    status.state = State::paused;
  } else if (placement.is_in(Phase::failed) || (is_away && owner != nullptr && !placement.record->can_fail_over())) {
    status.state = State::stopped;
  } else if (is_away || !placement.is_in(Phase::open) || status.state == State::paused) {
    status.state = State::starting;
    status.is_taking_up = false;
  }
  status.failure = {};
  (status.state == State::stopped ? status.failure : status.waits_for) = trouble_of(placement, owner);
  if (!status.is_active() || placement.wish != Task::Wish::run) status.stall = {};
  else if (status.stall.empty() && owner != nullptr) status.stall = stall_seen_by_leader(placement, *owner);
  return status;
}

}  // namespace varpulis::cluster
