#include "sim/chaos.h"

namespace varpulis::sim {
namespace {

class Chaos {
 public:
  Chaos(Simulation& simulation, bool has_shop)
      : simulation_(simulation),
        world_(simulation.world()),
        network_(simulation.site().network),
        has_shop_(has_shop),
        // Some runs outlast the patience of journals, and the window of duplicates.
        fault_time_max_(world_.one_in(30) ? 3 * ns_per_minute : 12 * ns_per_s) {}

  void run() {
    using Act = void (Chaos::*)();
    constexpr Act all[] = {&Chaos::crash,     &Chaos::suspend,     &Chaos::part,        &Chaos::disturb,
                           &Chaos::fill_disk, &Chaos::fill_stream, &Chaos::stop_sink,   &Chaos::restart,
                           &Chaos::move,      &Chaos::move,        &Chaos::drain,       &Chaos::pause,
                           &Chaos::reload,    &Chaos::crash,       &Chaos::lose_leader, &Chaos::sleep_long,
                           &Chaos::suspend,   &Chaos::oversleep,   &Chaos::slow_link,   &Chaos::limit_memory,
                           &Chaos::two_faults};
    // With only some kinds in a run, each of them comes often enough to meet itself.
    std::vector<Act> acts;
    for (std::int64_t left = world_.about(3, 12); left > 0; --left) acts.push_back(all[world_.below(std::size(all))]);
    constexpr Act of_three[] = {&Chaos::lose_majority,    &Chaos::doubt,  &Chaos::crash_in_change,
                                &Chaos::part_coordinator, &Chaos::depose, &Chaos::stop_leader};
    for (std::size_t left = simulation_.site().etcd ? (acts.size() + 1) / 2 : 0; left > 0; --left)
      acts.push_back(of_three[world_.below(std::size(of_three))]);
    if (has_shop_) acts.push_back(&Chaos::cut_off_shop);
    for (const std::string& program : simulation_.programs())
      simulation_.clients().send({.program = program, .requests = 5, .gap = 3 * ns_per_s});
    simulation_.run_for(world_.about(5 * ns_per_ms, ns_per_s));
    for (std::int64_t left = world_.about(6, 16); left > 0; --left) {
      program_ = one_of(simulation_.programs());
      if (!world_.one_in(4)) send_some();
      simulation_.run_for(world_.about(ns_per_ms / 2, 20 * ns_per_ms));
      (this->*acts[world_.below(acts.size())])();
      simulation_.run_for(world_.one_in(3) ? world_.about(ns_per_ms, ns_per_s)
                                           : world_.about(ns_per_s / 4, fault_time_max_ / 2));
    }
  }

 private:
  [[nodiscard]] const std::string& one_of(const std::vector<std::string>& all) { return all[world_.below(all.size())]; }
  /// Mostly one that has to do with the program.
  [[nodiscard]] std::string some_worker() {
    const std::string& owner = simulation_.placement_of(program_)->machine;
    return owner.empty() || world_.one_in(3) ? one_of(simulation_.workers()) : owner;
  }
  /// Mostly the leader.
  [[nodiscard]] std::string some_coordinator() {
    return world_.one_in(4) ? one_of(simulation_.coordinators()) : simulation_.leading();
  }
  [[nodiscard]] std::string some_machine() { return world_.one_in(4) ? some_coordinator() : some_worker(); }

  void note(std::string_view what, std::string_view whom) {
    world_.count(what);
    world_.trace("chaos", "{}: {}", what, whom);
  }
  /// When the fault that begins now is over. Each other one outlasts the time-out of the coordinator.
  void later(std::function<void()> work) {
    const std::int64_t time = world_.about(world_.one_in(2) ? 6 * ns_per_s : 10 * ns_per_ms, fault_time_max_);
    world_.timeline().after(time, [&simulation = simulation_, work = std::move(work)] {
      if (!simulation.is_settling()) work();
    });
  }
  /// At once, or in the middle of something that the machine does.
  void strike(const std::string& machine, const std::function<void()>& fault) {
    if (world_.one_in(3)) return fault();
    const std::optional<Edge> edge =
        world_.one_in(2) ? std::optional(static_cast<Edge>(world_.below(6))) : std::nullopt;
    simulation_.process_of(machine).set_trap(edge, static_cast<std::uint64_t>(world_.about(1, edge ? 4 : 40)), fault);
  }

  void send_some() {
    simulation_.clients().send({.program = program_,
                                .requests = static_cast<std::size_t>(world_.about(1, 6)),
                                .gap = world_.about(ns_per_ms, 2 * ns_per_s),
                                .worker = world_.one_in(3) ? some_worker() : std::string()});
  }

  void crash() { crash(some_machine()); }
  void crash(const std::string& machine) {
    strike(machine, [this, machine] {
      if (simulation_.process_of(machine).is_dead()) return;
      const bool is_worker = simulation_.site().workers.contains(machine), loses_power = is_worker && world_.one_in(2);
      note(!is_worker    ? "faults: coordinator crashes"
           : loses_power ? "faults: worker loses power"
                         : "faults: worker crashes",
           machine);
      simulation_.crash(machine, loses_power);
      later([this, machine] { simulation_.start(machine); });
    });
  }

  void suspend() { suspend(some_machine()); }
  void suspend(const std::string& machine) {
    strike(machine, [this, machine] {
      Process& process = simulation_.process_of(machine);
      if (process.is_dead() || process.is_suspended()) return;
      note("faults: process paused", machine);
      process.suspend(world_.one_in(2));
      later([this, &process] {
        world_.trace(process.machine(), "goes on");
        process.go_on();
      });
    });
  }

  /// As virtual machines on a host that sleeps. No worker takes over, and the stream forgets the ids of their messages.
  void sleep_long() {
    const std::string worker = some_worker();
    cut("faults: partition worker-stream", worker, StreamServer::machine);
    send_some();
    simulation_.run_for(world_.about(ns_per_ms, 100 * ns_per_ms));
    note("faults: all sleep for minutes", worker);
    std::vector<Process*> asleep;
    // A producer that sleeps is really idle, and its orders would rightly time out.
    if (!has_shop_) asleep.push_back(&simulation_.clients().process());
    for (const std::string& each : simulation_.coordinators()) asleep.push_back(&simulation_.process_of(each));
    for (const std::string& each : simulation_.workers()) asleep.push_back(&simulation_.process_of(each));
    for (Process* const process : asleep) process->suspend(!world_.one_in(4));
    simulation_.run_for(cluster::Stream::duplicate_window + ns_per_s);
    for (Process* const process : asleep) process->go_on();
  }

  /// A worker stands still as it takes a program up, and goes on behind its successor without hearing of that.
  void oversleep() {
    const std::string worker = some_worker();
    note("faults: worker paused in a takeover", worker);
    simulation_.crash(worker, false);
    simulation_.start(worker);
    Process& process = simulation_.process_of(worker);
    process.set_trap(Edge::stream, 1, [&process] { process.suspend(true); });
    simulation_.run_for(world_.about(6 * ns_per_s, 12 * ns_per_s));
    send_some();
    simulation_.run_for(world_.about(100 * ns_per_ms, ns_per_s));
    for (const std::string& each : simulation_.workers())
      cut("faults: partition worker-coordinator", each, simulation_.leading());
    process.remove_trap();
    process.go_on();
    simulation_.clients().send({.program = program_, .requests = 4, .gap = ns_per_s, .worker = worker});
  }

  void part() { part(some_worker()); }
  void part(const std::string& worker) {
    strike(worker, [this, worker] {
      const std::uint64_t kinds = 1 + world_.below(15);
      if ((kinds & 1U) != 0) cut("faults: partition worker-coordinator", worker, some_coordinator());
      if ((kinds & 2U) != 0) cut("faults: partition worker-stream", worker, StreamServer::machine);
      if ((kinds & 4U) != 0) cut("faults: partition worker-store", worker, Site::store_machine);
      for (const std::string& other : simulation_.workers()) {
        if ((kinds & 8U) != 0 && other != worker) cut("faults: partition worker-worker", worker, other);
      }
    });
  }
  /// Now and then only one way.
  void cut(std::string_view kind, const std::string& one, const std::string& other) {
    note(kind, one + " " + other);
    const std::uint64_t spared = world_.below(6);
    if (spared != 0) network_.cut(one, other);
    if (spared != 1) network_.cut(other, one);
    later([=, this] {
      world_.trace("chaos", "{} and {} are joined", one, other);
      if (spared != 0) network_.mend(one, other);
      if (spared != 1) network_.mend(other, one);
    });
  }
  /// Outlasts the idle timeout. Cuts the link to the leader, one way or both, and sometimes those to all workers.
  void cut_off_shop() {
    const std::string owner = simulation_.placement_of(Shop::program)->machine;
    std::vector<std::string> peers = world_.one_in(2) ? simulation_.workers() : std::vector<std::string>();
    peers.push_back(simulation_.leading());
    const bool is_one_way = world_.one_in(2);
    note(is_one_way ? "faults: long one-way cut" : "faults: long cut", owner);
    for (const std::string& peer : peers) {
      network_.cut(peer, owner);
      if (!is_one_way) network_.cut(owner, peer);
    }
    simulation_.run_for(world_.about(35 * ns_per_s, 70 * ns_per_s));
    for (const std::string& peer : peers) {
      network_.mend(peer, owner);
      if (!is_one_way) network_.mend(owner, peer);
    }
  }
  void lose_leader() {
    for (const std::string& worker : simulation_.workers())
      cut("faults: partition worker-stream", worker, StreamServer::machine);
  }

  void disturb() {
    const std::string machine = world_.one_in(3) ? StreamServer::machine : some_machine();
    note("faults: delays and losses", machine);
    network_.disturb(machine, world_.timeline().now() + world_.about(ns_per_s, 16 * ns_per_s));
  }

  void fill_disk() { fill_disk(some_worker()); }
  void fill_disk(const std::string& worker) {
    strike(worker, [this, worker] {
      note("faults: full disk", worker);
      simulation_.set_disk_full(worker, true);
      later([this, worker] { simulation_.set_disk_full(worker, false); });
    });
  }

  void fill_stream() {
    const bool is_quite_full = world_.one_in(3);
    note(is_quite_full ? "faults: stream full" : "faults: stream at 80 %", StreamServer::machine);
    simulation_.set_stream_nearly_full(true);
    simulation_.site().stream.set_room(!is_quite_full);
    later([this] {
      world_.trace("chaos", "the stream has free space");
      simulation_.site().stream.set_room(true);
      simulation_.set_stream_nearly_full(false);
    });
  }

  void stop_sink() {
    note("faults: sink down", program_);
    Receiver& receiver = simulation_.receiver_of(program_);
    receiver.is_down = true;
    later([&receiver] { receiver.is_down = false; });
  }

  /// A burst follows, whose alerts the link cannot carry.
  void slow_link() { slow_link(some_worker()); }
  void slow_link(const std::string& worker) {
    note("faults: slow link", worker);
    network_.slow_down(worker, world_.about(100, 4'000),
                       world_.timeline().now() + world_.about(4 * ns_per_s, 32 * ns_per_s));
    send_burst(worker);
  }
  void send_burst(const std::string& worker) {
    simulation_.clients().send({.program = program_, .requests = 6, .gap = ns_per_ms, .worker = worker});
  }

  /// An operator restarts the worker with a higher limit.
  void limit_memory() { limit_memory(some_worker()); }
  void limit_memory(const std::string& worker) {
    note("faults: memory limit", worker);
    WorkerProcess* const process = simulation_.site().workers.at(worker);
    process->limit_memory();
    send_some();
    later([this, worker, process] {
      if (!process->ends()) restart(worker);
    });
  }

  /// One fault holds back the effects of a burst, and the other ends the worker before they are delivered.
  void two_faults() {
    const std::string worker = some_worker();
    note("faults: two at once", worker);
    const std::uint64_t first = world_.below(5);
    if (first == 0) slow_link(worker);
    else if (first == 1) stop_sink();
    else if (first == 2) limit_memory(worker);
    else cut("faults: partition worker-coordinator", worker, simulation_.leading());
    send_burst(worker);
    simulation_.run_for(world_.about(20 * ns_per_ms, 4 * ns_per_s));
    world_.one_in(2) ? restart(worker) : crash(worker);
  }

  void restart() { restart(some_worker()); }
  void restart(const std::string& worker) {
    note("asked: stop of a worker", worker);
    simulation_.site().workers.at(worker)->stop();
    later([this, worker] { simulation_.start(worker); });
  }

  /// Operations are short, so faults are aimed at them.
  void endanger(const std::string& other) {
    if (world_.one_in(2)) return;
    const std::string worker = world_.one_in(2) ? other : some_worker();
    const std::string machine = world_.one_in(4) ? some_coordinator() : worker;
    const std::uint64_t kind = world_.below(9);
    if (kind < 3) crash(machine);
    else if (kind == 3) suspend(machine);
    else if (kind == 4) part(worker);
    else if (kind == 5) fill_disk(worker);
    else if (kind == 6) stop_sink();
    else strike(worker, [this] { fill_stream(); });
  }

  void move() {
    const std::string target = one_of(simulation_.workers());
    const bool spreads = world_.one_in(8);
    note(spreads ? "asked: rebalance" : "asked: move", program_ + " to " + target);
    simulation_.operate([=, program = program_](Leader& coordinator) {
      spreads ? coordinator.rebalance() : coordinator.move(program, target);
    });
    simulation_.clients().send({.program = program_, .requests = 4, .gap = 20 * ns_per_ms});
    simulation_.run_for(world_.about(5 * ns_per_ms, 60 * ns_per_ms));
    endanger(target);
  }

  void drain() {
    const std::string worker = some_worker();
    note("asked: drain", worker);
    simulation_.write(tenancy::DrainMachine{.id = worker});
    later([this, worker] { simulation_.write(tenancy::DrainMachine{.id = worker, .is_draining = false}); });
    endanger(one_of(simulation_.workers()));
  }

  void pause() {
    note("asked: pause", program_);
    simulation_.set_paused(program_, true);
    later([this, program = program_] { simulation_.set_paused(program, false); });
    endanger(some_worker());
  }

  void reload() {
    note("asked: reload", program_);
    simulation_.operate([program = program_, version = ++version_](Leader& coordinator) {
      coordinator.reload(program, source_of(version));
    });
    endanger(some_worker());
  }

  // With three coordinators.
  void lose_majority() {
    strike(simulation_.leading(), [this] {
      note("faults: etcd without a majority", KeyServer::machine);
      KeyServer& keys = simulation_.site().etcd->keys;
      keys.set_majority(false);
      later([&keys] { keys.set_majority(true); });
    });
    move();
  }

  void doubt() {
    note("faults: etcd leaves transactions in doubt", KeyServer::machine);
    KeyServer& keys = simulation_.site().etcd->keys;
    keys.set_doubt(static_cast<std::uint64_t>(world_.about(1, 8)));
    later([&keys] { keys.set_doubt(0); });
    move();
  }

  void crash_in_change() {
    const std::string leader = simulation_.leading();
    simulation_.process_of(leader).set_trap(Edge::disk, static_cast<std::uint64_t>(world_.about(1, 8)), [this, leader] {
      note("faults: leader crashes in a change", leader);
      simulation_.crash(leader, false);
      later([this, leader] { simulation_.start(leader); });
    });
    world_.one_in(3) ? reload() : move();
  }

  void part_coordinator() {
    const std::string machine = some_coordinator();
    strike(machine, [this, machine] {
      const std::uint64_t kinds = 1 + world_.below(3);
      if ((kinds & 1U) != 0) cut("faults: partition coordinator-etcd", machine, KeyServer::machine);
      for (const std::string& other : simulation_.coordinators()) {
        if ((kinds & 2U) != 0 && other != machine) cut("faults: partition coordinator-coordinator", machine, other);
      }
    });
  }

  void stop_leader() {
    const std::string leader = simulation_.leading();
    note("asked: stop of the leader", leader);
    simulation_.site().coordinators.at(leader)->stop();
    later([this, leader] { simulation_.start(leader); });
  }

  /// The leader wakes up behind the changes of its successor, believes that it still leads, and answers a worker.
  void depose() {
    Leader& old = *simulation_.site().leader;
    const std::string machine = simulation_.leading(), worker = one_of(simulation_.workers());
    if (!old.leads()) return;
    note("faults: leader paused beyond its term", machine);
    old.process().suspend(true);
    simulation_.run_for(world_.about(12 * ns_per_s, 20 * ns_per_s));
    simulation_.operate([worker, program = program_](Leader& leader) { leader.move(program, worker); });
    simulation_.run_for(world_.about(10 * ns_per_ms, 2 * ns_per_s));
    const bool lures = world_.one_in(2);
    if (lures) simulation_.lure(worker, machine);
    if (!world_.one_in(4)) cut("faults: partition coordinator-etcd", machine, KeyServer::machine);
    if (world_.one_in(2)) old.process().spawn([&old, worker, program = program_] { old.move(program, worker); });
    old.process().go_on();
    later([=, this] {
      for (const std::string& other : simulation_.coordinators()) {
        if (!lures || other == machine) continue;
        network_.mend(worker, other);
        network_.mend(other, worker);
      }
    });
  }

  Simulation& simulation_;
  World& world_;
  Network& network_;
  const bool has_shop_;
  const std::int64_t fault_time_max_;
  std::string program_;  // at which the next act is aimed
  std::int64_t version_ = 1;
};

}  // namespace

Outcome run_by_chance(const World::Options& options, Plans& plans) {
  World world(options);
  Simulation::Options shape{.workers = 2 + world.below(2), .has_storage = !world.one_in(6)};
  if (options.without ? options.without >= Rule::terms_fence_directory : world.one_in(3)) shape.coordinators = 3;
  // Small transactions, so that most changes take several.
  if (world.one_in(2)) shape.operations_max = 2 + world.below(2);
  if (world.one_in(4)) shape.bytes_max = 128;
  Simulation simulation(world, plans, shape);
  for (std::uint64_t left = 1 + world.below(2); left > 0; --left) {
    simulation.deploy({.program = fmt::format("p{}", left),
                       .is_replicated = shape.has_storage && !world.one_in(5),
                       .writes_to_table = world.one_in(2)});
  }
  const bool has_shop = options.without ? world.lacks(Rule::outages_hold_timers) : world.one_in(4);
  const std::uint32_t shop_tasks = !options.without && options.seed % 2 == 0 ? 3 : 1;
  if (has_shop) simulation.open_shop(shape.has_storage && world.one_in(2), shop_tasks);
  Chaos chaos(simulation, has_shop);
  chaos.run();
  return simulation.finish();
}

}  // namespace varpulis::sim
