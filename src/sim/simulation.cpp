#include "sim/simulation.h"

#include "hosting/identity.h"

namespace varpulis::sim {
namespace {

constexpr const char* only_tenant = "tenant";

}  // namespace

Simulation::Simulation(World& world, Plans& plans, const Options& options)
    : site_{.world = world, .plans = plans}, has_storage_(options.has_storage), others_(world), clients_(site_) {
  tenancy::Tenant tenant;
  tenant.id = tenant.name = only_tenant;
  directory_.take(std::make_shared<const tenancy::Tenant>(tenant));
  start(CoordinatorProcess::machine);
  while (workers_.size() < options.workers) {
    const std::string& worker = workers_.emplace_back(fmt::format("w{}", workers_.size() + 1));
    folders_.try_emplace(worker, world.below(UINT64_MAX));
    start(worker);
  }
}

void Simulation::write_at_once(const tenancy::Command& command) {
  const Result<std::vector<tenancy::Change>> changes = tenancy::changes_of(command, directory_);
  for (const tenancy::Change& change : changes.value()) directory_.take(change);
  site_.coordinator->coordinator().wake();
}

void Simulation::deploy(const Deployment& deployment) {
  tenancy::Program program;
  program.id = program.name = programs_.emplace_back(deployment.program);
  program.tenant = only_tenant;
  program.source = source_of(1);
  receiver_of(program.id).is_table = deployment.writes_to_table;
  world().trace("operator", "deploys {}: survives its {}, writes to a {}", program.id,
                deployment.is_replicated ? "machine" : "process", deployment.writes_to_table ? "table" : "webhook");
  write_at_once(tenancy::AddProgram{program});
  write_at_once(tenancy::AddPlacement{.program = program.id, .is_replicated = deployment.is_replicated});
}

void Simulation::operate(std::function<void(CoordinatorProcess& coordinator)> work) {
  CoordinatorProcess& coordinator = *site_.coordinator;
  if (!coordinator.process().is_dead())
    coordinator.process().spawn([&coordinator, work = std::move(work)] { work(coordinator); });
}

void Simulation::write(tenancy::Command command) {
  operate([command = std::move(command)](CoordinatorProcess& to) { static_cast<void>(to.write(command)); });
}

void Simulation::set_paused(const std::string& program, bool is_paused) {
  write(tenancy::ChangeProgram{.id = program, .name = {}, .source = {}, .is_stopped = is_paused, .reason = {}});
}

void Simulation::start(const std::string& machine) {
  if (machine == CoordinatorProcess::machine) {
    if (site_.coordinator != nullptr && !site_.coordinator->process().is_dead()) return;
    coordinators_.push_back(
        std::make_unique<CoordinatorProcess>(site_, directory_, has_storage_, std::to_string(coordinators_.size())));
    site_.coordinator = coordinators_.back().get();
    set_stream_nearly_full(is_stream_nearly_full_);
  } else {
    WorkerProcess*& worker = site_.workers[machine];
    if (worker != nullptr && !worker->ends()) return;
    if (worker != nullptr) worker->crash(false);
    worker_processes_.push_back(std::make_unique<WorkerProcess>(site_, machine, folders_.at(machine),
                                                                fmt::format("start{}", worker_processes_.size())));
    worker = worker_processes_.back().get();
  }
  world().trace(machine, "starts");
}

void Simulation::crash(const std::string& machine, bool loses_power) {
  if (process_of(machine).is_dead()) return;
  world().trace(machine, "{}", loses_power ? "loses power" : "crashes");
  if (machine == CoordinatorProcess::machine) site_.coordinator->crash();
  else site_.workers.at(machine)->crash(loses_power);
}

Process& Simulation::process_of(const std::string& machine) const {
  return machine == CoordinatorProcess::machine ? site_.coordinator->process() : site_.workers.at(machine)->process();
}

void Simulation::part(const std::string& one, const std::string& other) {
  site_.network.cut(one, other);
  site_.network.cut(other, one);
}

void Simulation::set_disk_full(const std::string& worker, bool is_full) {
  folders_.at(worker).is_full = is_full;
  WorkerProcess* const own = site_.workers.at(worker);
  if (!is_full && own->runner() != nullptr) own->process().post([own] { own->runner()->look_for_room(); });
}

void Simulation::set_stream_nearly_full(bool is_full) {
  site_.coordinator->coordinator().workloads().set_stream_full(is_stream_nearly_full_ = is_full);
}

void Simulation::run_for(std::int64_t time) {
  world().timeline().run_until(time, [] { return false; });
}

bool Simulation::run_until(const std::function<bool()>& is_done) {
  return world().timeline().run_until(5 * ns_per_minute, is_done);
}

Receiver& Simulation::receiver_of(const std::string& program) {
  return others_.receiver_of(hosting::identity_for(program));
}

std::shared_ptr<const tenancy::Placement> Simulation::placement_of(const std::string& program) const {
  return directory_.placements.find(tenancy::placement_id(program, directory_.programs.find(program)->number));
}

bool Simulation::runs_on(const std::string& program, const std::string& worker) const {
  WorkerProcess& own = *site_.workers.at(worker);
  const std::optional<hosting::Status> status = own.runner() != nullptr ? own.runner()->status(program) : std::nullopt;
  return !own.ends() && status && status->state == hosting::Status::State::running;
}

}  // namespace varpulis::sim
