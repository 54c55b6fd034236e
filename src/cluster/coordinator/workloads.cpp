#include "cluster/coordinator/workloads.h"

#include "cluster/releases.h"
#include "cluster/routes/member_routes.h"
#include "data/fingerprint.h"

namespace varpulis::cluster {
namespace {

/// The models of its tenant that its texts name.
std::vector<ModelFile> models_of(const Task& task, const tenancy::Contents& contents) {
  std::vector<ModelFile> named;
  for (const auto& model : contents.models.of(task.owner)) {
    const std::string file = model->file();
    if (task.source.find(file) != std::string::npos || task.proposed_source.find(file) != std::string::npos)
      named.push_back({.name = file, .hash = model->hash});
  }
  return named;
}

bool reads_increments(const MachineView& machine) {
  const std::string& release = machine.record->release;
  return release.empty() || !is_later_release("0.3.0", release);
}

}  // namespace

void Workloads::propose(const std::string& program, std::uint64_t number, std::string source,
                        std::uint32_t partitions) {
  const MutexLock lock(mutex_);
  changed_.insert(program);
  if (number == 0) proposals_.erase(program);
  else proposals_[program] = {number, std::move(source), partitions};
}

void Workloads::set_new_attempt(const std::string& program, bool is_new_attempt) {
  const MutexLock lock(mutex_);
  if (is_new_attempt ? new_attempts_.insert(program).second : new_attempts_.erase(program) > 0)
    changed_.insert(program);
}

void Workloads::set_leaving(const std::string& program, std::uint32_t mark) {
  const MutexLock lock(mutex_);
  changed_.insert(program);
  if (mark == 0) leaving_.erase(program);
  else leaving_[program] = mark;
}

bool Workloads::set_followed(const std::vector<std::string>& owners) {
  const MutexLock lock(mutex_);
  if (std::exchange(followed_, owners) == owners) return false;
  return has_all_changed_ = true;
}

void Workloads::set_stream_full(bool is_full) {
  const MutexLock lock(mutex_);
  if (is_stream_full_.exchange(is_full) != is_full) has_all_changed_ = true;
}

bool Workloads::set_welcome(Welcome welcome) {
  const MutexLock lock(mutex_);
  if (welcome_ == welcome) return false;
  welcome_ = std::move(welcome);
  return has_all_changed_ = true;
}

std::optional<Welcome> Workloads::welcome() const {
  const MutexLock lock(mutex_);
  return welcome_;
}

void Workloads::await(const std::string& machine, std::string known, std::int64_t end,
                      Done<std::optional<Workload>> done) {
  MutexLock lock(mutex_);
  if (!is_closed_)
    return requests_.push_back({.machine = machine, .known = std::move(known), .end = end, .done = std::move(done)});
  lock.unlock();
  done(Error(ErrorCode::unavailable, "the coordinator is shutting down. Hint: retry after it has restarted"));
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

void Workloads::answer(const Round& round) {
  // These first, so that what is read of the directory is newer than all that they have had.
  std::vector<Request> requests = take_requests();
  forget_outdated(round);
  for (Request& request : requests) {
    std::optional<Workload> news = news_for(request, round);
    if (news || round.now >= request.end) request.done(std::move(news));
    else await(request.machine, std::move(request.known), request.end, std::move(request.done));
  }
}

void Workloads::forget_outdated(const Round& round) {
  const bool allows_increments = std::ranges::all_of(round.machines.machines, reads_increments);
  if (std::exchange(allows_increments_, allows_increments) != allows_increments) made_.clear();
  MutexLock lock(mutex_);
  const std::set<std::string> programs = std::exchange(changed_, {});
  if (std::exchange(has_all_changed_, false) || made_.size() > round.machines.machines.size()) made_.clear();
  lock.unlock();
  round.registry.read([&](const tenancy::Contents& contents) {
    for (const std::string& id : programs) {
      const auto program = contents.programs.find(id);
      const auto placement = program ? contents.placements.find(tenancy::placement_id(id, program->number)) : nullptr;
      if (placement) made_.erase(placement->machine);
    }
  });
}

std::optional<Workload> Workloads::news_for(const Request& request, const Round& round) {
  std::optional<Workload> workload;
  Made& made = made_[request.machine];
  round.registry.read([&](const tenancy::Contents& contents) {
    const std::uint64_t stamp = contents.placed.of(request.machine).stamp;
    const bool holds = !made.version.empty() && made.stamp == stamp && round.date < made.holds_until;
    if (holds && made.version == request.known) return;
    made = {.version = {}, .stamp = stamp};
    workload = workload_of(request.machine, contents, round, made);
  });
  if (workload) made.version = workload->version = data::fingerprint(wire_bytes(*workload));
  if (made.version == request.known) workload.reset();
  return workload;
}

Workload Workloads::workload_of(const std::string& machine, const tenancy::Contents& contents, const Round& round,
                                Made& made) const {
  Workload workload{.term = term_};
  const tenancy::PlacementSet& placements = contents.placed.of(machine).placements;
  workload.tasks.reserve(placements.size());
  for (const auto& placement : placements) {
    const tenancy::Placement& record = *placement;
    if (record.is_stateless()) continue;  // the merging task opens it
    const std::shared_ptr<const tenancy::Program> program = contents.program_of(record);
    const std::shared_ptr<const tenancy::Tenant> tenant = contents.tenants.find(record.owner);
    if (tenant && tenant->trial_ends_at > round.date)
      made.holds_until = std::min(made.holds_until, tenant->trial_ends_at);
    Task task{.program = record.program,
              .name = program->name,
              .owner = record.owner,
              .source = program->source,
              .state = record.id,
              .is_replicated = record.is_replicated,
              .generation = record.generation,
              .number = record.number,
              .wish = wish_for(program.get(), contents, round.date),
              .partitions = program->partitioning.count,
              .has_stateful_tasks = program->partitioning.has_stateful_tasks,
              .awaits_backfill = program->awaits_backfill,
              .allows_increments = allows_increments_,
              .is_independent = program->partitioning.is_independent,
              .is_hashed = program->partitioning.is_hashed,
              .readers = program->partitioning.readers,
              .journal_stream = record.journal_stream};
    if (record.machine == machine) {
      task.leaves_as = record.target_number;
    } else {
      // The source may get another endpoint at any time.
      made.holds_until = INT64_MIN;
      const MachineView* const source = round.machines.machine(record.machine);
      task.comes_from = source == nullptr ? Endpoint() : source->endpoint;
      task.generation = record.generation + 1;
      task.number = record.target_number;
    }
    task.routes = routes_of_member(contents, task.owner, task.program);
    workload.tasks.push_back(std::move(task));
  }
  {
    const MutexLock lock(mutex_);
    workload.followed = followed_;
    workload.welcome = welcome_;
    workload.is_stream_full = is_stream_full_;
    for (Task& task : workload.tasks) {
      task.is_new_attempt = new_attempts_.contains(task.program);
      if (const auto mark = leaving_.find(task.program); mark != leaving_.end()) task.leaves_as = mark->second;
      if (const auto found = proposals_.find(task.program); found != proposals_.end())
        std::tie(task.proposal, task.proposed_source, task.proposed_partitions) = found->second;
    }
  }
  for (Task& task : workload.tasks) task.models = models_of(task, contents);
  return workload;
}

}  // namespace varpulis::cluster
