// Carries a RestorePlan out. A crash leaves each pipeline whole or missing, and the same restore once more mends that.
#include <filesystem>

#include "alerts/alert_store.h"
#include "base/hinted_message.h"
#include "journal/disk.h"
#include "server/backups/file_snapshot.h"
#include "server/backups/restore_plan.h"
#include "server/cluster/handlers.h"
#include "server/moves/alert_copy.h"
#include "server/moves/arrival.h"

namespace varpulis::server {
namespace {

class Restorer {
 public:
  Restorer(const BackupParts& parts, const RestorePlan& plan) : parts_(parts), plan_(plan) {}

  [[nodiscard]] Result<std::vector<std::string>> restore(const transfer::ArchiveInput& archive) {
    const std::shared_ptr<const void> held = parts_.global_programs.hold();
    const std::shared_ptr<const void> retained = parts_.moves.alert_store->retain_removed_pipelines();
    VARPULIS_CHECK(take_turns());
    for (const tenancy::Account& account : plan_.accounts)
      VARPULIS_CHECK(parts_.moves.directory.apply_and_wait(tenancy::AddAccount{account}));
    // First, because pipelines need their models to compile.
    Result<void> done = put_cluster_records();
    if (done) done = transfer::read_archive(archive, std::bind_front(&Restorer::take, this));
    for (const std::unique_ptr<Arrival>& left : arrivals_) {
      if (left) static_cast<void>(left->discard());  // else the next start of the server does
    }
    if (done) return std::move(notes_);
    return Error(done.error().code(),
                 add_to_hint(with_default_hint(before_hint(done.error().message(), "; the restore is incomplete"),
                                               "fix the cause and repeat the restore"),
                             "the next attempt needs --replace, which overwrites what was already restored"));
  }

 private:
  /// All of them first, so that a pipeline that is busy refuses the restore before anything has changed.
  [[nodiscard]] Result<void> take_turns() {
    const auto take_turn = [this](const tenancy::Program& program) -> Result<void> {
      if (Turns::Turn& turn = turns_[program.id]; !turn) { VARPULIS_TRY(turn, parts_.moves.turn_of(program)); }
      return {};
    };
    for (const auto& [id, program] : plan_.programs) {
      VARPULIS_CHECK(take_turn(program.record));
      for (const Programs::ProgramPtr& replaced : program.replaced) VARPULIS_CHECK(take_turn(*replaced));
    }
    return {};
  }

  [[nodiscard]] Result<void> put_cluster_records() {
    for (const tenancy::Command& command : plan_.cluster_records) {
      const auto* const model = std::get_if<tenancy::Put<tenancy::Model>>(&command);
      if (model != nullptr && plan_.models.contains(model->record.id))
        VARPULIS_CHECK(keep_model(parts_.services, model->record, plan_.models.at(model->record.id)));
      VARPULIS_CHECK(parts_.moves.directory.apply_and_wait(command));
    }
    return {};
  }

  [[nodiscard]] Result<void> take(const journal::Frame& frame) {
    using transfer::ArchiveKind;
    if (parts_.moves.network.ends_soon)
      return Error(ErrorCode::unavailable, "the server is shutting down. Hint: retry after it has restarted");
    const auto kind = static_cast<ArchiveKind>(frame.kind);
    if (kind < ArchiveKind::head)
      return takes_pieces_ ? arrivals_.back()->state().add(static_cast<hosting::PieceKind>(frame.kind), frame.bytes)
                           : Result<void>();
    takes_pieces_ = false;
    if (kind == ArchiveKind::file_bytes) {
      const std::uint64_t at = std::exchange(file_size_, file_size_ + frame.bytes.size());
      return file_ ? journal::write_all(*file_, at, frame.bytes) : Result<void>();
    }
    VARPULIS_CHECK(end_file());
    if (kind == ArchiveKind::alerts) return restore_alerts(frame.bytes);
    std::string tenant, path;
    if (tenancy::Program record; kind == ArchiveKind::program) {
      VARPULIS_CHECK(transfer::read_records(frame.bytes, record));
      const auto planned = plan_.programs.find(record.id);
      return planned == plan_.programs.end() ? Result<void>() : begin_program(planned->second);
    }
    if (kind == ArchiveKind::file) VARPULIS_CHECK(transfer::read_records(frame.bytes, tenant, path));
    else if (kind == ArchiveKind::audit_file) VARPULIS_CHECK(transfer::read_records(frame.bytes, path));
    else return end_tenant();
    const bool is_planned = plan_.file_tenants.contains(tenant) && (parts_.cluster == nullptr || tenant.empty());
    return is_planned ? begin_file(tenant, path) : Result<void>();
  }

  [[nodiscard]] Result<void> restore_alerts(std::string_view bytes) {
    VARPULIS_TRY(alerts::AlertBatch batch, checked_alert_batch(bytes));
    if (!plan_.file_tenants.contains(batch.tenant)) return {};
    batch.tenant = plan_.ids.here(batch.tenant);
    const auto keep_planned = [this](auto& records) {
      std::erase_if(records, [this](const auto& each) {
        return !each.program.empty() && !plan_.programs.contains(each.program);
      });
      for (auto& each : records) {
        if (!each.program.empty()) each.program = plan_.programs.at(each.program).record.id;
      }
    };
    keep_planned(batch.alerts);
    keep_planned(batch.silences);
    const alerts::RestoreScope scope = scope_in(batch.tenant);
    VARPULIS_TRY(const auto silence_notes, parts_.moves.alert_store->restore_alerts(std::move(batch), scope));
    notes_.insert(notes_.end(), silence_notes.begin(), silence_notes.end());
    return {};
  }

  /// The pipelines that the restore replaces have been removed by now.
  [[nodiscard]] alerts::RestoreScope scope_in(const std::string& tenant) const {
    alerts::RestoreScope scope;
    for (const auto& [id, program] : plan_.programs) {
      if (program.record.tenant == tenant && !tenancy::is_task(id))
        scope.pipelines[program.record.id] = program.record.name;
    }
    const auto is_restored = [&scope](const Programs::ProgramPtr& each) { return scope.pipelines.contains(each->id); };
    scope.is_whole_tenant =
        plan_.has_whole_tenants && std::ranges::all_of(parts_.moves.directory.programs(tenant), is_restored);
    return scope;
  }

  [[nodiscard]] Result<void> begin_program(const RestorePlan::Program& program) {
    const MoveParts& server = parts_.moves;
    for (const Programs::ProgramPtr& replaced : program.replaced) {
      if (const Programs::ProgramPtr now = server.directory.program(replaced->id))
        VARPULIS_CHECK(server.programs.remove(now));
    }
    const tenancy::Program& record = program.record;
    if (record.tenant == tenancy::administration) return server.directory.apply_and_wait(tenancy::AddProgram{record});
    // Generation 0 tells it from a move, whose source may still have its say.
    tenancy::AddArrival command{.move = {.id = server.random_secret(),
                                         .tenant = record.tenant,
                                         .created_at = server.clock.date(),
                                         .program = record},
                                .versions = program.versions};
    auto arrival = Arrival::begin(server, turns_[record.id], std::move(command), program.purpose, program.affinity);
    if (!arrival) return std::move(arrival).error().during("restoring " + record.name);
    arrivals_.push_back(std::move(*arrival));
    takes_pieces_ = program.has_state;
    if (program.has_state) return {};
    hosting::StateImport& empty = arrivals_.back()->state();
    VARPULIS_CHECK(empty.add(hosting::PieceKind::identity, hosting::identity_for(record.id)));
    VARPULIS_CHECK(empty.add(hosting::PieceKind::journal, "1"));
    return empty.add(hosting::PieceKind::end, {});
  }

  [[nodiscard]] Result<void> begin_file(const std::string& tenant, const std::string& path) {
    if (tenant.empty()) {
      // The log of this server goes on by itself.
      const std::string folder = parts_.state + "/audit-restored";
      if (!std::exchange(has_audit_, true)) notes_.push_back("the backup's audit log was restored to " + folder);
      file_path_ = fmt::format("{}/{}", folder, path);
    } else {
      VARPULIS_TRY(file_path_, parts_.files.place_of(plan_.ids.here(tenant), path));
      if (std::error_code error; !plan_.replaces_files && std::filesystem::exists(file_path_, error)) {
        notes_.push_back(fmt::format("the file {} already exists, and is unchanged", path));
        return {};
      }
    }
    VARPULIS_CHECK(disk_->make_folder(std::filesystem::path(file_path_).parent_path().string()));
    VARPULIS_TRY(file_, disk_->create(file_path_ + ".restored"));
    file_size_ = 0;
    return {};
  }

  [[nodiscard]] Result<void> end_file() {
    if (!file_) return {};
    VARPULIS_CHECK(std::exchange(file_, nullptr)->sync());
    // They would be taken for changes of the database that comes.
    for (const std::string_view suffix : database_suffixes) {
      const std::string beside = file_path_ + std::string(suffix);
      if (std::error_code error; std::filesystem::exists(beside, error) && is_database_file(file_path_ + ".restored"))
        VARPULIS_CHECK(disk_->remove(beside));
    }
    VARPULIS_CHECK(disk_->rename(file_path_ + ".restored", file_path_));
    return disk_->sync_folder(std::filesystem::path(file_path_).parent_path().string());
  }

  /// The states and the files of a tenant are there: its pipelines start.
  [[nodiscard]] Result<void> end_tenant() {
    const MoveParts& server = parts_.moves;
    // A pipeline appears only when all of its tasks are there.
    std::ranges::stable_partition(arrivals_,
                                  [](const auto& each) { return tenancy::is_task(each->move().program.id); });
    for (std::unique_ptr<Arrival>& arrival : arrivals_) {
      const tenancy::Move move = arrival->move();
      VARPULIS_TRY(const hosting::StateImport::Progress progress, arrival->state().wait(0));
      if (progress != hosting::StateImport::Progress::complete)
        return Error(ErrorCode::invalid_data,
                     fmt::format("the state of pipeline {} is truncated in the backup. Hint: choose an intact backup",
                                 move.program.name));
      VARPULIS_CHECK(arrival->accept());
      arrival.reset();
      turns_.erase(move.program.id);
      server.programs.note(move.program, "was restored from a backup");
      VARPULIS_CHECK(
          server.directory.apply_and_wait(tenancy::RemoveMove{.id = move.id, .from = tenancy::Move::State::arrived}));
    }
    arrivals_.clear();
    return {};
  }

  const BackupParts& parts_;
  const RestorePlan& plan_;
  const std::unique_ptr<journal::Disk> disk_ = journal::system_disk();
  std::map<std::string, Turns::Turn> turns_;  // by id of the pipeline
  std::vector<std::unique_ptr<Arrival>> arrivals_;
  bool takes_pieces_ = false;            // for the last of them
  std::unique_ptr<journal::File> file_;  // null: its bytes are passed over
  std::string file_path_;
  std::uint64_t file_size_ = 0;
  bool has_audit_ = false;
  std::vector<std::string> notes_;
};

}  // namespace

Result<std::vector<std::string>> restore_archive(const BackupParts& parts, const RestorePlan& plan,
                                                 const transfer::ArchiveInput& archive) {
  return Restorer(parts, plan).restore(archive);
}

}  // namespace varpulis::server
