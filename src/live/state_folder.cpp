#include "live/state_folder.h"

#include <filesystem>

#include "base/digits.h"
#include "base/hinted_message.h"
#include "live/identity.h"
#include "os/file_system.h"
#include "os/signals.h"

namespace varpulis::live {
namespace {

std::string repair_remedy(const std::string& folder) {
  return fmt::format(
      ". Hint: restore {} from a backup, or run `varpulis state repair {} --accept-loss`, which reports what is lost "
      "and lets the pipeline resume "
      "with the rest",
      folder, folder);
}

}  // namespace

Result<void> finish_repair(const std::string& folder) {
  namespace fs = std::filesystem;
  std::error_code error;
  const std::string made = folder + std::string(new_journal_folder), journal = folder + std::string(journal_folder);
  // Without an old one beside it, it was still being made.
  if (fs::exists(journal, error) || !fs::exists(made, error) ||
      !fs::exists(folder + std::string(damaged_journal_folder) + "-1", error))
    return {};
  const std::unique_ptr<journal::Disk> disk = journal::system_disk();
  VARPULIS_CHECK(disk->rename(made, journal));
  return disk->sync_folder(folder);
}

Result<std::unique_ptr<StateFolder>> StateFolder::open(Options options, const ProgramFiles& version, Clock& clock) {
  std::unique_ptr<StateFolder> state(new StateFolder(std::move(options)));
  const Options& how = state->options_;
  VARPULIS_CHECK(state->take_folder());
  if (!how.is_live) return state;
  VARPULIS_CHECK(finish_repair(how.folder));
  if (how.chance) {
    VARPULIS_TRY(state->identity_, identity_in(how.folder, [&how] { return fmt::format("{:016x}", how.chance()); }));
  }
  // What an earlier run has put into a journal is taken first, whatever this one does.
  std::error_code error;
  if (!how.keeps_messages && !std::filesystem::exists(how.folder + std::string(journal_folder), error)) return state;
  VARPULIS_CHECK(state->open_journal(clock));
  state->mark_ = version.mark(how.release);
  VARPULIS_CHECK(state->look_back());
  return state;
}

/// Two programs in one folder would each take the other's checkpoints for their own.
Result<void> StateFolder::take_folder() {
  const std::string& folder = options_.folder;
  const bool is_live = options_.is_live;
  std::error_code error;
  std::filesystem::create_directories(folder, error);
  if (error == std::errc::file_exists) error = std::make_error_code(std::errc::not_a_directory);  // libc++
  if (error && is_live)
    return Error(ErrorCode::io, fmt::format("cannot create state directory {}: {}. Hint: choose another directory",
                                            folder, error.message()));
  if (const std::error_code denied = os::check_permission(folder, os::Permission::all)) {
    if (!is_live) return {};  // what it has can be read, perhaps
    return Error(ErrorCode::permission_denied,
                 fmt::format("cannot use state directory {}: {}. Hint: grant this user read and write access", folder,
                             denied.message()));
  }
  Result<journal::Disk::Locked> locked = disk_->lock(folder + "/lock");
  if (!locked) return is_live ? Result<void>(locked.error()) : Result<void>();
  lock_ = std::move(locked->lock);
  if (lock_) return {};
  const std::string holder = locked->holder == 0 ? "another process" : fmt::format("process {}", locked->holder);
  if (is_live)
    return Error(
        ErrorCode::unavailable,
        fmt::format("{} is in use by {}. Hint: stop that process, or choose another directory", folder, holder));
  options_.tell(
      Severity::warning,
      fmt::format("{} is also in use by {}, so each process may resume from the other's checkpoints. Hint: use a "
                  "separate directory for each",
                  folder, holder));
  return {};
}

Result<void> StateFolder::open_journal(Clock& clock) {
  const std::string& folder = options_.folder;
  Result<std::unique_ptr<journal::Journal>> opened =
      journal::Journal::open(*disk_, folder + std::string(journal_folder), {.now = [&clock] { return clock.now(); }});
  if (!opened && opened.error().code() == ErrorCode::invalid_data)
    return Error(ErrorCode::invalid_data, without_hint(opened.error().message()) + repair_remedy(folder));
  VARPULIS_TRY(journal_, std::move(opened));
  syncs_ = std::make_unique<journal::SyncThread>(*journal_, options_.sync_interval);
  entries_ = journal::SharedJournal(*journal_, syncs_.get()).take(journal_program);
  if (const std::uint64_t cut = journal_->opened().cut_bytes; cut > 0) {
    options_.tell(
        Severity::note,
        fmt::format("truncated an incomplete write of {} bytes at the end of the journal in {}; the data had not been "
                    "acknowledged to the source",
                    grouped(cut), folder));
  }
  return {};
}

Result<void> StateFolder::look_back() {
  VARPULIS_TRY(past_, live::look_back(options_.folder, mark_, *entries_));
  if (!past_.note || past_.note->signal == 0) return {};
  const std::string signal = os::termination_name(past_.note->signal);
  if (past_.ends_again) {
    const std::string record = past_.record.empty() ? fmt::format("journal entry {}", past_.note->first)
                                                    : fmt::format("the record `{}`", past_.record);
    return Error(ErrorCode::invalid_data,
                 fmt::format("the pipeline crashed repeatedly ({}) while processing {}. Hint: run `varpulis state skip "
                             "{}` to mark it as a bad "
                             "record and resume after it. A changed program or another release retries the record",
                             signal, record, options_.folder));
  }
  options_.tell(
      Severity::note,
      fmt::format("the previous run crashed ({}); replaying its last records one at a time to find the cause", signal));
  return {};
}

void StateFolder::set(Instance::Surroundings& surroundings, Instance::Options& options) {
  surroundings.checkpoints = &checkpoints_;
  surroundings.journal = entries_.get();
  surroundings.identity = identity_;
  if (!options.intake) return;
  options.intake->keeps = options_.keeps_messages;
  past_.set(*options.intake);
}

std::optional<CrashNote> StateFolder::crash_note(const Instance& instance) const {
  if (!entries_) return std::nullopt;
  return CrashNote(options_.folder, mark_, instance.taking());
}

Error StateFolder::with_remedy(Error error, const Intake& intake) const {
  const std::string& folder = options_.folder;
  if (error.code() == ErrorCode::limit_exceeded)
    return {error.code(), add_to_hint(with_default_hint(error.message(), "free disk space"),
                                      "the next start resumes from the latest checkpoint")};
  if (intake.lacks_entries()) return {error.code(), without_hint(error.message()) + repair_remedy(folder)};
  if (!intake.refused() || !entries_) return error;
  const JournalRecord& record = *intake.refused();
  const StopNote note{.first = record.entry,
                      .last = record.entry,
                      .left = record.left,
                      .is_alone = true,
                      .signal = 0,
                      .program = mark_};
  if (const Result<void> written = write_stop_note(folder, note); !written) return error;
  return {error.code(),
          add_to_hint(
              error.message(),
              fmt::format(
                  "the record is replayed on the next start; run `varpulis state skip {}` to skip it as a bad record",
                  folder))};
}

}  // namespace varpulis::live
