#pragma once
// What a live run took in, kept for `varpulis replay`: the program, the state in which it began, all messages since, and what its lookups got.
#include <functional>
#include <map>
#include <memory>
#include <optional>

#include "apps/varpulis/cli/temporary_folder.h"
#include "apps/varpulis/input/program_file.h"
#include "apps/varpulis/replay/recorded_answers.h"
#include "journal/program_journal.h"
#include "live/checkpoints.h"
#include "live/instance.h"

namespace varpulis::app {

/// Whether the path stands for a recording, where it might be a program or a file of events.
[[nodiscard]] bool names_recording(const std::string& path);

class Recording {
 public:
  /// Begins a recording in a folder that has none. `options` are those of the run on which its results depend. Secrets in the program are left out.
  [[nodiscard]] static Result<std::unique_ptr<Recording>> begin(const std::string& folder, const ProgramText& program, const Invocation& options, Session& session);
  /// Opens one to be read: a folder, or a file that `replay --export` has written.
  [[nodiscard]] static Result<std::unique_ptr<Recording>> open(const std::string& path, const Session& session);
  /// Tells what of a new one could not be kept.
  ~Recording();
  Recording(const Recording&) = delete;
  Recording& operator=(const Recording&) = delete;

  /// What the connectors gave.
  [[nodiscard]] journal::ProgramJournal& events() { return *events_; }
  /// Of a new one: keeps what the lookups of this program get. The recording outlives its run.
  void listen(const plan::Plan& plan);
  /// Of a new one: the state in which the program begins.
  [[nodiscard]] Result<void> keep_start(live::Instance& instance);

  [[nodiscard]] const ProgramText& program() const { return program_; }
  /// Its program, with other answers to its lookups.
  [[nodiscard]] ProgramText program_with(std::shared_ptr<const catalog::RecordedAnswers> answers) const;
  /// What lookups got; null: that was not kept.
  [[nodiscard]] const std::shared_ptr<AnswerPlayer>& answers() const { return answers_; }
  /// The options of the run that was recorded, put into those of another command.
  void set_options(Invocation& invocation) const;
  /// Gives the state in which the program began, and takes none.
  [[nodiscard]] live::CheckpointStore& start() { return *start_; }
  /// The position of the first event. Above 0 the program began with a state.
  [[nodiscard]] std::uint64_t first_position() const { return first_position_; }

 private:
  Recording() = default;
  [[nodiscard]] Result<void> open_journal();

  std::optional<TemporaryFolder> unpacked_;
  std::string folder_;
  std::unique_ptr<journal::Disk> disk_;
  std::unique_ptr<journal::Journal> journal_;
  std::unique_ptr<journal::ProgramJournal> events_;
  std::unique_ptr<AnswerRecorder> recorder_;
  std::unique_ptr<live::CheckpointStore> start_;
  std::shared_ptr<AnswerPlayer> answers_;
  ProgramText program_;
  std::map<std::string, std::string> options_;
  std::uint64_t first_position_ = 0;
  Output* told_ = nullptr;  // of a new one
};

}  // namespace varpulis::app
