#include "server/cluster/state_replication.h"

#include "base/hinted_message.h"
#include "server/cluster/cluster.h"

namespace varpulis::server {
namespace {

constexpr std::int64_t replication_retry_interval = 10 * ns_per_s;

/// False: retry later.
bool replicate_state(Cluster& cluster, const MoveParts& parts, const tenancy::Program& listed) {
  const Result<Turns::Turn> turn = parts.turn_of(listed, ns_per_s);
  const Programs::ProgramPtr program = parts.directory.program(listed.id);
  if (!turn || !program || cluster.ends_soon()) return false;
  const Result<void> done = cluster.workers().transfers().replicate(Programs::assignment_of(*program));
  cluster.coordinator().options().tell(
      !done, done ? fmt::format("the state of {} is now replicated", program->name)
                  : fmt::format("cannot replicate the state of {}, retrying: {}", program->name,
                                with_default_hint(
                                    done.error().message(),
                                    "if this persists, look for nodes that are down in `varpulis cluster status`")));
  return done.ok();
}

}  // namespace

void StateReplication::poll(Cluster& cluster, const MoveParts& parts) {
  if (parts.clock.now() < next_attempt_) return;
  if (const auto jetstream = cluster.engine(); !jetstream || !jetstream->is_up || !jetstream->trouble.empty()) return;
  next_attempt_ = INT64_MAX;
  cluster.waiting().add([this, &cluster, &parts] {
    const cluster::View view = cluster.coordinator().view();
    bool is_complete = true;
    for (const cluster::PlacementView& each : view.placements) {
      if (each.record->can_fail_over() || each.record->has_files || !each.program) continue;
      const cluster::MachineView* const owner = view.machine(each.record->machine);
      const bool is_ready = owner != nullptr && !owner->is_lost() && owner->report && owner->report->reaches_stream;
      if (!is_ready || !replicate_state(cluster, parts, *each.program)) is_complete = false;
    }
    if (!is_complete) next_attempt_ = parts.clock.now() + replication_retry_interval;
  });
}

}  // namespace varpulis::server
