#pragma once
// The folder of a program that has it to itself, as with `run --state-dir`: checkpoints, and for live programs the
// journal, the identity and the version to which the journal's messages came.
#include <chrono>
#include <functional>
#include <memory>

#include "base/diagnostic.h"
#include "journal/shared_journal.h"
#include "live/checkpoints.h"
#include "live/instance.h"
#include "live/program_files.h"
#include "live/stop_notes.h"

namespace varpulis::live {

/// Where things are in it.
inline constexpr std::string_view run_name = "varpulis-run", journal_folder = "/journal", version_name = "/program",
                                  new_journal_folder = "/journal.new", damaged_journal_folder = "/journal.damaged";
inline constexpr std::uint32_t journal_program = 1;

/// `varpulis state repair` may have ended between putting the damaged journal aside and the new one in its place.
[[nodiscard]] Result<void> finish_repair(const std::string& folder);

class StateFolder {
 public:
  struct Options {
    std::string folder;
    bool is_live = false;         // the events come from connectors, or are handed over
    bool keeps_messages = false;  // in the journal; false: only what an earlier run has put there is taken
    std::chrono::nanoseconds sync_interval = {};      // as in journal::SyncThread
    std::function<std::uint64_t()> chance = nullptr;  // for the identity of a new state; null: it has none
    std::string release = {};                         // of this program: another one tries again what had crashed
    std::function<void(Severity, std::string_view)> tell = nullptr;
  };
  /// `version` has its secrets; `clock` outlives the folder. Errors: the folder cannot be used, another process has it,
  /// or the program would end again where it has ended before.
  [[nodiscard]] static Result<std::unique_ptr<StateFolder>> open(Options options, const ProgramFiles& version,
                                                                 Clock& clock);

  /// Puts in what it has for an instance, which it outlives.
  void set(Instance::Surroundings& surroundings, Instance::Options& options);
  [[nodiscard]] CheckpointFolder& checkpoints() { return checkpoints_; }
  /// Null: there is none.
  [[nodiscard]] journal::Journal* journal() const { return journal_.get(); }

  // state_versions.cpp
  struct Earlier {
    /// Errors: why that version cannot be run any more.
    std::function<Result<std::shared_ptr<const plan::Plan>>(const ProgramFiles& version)> compile;
    /// Runs it over the rest of the journal (Instance::Options::only_journal()), and saves a checkpoint. False: it was
    /// stopped before the end.
    std::function<Result<bool>(std::shared_ptr<const plan::Plan> plan)> run;
  };
  /// Before `version` takes anything. What the journal has for no checkpoint yet came to the program as it was then,
  /// and that takes it first.
  [[nodiscard]] Result<void> begin_version(const ProgramFiles& version, const catalog::Catalog& catalog,
                                           const Earlier& earlier);
  /// A crash from here on is one of this version. No other one has messages behind the newest checkpoint.
  [[nodiscard]] Result<void> keep_version(const ProgramFiles& version, const catalog::Catalog& catalog);

  /// For a crash while the instance takes something; none: there is no journal from which that could come again.
  [[nodiscard]] std::optional<CrashNote> crash_note(const Instance& instance) const;
  /// The same error, with what to do where what is kept does not let the program go on.
  [[nodiscard]] Error with_remedy(Error error, const Intake& intake) const;

 private:
  explicit StateFolder(Options options) : options_(std::move(options)), checkpoints_(options_.folder, run_name) {}
  [[nodiscard]] Result<void> take_folder();
  [[nodiscard]] Result<void> open_journal(Clock& clock);
  [[nodiscard]] Result<void> look_back();
  [[nodiscard]] Result<std::optional<ProgramFiles>> kept_version() const;
  [[nodiscard]] Result<bool> has_uncovered_input();
  [[nodiscard]] std::string version_path() const { return options_.folder + std::string(version_name); }

  const Options options_;
  CheckpointFolder checkpoints_;
  std::unique_ptr<journal::Disk> disk_ = journal::system_disk();
  std::unique_ptr<journal::Lock> lock_;
  std::unique_ptr<journal::Journal> journal_;
  std::unique_ptr<journal::SyncThread> syncs_;
  std::unique_ptr<journal::ProgramJournal> entries_;
  std::string identity_;
  std::string mark_;  // of the version that takes messages, as StopNote::program
  Past past_;
};

}  // namespace varpulis::live
