#include "cluster/coordinator/workloads.h"

#include "data/fingerprint.h"

namespace varpulis::cluster {

void Workloads::propose(const std::string& program, std::uint64_t number, std::string source) {
  const MutexLock lock(mutex_);
  if (number == 0) proposals_.erase(program);
  else proposals_[program] = {number, std::move(source)};
}

void Workloads::set_new_attempt(const std::string& program, bool is_new_attempt) {
  const MutexLock lock(mutex_);
  if (is_new_attempt) new_attempts_.insert(program);
  else new_attempts_.erase(program);
}

void Workloads::set_followed(std::vector<std::string> owners) {
  const MutexLock lock(mutex_);
  followed_ = std::move(owners);
}

void Workloads::set_stream_full(bool is_full) {
  const MutexLock lock(mutex_);
  is_stream_full_ = is_full;
}

bool Workloads::is_stream_full() const {
  const MutexLock lock(mutex_);
  return is_stream_full_;
}

void Workloads::await(const std::string& machine, std::string known, std::int64_t end,
                      Done<std::optional<Workload>> done) {
  MutexLock lock(mutex_);
  if (!is_closed_)
    return requests_.push_back({.machine = machine, .known = std::move(known), .end = end, .done = std::move(done)});
  lock.unlock();
  done(Error(ErrorCode::unavailable, "the coordinator stops"));
}

std::vector<Workloads::Request> Workloads::take_requests() {
  const MutexLock lock(mutex_);
  return std::exchange(requests_, {});
}

void Workloads::close() {
  {
    const MutexLock lock(mutex_);
    is_closed_ = true;
  }
  for (Request& request : take_requests()) await(request.machine, {}, 0, std::move(request.done));
}

void Workloads::answer(std::vector<Request> requests, const View& view, const ModelsOf& models_of, std::int64_t now) {
  std::map<std::string_view, std::vector<const PlacementView*>> by_machine;
  for (const PlacementView& each : view.placements) {
    if (!each.program) continue;
    by_machine[each.record->machine].push_back(&each);
    if (!each.record->target.empty()) by_machine[each.record->target].push_back(&each);
  }
  for (Request& request : requests) {
    Workload workload = workload_of(request.machine, by_machine[request.machine], view, models_of);
    if (workload.version != request.known) request.done(std::optional(std::move(workload)));
    else if (now >= request.end) request.done(std::optional<Workload>());
    else await(request.machine, std::move(request.known), request.end, std::move(request.done));
  }
}

Workload Workloads::workload_of(const std::string& machine, const std::vector<const PlacementView*>& placements,
                                const View& view, const ModelsOf& models_of) const {
  Workload workload{.term = term_};
  for (const PlacementView* const each : placements) {
    const tenancy::Placement& record = *each->record;
    Task task{.program = record.program,
              .name = each->program->name,
              .owner = record.owner,
              .source = each->program->source,
              .state = record.id,
              .is_replicated = record.is_replicated,
              .generation = record.generation,
              .number = record.number,
              .wish = each->wish};
    if (record.machine == machine) {
      task.leaves_as = record.target_number;
    } else {
      const MachineView* const source = view.machine(record.machine);
      task.comes_from = source == nullptr ? Endpoint() : source->endpoint;
      task.generation = record.generation + 1;
      task.number = record.target_number;
    }
    workload.tasks.push_back(std::move(task));
  }
  {
    const MutexLock lock(mutex_);
    workload.followed = followed_;
    workload.is_stream_full = is_stream_full_;
    for (Task& task : workload.tasks) {
      task.is_new_attempt = new_attempts_.contains(task.program);
      if (const auto found = proposals_.find(task.program); found != proposals_.end())
        std::tie(task.proposal, task.proposed_source) = found->second;
    }
  }
  for (Task& task : workload.tasks) task.models = models_of(task.owner, task.source + task.proposed_source);
  workload.version = data::fingerprint(wire_bytes(workload));
  return workload;
}

}  // namespace varpulis::cluster
