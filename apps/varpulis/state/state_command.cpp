#include <filesystem>

#include "apps/options/text_table.h"
#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/cli/session.h"
#include "apps/varpulis/state/journal_repair.h"
#include "base/digits.h"
#include "live/state_folder.h"
#include "live/stored_states.h"
#include "os/platform.h"

namespace varpulis::app {
namespace {

std::string show(const live::StoredState& stored) {
  if (stored.is_of_release_0_1) {
    return fmt::format(
        "{}: {} bytes, written by version 0.1, which did not name state components; a run that resumes from this "
        "checkpoint adds "
        "the names\n",
        stored.path, grouped(stored.bytes));
  }
  std::string text = fmt::format("{}: {} bytes, after {} events\n", stored.path, grouped(stored.bytes), grouped(stored.position));
  std::vector<TableColumn> columns{{.heading = "stream"},
                                   {.heading = "part"},
                                   {.heading = "bytes", .is_number = true},
                                   {.heading = "version", .is_number = true},
                                   {.heading = "keys", .is_optional = true},
                                   {.heading = "compatible with"}};
  for (const live::StoredState::Part& part : stored.parts) {
    add_row(columns,
            {part.name.stream.empty() ? "-" : part.name.stream, part.name.part, grouped(part.bytes),
             fmt::format("{}", part.name.version),
             part.name.end_class == 0 ? "" : fmt::format("{} to {}", part.name.first_class, part.name.end_class - 1),
             part.name.key});
  }
  return text + text_table(columns);
}

int show_folder(const std::string& folder, Session& session) {
  if (std::error_code error; std::filesystem::exists(folder + "/tenancy.db", error)) {
    session.error.write(
        fmt::format("note: {} is the state directory of a server, so this summary omits the checkpoints of its "
                    "pipelines. Hint: pass a subdirectory of {}/programs to see them\n",
                    folder, folder));
  }
  const Result<std::vector<live::StoredState>> states = live::stored_states(folder);
  const Result<std::optional<StoredJournal>> journal = stored_journal(folder);
  const bool has_journal = !journal || journal->has_value();
  if (!states && !has_journal) return fail(session, states.error());
  if (states) {
    for (const live::StoredState& stored : *states) session.out.write(show(stored));
  }
  if (!has_journal) return exit_fine;
  if (!journal) return fail(session, journal.error());
  session.out.write(journal_text(**journal));
  if (!(*journal)->is_broken()) return states || states.error().code() == ErrorCode::not_found ? exit_fine : fail(session, states.error());
  for (const std::string& loss : (*journal)->losses()) session.out.write(fmt::format("  {}\n", loss));
  return fail(
      session,
      fmt::format(
          "the pipeline cannot resume because its journal is corrupt or incomplete. Hint: restore {} from a backup, or "
          "run `varpulis state repair {} --accept-loss` to continue with the remaining data",
          folder, folder));
}

/// No other process changes the folder as long as the result lives.
Result<std::unique_ptr<journal::Lock>> lock(journal::Disk& disk, const std::string& folder) {
  const std::string journal = folder + std::string(live::journal_folder);
  std::error_code error;
  if (!std::filesystem::exists(journal, error)) return std::unique_ptr<journal::Lock>();
  VARPULIS_TRY(journal::Disk::Locked locked, disk.lock(journal + "/journal-lock"));
  if (!locked.lock)
    return Error(ErrorCode::unavailable,
                 fmt::format("{} is in use by process {}. Hint: stop that process and retry", folder, locked.holder));
  return std::move(locked.lock);
}

int repair(const std::string& folder, bool accepts_loss, Session& session) {
  if (const Result<void> finished = live::finish_repair(folder); !finished) return fail(session, finished.error());
  const std::unique_ptr<journal::Disk> disk = journal::system_disk();
  Result<std::unique_ptr<journal::Lock>> locked = lock(*disk, folder);
  if (!locked) return fail(session, locked.error());
  const Result<std::optional<StoredJournal>> found = stored_journal(folder);
  if (!found) return fail(session, found.error());
  if (!*found)
    return fail(
        session,
        fmt::format("no journal found in {}. Hint: pass the --state-dir of a pipeline that reads from connectors",
                    folder));
  const StoredJournal& stored = **found;
  if (!stored.is_broken()) {
    session.out.write("Nothing is missing: the pipeline can resume without a repair.\n");
    return exit_fine;
  }
  for (const std::string& loss : stored.losses()) session.out.write(fmt::format("lost: {}\n", loss));
  const std::string kept = fmt::format("{} entries with {} messages", grouped(stored.seen > 0 ? stored.entries_behind : stored.entries),
                                       grouped(stored.seen > 0 ? stored.messages_behind : stored.messages));
  if (!accepts_loss)
    return fail(
        session,
        fmt::format("the repair needs confirmation, so nothing was changed. Hint: pass --accept-loss to let the "
                    "pipeline resume {}",
                    stored.seen > 0 ? "from its newest checkpoint, with " + kept : "with " + kept));
  // There, an open lock file prevents renaming the journal: ours, but also that of a process that starts meanwhile.
  if (!os::platform.renames_busy_directories) locked->reset();
  const Result<std::string> old = repair_journal(folder, stored);
  if (!old) return fail(session, old.error());
  session.out.write(fmt::format("retained: {}{}\n", stored.seen > 0 ? "the newest checkpoint and " : "", kept));
  session.out.write(
      "Results that were already written remain. Results of the retained entries may be emitted again.\n");
  if (!old->empty()) session.out.write(fmt::format("The old journal is in {} until you remove it.\n", *old));
  return exit_fine;
}

int skip(const std::string& folder, Session& session) {
  const std::unique_ptr<journal::Disk> disk = journal::system_disk();
  const Result<std::unique_ptr<journal::Lock>> locked = lock(*disk, folder);
  if (!locked) return fail(session, locked.error());
  const std::optional<live::StopNote> note = live::read_stop_note(folder);
  if (!note)
    return fail(session, fmt::format("nothing to skip: {} has no record that crashed or stopped the pipeline. Hint: "
                                     "check that this is the state "
                                     "directory of the failed pipeline",
                                     folder));
  if (!note->is_alone)
    return fail(session,
                "the record that caused the failure has not been identified yet. Hint: start the pipeline again, "
                "which processes the records one at a time to find it, then retry");
  Result<live::GivenUp> given_up = live::read_given_up(folder);
  if (!given_up) return fail(session, given_up.error());
  given_up->records.push_back({.entry = note->first, .left = note->left});
  if (const Result<void> written = live::write_given_up(folder, *given_up); !written) return fail(session, written.error());
  const std::string record = record_excerpt(folder, note->first, note->left);
  live::remove_stop_note(folder);
  session.out.write(
      fmt::format("{} will be treated as a bad record at the next start, and the pipeline will resume after it.\n",
                  record.empty() ? fmt::format("Entry {} of the journal", note->first) : fmt::format("`{}`", record)));
  return exit_fine;
}

int run(const Invocation& invocation, Session& session) {
  const std::string &action = invocation.positionals[0], &folder = invocation.positionals[1];
  if (action != "repair" && invocation.has("accept-loss"))
    return usage_error(session,
                       fmt::format("--accept-loss is valid only for `state repair`, not for `state {}`", action));
  // A repair knows the journal of one program; that of a server has the entries of all.
  if (std::error_code error; std::filesystem::exists(folder + "/tenancy.db", error) && action == "repair") {
    return fail(
        session,
        fmt::format(
            "cannot repair {}: this is a server's state directory, and a repair would retain the events of only one "
            "pipeline. Nothing was changed. Hint: start the server with a new --state-dir, then load a backup with "
            "`varpulis restore`; without a backup, deploy the programs again, with empty state",
            folder));
  }
  if (action == "skip") return skip(folder, session);
  if (action == "repair") return repair(folder, invocation.has("accept-loss"), session);
  return show_folder(folder, session);
}

}  // namespace

Command state_command() {
  return {.name = "state",
          .summary = "Inspect or repair the state that a run stored in its --state-dir",
          .description =
              "show: lists the components of the newest checkpoint with their stream, size and compatible definition. "
              "`keys` is the "
              "range of key classes of a component that was partitioned across threads. For live pipelines, also "
              "summarizes the "
              "journal: arrival times, source offsets and missing entries. Safe to use while the pipeline runs.\n\n"
              "skip: marks the record that crashed or stopped the pipeline as a bad record, so that the pipeline "
              "resumes after it.\n\n"
              "repair: reports the data lost from a corrupt journal. With --accept-loss, lets the pipeline resume with "
              "the remaining "
              "data.",
          .examples = {{"show the stored state and its size", "varpulis state show state/"},
                       {"recover from a corrupt journal", "varpulis state repair state/ --accept-loss"}},
          .positionals = {{.name = "ACTION",
                           .kind = ValueKind::choice,
                           .summary = "Action to perform",
                           .required = true,
                           .choices = {"show", "skip", "repair"}},
                          {.name = "DIR",
                           .kind = ValueKind::file,
                           .summary = "A --state-dir or --checkpoint-dir; show also accepts a checkpoint file",
                           .required = true}},
          .options = {{.name = "accept-loss",
                       .summary = "For repair: confirm that the pipeline may resume without the lost data"}},
          .failure = "no checkpoint exists, data is corrupt or missing, or there is nothing to skip",
          .run = &run};
}

}  // namespace varpulis::app
