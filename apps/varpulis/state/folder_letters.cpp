#include <algorithm>
#include <chrono>
#include <filesystem>

#include "apps/varpulis/input/program_file.h"
#include "apps/varpulis/state/letter_place.h"
#include "apps/varpulis/state/stored_journal.h"
#include "letters/event.h"
#include "letters/sender.h"
#include "library/run_clock.h"
#include "live/message_batch.h"
#include "live/state_folder.h"
#include "os/text_file.h"

namespace varpulis::app {
namespace {

constexpr std::int64_t patience = 30 * ns_per_s, pause_time = 50 * ns_per_ms;  // with a connector that does not answer

/// The journal of a program that does not run. What is put there it takes with its next start.
class JournalInput {
 public:
  /// Errors: the program runs, or takes its events from files.
  static Result<std::unique_ptr<JournalInput>> open(const std::string& folder, const ProgramText& program, const Session& session) {
    std::unique_ptr<JournalInput> input(new JournalInput);
    VARPULIS_TRY(journal::Disk::Locked locked, input->disk_->lock(folder + "/lock"));
    if (!locked.lock)
      return Error(ErrorCode::unavailable,
                   fmt::format("{} is in use by process {}. Hint: stop the pipeline before replaying "
                               "events into its state directory",
                               folder, locked.holder));
    input->lock_ = std::move(locked.lock);
    VARPULIS_TRY(const std::optional<StoredJournal> stored, stored_journal(folder));
    if (!stored || !stored->is_there)
      return Error(ErrorCode::unsupported,
                   fmt::format("cannot replay events into {}: its pipeline does not read "
                               "from connectors. Hint: pass the records to `varpulis run` in an input file",
                               folder));
    if (stored->is_broken())
      return Error(ErrorCode::invalid_data,
                   fmt::format("the journal in {} is corrupt. Hint: run `varpulis state show {}` "
                               "for details",
                               folder, folder));
    for (const auto& [source, part] : stored->parts) input->places_.try_emplace(source.first, catalog::SourcePlace{.part = source.second, .text = part.place});
    VARPULIS_CHECK(input->agree_on_version(folder, program, stored->entries_behind > 0, session));
    VARPULIS_TRY(input->journal_,
                 journal::Journal::open(*input->disk_, folder + std::string(live::journal_folder), {.now = nullptr}));
    return input;
  }

  /// On the disk when it returns.
  Result<void> put(const std::string& connector, std::string_view event) {
    const catalog::SourceMessage message{.payload = event, .topic = {}};
    const auto known = places_.find(connector);
    const std::int64_t now = std::chrono::nanoseconds(std::chrono::system_clock::now().time_since_epoch()).count();
    live::MessageBatch batch;
    batch.encode(connector, now, known == places_.end() ? catalog::SourcePlace() : known->second, std::span(&message, 1));
    const std::string_view all = batch.bytes;
    VARPULIS_TRY(const std::optional<journal::Journal::Appended> appended,
                 journal_->append(live::journal_program, batch.kind, std::span(&all, 1)));
    if (!appended)
      return Error(ErrorCode::limit_exceeded,
                   "the journal is full. Hint: run the pipeline to process the pending events, then stop "
                   "it and retry");
    return journal_->sync();
  }

 private:
  JournalInput() = default;

  /// What is in the journal behind the newest checkpoint is for the version of the program that is noted there.
  static Result<void> agree_on_version(const std::string& folder, const ProgramText& program, bool has_more, const Session& session) {
    const std::string path = folder + std::string(live::version_name);
    VARPULIS_TRY(const live::ProgramFiles complete, version_of(program, session));
    const live::ProgramFiles version = complete.without_secrets(session.catalog);
    if (std::error_code error; std::filesystem::exists(path, error)) {
      VARPULIS_TRY(const std::string packed, os::read_file(path));
      const Result<live::ProgramFiles> kept = live::ProgramFiles::unpacked(packed);
      if (kept && kept->is_like(version)) return {};
      if (has_more)
        return Error(ErrorCode::unavailable,
                     fmt::format("{} has changed, but the journal has unprocessed events for the previous "
                                 "version. Hint: run the previous version of the program on this state directory until "
                                 "it has processed them, stop it, and repeat this command",
                                 program.name));
    }
    return os::write_file(path, version.packed());
  }

  std::unique_ptr<journal::Disk> disk_ = journal::system_disk();
  std::unique_ptr<journal::Lock> lock_;
  std::map<std::string, catalog::SourcePlace> places_;  // how far each connector was read, which stays as it is
  std::unique_ptr<journal::Journal> journal_;
};

class FolderLetters final : public LetterPlace {
 public:
  FolderLetters(std::string folder, std::string program, Session& session)
      : folder_(std::move(folder)),
        program_(std::move(program)),
        session_(session),
        letters_(folder_ + std::string(live::dead_letters_name)) {}

  Result<letters::Letters::Page> read(const letters::FilterTexts& which, std::size_t offset, std::size_t letters_max) override {
    VARPULIS_TRY(const letters::Filter filter, letters::filter_of(which));
    return letters_.read(filter, offset, letters_max);
  }
  Result<std::uint64_t> remove(const letters::FilterTexts& which) override {
    VARPULIS_TRY(const letters::Filter filter, letters::filter_of(which));
    return letters_.remove(filter);
  }

  Result<letters::Replayed> replay(const letters::FilterTexts& which, bool all_to_input) override {
    VARPULIS_TRY(const letters::Filter filter, letters::filter_of(which));
    if (program_.empty())
      return Error(ErrorCode::invalid_argument,
                   "replaying from a state directory requires the program. Hint: pass its file with -f");
    VARPULIS_TRY(std::string text, read_program(program_));
    const ProgramText program{.name = program_, .text = std::move(text)};
    const std::shared_ptr<const plan::Plan> plan = load(program, sema::Purpose::run, session_);
    if (!plan)
      return Error(
          ErrorCode::invalid_data,
          fmt::format("{} is invalid, so nothing was replayed. Hint: fix the errors above and retry", program_));
    RunClock clock(session_.interrupted);
    std::int64_t until = 0;
    const auto pause = [&] { return clock.now() < until && clock.wait_until(clock.now() + pause_time); };
    const auto tell = [this](std::string_view news) { session_.error.write(fmt::format("note: {}\n", news)); };
    letters::Sender sender(plan, session_.catalog, {.show = [this](std::string_view line) { session_.out.write(line); }, .tell = tell}, pause);
    std::optional<Result<std::unique_ptr<JournalInput>>> input;
    const auto give = [&](const std::vector<letters::Letter>& some) {
      until = clock.now() + patience;
      std::vector<letters::Letter> rows;
      for (const letters::Letter& letter : some) {
        if (letter.is_refused() && !all_to_input) rows.push_back(letter);
      }
      const std::vector<letters::Fate> sent = sender.send(rows);
      std::vector<letters::Fate> fates;
      for (auto row = sent.begin(); const letters::Letter& letter : some) {
        if (letter.is_refused() && !all_to_input) {
          fates.push_back(*row++);
          continue;
        }
        const Result<void> put = hand_over(letter, *plan, [&]() -> Result<JournalInput*> {
          if (!input) input.emplace(JournalInput::open(folder_, program, session_));
          if (!*input) return input->error();
          return (**input).get();
        });
        fates.push_back(put ? letters::Fate{.is_accepted = true} : letters::Fate{.cause = put.error().message()});
      }
      return fates;
    };
    return letters::replay(letters_, filter, give, [this] { return !session_.interrupted; });
  }

 private:
  /// What is no event is told as that, whatever else is in its way.
  static Result<void> hand_over(const letters::Letter& letter, const plan::Plan& plan, const std::function<Result<JournalInput*>()>& opened) {
    VARPULIS_TRY(const std::string event, letters::event_of(letter, plan));
    VARPULIS_TRY(JournalInput* const input, opened());
    if (plan.sources.empty())
      return Error(ErrorCode::unsupported,
                   "cannot replay events: the program has no .from connector. Hint: pass the "
                   "records to `varpulis run` in an input file");
    const auto same = std::ranges::find(plan.sources, letter.input, &sema::BoundSource::connector);
    const auto source = same == plan.sources.end() ? std::ranges::find(plan.sources, letter.source, &sema::BoundSource::event) : same;
    return input->put(source == plan.sources.end() ? plan.sources.front().connector : source->connector, event);
  }

  std::string folder_, program_;
  Session& session_;
  letters::Letters letters_;
};

}  // namespace

Result<std::unique_ptr<LetterPlace>> letters_in_folder(const std::string& folder, const std::string& program, Session& session) {
  std::error_code error;
  if (!std::filesystem::is_directory(folder, error))
    return Error(ErrorCode::not_found,
                 fmt::format("directory {} not found. Hint: pass the --state-dir of the pipeline", folder));
  if (std::filesystem::is_directory(folder + "/programs", error)) {
    return Error(ErrorCode::invalid_argument,
                 fmt::format("{} is the state directory of a server. Hint: use --program NAME to query the server, "
                             "or pass a subdirectory of {}/programs",
                             folder, folder));
  }
  return std::unique_ptr<LetterPlace>(std::make_unique<FolderLetters>(folder, program, session));
}

}  // namespace varpulis::app
