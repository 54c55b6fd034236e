#include "sim/coordinator_process.h"

namespace varpulis::sim {

CoordinatorProcess::CoordinatorProcess(Site& site, tenancy::Contents& directory, bool has_storage, std::string run)
    : world_(site.world),
      directory_(directory),
      process_(site.world, machine),
      connections_(site, process_),
      coordinator_(*this, process_,
                   {.welcome = {.cluster = "simulated",
                                .report_interval = report_interval,
                                .storage = has_storage ? std::optional(cluster::StorageAccess()) : std::nullopt},
                    .policy = {.strategy = static_cast<cluster::Strategy>(site.world.below(3)), .timeout = timeout},
                    .storage = has_storage ? &connections_.storage() : nullptr,
                    .tell =
                        [this](bool /*is_trouble*/, const std::string& sentence) {
                          if (!process_.is_dead()) world_.trace(machine, "{}", sentence);
                        }}),
      deliveries_(coordinator_, connections_, std::move(run)) {
  coordinator_.start([this] { deliveries_.look_after(); });
}

void CoordinatorProcess::crash() {
  process_.die();
  // Not at once: the crash may strike within a call of these.
  process_.post([this] {
    coordinator_.stop();
    deliveries_.close();
  });
}

void CoordinatorProcess::apply(tenancy::Command command, cluster::Done<void> done) {
  written_at_ = std::max(written_at_, process_.now()) + world_.about(ns_per_ms / 2, 20 * ns_per_ms);
  process_.after(written_at_ - process_.now(),
                 [this, bytes = tenancy::to_bytes(command), done = std::move(done)] { done(commit(bytes)); });
}

Result<void> CoordinatorProcess::commit(const std::string& bytes) {
  const Error died(ErrorCode::io, "the process has died");
  if (!process_.touch(Edge::disk)) return died;
  VARPULIS_TRY(const tenancy::Command command, tenancy::command_of(bytes));
  VARPULIS_TRY(const std::vector<tenancy::Change> changes, tenancy::changes_of(command, directory_));
  for (const tenancy::Change& change : changes) {
    const auto* const after = std::get_if<std::shared_ptr<const tenancy::Placement>>(&change);
    if (const auto before = after != nullptr ? directory_.placements.find((*after)->id) : nullptr) {
      note(command, *before);
      world_.trace(machine, "{} is on {} as generation {}, number {}{}{}", before->program, (*after)->machine,
                   (*after)->generation, (*after)->number, (*after)->target.empty() ? "" : ", and moves to ",
                   (*after)->target);
    }
    directory_.take(change);
  }
  return process_.touch(Edge::disk) ? Result<void>() : died;
}

void CoordinatorProcess::note(const tenancy::Command& command, const tenancy::Placement& before) {
  if (const auto* const end = std::get_if<tenancy::EndMove>(&command))
    world_.count(!end->has_moved ? "moves called off" : before.is_replicated ? "moves, replicated" : "moves, on disks");
  if (const auto* const place = std::get_if<tenancy::Place>(&command); place != nullptr && before.generation > 0)
    world_.count(place->machine == before.machine ? "starts on the same machine" : "takeovers by another machine");
}

Result<void> CoordinatorProcess::write(const tenancy::Command& command) {
  return process_.awaited<void>([&](const auto& done) { coordinator_.change(command, done); });
}

void CoordinatorProcess::move(const std::string& program, const std::string& target) {
  const cluster::View view = coordinator_.view();
  const cluster::PlacementView* const placement = view.placement_of(program);
  const cluster::MachineView* const there = view.machine(target);
  if (placement == nullptr || there == nullptr || placement->record->machine == target) return;
  if (there->refusal(placement->record->is_replicated).empty())
    static_cast<void>(coordinator_.carry_out(cluster::relocation(*placement, target, cluster::Reason::manual)));
}

void CoordinatorProcess::rebalance() {
  const cluster::View view = coordinator_.view();
  for (const cluster::Action& action : cluster::plan_rebalance(view)) static_cast<void>(coordinator_.carry_out(action));
}

/// As RemoteWorkers::reload().
void CoordinatorProcess::reload(const std::string& program, const std::string& source) {
  if (!reloading_.insert(program).second) return;
  const auto proposal = static_cast<std::uint64_t>(process_.date());
  coordinator_.workloads().propose(program, proposal, source);
  coordinator_.wake();
  for (const std::int64_t end = process_.now() + 2 * timeout; process_.wait_until(process_.now() + 20 * ns_per_ms);) {
    const std::optional<cluster::Coordinator::Located> located = coordinator_.locate(program);
    if (!located) break;
    const cluster::TaskReport* const report = located->placement.at_owner.get();
    if (report != nullptr && report->concluded == proposal) break;
    if (report != nullptr && report->prepared == proposal) {
      static_cast<void>(write(tenancy::ChangeProgram{
          .id = program, .changed_at = process_.date(), .name = {}, .source = source, .is_stopped = {}, .reason = {}}));
      break;
    }
    if (process_.now() >= end || !cluster::status_of(located->placement, located->owner()).is_active()) break;
  }
  coordinator_.workloads().propose(program, 0, {});
  coordinator_.wake();
  reloading_.erase(program);
}

}  // namespace varpulis::sim
