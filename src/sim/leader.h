#pragma once
// A coordinator while it leads: the real one with its deliveries, and what operators ask of it.
#include "cluster/coordinator/deliveries.h"
#include "sim/site.h"

namespace varpulis::sim {

/// It outlives the fibers of its process.
class Leader {
 public:
  /// Shorter than the defaults, so that a short run has failovers.
  static constexpr std::int64_t report_interval = 2 * ns_per_s, timeout = 5 * ns_per_s;

  struct Options {
    bool has_storage = true;
    std::string run;  // as for cluster::Deliveries
    std::uint64_t term = 0;
    std::int64_t vacancy = 0;
  };
  Leader(Site& site, Process& process, std::unique_ptr<cluster::Registry> directory, const Options& options);

  /// Not within a call of the coordinator.
  void end();
  /// As far as it knows.
  [[nodiscard]] bool leads() const { return !has_ended_ && !process_.is_dead(); }
  [[nodiscard]] Process& process() { return process_; }
  [[nodiscard]] cluster::Coordinator& coordinator() { return coordinator_; }
  [[nodiscard]] cluster::Deliveries& deliveries() { return deliveries_; }

  // What operators ask for. These wait, and do nothing where it cannot be done now.
  void move(const std::string& program, const std::string& target);
  void rebalance();
  /// `partitions` 0: unchanged.
  void reload(const std::string& program, const std::string& source, std::uint32_t partitions = 0);
  [[nodiscard]] Result<void> write(const tenancy::Command& command) { return coordinator_.change(command); }

 private:
  Process& process_;
  const std::unique_ptr<cluster::Registry> directory_;
  Connections connections_;
  bool has_ended_ = false;
  std::set<std::string> reloading_;
  cluster::Coordinator coordinator_;
  cluster::Deliveries deliveries_;
};

}  // namespace varpulis::sim
