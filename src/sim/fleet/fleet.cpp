#include "sim/fleet/fleet.h"

#include "cluster/etcd/directory_rows.h"
#include "sim/fleet/machines.h"

namespace varpulis::sim {
namespace {

constexpr std::size_t programs_of_tenant = 100, fleet_source_bytes = 300, rooms = 10;

double seconds(std::int64_t ns) { return static_cast<double>(ns) / 1e9; }

double median_ms(std::vector<std::int64_t> times) {
  std::ranges::sort(times);
  return times.empty() ? 0 : 1e3 * seconds(times[times.size() / 2]);
}

/// As long as a UUID, and as little in order.
std::string scattered_id(std::uint64_t number) {
  return fmt::format("{:016x}-{:019}", number * 0x9e3779b97f4a7c15, number);
}

tenancy::Program fleet_program(std::size_t index) {
  tenancy::Program program;
  program.id = scattered_id(index);
  program.tenant = scattered_id(index / programs_of_tenant);
  program.name = fmt::format("rules-{}", index);
  program.source = std::string(fleet_source_bytes, '#');
  program.created_at = program.changed_at = static_cast<std::int64_t>(index);
  program.number = static_cast<std::uint32_t>(index + 1);
  return program;
}

class Fleet {
 public:
  explicit Fleet(const FleetOptions& options)
      : options_(options),
        world_({}),
        site_{.world = world_, .processor_time = options.processor_time, .store = {.process = {}, .goes_on = nullptr}} {
  }

  [[nodiscard]] std::vector<std::string> run() {
    fill_directory();
    for (const char* const machine : {"c1", "c2", "c3"}) coordinators_.emplace_back(site_, machine);
    if (await_term(1)) {
      rest();
      deploy_some();
      if (lose_leader()) lose_room();
    }
    for (FleetWorker& worker : workers_) worker.process().die();
    for (FleetCoordinator& coordinator : coordinators_) coordinator.crash();
    static_cast<void>(await("the end of all threads", [this] { return world_.timeline().fibers() == 0; }));
    return world_.violations();
  }

 private:
  [[nodiscard]] std::int64_t now() { return world_.timeline().now(); }
  void note(std::string_view what, auto value, std::string_view unit = {}) const {
    options_.note(what, static_cast<double>(value), unit);
  }
  void run_for(std::int64_t time) {
    world_.timeline().run_until(time, [] { return false; });
  }
  [[nodiscard]] bool await(std::string_view what, const std::function<bool()>& is_done,
                           std::int64_t step = 50 * ns_per_ms) {
    for (const std::int64_t end = now() + 10 * ns_per_minute; !is_done(); run_for(step)) {
      if (now() >= end) return world_.violate(fmt::format("{} does not come about", what)), false;
    }
    return true;
  }
  [[nodiscard]] bool await_term(std::uint64_t term) {
    const auto is_in_step = [term](const FleetWorker& each) { return each.is_in_step(term); };
    return await("a term", [&] { return std::ranges::all_of(workers_, is_in_step); });
  }

  void store(const std::vector<tenancy::Change>& changes) {
    for (auto& [key, value] : cluster::RowWriter().rows_of(changes)) site_.keys.put(key, std::move(value).value_or(""));
  }

  void fill_directory() {
    // With room for the programs of a tenth of them.
    const std::size_t programs_max = options_.programs / options_.workers * 5 / 4 + 1;
    for (std::size_t i = 0; i < options_.workers; ++i) {
      const std::string id = fmt::format("worker-{}", i);
      store({std::make_shared<const tenancy::Machine>(tenancy::Machine{.id = id, .programs_max = programs_max})});
      workers_.emplace_back(
          site_, cluster::Registration{
                     .machine = id, .endpoint = {.url = id, .token = Secret(id)}, .programs_max = programs_max});
    }
    for (std::size_t i = 0; i < options_.programs; ++i) {
      const auto program = std::make_shared<const tenancy::Program>(fleet_program(i));
      tenancy::Tenant tenant;
      tenant.id = tenant.name = program->tenant;
      if (i % programs_of_tenant == 0) store({std::make_shared<const tenancy::Tenant>(tenant)});
      store({program, std::make_shared<const tenancy::Placement>(
                          tenancy::Placement{.id = tenancy::placement_id(program->id, program->number),
                                             .created_at = program->created_at,
                                             .program = program->id,
                                             .owner = program->tenant,
                                             .turn = i,
                                             .is_replicated = true,
                                             .machine = fmt::format("worker-{}", i % options_.workers),
                                             .generation = 1,
                                             .number = program->number})});
    }
    store({tenancy::NextProgram{options_.programs + 1}});
    note("directory: rows", site_.keys.rows());
    note("directory: keys and values", static_cast<double>(site_.keys.bytes()) / 1e6, "MB");
  }

  void rest() {
    constexpr std::int64_t time = 10 * ns_per_s;
    note("a workload", static_cast<double>(site_.workload_bytes) / static_cast<double>(site_.workloads) / 1e3, "kB");
    run_for(time / 2);
    site_.rounds.clear();
    site_.reports = site_.workloads = 0;
    site_.hearing_time = 0;
    run_for(time);
    note("at rest: reports", static_cast<double>(site_.reports) / seconds(time), "/s");
    note("at rest: workloads sent", site_.workloads);
    note("at rest: rounds", static_cast<double>(site_.rounds.size()) / seconds(time), "/s");
    note("at rest: a round", median_ms(site_.rounds), "ms");
    const std::string bytes = cluster::wire_bytes(workers_.front().report());
    std::vector<std::int64_t> readings;
    while (readings.size() < 21) {
      const std::int64_t begun = site_.processor_time();
      static_cast<void>(cluster::wire_value<cluster::Report>(bytes));
      readings.push_back(site_.processor_time() - begun);
    }
    note("a report", static_cast<double>(bytes.size()) / 1e3, "kB");
    note("a report: reading it", median_ms(readings), "ms");
    note("a report: noting it", 1e3 * seconds(site_.hearing_time) / static_cast<double>(site_.reports), "ms");
  }

  /// As RemoteWorkers::start(), until the worker has it.
  void deploy_some() {
    std::vector<std::int64_t> times;
    for (std::size_t i = 0; i < 21; ++i) {
      const std::int64_t begun = now();
      const std::uint64_t given = site_.tasks_given;
      tenancy::Program program = fleet_program(options_.programs + i);
      program.tenant = scattered_id(0);
      FleetCoordinator& leader = *site_.leader;
      leader.scheduler().spawn([&leader, program] {
        const auto write = [&leader](const tenancy::Command& command) {
          return leader.scheduler().awaited<void>(
              [&](const auto& done) { leader.coordinator().change(command, done); });
        };
        if (write(tenancy::AddProgram{program}) && !cluster::lack_of_machines(leader.coordinator().machines(), true))
          static_cast<void>(write(tenancy::AddPlacement{.program = program.id, .is_replicated = true}));
      });
      if (!await("a placement", [&] { return site_.tasks_given > given; }, ns_per_ms / 10)) return;
      times.push_back(now() - begun);
    }
    note("a new program: until its worker has it", median_ms(times), "ms");
    run_for(2 * ns_per_s);
  }

  [[nodiscard]] bool lose_leader() {
    const std::int64_t begun = now();
    FleetCoordinator* const old = site_.leader;
    old->crash();
    if (!await("another leader", [&] { return site_.leader != old; })) return false;
    note("the leader dies: until the next term begins", seconds(site_.elected_at - begun), "s");
    note("the leader dies: until the next one answers", seconds(now() - begun), "s");
    if (!await_term(site_.leader->coordinator().options().term)) return false;
    note("the leader dies: until each worker has heard of it", seconds(now() - begun), "s");
    note("the leader dies: programs that change their machine", site_.leader->coordinator().migrations().all().size());
    return true;
  }

  void lose_room() {
    cluster::Coordinator& coordinator = site_.leader->coordinator();
    const std::int64_t begun = now();
    std::uint64_t lost = 0;
    for (std::size_t i = 0; i < workers_.size(); i += rooms) {
      lost += workers_[i].report().tasks.size();
      workers_[i].process().die();
    }
    site_.rounds.clear();
    site_.tasks_given = site_.workload_bytes = 0;
    note("a room loses power: programs in it", lost);
    if (!await("a failover", [&] { return site_.tasks_given >= lost; })) return;
    note("a room loses power: until other workers have all of them", seconds(now() - begun), "s");
    if (!await("a start", [&] { return coordinator.migrations().durations().successes.count() >= lost; })) return;
    note("a room loses power: until all run again", seconds(now() - begun), "s");
    note("a room loses power: the longest round", seconds(std::ranges::max(site_.rounds)), "s");
    note("a room loses power: workloads sent", static_cast<double>(site_.workload_bytes) / 1e6, "MB");
    const std::int64_t looked_at = site_.processor_time();
    const cluster::View view = coordinator.view();
    note("a view of all programs", seconds(site_.processor_time() - looked_at), "s");
    if (!std::ranges::all_of(view.placements, [&view](const cluster::PlacementView& each) {
          return each.runs() && !view.machine(each.record->machine)->is_silent;
        }))
      world_.violate("not all programs run");
  }

  const FleetOptions& options_;
  World world_;
  FleetSite site_;
  std::deque<FleetCoordinator> coordinators_;
  std::deque<FleetWorker> workers_;
};

}  // namespace

std::vector<std::string> run_fleet(const FleetOptions& options) { return Fleet(options).run(); }

}  // namespace varpulis::sim
