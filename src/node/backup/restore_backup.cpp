#include "base/display_width.h"
#include "base/hinted_message.h"
#include "cluster/backup/cluster_archive.h"
#include "cluster/backup/restoration.h"
#include "cluster/backup/route_cut.h"
#include "cluster/etcd/etcd_store.h"
#include "cluster/releases.h"
#include "cluster/storage/takeover.h"
#include "node/backup/cluster_backup.h"
#include "node/backup/state_access.h"
#include "node/backup/stored_alerts.h"
#include "node/nats/task_streams.h"
#include "node/random.h"

namespace varpulis::node {
namespace {

Result<transfer::ArchiveContents> index_of(const transfer::ArchiveInput& archive, const std::string& release) {
  transfer::ArchiveContents index;
  const Result<void> read = transfer::read_archive(archive, std::bind_front(&transfer::ArchiveContents::add, &index));
  if (cluster::is_later_release(index.head.release, release))
    return Error(
        ErrorCode::version_mismatch,
        fmt::format("the backup was created by a newer version of Varpulis. Hint: upgrade to version {} or later",
                    one_line(index.head.release)));
  if (read) return index;
  return Error(read.error().code(), before_hint(read.error().message(), "; nothing was restored"));
}

/// The streams that the backup names are those of another cluster, which may have had other servers.
Result<void> assign_journal_streams(cluster::RestorePlan& plan, const tenancy::Contents& now, TaskStreams& streams) {
  VARPULIS_TRY(tenancy::Contents restored, cluster::contents_in(plan.restoration.copy));
  const auto is_used = [&now](std::uint32_t stream) { return !tasks_in_stream(now, stream).empty(); };
  for (const auto& [saved_name, name] : plan.states) {
    tenancy::Placement placement = *restored.placements.find(name);
    const auto program = restored.program_of(placement);
    const bool is_spread = program && program->partitioning.is_independent && tenancy::is_task(program->id);
    placement.journal_stream = is_spread ? streams.choose(program->number, is_used) : 0;
    restored.take(std::make_shared<const tenancy::Placement>(std::move(placement)));
  }
  plan.restoration.copy.rows = cluster::rows_of(cluster::changes_that_make(restored));
  return {};
}

Result<void> write_states(const cluster::RestorePlan& plan, const cluster::RestoredRoutes& routes,
                          const transfer::ArchiveInput& archive, StateAccess& access) {
  using Purpose = hosting::StateImport::Purpose;
  VARPULIS_TRY(const tenancy::Contents restored, cluster::contents_in(plan.restoration.copy));
  std::unique_ptr<hosting::StateImport> state;  // null: the pipeline is skipped
  std::size_t complete = 0;
  const auto take = [&](const journal::Frame& frame) -> Result<void> {
    const auto kind = static_cast<transfer::ArchiveKind>(frame.kind);
    if (state && kind < transfer::ArchiveKind::head) {
      const auto piece = static_cast<hosting::PieceKind>(frame.kind);
      if (piece == hosting::PieceKind::end) ++complete;
      return state->add(piece, frame.bytes);
    }
    state.reset();
    if (kind != transfer::ArchiveKind::program) return {};
    tenancy::Program record;
    VARPULIS_CHECK(transfer::read_records(frame.bytes, record));
    if (const auto name = plan.states.find(tenancy::placement_id(record.id, record.number)); name != plan.states.end())
      state = cluster::open_stored_import(
          access.state(*restored.placements.find(name->second)), plan.restoration.generation,
          routes.continued.contains(record.id) ? Purpose::restore_with_receivers : Purpose::restore);
    return {};
  };
  VARPULIS_CHECK(transfer::read_archive(archive, take));
  if (complete == plan.states.size()) return {};
  return Error(ErrorCode::invalid_data,
               fmt::format("only {} of the {} pipeline states in the backup are complete (use a different backup)",
                           complete, plan.states.size()));
}

std::vector<std::string> omitted_files(const transfer::ArchiveContents& index, const tenancy::Contents& restored) {
  std::vector<std::string> notes;
  for (const transfer::ArchiveContents::File& file : index.files) {
    if (file.model.empty() && (file.tenant.empty() || restored.tenants.find(file.tenant)))
      notes.push_back(fmt::format("the {} {} was not restored", file.tenant.empty() ? "audit log" : "file", file.path));
  }
  return notes;
}

/// Gives `cause`, with what has become of the states.
Error give_up_restore(const cluster::RestorePlan& plan, StateAccess& access, const Error& cause) {
  const cluster::OwnerRecord tombstone{.generation = cluster::OwnerRecord::retired, .process = "restore"};
  const Result<tenancy::Contents> restored = cluster::contents_in(plan.restoration.copy);
  const bool are_removed =
      restored && std::ranges::all_of(plan.states, [&](const auto& each) {
        const cluster::StoredState state = access.state(*restored->placements.find(each.second));
        return cluster::Takeover(state.storage, state.name, tombstone, [] { return true; }).retire().ok();
      });
  return {cause.code(),
          before_hint(before_hint(cause.message(), "; nothing was restored"),
                      are_removed ? "" : ", but the pipeline state already written still occupies space in JetStream")};
}

Result<void> check_confirmed(const std::vector<tenancy::Change>& changes, bool is_confirmed) {
  const auto replaced = std::ranges::count_if(changes, [](const tenancy::Change& each) {
    return std::holds_alternative<tenancy::Removed<tenancy::Program>>(each);
  });
  const auto tenants = std::ranges::count_if(changes, [](const tenancy::Change& each) {
    const auto* const removed = std::get_if<tenancy::Removed<tenancy::Tenant>>(&each);
    return removed != nullptr && removed->id != tenancy::administration;
  });
  // A new cluster has its own tenant.
  if (is_confirmed || (replaced == 0 && tenants <= 1)) return {};
  return Error(ErrorCode::invalid_argument,
               fmt::format("the restore would replace {} tenant{} and {} pipeline{}, discarding all data they have "
                           "received since the backup. "
                           "Hint: pass --yes to confirm",
                           tenants, tenants == 1 ? "" : "s", replaced, replaced == 1 ? "" : "s"));
}

/// The coordinator begins anew behind its answer, which may also get lost: the directory says what has happened.
Result<void> hand_in(api_client::Client& server, const cluster::RestorePlan& plan, StateAccess& access) {
  const auto taken = server.upload("/api/v1/cluster/restore", cluster::wire_bytes(plan.restoration));
  if (!taken && taken.error().code() == ErrorCode::invalid_argument)
    return give_up_restore(plan, access, taken.error());
  const Result<cluster::OfferedCopy> after = fetch_copy(server, false);
  if (!after)
    return Error(
        ErrorCode::unavailable,
        fmt::format("the backup {} restored, but the cluster has not responded since: {}. Hint: check `varpulis "
                    "cluster status`",
                    taken ? "is" : "may have been", without_hint(after.error().message())));
  VARPULIS_TRY(const tenancy::Contents now, cluster::contents_in(after->copy));
  if (taken || now.next_program >= plan.restoration.first_number) return {};
  return Error(ErrorCode::unavailable, add_to_hint(taken.error().message(), "retry the restore"));
}

}  // namespace

Result<RestoredCluster> restore_cluster(const BackupContext& context, api_client::Client& coordinator,
                                        const transfer::ArchiveInput& archive, bool may_replace) {
  VARPULIS_TRY(const transfer::ArchiveContents index, index_of(archive, context.release));
  cluster::ClusterCopy backup = cluster::copy_of(index);
  if (const std::string tenant = context.tenant.empty() ? backup.tenant : context.tenant; !tenant.empty()) {
    VARPULIS_TRY(backup, cluster::part_of(backup, tenant));
  }
  VARPULIS_TRY(const tenancy::Contents saved, cluster::contents_in(backup));
  VARPULIS_TRY(const cluster::OfferedCopy offer, fetch_copy(coordinator, false));
  VARPULIS_TRY(const tenancy::Contents now, cluster::contents_in(offer.copy));
  StateAccess access(context);
  const auto chance = static_cast<std::uint16_t>(std::stoul(random_digits(2), nullptr, 16));
  VARPULIS_TRY(cluster::RestorePlan plan, cluster::plan_restore(std::move(backup), now, context.clock.date(), chance));
  VARPULIS_TRY(const std::vector<tenancy::Change> changes, cluster::restoring_changes(plan.restoration, now));
  VARPULIS_CHECK(check_confirmed(changes, may_replace));
  if (!plan.states.empty()) {
    VARPULIS_CHECK(access.open(offer, coordinator.url()));
    TaskStreams streams(access.storage(), context.note);
    VARPULIS_CHECK(assign_journal_streams(plan, now, streams));
  }
  const cluster::RestoredRoutes routes = cluster::restored_routes(index, [&plan](const auto& each) {
    return plan.states.contains(tenancy::placement_id(each.record.id, each.record.number));
  });
  if (const Result<void> written = write_states(plan, routes, archive, access); !written)
    return give_up_restore(plan, access, written.error());
  VARPULIS_CHECK(hand_in(coordinator, plan, access));
  RestoredCluster restored{.records = saved, .notes = omitted_files(index, saved)};
  restored.notes.insert(restored.notes.end(), routes.notes.begin(), routes.notes.end());
  VARPULIS_CHECK(restore_alerts(coordinator, archive, saved, restored.notes));
  return restored;
}

}  // namespace varpulis::node
