#include "server/backups/backup_source.h"

#include <filesystem>

#include "alerts/alert_store.h"
#include "alerts/alert_transfer.h"
#include "base/hinted_message.h"
#include "cluster/backup/route_cut.h"
#include "os/process.h"
#include "server/backups/file_snapshot.h"
#include "server/cluster/handlers.h"

namespace varpulis::server {
namespace {

constexpr std::size_t snapshot_output_bytes_max = std::size_t{256} << 10U;

/// By pipeline. Its tasks share its turn, because a cut holds them all at once.
using BackupTurns = std::map<std::string, Turns::Turn::weak_type>;

Result<Turns::Turn> shared_turn_of(const MoveParts& server, const tenancy::Program& pipeline, BackupTurns& turns) {
  if (Turns::Turn held = turns[pipeline.id].lock()) return held;
  VARPULIS_TRY(Turns::Turn turn, server.turn_of(pipeline, ns_per_s));
  turns[pipeline.id] = turn;
  return turn;
}

Result<bool> export_pipeline(const BackupParts& parts, BackupTurns& turns,
                             transfer::ArchiveSource::Pipeline& pipeline) {
  const MoveParts& server = parts.moves;
  // So that text and checkpoint are of one version.
  const Programs::ProgramPtr whole = server.directory.program(tenancy::pipeline_of(pipeline.record->id));
  const Result<Turns::Turn> turn = shared_turn_of(server, whole ? *whole : *pipeline.record, turns);
  if (!turn) return false;
  pipeline.record = server.directory.program(pipeline.record->id);
  if (!pipeline.record) return true;
  const tenancy::Program& record = *pipeline.record;
  pipeline.versions = server.directory.versions(record.id);
  if (!pipeline.versions.empty()) pipeline.versions.pop_back();
  if (record.tenant == tenancy::administration) return true;                                     // only its copies run
  if (parts.cluster != nullptr && !parts.cluster->coordinator().locate(record.id)) return true;  // it never started
  const auto named = [name = record.name](Error error) {
    return std::move(error).during("reading the state of " + name);
  };
  auto opened = server.worker.export_state(Programs::assignment_of(record), hosting::StateExport::Purpose::backup);
  if (!opened) return named(opened.error());
  const std::shared_ptr<hosting::StateExport> state = std::move(*opened);
  pipeline.catch_up = [named, state, held = *turn]() -> Result<void> {
    const Result<void> ended = state->catch_up();
    return ended ? ended : Result<void>(named(ended.error()));
  };
  pipeline.state = [named, state] {
    auto piece = state->next();
    return piece ? std::move(piece) : named(piece.error());
  };
  return true;
}

/// A consistent copy of the files of one tenant at a time.
class TenantSnapshot {
 public:
  TenantSnapshot(const BackupParts& parts, const std::string& id)
      : parts_(parts), path_(fmt::format("{}/{}", parts.scratch_folder(), id)) {}
  ~TenantSnapshot() { remove(); }

  [[nodiscard]] Result<std::string> take(const std::string& tenant) const {
    const std::string folder = parts_.files.files_of(tenant);
    remove();
    if (std::error_code error; std::filesystem::is_empty(folder, error) || error) return std::string();
    const Result<std::string> said = os::output_of({.program = parts_.executable,
                                                    .arguments = {std::string(snapshot_argument), folder, path_},
                                                    .output_bytes_max = snapshot_output_bytes_max,
                                                    .may_go_on = [this] { return !parts_.moves.network.ends_soon; }});
    if (!said)
      return Error(said.error().code(),
                   with_default_hint(fmt::format("the process that copies the files in {} for the backup failed: {}",
                                                 folder, said.error().message()),
                                     "repeat the backup; if it fails again, check the server's free memory and disk "
                                     "space, or remove large files from that directory"));
    if (!said->empty()) return Error(ErrorCode::io, *said);
    return path_;
  }

 private:
  void remove() const {
    std::error_code ignored;  // the next start of the server retries
    std::filesystem::remove_all(path_, ignored);
  }

  const BackupParts& parts_;
  const std::string path_;
};

}  // namespace

transfer::ArchiveSource backup_source(const BackupParts& parts, const std::string& id) {
  const MoveParts& server = parts.moves;
  const auto snapshot = std::make_shared<TenantSnapshot>(parts, id);
  const auto turns = std::make_shared<BackupTurns>();
  return {.head = {.release = server.release, .created_at = server.clock.date(), .own_tenant = server.own_tenant},
          .cluster = parts.cluster == nullptr ? "" : parts.cluster->coordinator().options().welcome.cluster,
          .open_pipeline = [&parts, turns](auto& pipeline) { return export_pipeline(parts, *turns, pipeline); },
          .routed_pipelines = &cluster::routed_pipelines,
          .read_model = [&parts](const tenancy::Model& model) { return verified_bytes_of(*parts.cluster, model); },
          .open_files = [&parts, snapshot](const std::string& tenant) -> Result<std::string> {
            if (tenant.empty()) return parts.state + "/audit";
            return parts.cluster == nullptr ? snapshot->take(tenant) : std::string();
          },
          .open_alerts =
              [&server](const std::string& tenant) {
                return alerts::encoded_batches(std::bind_front(&alerts::AlertStore::export_alerts, server.alert_store),
                                               tenant);
              }};
}

}  // namespace varpulis::server
