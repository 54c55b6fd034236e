#include "sim/leader.h"

namespace varpulis::sim {

Leader::Leader(Site& site, Process& process, std::unique_ptr<cluster::Registry> directory, const Options& options)
    : process_(process),
      directory_(std::move(directory)),
      connections_(site, process),
      coordinator_(*directory_, process, connections_,
                   {.welcome = {.cluster = "simulated",
                                .report_interval = report_interval,
                                .storage = options.has_storage ? std::optional(cluster::StorageAccess()) : std::nullopt,
                                .sends_probes = true},
                    .policy = {.strategy = static_cast<cluster::Strategy>(site.world.below(3)), .timeout = timeout},
                    .storage = options.has_storage ? &connections_.storage() : nullptr,
                    .tell =
                        [&process](bool /*is_trouble*/, const std::string& sentence) {
                          if (!process.is_dead()) process.world().trace(process.machine(), "{}", sentence);
                        },
                    .term = options.term,
                    .vacancy = options.vacancy}),
      deliveries_(coordinator_, options.run) {
  coordinator_.workloads().set_stream_full(site.is_stream_nearly_full);
  coordinator_.start([this] { deliveries_.look_after(); });
}

void Leader::end() {
  has_ended_ = true;
  coordinator_.stop();
  deliveries_.close();
}

void Leader::move(const std::string& program, const std::string& target) {
  const cluster::View view = coordinator_.view();
  const cluster::PlacementView* const placement = view.placement_of(program);
  const cluster::MachineView* const there = view.machine(target);
  if (placement == nullptr || there == nullptr || placement->record->machine == target) return;
  if (there->refusal(placement->record->is_replicated).empty())
    static_cast<void>(coordinator_.carry_out(cluster::relocation(*placement, target, cluster::Reason::manual)));
}

void Leader::rebalance() {
  const cluster::View view = coordinator_.view();
  for (const cluster::Action& action : cluster::plan_rebalance(view)) static_cast<void>(coordinator_.carry_out(action));
}

/// As RemoteWorkers::reload().
void Leader::reload(const std::string& program, const std::string& source, std::uint32_t partitions) {
  if (!reloading_.insert(program).second) return;
  const auto proposal = static_cast<std::uint64_t>(process_.date());
  coordinator_.workloads().propose(program, proposal, source, partitions);
  coordinator_.wake();
  for (const std::int64_t end = process_.now() + 2 * timeout; process_.wait_until(process_.now() + 20 * ns_per_ms);) {
    const std::optional<cluster::Coordinator::Located> located = coordinator_.locate(program);
    if (!located) break;
    const cluster::TaskReport* const report = located->placement.at_owner.get();
    if (report != nullptr && report->concluded == proposal) break;
    if (report != nullptr && report->prepared == proposal) {
      std::optional<tenancy::Partitioning> partitioning;
      if (partitions != 0) partitioning = {.count = partitions};
      static_cast<void>(write(tenancy::ChangeProgram{.id = program,
                                                     .changed_at = process_.date(),
                                                     .name = {},
                                                     .source = source,
                                                     .is_stopped = {},
                                                     .reason = {},
                                                     .partitioning = partitioning}));
      break;
    }
    if (process_.now() >= end || !cluster::status_of(located->placement, located->owner()).is_active()) break;
  }
  coordinator_.workloads().propose(program, 0, {});
  coordinator_.wake();
  reloading_.erase(program);
}

}  // namespace varpulis::sim
