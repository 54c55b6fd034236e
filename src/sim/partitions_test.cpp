// Partitioned pipelines must produce the rows of one process under faults, and while they are rescaled.
#include <gtest/gtest.h>

#include "sim/simulation.h"
#include "sim/testing/seeds.h"
#include "sim/testing/task_workload.h"

namespace varpulis::sim {
namespace {

std::string random_event_json(const engine::random_programs::Event& event) {
  std::string text = fmt::format(R"({{"event_type": "{}", "timestamp": {})", event.type, event.time_ms);
  for (const auto& [name, value] : event.fields) {
    if (value.is_missing()) continue;
    text += fmt::format(R"(, "{}": )", name);
    data::JsonLosses losses;
    data::append_json(text, value, losses);
  }
  return text + "}";
}

class PartitionedRun {
 public:
  explicit PartitionedRun(std::uint64_t seed)
      : workload_(seed),
        world_({.seed = seed, .is_traced = prints_traces}),
        cluster_(world_, testing::plans(),
                 {.workers = 3 + world_.below(2), .coordinators = world_.one_in(5) ? 3U : 1U}) {
    // Ticks depend on the duration of the faults, which the reference does not know. The shop covers them.
    cluster_.site().has_idle_clock = false;
    cluster_.run_for(3 * ns_per_s);
    world_.trace("operator", "{}", workload_.source);
    if (!workload_.has_tasks) world_.count("programs without tasks");
    cluster_.deploy_unchecked(
        {.program = pipeline, .is_replicated = !world_.one_in(5), .writes_to_table = world_.one_in(2), .partitions = 4},
        workload_.source);
  }

  Outcome run() {
    const std::size_t third = workload_.events.size() / 3;
    send_up_to(third);
    rescale(8);
    send_up_to(2 * third);
    rescale(3);
    send_up_to(workload_.events.size());
    cluster_.end_faults();
    expect([this] { return are_tasks_in_place(); }, "the tasks do not return to their workers");
    compare_rows();
    cluster_.insist(tenancy::RemoveProgram{.id = pipeline});
    expect([this] { return sessions() == 0; }, "a task outlives its pipeline");
    return cluster_.finish();
  }

 private:
  static constexpr const char* pipeline = "wide";

  void expect(const std::function<bool()>& is_done, const char* violation) {
    for (int seconds = 0; !is_done(); cluster_.run_for(ns_per_s)) {
      if (++seconds == 600) return world_.violate(violation);
    }
  }

  void send_up_to(std::size_t end) {
    cluster_.clients().process().spawn([this, end] {
      while (sent_ < end) {
        hosting::ForwardedRequest request{.key = std::to_string(sent_), .events = {}, .ids = {}};
        const std::size_t last = std::min<std::size_t>(end, sent_ + 1 + world_.below(8));
        for (std::size_t i = sent_; i < last; ++i) request.events.push_back(random_event_json(workload_.events[i]));
        cluster_.clients().process().pause(world_.about(50 * ns_per_ms, 2 * ns_per_s));
        if (world_.one_in(5)) arm_fault();
        if (!cluster_.clients().deliver(pipeline, request)) return;
        sent_ = last;
      }
    });
    expect([this, end] { return sent_ == end; }, "events are not acknowledged");
  }

  void rescale(std::uint32_t count) {
    if (world_.one_in(2)) arm_fault();
    const auto is_rescaled = [this, count] {
      const std::shared_ptr<ProgramRun> running = merging_task();
      if (running && running->partitions() == count && running->task_count() == (workload_.has_tasks ? count : 0))
        return true;
      if (cluster_.site().directory.programs.find(pipeline)->partitioning.count != count)
        cluster_.operate([this, count](Leader& leader) { leader.reload(pipeline, workload_.source, count); });
      return false;
    };
    expect(is_rescaled, "the pipeline is not rescaled");
  }

  /// The fault strikes in the middle of a worker's calls.
  void arm_fault() {
    const std::string worker = any_worker();
    cluster_.process_of(worker).set_trap(Edge::network, 1 + world_.below(12), [this, worker] {
      const std::function<void()> repair = inject_fault(worker);
      world_.timeline().after(world_.about(ns_per_s / 2, world_.one_in(20) ? 100 * ns_per_s : 16 * ns_per_s),
                              [this, repair] {
                                if (repair && !cluster_.is_settling()) repair();
                              });
    });
  }

  /// Returns the function that ends the fault, or null.
  std::function<void()> inject_fault(const std::string& worker) {
    Process& process = cluster_.process_of(worker);
    switch (world_.below(9)) {
      case 0:
      case 1:
      case 2:
        note(worker == cluster_.placement_of(pipeline)->machine ? "crash of the merging task"
                                                                : "crash of another worker",
             worker);
        cluster_.crash(worker, world_.one_in(2));
        return [this, worker] { cluster_.start(worker); };
      case 3:
        note("pause", worker);
        process.suspend(world_.one_in(2));
        return [&process] { process.go_on(); };
      case 4:
        note("delays and losses", worker);
        cluster_.site().network.disturb(worker, world_.timeline().now() + world_.about(ns_per_s, 16 * ns_per_s));
        return nullptr;
      case 5:
        note("drain", worker);
        cluster_.write(tenancy::DrainMachine{.id = worker});
        return [this, worker] { cluster_.write(tenancy::DrainMachine{.id = worker, .is_draining = false}); };
      default: return cut_off(worker);
    }
  }

  /// Cuts a random subset of the worker's connections, each direction on its own.
  std::function<void()> cut_off(const std::string& worker) {
    note("network partition", worker);
    std::vector<std::string> peers = cluster_.workers();
    peers.push_back(cluster_.leading());
    std::vector<std::pair<std::string, std::string>> cuts;
    for (const std::string& peer : peers) {
      if (world_.one_in(2)) cuts.emplace_back(worker, peer);
      if (world_.one_in(2)) cuts.emplace_back(peer, worker);
    }
    Network& network = cluster_.site().network;
    for (const auto& [from, to] : cuts) network.cut(from, to);
    return [&network, cuts] {
      for (const auto& [from, to] : cuts) network.mend(from, to);
    };
  }

  void note(std::string_view fault, const std::string& worker) {
    world_.count(fmt::format("faults: {}", fault));
    world_.trace("chaos", "{}: {}", fault, worker);
  }

  std::string any_worker() { return cluster_.workers()[world_.below(cluster_.workers().size())]; }

  std::shared_ptr<ProgramRun> merging_task() {
    const std::string worker = cluster_.placement_of(pipeline)->machine;
    if (worker.empty() || !cluster_.runs_on(pipeline, worker)) return nullptr;
    return cluster_.site().workers.at(worker)->runner()->find(pipeline);
  }

  std::size_t sessions() {
    std::size_t count = 0;
    for (const auto& [id, worker] : cluster_.site().workers) count += worker->tasks().sessions();
    return count;
  }

  /// Each worker has exactly the sessions of its placements, so those of earlier owners have expired.
  bool are_tasks_in_place() {
    const std::shared_ptr<ProgramRun> running = merging_task();
    if (!running || !running->status().degradation.empty()) return false;
    std::map<std::string, std::size_t> placed;
    for (std::uint32_t i = 0; i < running->task_count(); ++i) {
      const auto address =
          cluster::task_address(cluster_.site().leader->coordinator().locate(hosting::task_id(pipeline, i)));
      if (!address) return false;
      if (address->worker != cluster_.placement_of(pipeline)->machine) ++placed[address->worker];
    }
    return std::ranges::all_of(cluster_.site().workers,
                               [&](const auto& each) { return each.second->tasks().sessions() == placed[each.first]; });
  }

  void compare_rows() {
    const std::vector<std::string>& rows = cluster_.receiver_of(pipeline).rows;
    cluster_.run_until([&] { return rows.size() >= workload_.rows.size(); });
    world_.count("rows compared", rows.size());
    if (rows == workload_.rows) return;
    const auto [found, wanted] = std::ranges::mismatch(rows, workload_.rows);
    world_.violate(fmt::format("row {} is {}, but one process produces {}\n{}", found - rows.begin(),
                               found == rows.end() ? "missing" : *found,
                               wanted == workload_.rows.end() ? "none" : *wanted, workload_.source));
  }

  const testing::TaskWorkload workload_;
  World world_;
  Simulation cluster_;
  std::size_t sent_ = 0;  // acknowledged events
};

TEST(Partitions, equal_one_process_under_faults_and_rescaling) {
  constexpr std::uint64_t programs_min = 30;
  const std::uint64_t programs = std::max(std::min(seeds, programs_min), seeds / 10);
  Counts all;
  for (std::uint64_t seed = first_seed; seed < first_seed + programs; ++seed) {
    const Outcome outcome = PartitionedRun(seed).run();
    fmt::print("{}", outcome.trace);
    for (const auto& [what, count] : outcome.counts) all[what] += count;
    EXPECT_TRUE(outcome.violations.empty())
        << fmt::format("seed {0}: {1}\nrepeat it with: ./dev sim --seed {0}", seed, outcome.violations.front());
  }
  for (const auto& [what, count] : all) fmt::print("{:>10} {}\n", count, what);
  fmt::print("{} partitioned programs from seed {}\n", programs, first_seed);
  if (programs < programs_min) return;
  EXPECT_GE(all["calls: run-task"], 100 * programs);
  EXPECT_GE(all["task fallbacks"], programs);
  EXPECT_GE(all["faults: crash of the merging task"], programs / 5);
}

}  // namespace
}  // namespace varpulis::sim
