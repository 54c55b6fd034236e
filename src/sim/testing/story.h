#pragma once
#include <gtest/gtest.h>

#include "sim/simulation.h"
#include "sim/testing/plans.h"

namespace varpulis::sim::testing {

/// One program on two workers.
class Story {
 public:
  Story(const World::Options& options, bool is_replicated, bool writes_to_table,
        const Simulation::Options& shape = {.workers = 2})
      : world(options), cluster(world, plans(), shape) {
    cluster.run_for(ns_per_s);
    cluster.deploy({.program = "p", .is_replicated = is_replicated, .writes_to_table = writes_to_table});
    until([this] { return !cluster.placement_of("p")->machine.empty(); });
    first = cluster.placement_of("p")->machine;
    second = first == "w1" ? "w2" : "w1";
  }

  void until(const std::function<bool()>& is_done) { EXPECT_TRUE(cluster.run_until(is_done)) << "the story is stuck"; }
  void until_it_runs_on(const std::string& worker) {
    until([&] { return cluster.runs_on("p", worker); });
  }
  void begin_to_send(std::size_t requests, const std::string& worker = {}) {
    cluster.clients().send({.program = "p", .requests = requests, .worker = worker});
  }
  void send(std::size_t requests, const std::string& worker = {}) {
    begin_to_send(requests, worker);
    until([this] { return cluster.clients().are_done(); });
  }
  /// The first worker stands still at its next use of that edge, and the second one takes over.
  void fall_asleep_at(Edge edge, const std::function<void()>& cause) {
    Process& process = cluster.process_of(first);
    process.set_trap(edge, 1, [&process] { process.suspend(true); });
    cause();
    until([&] { return process.is_suspended(); });
    until_it_runs_on(second);
  }
  /// It does not hear that the program is another one's.
  void wake_up_unaware() {
    cluster.part(first, cluster.leading());
    cluster.process_of(first).go_on();
  }

  World world;
  Simulation cluster;
  std::string first, second;  // the worker that gets the program, and the other one
};

}  // namespace varpulis::sim::testing
