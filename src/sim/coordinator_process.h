#pragma once
// One start of the coordinator: the real one with its deliveries, over a directory whose writes take time.
#include "cluster/coordinator/deliveries.h"
#include "sim/site.h"

namespace varpulis::sim {

class CoordinatorProcess final : cluster::Registry {
 public:
  static constexpr const char* machine = "coordinator";
  /// Shorter than the defaults, so that a short run has failovers.
  static constexpr std::int64_t report_interval = 2 * ns_per_s, timeout = 5 * ns_per_s;

  /// `directory` is what its disk has. `run` as for cluster::Deliveries.
  CoordinatorProcess(Site& site, tenancy::Contents& directory, bool has_storage, std::string run);

  void crash();
  [[nodiscard]] Process& process() { return process_; }
  [[nodiscard]] cluster::Coordinator& coordinator() { return coordinator_; }
  [[nodiscard]] cluster::Deliveries& deliveries() { return deliveries_; }

  // What operators ask for. These wait, and do nothing where it cannot be done now.
  void move(const std::string& program, const std::string& target);
  void rebalance();
  void reload(const std::string& program, const std::string& source);
  [[nodiscard]] Result<void> write(const tenancy::Command& command);

 private:
  void read(const std::function<void(const tenancy::Contents& contents)>& look) const override { look(directory_); }
  void apply(tenancy::Command command, cluster::Done<void> done) override;
  [[nodiscard]] Result<void> commit(const std::string& bytes);
  void note(const tenancy::Command& command, const tenancy::Placement& before);

  World& world_;
  tenancy::Contents& directory_;
  Process process_;
  Connections connections_;
  std::int64_t written_at_ = 0;  // when the last command will be
  std::set<std::string> reloading_;
  cluster::Coordinator coordinator_;
  cluster::Deliveries deliveries_;
};

}  // namespace varpulis::sim
