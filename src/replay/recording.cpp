#include "replay/recording.h"

#include <filesystem>

#include "base/assert.h"
#include "base/split.h"
#include "journal/shared_journal.h"
#include "live/stored_states.h"
#include "os/text_file.h"
#include "replay/archive.h"

namespace varpulis::replay {
namespace {

constexpr std::string_view start_name = "start";

/// A folder of checkpoints that is read, and left as it is.
class OnlyRead final : public live::CheckpointStore {
 public:
  explicit OnlyRead(const std::string& folder) : checkpoints_(folder, start_name) {}
  [[nodiscard]] Result<void> save(const live::Checkpoint& /*checkpoint*/) override { return {}; }
  [[nodiscard]] Result<std::optional<live::Checkpoint>> latest(std::vector<std::string>& damaged) override {
    return checkpoints_.latest(damaged);
  }

 private:
  live::CheckpointFolder checkpoints_;
};

std::string file_of(const std::string& folder, std::size_t number) {
  return fmt::format("{}/program/{}.vpl", folder, number);
}

}  // namespace

bool names_recording(const std::string& path) {
  std::error_code error;
  return std::filesystem::is_directory(path, error) || path.ends_with(".tar.gz") || path.ends_with(".tgz");
}

Recording::~Recording() {
  if (recorder_ == nullptr) return;
  if (const Result<void> kept = recorder_->outcome(); !kept)
    tell_(Severity::warning, "some lookup results were not recorded: " + kept.error().message());
}

Result<std::unique_ptr<Recording>> Recording::begin(const std::string& folder, const live::ProgramFiles& version,
                                                    const catalog::Catalog& catalog, const Settings& settings,
                                                    Tell tell) {
  std::error_code error;
  if (std::filesystem::exists(folder + "/program", error)) {
    return Error(ErrorCode::invalid_argument,
                 fmt::format("{} already contains a recording. Hint: use a new directory for each recording", folder));
  }
  std::filesystem::create_directories(folder + "/program", error);
  if (error)
    return Error(
        ErrorCode::io,
        fmt::format(
            "cannot create directory {}: {}. Hint: check the permissions and free space, or choose another location",
            folder, error.message()));
  std::unique_ptr<Recording> recording(new Recording);
  recording->folder_ = folder;
  const live::ProgramFiles kept = version.without_secrets(catalog);
  std::string names;
  for (std::size_t i = 0; i < kept.files.size(); ++i) {
    VARPULIS_CHECK(os::write_file(file_of(folder, i), kept.files[i].text));
    names += kept.files[i].name + '\n';
  }
  VARPULIS_CHECK(os::write_file(folder + "/program/files", names));
  std::string given;
  for (const auto& [name, value] : settings) given += fmt::format("{} {}\n", name, value);
  VARPULIS_CHECK(os::write_file(folder + "/program/options", given));
  VARPULIS_CHECK(recording->open_journal());
  VARPULIS_CHECK(AnswerRecorder::begin(*recording->journal_));
  recording->recorder_ = std::make_unique<AnswerRecorder>(*recording->journal_);
  recording->tell_ = std::move(tell);
  return recording;
}

Result<void> Recording::open_journal() {
  constexpr std::uint32_t event_program = 1;  // answers of lookups are those of another
  VARPULIS_TRY(journal_, journal::Journal::open(*disk_, folder_ + "/journal", {}));
  events_ = journal::SharedJournal(*journal_).take(event_program);
  return {};
}

void Recording::listen(const plan::Plan& plan) {
  for (const std::shared_ptr<const catalog::BoundLookup>& lookup : plan.lookups) lookup->listener = recorder_.get();
}

Result<void> Recording::keep_start(live::Instance& instance) {
  live::Checkpoint start{.inputs = instance.input().places(), .engine = instance.engine().save()};
  VARPULIS_ASSERT(!start.inputs.empty());
  // The first entry is the one of which lines are left, if there are any.
  codec::InputPlace& place = start.inputs.front();
  place.events = place.bytes > 0 ? 1 : 0;
  return live::CheckpointFolder(folder_, start_name).save(start);
}

Result<std::unique_ptr<Recording>> Recording::open(const std::string& path, const std::string& scratch) {
  std::unique_ptr<Recording> recording(new Recording);
  std::string folder = path;
  if (std::error_code error; std::filesystem::is_regular_file(path, error)) {
    VARPULIS_TRY(recording->unpacked_, os::TemporaryFolder::make(scratch));
    folder = recording->unpacked_->path();
    VARPULIS_CHECK(unpack(path, folder));
  }
  recording->folder_ = folder;
  const Result<std::string> names = os::read_file(folder + "/program/files");
  if (!names)
    return Error(ErrorCode::not_found,
                 fmt::format("no recording found in {}. Hint: create one with `varpulis run rules.vpl --record {}`",
                             path, path));
  live::ProgramFiles& kept = recording->files_;
  for (const std::string_view name : split_at(*names, '\n')) {
    VARPULIS_TRY(std::string text, os::read_file(file_of(folder, kept.files.size())));
    kept.files.push_back({.name = std::string(name), .text = std::move(text)});
  }
  if (kept.files.empty())
    return Error(ErrorCode::invalid_data,
                 fmt::format("the recording in {} is incomplete: the program is missing. Hint: use an intact copy, or "
                             "record again",
                             path));
  recording->program_ = program_text_of(kept);
  VARPULIS_TRY(const std::string options, os::read_file(folder + "/program/options"));
  for (const std::string_view line : split_at(options, '\n')) {
    const std::size_t end = std::min(line.find(' '), line.size());
    recording->settings_.emplace_back(line.substr(0, end), line.substr(std::min(end + 1, line.size())));
  }
  VARPULIS_CHECK(recording->open_journal());
  recording->start_ = std::make_unique<OnlyRead>(folder);
  VARPULIS_TRY(recording->answers_, AnswerPlayer::open(*recording->journal_));
  recording->program_.answers = recording->answers_;
  if (const auto start = live::stored_states(fmt::format("{}/{}", folder, start_name)); start && !start->empty())
    recording->first_position_ = start->front().position;
  return recording;
}

live::ProgramText Recording::program_with(std::shared_ptr<const catalog::RecordedAnswers> answers) const {
  live::ProgramText program = program_;
  program.answers = std::move(answers);
  return program;
}

Result<std::unique_ptr<codec::EventReader>> Recording::read(const plan::Plan& plan, const catalog::Catalog& catalog,
                                                            Clock& clock, live::Intake::Options options) {
  options.journal = events_.get();
  options.is_replay = true;
  VARPULIS_TRY(std::unique_ptr<live::Intake> intake, live::Intake::open(plan, catalog, clock, std::move(options)));
  return std::unique_ptr<codec::EventReader>(std::move(intake));
}

}  // namespace varpulis::replay
