#include "sim/simulation.h"

#include "cluster/etcd/directory_rows.h"
#include "hosting/transfer.h"

namespace varpulis::sim {
namespace {

std::vector<std::string> coordinator_names(std::size_t count) {
  std::vector<std::string> names;
  while (names.size() < count) names.push_back(fmt::format("c{}", names.size() + 1));
  return names;
}

}  // namespace

Simulation::Simulation(World& world, Plans& plans, const Options& options)
    : site_{.world = world, .plans = plans, .coordinator_machines = coordinator_names(options.coordinators)},
      has_storage_(options.has_storage),
      others_(world),
      clients_(site_) {
  tenancy::Tenant tenant;
  tenant.id = tenant.name = Site::only_tenant;
  site_.directory.take(std::make_shared<const tenancy::Tenant>(tenant));
  if (options.coordinators > 1) open_etcd(options);
  for (const std::string& machine : coordinators()) start(machine);
  while (workers_.size() < options.workers) {
    const std::string& worker = workers_.emplace_back(fmt::format("w{}", workers_.size() + 1));
    folders_.try_emplace(worker, world.below(UINT64_MAX));
    start(worker);
  }
  if (!run_until([this] { return site_.leader != nullptr; })) world.violate("no coordinator is elected");
}

void Simulation::open_etcd(const Options& options) {
  // NOLINTNEXTLINE(modernize-make-unique): its parts cannot be moved.
  site_.etcd.reset(new Etcd{.keys = KeyServer(world(), site_.network, {.operations_max = options.operations_max}),
                            .witness = Witness(world(), site_.directory),
                            .store = {.process = {},
                                      .goes_on = nullptr,
                                      .operations_max = options.operations_max,
                                      .bytes_max = options.bytes_max}});
  for (const auto& [key, value] : cluster::RowWriter().rows_of(cluster::changes_that_make(site_.directory)))
    site_.etcd->keys.put(key, value.value_or(""));
}

void Simulation::write_at_once(const tenancy::Command& command) {
  if (site_.etcd) return insist(command);
  const Result<std::vector<tenancy::Change>> changes = tenancy::changes_of(command, site_.directory);
  for (const tenancy::Change& change : changes.value()) site_.directory.take(change);
  site_.leader->coordinator().wake();
}

void Simulation::deploy(const Deployment& deployment) {
  programs_.push_back(deployment.program);
  receiver_of(deployment.program).rejects_rows = true;
  deploy_unchecked(deployment, source_of(1));
}

void Simulation::open_shop(bool is_replicated, std::uint32_t partitions) {
  deploy_unchecked({.program = Shop::program, .is_replicated = is_replicated, .partitions = partitions}, Shop::source);
  shop_.emplace(clients_);
}

void Simulation::deploy_unchecked(const Deployment& deployment, std::string source) {
  tenancy::Program program;
  program.id = program.name = deployment.program;
  program.tenant = Site::only_tenant;
  program.source = std::move(source);
  program.partitioning.count = deployment.partitions;
  receiver_of(program.id).is_table = deployment.writes_to_table;
  world().trace("operator", "deploys {}: survives its {}, writes to a {}", program.id,
                deployment.is_replicated ? "machine" : "process", deployment.writes_to_table ? "table" : "webhook");
  write_at_once(tenancy::AddProgram{program});
  write_at_once(tenancy::AddPlacement{.program = program.id, .is_replicated = deployment.is_replicated});
}

void Simulation::operate(std::function<void(Leader& coordinator)> work) {
  Leader& leader = *site_.leader;
  if (leader.leads()) leader.process().spawn([&leader, work = std::move(work)] { work(leader); });
}

void Simulation::write(tenancy::Command command) {
  operate([command = std::move(command)](Leader& to) { static_cast<void>(to.write(command)); });
}

void Simulation::insist(const tenancy::Command& command) {
  const auto answer = std::make_shared<std::optional<Result<void>>>();
  for (int left = 10; left > 0 && run_until([this] { return site_.leader->leads(); }); --left) {
    answer->reset();
    operate([command, answer](Leader& to) { answer->emplace(to.write(command)); });
    if (!run_until([&answer] { return answer->has_value(); })) break;
    if (**answer || (*answer)->error().code() != ErrorCode::unavailable) return;
    run_for(ns_per_s);
  }
  world().violate("no coordinator takes a change");
}

void Simulation::set_paused(const std::string& program, bool is_paused) {
  write(tenancy::ChangeProgram{.id = program, .name = {}, .source = {}, .is_stopped = is_paused, .reason = {}});
}

void Simulation::start(const std::string& machine) {
  if (is_coordinator(machine)) {
    CoordinatorProcess*& coordinator = site_.coordinators[machine];
    if (coordinator != nullptr && !coordinator->ends()) return;
    if (coordinator != nullptr) coordinator->crash();
    coordinators_.push_back(std::make_unique<CoordinatorProcess>(
        site_, machine,
        CoordinatorProcess::Options{.has_storage = has_storage_, .run = std::to_string(coordinators_.size())}));
    coordinator = coordinators_.back().get();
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
  if (is_coordinator(machine)) site_.coordinators.at(machine)->crash();
  else site_.workers.at(machine)->crash(loses_power);
}

Process& Simulation::process_of(const std::string& machine) const {
  return is_coordinator(machine) ? site_.coordinators.at(machine)->process() : site_.workers.at(machine)->process();
}

void Simulation::part(const std::string& one, const std::string& other) {
  site_.network.cut(one, other);
  site_.network.cut(other, one);
}

void Simulation::lure(const std::string& worker, const std::string& coordinator) {
  for (const std::string& other : coordinators()) {
    if (other != coordinator) part(worker, other);
  }
  world().timeline().run_until(ns_per_minute, [&] { return site_.workers.at(worker)->listens_to() == coordinator; });
}

void Simulation::set_disk_full(const std::string& worker, bool is_full) {
  folders_.at(worker).is_full = is_full;
  WorkerProcess* const own = site_.workers.at(worker);
  if (!is_full && own->runner() != nullptr) own->process().post([own] { own->runner()->look_for_room(); });
}

void Simulation::set_stream_nearly_full(bool is_full) {
  site_.is_stream_nearly_full = is_full;
  for (const auto& [machine, process] : site_.coordinators) {
    if (process->leader() != nullptr) process->leader()->coordinator().workloads().set_stream_full(is_full);
  }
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
  return site_.directory.placements.find(
      tenancy::placement_id(program, site_.directory.programs.find(program)->number));
}

bool Simulation::runs_on(const std::string& program, const std::string& worker) const {
  WorkerProcess& own = *site_.workers.at(worker);
  const std::optional<hosting::Status> status = own.runner() != nullptr ? own.runner()->status(program) : std::nullopt;
  return !own.ends() && status && status->state == hosting::Status::State::running;
}

}  // namespace varpulis::sim
