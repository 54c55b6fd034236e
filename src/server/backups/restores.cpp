#include "server/backups/restores.h"

#include <filesystem>

#include "base/hinted_message.h"
#include "cluster/releases.h"
#include "journal/folder_store.h"
#include "journal/owner_only.h"
#include "server/moves/arrival.h"

namespace varpulis::server {

void Restores::clean_up() {
  std::error_code ignored;  // it only takes room
  std::filesystem::remove_all(parts_.scratch_folder(), ignored);
  const MoveParts& server = parts_.moves;
  for (const MoveParts::MovePtr& move : server.directory.moves({})) {
    if (move->generation != 0 || !move->has_state()) continue;
    const Result<void> removed = Arrival(server, nullptr, move).discard();
    server.programs.tell(fmt::format(
        "pipeline {} is missing because the server stopped while restoring it{}. Hint: run the restore again",
        move->program.name, removed ? "" : "; " + without_hint(removed.error().message())));
  }
}

Result<std::string> Restores::begin() {
  constexpr std::size_t id_digits = 32;
  const MutexLock lock(mutex_);
  if (session_ && session_->report.state == Report::State::restoring)
    return Error(ErrorCode::unavailable, "another restore is in progress. Hint: retry when it has finished");
  const std::unique_ptr<journal::Disk> disk = journal::system_disk();
  VARPULIS_CHECK(disk->make_folder(parts_.scratch_folder()));
  // A backup has the texts of programs, and the hashes of keys.
  VARPULIS_CHECK(journal::ensure_owner_only(parts_.scratch_folder()));
  VARPULIS_TRY(std::unique_ptr<journal::File> file, disk->create(path()));
  session_ = Session{.id = parts_.moves.random_secret().substr(0, id_digits),
                     .file = std::move(file),
                     .heard_at = parts_.moves.clock.now()};
  return session_->id;
}

Result<void> Restores::check(const std::string& id) const {
  if (session_ && session_->id == id) return {};
  return Error(ErrorCode::not_found, "no restore with this id is in progress. Hint: start a new restore");
}

Result<void> Restores::receive(const std::string& id, std::uint64_t offset, std::string_view bytes) {
  const MutexLock lock(mutex_);
  VARPULIS_CHECK(check(id));
  if (!session_->file)
    return Error(ErrorCode::invalid_argument,
                 "this restore no longer accepts data, because it has already been applied or is being applied. Hint: "
                 "check the result with `varpulis pipelines`; start a new restore only to restore again");
  session_->heard_at = parts_.moves.clock.now();
  if (offset != session_->received) {
    if (offset + bytes.size() == session_->received) return {};  // the last request once more
    return Error(ErrorCode::invalid_argument,
                 fmt::format("wrong `offset` in the backup: expected {}, got {}. Hint: resend from the expected offset",
                             session_->received, offset));
  }
  Result<void> taken = take(bytes);
  if (taken) return taken;
  remove_file();
  session_.reset();
  return taken;
}

Result<void> Restores::take(std::string_view bytes) {
  Session& session = *session_;
  if (const std::optional<Error> full = parts_.moves.worker.shortage().disk) return *full;
  VARPULIS_CHECK(journal::write_all(*session.file, session.received, bytes));
  session.received += bytes.size();
  return session.archive.read(bytes, [&](const journal::Frame& frame) -> Result<void> {
    VARPULIS_CHECK(session.contents.add(frame));
    const std::string& release = session.contents.head.release;
    if (!cluster::is_later_release(release, parts_.moves.release)) return {};
    return Error(
        ErrorCode::invalid_data,
        fmt::format(
            "the backup was created by a newer release ({}) than this server runs ({}). Hint: upgrade the server first",
            release, parts_.moves.release));
  });
}

void Restores::remove_file() {
  session_->file.reset();
  std::error_code ignored;
  std::filesystem::remove(path(), ignored);
}

Result<Restores::Report> Restores::apply(const std::string& id, const RestoreRequest& request, bool only_plans) {
  const MutexLock lock(mutex_);
  VARPULIS_CHECK(check(id));
  if (!session_->file) return session_->report;
  Result<RestorePlan> planned = session_->archive.has_ended() ? RestorePlan::of(session_->contents, request, parts_)
                                                              : session_->archive.check_end().error();
  if (!planned) {
    remove_file();
    session_.reset();
    return planned.error();
  }
  const auto plan = std::make_shared<const RestorePlan>(std::move(*planned));
  session_->file.reset();
  session_->report = {.state = only_plans ? Report::State::planned : Report::State::restoring,
                      .head = std::exchange(session_->contents, {}).head,
                      .plan = plan};
  if (only_plans) {
    remove_file();
    return session_->report;
  }
  work_.add([this, plan] {
    Result<std::vector<std::string>> notes = restore_archive(parts_, *plan, [this](const auto& sink) {
      return journal::folder_store(parts_.scratch_folder())->read(upload_name, sink);
    });
    const MutexLock ended(mutex_);
    remove_file();
    session_->report.state = notes ? Report::State::restored : Report::State::failed;
    if (notes) session_->report.notes = std::move(*notes);
    else session_->report.failure = notes.error().message();
  });
  return session_->report;
}

Result<Restores::Report> Restores::report(const std::string& id) const {
  const MutexLock lock(mutex_);
  VARPULIS_CHECK(check(id));
  return session_->report;
}

void Restores::look_after() {
  const MutexLock lock(mutex_);
  if (!session_ || !session_->file || parts_.moves.clock.now() - session_->heard_at < client_patience) return;
  remove_file();
  session_.reset();
}

}  // namespace varpulis::server
