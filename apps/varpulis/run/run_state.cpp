#include "apps/varpulis/run/run_state.h"

#include <chrono>
#include <cstring>
#include <filesystem>
#include <random>

#include <unistd.h>

#include "apps/varpulis/cli/version.h"
#include "apps/varpulis/state/journal_repair.h"
#include "apps/varpulis/text/listing.h"
#include "base/text_file.h"
#include "base/time.h"
#include "journal/crc32c.h"

namespace varpulis::app {
namespace {

constexpr std::chrono::milliseconds collected_for{10};  // messages, for one sync, with --durability interval

/// Made by chance when the folder is first used: two programs that start at the same time must not be taken for one.
Result<std::string> identity_of(const std::string& folder) {
  const std::string path = folder + "/identity";
  if (Result<std::string> known = read_file(path); known && !known->empty()) return *known;
  std::random_device chance;
  const std::string identity = fmt::format("{:08x}", chance());
  VARPULIS_CHECK(write_file(path, identity));
  return identity;
}

std::string repair_remedy(const std::string& folder) {
  return fmt::format(
      ". Put back a copy of {}; or `varpulis state repair {} --accept-loss` says what is lost, and the program goes on "
      "with the rest",
      folder, folder);
}

/// Another one after each change of the program or of this release.
std::string mark_of(const ProgramText& program, const Session& session) {
  std::uint32_t mark = journal::crc32c(program.text, journal::crc32c(version_line()));
  const std::vector<std::string> files = files_of(program, session);
  for (std::size_t i = 1; i < files.size(); ++i) {
    if (const Result<std::string> text = program.read_import(files[i]); text) mark = journal::crc32c(*text, mark);
  }
  return fmt::format("{:08x}", mark);
}

}  // namespace

std::vector<Option> state_options() {
  return {
      {.name = "state-dir",
       .kind = ValueKind::directory,
       .value_name = "DIR",
       .environment = "VARPULIS_STATE_DIR",
       .summary = "Keep checkpoints in this folder, and what connectors give, so that nothing is lost or counted twice "
                  "however the program ends. Bad records are kept there, too, in dead-letters.jsonl, unless "
                  "--dead-letter names another file"},
      {.name = "durability",
       .kind = ValueKind::choice,
       .value_name = "WHEN",
       .default_value = "sync",
       .summary =
           "When the other side is told that a message is safe, with --state-dir: sync, once it is on the disk; "
           "interval, the same for all messages of "
           "10 ms together; none, when it came, so that those since the last checkpoint are lost with the process",
       .choices = {"sync", "interval", "none"}},
  };
}

std::string dead_letter_path(const Invocation& invocation) {
  if (invocation.has("dead-letter") || !invocation.has("state-dir")) return invocation.text("dead-letter");
  return invocation.text("state-dir") + std::string(dead_letters_name);
}

codec::DeadLetterOptions dead_letter_options(const Invocation& invocation, std::function<std::string(std::string_view cause)> cleaned) {
  codec::DeadLetterOptions options{.cleaned = std::move(cleaned)};
  if (invocation.has("dead-letter") || !invocation.has("state-dir")) return options;
  options.date = [] { return std::chrono::nanoseconds(std::chrono::system_clock::now().time_since_epoch()).count(); };
  options.bytes_max = codec::DeadLetterFile::state_bytes_max;
  return options;
}

Result<RunState> RunState::open(const Invocation& invocation, const ProgramText& program, bool is_live,
                                Session& session) {
  RunState state;
  const std::string folder = invocation.has("state-dir")        ? invocation.text("state-dir")
                             : invocation.has("checkpoint-dir") ? invocation.text("checkpoint-dir")
                                                                : std::string();
  if (folder.empty()) return state;
  if (invocation.gave("state-dir") && invocation.gave("checkpoint-dir")) {
    return Error(ErrorCode::invalid_argument,
                 "--state-dir and --checkpoint-dir exclude each other; the first one keeps checkpoints too");
  }
  state.folder_ = folder;
  state.checkpoints_ = std::make_unique<live::CheckpointFolder>(folder, run_name);
  state.disk_ = journal::system_disk();
  VARPULIS_CHECK(state.take_folder(is_live, session));
  if (!is_live) return state;
  VARPULIS_CHECK(finish_repair(folder));
  const std::string journal = folder + std::string(journal_folder);
  state.keeps_messages_ = invocation.has("state-dir") && invocation.text("durability") != "none";
  if (invocation.has("state-dir")) { VARPULIS_TRY(state.identity_, identity_of(folder)); }
  // What an earlier run has put into a journal is taken first, whatever this one does.
  std::error_code error;
  if (!state.keeps_messages_ && !std::filesystem::exists(journal, error)) return state;
  const auto now = [] { return std::chrono::nanoseconds(std::chrono::steady_clock::now().time_since_epoch()).count(); };
  Result<std::unique_ptr<journal::Journal>> opened = journal::Journal::open(*state.disk_, journal, {.now = now});
  if (!opened && opened.error().code() == ErrorCode::invalid_data)
    return Error(ErrorCode::invalid_data, opened.error().message() + repair_remedy(folder));
  if (!opened) return opened.error();
  state.journal_ = std::move(*opened);
  const bool collects = invocation.text("durability") == "interval";
  state.syncs_ = std::make_unique<journal::SyncThread>(*state.journal_, collects ? collected_for : std::chrono::milliseconds(0));
  if (const std::uint64_t cut = state.journal_->opened().cut_bytes; cut > 0) {
    session.error.write(
        fmt::format("note: the last {} bytes of the journal in {} were not complete and are cut off; the other side "
                    "was not told that they are safe\n",
                    grouped(cut), folder));
  }
  state.program_ = mark_of(program, session);
  VARPULIS_CHECK(state.look_back(session));
  return state;
}

/// Two programs in one folder would each take the other's checkpoints for their own.
Result<void> RunState::take_folder(bool is_live, Session& session) {
  std::error_code error;
  std::filesystem::create_directories(folder_, error);
  if (error && is_live)
    return Error(ErrorCode::io, fmt::format("cannot make the folder {}: {}: choose another one for the state", folder_,
                                            error.message()));
  if (::access(folder_.c_str(), R_OK | W_OK | X_OK) != 0) {
    if (!is_live) return {};  // what it has can be read, perhaps
    return Error(ErrorCode::permission_denied,
                 fmt::format("cannot use the folder {}: {}: the program has to read and write there", folder_,
                             std::strerror(errno)));
  }
  Result<journal::Disk::Locked> locked = disk_->lock(folder_ + "/lock");
  if (!locked) return is_live ? Result<void>(locked.error()) : Result<void>();
  lock_ = std::move(locked->lock);
  if (lock_) return {};
  const std::string holder = locked->holder == 0 ? "another process" : fmt::format("process {}", locked->holder);
  if (is_live)
    return Error(ErrorCode::unavailable,
                 fmt::format("{} is in use by {}: stop that first, or choose another folder", folder_, holder));
  session.error.write(
      fmt::format("warning: {} is also in use by {}, and each goes on from the other's checkpoints: give each a folder "
                  "of its own\n",
                  folder_, holder));
  return {};
}

/// Whether the program has ended at something that comes again now.
Result<void> RunState::look_back(Session& session) {
  VARPULIS_TRY(given_up_, live::read_given_up(folder_));
  const std::optional<live::StopNote> note = live::read_stop_note(folder_);
  if (!note) return {};
  had_failed_ = true;
  const bool is_crash = note->signal != 0;
  if (is_crash && note->is_alone && note->program == program_) {
    const std::string record = record_excerpt(folder_, note->first, note->left);
    return Error(ErrorCode::invalid_data,
                 fmt::format("the program crashed ({}) whenever it took {}. `varpulis state skip {}` makes that a bad "
                             "record, and the program goes on behind it; a changed "
                             "program, or another release, tries it again",
                             ::strsignal(note->signal),
                             record.empty() ? fmt::format("entry {} of the journal", note->first)
                                            : fmt::format("the record `{}`", record),
                             folder_));
  }
  if (is_crash) {
    alone_from_ = note->first;
    alone_to_ = note->last;
    session.error.write(
        fmt::format("note: the program had crashed ({}); what it was taking then is taken one by one, to find out "
                    "which record it was\n",
                    ::strsignal(note->signal)));
  }
  live::remove_stop_note(folder_);
  return {};
}

void RunState::set(live::Intake::Options& options) const {
  options.journal = journal_.get();
  options.program = journal_program;
  options.keeps = keeps_messages_;
  options.host.identity = identity_;
  options.syncs = syncs_.get();
  options.left_out = given_up_.records;
  options.repairs = given_up_.repairs;
  options.alone_from = alone_from_;
  options.alone_to = alone_to_;
}

std::unique_ptr<live::Receipts> RunState::receipts(Clock& clock, live::Receipts::Cleaned cleaned) const {
  return keeps_messages_ ? std::make_unique<live::Receipts>(*journal_, journal_program, clock, std::move(cleaned)) : nullptr;
}

std::string RunState::version_path() const { return folder_ + "/program"; }

Result<std::optional<ProgramFiles>> RunState::version() const {
  if (std::error_code error; !std::filesystem::exists(version_path(), error)) return std::optional<ProgramFiles>();
  VARPULIS_TRY(const std::string packed, read_file(version_path()));
  Result<ProgramFiles> kept = ProgramFiles::unpacked(packed);
  if (!kept) return std::move(kept).error().during("reading " + version_path());
  return std::optional(std::move(*kept));
}

Result<void> RunState::keep_version(const ProgramFiles& version) const { return write_file(version_path(), version.packed()); }

Result<bool> RunState::has_more() const {
  std::vector<std::string> damaged;
  VARPULIS_TRY(const std::optional<live::Checkpoint> newest, checkpoints_->latest(damaged));
  const live::JournalRecord seen = newest ? live::known_places(newest->inputs).next.value_or(live::JournalRecord()) : live::JournalRecord();
  if (seen.left > 0) return true;
  if (journal_->next_number(journal_program) <= seen.entry + 1) return false;
  // What is wrong with the journal is told by the intake that reads it.
  Result<journal::Journal::Reader> reader = journal_->read(journal_program, seen.entry + 1);
  if (!reader) return true;
  auto entry = reader->next();
  while (entry && *entry && (*entry)->kind == live::receipt_entry) entry = reader->next();
  return !entry || entry->has_value();
}

void RunState::use(const ProgramText& program, const Session& session) {
  if (journal_ != nullptr) program_ = mark_of(program, session);
}

std::unique_ptr<CrashWatch> RunState::watch(const live::Intake& intake) const {
  return journal_ == nullptr ? nullptr : std::make_unique<CrashWatch>(folder_, program_, intake.taking());
}

Error RunState::with_remedy(Error error, const live::Intake& intake) const {
  if (error.code() == ErrorCode::limit_exceeded)
    return Error(error.code(),
                 error.message() + ". Make room there; the next start goes on where the newest checkpoint is");
  if (intake.lacks_entries()) return Error(error.code(), error.message() + repair_remedy(folder_));
  if (!intake.refused() || journal_ == nullptr) return error;
  const live::JournalRecord& record = *intake.refused();
  const live::StopNote note{.first = record.entry,
                      .last = record.entry,
                      .left = record.left,
                      .is_alone = true,
                      .signal = 0,
                      .program = program_};
  if (const Result<void> written = live::write_stop_note(folder_, note); !written) return error;
  return Error(
      error.code(),
      fmt::format("{}; it comes again with the next start, unless `varpulis state skip {}` makes it a bad record",
                  error.message(), folder_));
}

}  // namespace varpulis::app
