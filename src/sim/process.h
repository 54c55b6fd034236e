#pragma once
// One start of a program on a simulated machine: its threads and its clock.
//
// A fiber cannot be unwound, so a process that has crashed goes on as a ghost: nothing that it does reaches a disk or
// the network any more, and it is ended in good order.
#include "base/clock.h"
#include "cluster/scheduler.h"
#include "sim/world.h"

namespace varpulis::sim {

/// Where a process touches the world.
enum class Edge : std::uint8_t { disk, network, stream, store, sink, lookup };

/// It outlives its fibers, and all that the timeline still runs.
class Process final : public cluster::Scheduler, public Clock {
 public:
  /// The speed of its clock and its time of day are drawn.
  Process(World& world, std::string machine, bool has_true_speed = false);

  [[nodiscard]] std::int64_t now() override;
  [[nodiscard]] std::int64_t date() override { return date_at_zero_ + now(); }
  [[nodiscard]] bool wait_until(std::int64_t moment) override;
  void spawn(std::function<void()> work) override;
  [[nodiscard]] std::shared_ptr<cluster::Signal> signal() override;

  /// After so many ns of its clock, and not while it is suspended. `work` must not wait.
  void after(std::int64_t time, std::function<void()> work);
  /// As soon as a thread is free, which takes a moment.
  void post(std::function<void()> work);

  /// `stops_clock`: as a machine that sleeps; else as after SIGSTOP.
  void suspend(bool stops_clock);
  void go_on();
  void die();
  [[nodiscard]] bool is_dead() const { return is_dead_; }
  [[nodiscard]] bool is_suspended() const { return is_suspended_; }

  /// `fault` strikes just before the so-many-th use of that edge, or of any.
  void set_trap(std::optional<Edge> edge, std::uint64_t uses, std::function<void()> fault);
  void remove_trap() { fault_ = nullptr; }
  /// Before each use. False: the process is dead.
  [[nodiscard]] bool touch(Edge edge);

  [[nodiscard]] World& world() const { return world_; }
  [[nodiscard]] const std::string& machine() const { return machine_; }

 private:
  void run_at(std::int64_t moment, std::function<void()> work);

  World& world_;
  const std::string machine_;
  const std::int64_t speed_percent_, date_at_zero_;
  std::int64_t shown_, shown_at_;  // what the clock has shown at that true time
  bool is_suspended_ = false, is_clock_stopped_ = false, is_dead_ = false;
  std::vector<std::pair<std::int64_t, std::function<void()>>> put_off_;
  std::optional<Edge> trapped_edge_;
  std::uint64_t uses_left_ = 0;
  std::function<void()> fault_;
};

}  // namespace varpulis::sim
