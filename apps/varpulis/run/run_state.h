#pragma once
// What a run keeps in its folder: checkpoints, and for live programs the journal.
#include <memory>

#include "apps/varpulis/cli/command_line.h"
#include "apps/varpulis/cli/session.h"
#include "apps/varpulis/input/program_files.h"
#include "apps/varpulis/run/stop_notes.h"
#include "codec/dead_letter.h"
#include "journal/journal.h"
#include "journal/sync_thread.h"
#include "live/checkpoints.h"

namespace varpulis::app {

/// Where things are in a --state-dir.
inline constexpr std::string_view run_name = "varpulis-run", journal_folder = "/journal", dead_letters_name = "/dead-letters.jsonl";
inline constexpr std::uint32_t journal_program = 1;

[[nodiscard]] std::vector<Option> state_options();
/// Where bad records are kept, and how: in a --state-dir with their times, and up to a limit.
[[nodiscard]] std::string dead_letter_path(const Invocation& invocation);
[[nodiscard]] codec::DeadLetterOptions dead_letter_options(const Invocation& invocation, std::function<std::string(std::string_view cause)> cleaned);

class RunState {
 public:
  /// `is_live`: the events come from connectors. Errors: the folder cannot be used, another process has it, or the program would end again where it
  /// has ended before.
  [[nodiscard]] static Result<RunState> open(const Invocation& invocation, const ProgramText& program, bool is_live,
                                             Session& session);

  [[nodiscard]] live::CheckpointFolder* checkpoints() const { return checkpoints_.get(); }  // null: nothing is kept
  [[nodiscard]] journal::Journal* journal() const { return journal_.get(); }                // null: there is none
  /// How the program takes its messages.
  void set(live::Intake::Options& options) const;
  /// Null: no new messages are kept, so no row comes again either.
  [[nodiscard]] std::unique_ptr<live::Receipts> receipts(Clock& clock, live::Receipts::Cleaned cleaned) const;
  /// The version of the program to which the journal's messages came; none: nobody has noted it. `version_path` is where.
  [[nodiscard]] Result<std::optional<ProgramFiles>> version() const;
  [[nodiscard]] std::string version_path() const;
  /// Before this version takes anything. No other one has messages behind the newest checkpoint.
  [[nodiscard]] Result<void> keep_version(const ProgramFiles& version) const;
  /// Whether the journal has something that no checkpoint has seen.
  [[nodiscard]] Result<bool> has_more() const;
  /// Whether the program had ended at something that it took: the same version would do so again.
  [[nodiscard]] bool had_failed() const { return had_failed_; }
  /// This version of the program takes the messages now.
  void use(const ProgramText& program, const Session& session);
  /// Null: nobody could do anything with a note.
  [[nodiscard]] std::unique_ptr<CrashWatch> watch(const live::Intake& intake) const;
  /// The same error, with what to do where what is kept does not let the program go on.
  [[nodiscard]] Error with_remedy(Error error, const live::Intake& intake) const;

 private:
  [[nodiscard]] Result<void> take_folder(bool is_live, Session& session);
  [[nodiscard]] Result<void> look_back(Session& session);

  std::string folder_;
  std::string program_;  // by which StopNote knows it
  std::unique_ptr<live::CheckpointFolder> checkpoints_;
  std::unique_ptr<journal::Disk> disk_;
  std::unique_ptr<journal::Lock> lock_;
  std::unique_ptr<journal::Journal> journal_;
  std::unique_ptr<journal::SyncThread> syncs_;
  std::string identity_;  // by which others know the program again after a restart; empty: nothing is kept
  bool keeps_messages_ = false, had_failed_ = false;
  live::GivenUp given_up_;
  std::uint64_t alone_from_ = 0, alone_to_ = 0;
};

}  // namespace varpulis::app
