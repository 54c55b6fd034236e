#include "api_client/path.h"
#include "base/display_width.h"
#include "base/hinted_message.h"
#include "cluster/backup/cluster_archive.h"
#include "cluster/backup/legacy_backup.h"
#include "journal/small_objects.h"
#include "node/backup/cluster_backup.h"
#include "node/backup/last_machine.h"
#include "node/backup/state_access.h"
#include "node/backup/stored_alerts.h"

namespace varpulis::node {
namespace {

constexpr const char* cluster_backup_name = "cluster.backup";
constexpr int backup_attempts_max = 5;

/// States are read after the directory, so the state of a pipeline that changed in between may not match its source.
Result<bool> has_changed_since(const tenancy::Contents& saved, api_client::Client* coordinator) {
  if (coordinator == nullptr) return false;
  VARPULIS_TRY(const cluster::OfferedCopy offer, fetch_copy(*coordinator, false));
  VARPULIS_TRY(const tenancy::Contents now, cluster::contents_in(offer.copy));
  return std::ranges::any_of(saved.placements.all(), [&](const auto& placement) {
    const auto before = saved.program_of(*placement), after = now.program_of(*placement);
    return before && placement->is_replicated && (!after || after->changed_at != before->changed_at);
  });
}

}  // namespace

Result<std::string> find_cluster_backup(journal::ObjectStore& store) {
  for (const char* const name : {cluster_backup_name, cluster::legacy_backup_name}) {
    VARPULIS_TRY(const bool exists, journal::has_object(store, name));
    if (exists) return std::string(name);
  }
  return std::string();
}

Result<tenancy::Contents> back_up_cluster(const BackupContext& context, api_client::Client* coordinator,
                                          journal::ObjectStore& store) {
  VARPULIS_TRY(const std::string existing, find_cluster_backup(store));
  if (!existing.empty())
    return Error(ErrorCode::already_exists,
                 fmt::format("a backup already exists at {}. Hint: use a new directory for each backup",
                             store.place_of(existing)));
  LastMachine last(context);
  StateAccess access(context);
  for (int attempt = 1;; ++attempt) {
    VARPULIS_TRY(cluster::OfferedCopy offer, coordinator == nullptr ? last.open() : fetch_copy(*coordinator, true));
    if (!context.tenant.empty()) { VARPULIS_TRY(offer.copy, cluster::part_of(offer.copy, context.tenant)); }
    VARPULIS_TRY(tenancy::Contents saved, cluster::contents_in(offer.copy));
    std::map<std::string, cluster::Claim> copied;  // by placement
    const auto read = [&](const tenancy::Placement& placement) -> Result<std::deque<hosting::Piece>> {
      if (!access.is_open())
        VARPULIS_CHECK(access.open(offer, coordinator == nullptr ? "http://127.0.0.1" : coordinator->url()));
      // Without a new checkpoint the copy is as complete, and has more of the journal.
      if (coordinator != nullptr)
        static_cast<void>(
            coordinator->call("POST", "/api/v1/cluster/backup/" + api_client::path_part(placement.program)));
      auto pieces = cluster::read_state(access.state(placement), placement.program, &copied[placement.id]);
      if (pieces) return pieces;
      const std::string name = one_line(saved.program_of(placement)->name);
      return Error(pieces.error().code(),
                   with_default_hint(
                       fmt::format("cannot back up the state of pipeline {}: {}", name, pieces.error().message()),
                       "check `varpulis cluster status` and that this host can read the checkpoint store, then retry"));
    };
    const auto extend = [&](const tenancy::Placement& placement, std::deque<hosting::Piece>& state) -> Result<void> {
      Result<void> extended = cluster::extend_state(access.state(placement), copied.at(placement.id), state);
      if (extended) return extended;
      return std::move(extended).error().during("reading the state of " + one_line(saved.program_of(placement)->name));
    };
    VARPULIS_TRY(
        const auto archive,
        cluster::archive_of(offer.copy, context.release, read,
                            coordinator == nullptr ? last.stored_alerts() : alerts_from(*coordinator), extend));
    bool has_changed = false;
    const Result<void> written = store.write(cluster_backup_name, [&]() -> Result<std::string> {
      Result<std::string> bytes = archive();
      if (bytes && !bytes->empty()) return bytes;
      VARPULIS_TRY(has_changed, has_changed_since(saved, coordinator));
      if (!has_changed) return bytes;
      return Error(ErrorCode::unavailable,
                   "the backup failed because pipelines were changed or removed during every attempt. Hint: retry when "
                   "no deployments are in progress");
    });
    if (written) return saved;
    if (!has_changed || attempt == backup_attempts_max) return written.error();
  }
}

}  // namespace varpulis::node
