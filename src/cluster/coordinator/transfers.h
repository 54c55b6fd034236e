#pragma once
// Exports and imports of pipeline state on the leader, for moves to and from other servers and for backups.
//
// While an export exists, the workloads mark its pipeline as leaving, so no worker starts or resumes it, not even
// after a failover. The mark lives in memory: a new leader resumes the pipeline, and its term rules out the commit.
// A pipeline that is arriving or has left has a placement with the wish `rest`, as long as its tenancy::Move has state.
#include "cluster/coordinator/deliveries.h"
#include "cluster/storage/stored_state.h"

namespace varpulis::cluster {

/// Any thread. All functions block, and are those of hosting::Worker.
class Transfers {
 public:
  /// Both outlive it.
  Transfers(Coordinator& coordinator, Deliveries& deliveries) : coordinator_(coordinator), deliveries_(deliveries) {}

  [[nodiscard]] Result<std::unique_ptr<hosting::StateExport>> export_state(const hosting::Assignment& program,
                                                                           hosting::StateExport::Purpose purpose);
  /// The pipeline has a placement.
  [[nodiscard]] Result<std::unique_ptr<hosting::StateImport>> import_state(const hosting::Assignment& program,
                                                                           hosting::StateImport::Purpose purpose);
  [[nodiscard]] Result<void> renew_row_numbers(const std::string& program);
  /// Migrates a local state to the replicated storage. Events wait at the leader during the handover.
  [[nodiscard]] Result<void> replicate(const hosting::Assignment& program);
  /// The journal stream for a state that is about to be replicated. It exists on return.
  [[nodiscard]] std::uint32_t choose_stream(const hosting::Assignment& program);

 private:
  class Export;
  class Backup;
  class Push;

  /// Waits until a reachable worker has reported the current generation, and `is_ready` (if given) is true.
  [[nodiscard]] Result<Located> await_owner(const std::string& placement,
                                            const std::function<bool(const Located&)>& is_ready = nullptr);
  [[nodiscard]] std::uint64_t unused_generation(const tenancy::Placement& record) const;
  /// Stops the current generation. The new one is above any that a sink has seen from another cluster, and the one
  /// just below it is unused.
  [[nodiscard]] Result<Located> fence(const std::string& placement);
  /// Stops waiting when the worker is lost or is no longer the owner.
  template <typename Call>
  [[nodiscard]] Result<typename Call::Answer> ask(const Located& owner, const Call& call);
  [[nodiscard]] Result<StoredState> stored(const std::string& placement, std::uint32_t stream);

  Coordinator& coordinator_;
  Deliveries& deliveries_;
};

}  // namespace varpulis::cluster
