#include "sim/worker_tasks.h"

#include "sim/leader.h"

namespace varpulis::sim {

WorkerTasks::WorkerTasks(Site& site, Process& process, cluster::Link& link, const std::string& start)
    : site_(site),
      process_(process),
      memory_({}, {.used = [] { return 0U; }, .trim = [] { return 0U; }}),
      client_({.scheduler = process,
               .link = link,
               .worker = process.machine(),
               .process = start,
               .release = "simulated",
               .locate = [this](const std::string& task) { return locate(task); },
               .warn = [this](std::string_view message) { site_.world.trace(process_.machine(), "{}", message); },
               // Small, so that short runs have snapshots and replays of several calls.
               .log = {.bytes_min = 2048},
               .replay_bytes_max = 1024}),
      service_(
          process, memory_,
          {.release = "simulated",
           .compile =
               [this](const cluster::TaskDefinition& task) {
                 site_.world.count("task sessions opened");
                 return site_.plans.of(task.source);
               },
           .run = [this](std::string_view /*tenant*/, std::function<void()> work) { run_delayed(std::move(work)); }}) {}

hosting::TaskSet WorkerTasks::tasks_of(const hosting::Assignment& program) {
  if (program.has_stateful_tasks) return {};
  return {.count = program.partitions, .group = program.partitions > 1 ? client_.group_for(program) : nullptr};
}

bool WorkerTasks::serve(std::string_view name, std::string_view bytes, const std::function<void(std::string)>& reply) {
  if (!service_.serve(name, bytes, reply)) return false;
  site_.world.count(fmt::format("calls: {}", name));
  if (!is_maintained_) maintain();
  return true;
}

/// Stands for the routing snapshot, which is stale while the worker cannot reach a leader.
std::optional<cluster::TaskAddress> WorkerTasks::locate(const std::string& task) {
  Leader& leader = *site_.leader;
  if (leader.leads() && !site_.network.is_cut(leader.process().machine(), process_.machine()))
    addresses_[task] = cluster::task_address(leader.coordinator().locate(task));
  return addresses_[task];
}

void WorkerTasks::run_delayed(std::function<void()> work) {
  World& world = site_.world;
  const std::int64_t delay = world.about(ns_per_ms / 10, world.one_in(200) ? 8 * ns_per_s : 2 * ns_per_ms);
  process_.spawn([this, delay, work = std::move(work)] {
    process_.pause(delay);
    work();
  });
}

void WorkerTasks::maintain() {
  service_.maintain();
  is_maintained_ = sessions() > 0;
  if (is_maintained_) process_.after(5 * ns_per_s, [this] { maintain(); });
}

}  // namespace varpulis::sim
