// What people ask of a program to understand it: its last input, what flows through it, and its checkpoints.

#include <filesystem>

#include "hosting/host.h"
#include "hosting/local_worker.h"
#include "live/checkpoint_file.h"
#include "os/file_system.h"

namespace varpulis::hosting {
namespace {

Error recording_disabled() {
  return {ErrorCode::unsupported,
          "recording of recent events is disabled. Hint: start the server with --max-recording greater than 0"};
}

Error too_many_replays() {
  return {ErrorCode::limit_exceeded, "too many requests for recorded events are queued. Hint: retry later"};
}

using SavedBytes = std::shared_ptr<const std::string>;

Result<engine::StatePage> page_of(const plan::Plan& plan, const SavedBytes& bytes, const InspectCall& request) {
  if (!bytes) return engine::view_state(plan, nullptr, request.query, request.share);
  VARPULIS_TRY(const state::SavedState saved, state::SavedState::open(*bytes));
  return engine::view_state(plan, &saved, request.query, request.share);
}

Result<std::vector<state::BlobName>> parts_of_checkpoint(const std::string& folder) {
  std::vector<std::string> damaged;
  VARPULIS_TRY(const std::optional<live::Checkpoint> newest,
               live::CheckpointFolder(folder, checkpoints_name).latest(damaged));
  const auto names_in = [](const state::SavedState& saved) {
    std::vector<state::BlobName> names;
    for (const state::Blob& blob : saved.blobs()) names.push_back(blob.name);
    return names;
  };
  if (!newest) return std::vector<state::BlobName>();
  if (newest->mapped) return names_in(newest->mapped->parts);
  VARPULIS_TRY(const state::SavedState saved, state::SavedState::open(newest->engine));
  return names_in(saved);
}

}  // namespace

live::RecordedInput Program::replay_settings() {
  const bool has_intake = instance_ && instance_->intake() != nullptr;
  return {.protected_inputs = has_intake ? instance_->intake()->protected_inputs() : std::vector<std::string>(),
          .idle_timeout = surroundings_.limits.idle_timeout,
          .max_delay = surroundings_.limits.max_delay};
}

void LocalWorker::answer(const RecordedInputCall& request, Done<live::RecordedInput> done) {
  const Run run = run_of(request.program);
  if (!run.program) return done(not_here(request.program));
  if (run.program->recent_input() == nullptr) return done(recording_disabled());
  run.program->between_steps(
      [this, own = run.program.get(), owner = owner_of(request.program), done = std::move(done)] {
        const auto copy = [input = own->recent_input(), settings = own->replay_settings(), done] {
          live::RecordedInput recorded = settings;
          recorded.set_entries(*input, RecordedInputCall::bytes_max);
          done(std::move(recorded));
        };
        if (!replays_.try_add(owner, copy)) done(too_many_replays());
      });
}

void LocalWorker::answer(const RecentEventsCall& request, Done<live::RecentEvents> done) {
  const Run run = run_of(request.program);
  if (!run.program) return done(not_here(request.program));
  if (run.program->recent_input() == nullptr) return done(recording_disabled());
  run.program->between_steps([this, own = run.program.get(), owner = owner_of(request.program),
                              stretch = request.stretch, done = std::move(done)] {
    const auto read = [this, input = own->recent_input(), plan = own->plan(), stretch, done] {
      done(live::recent_events(*input, *plan, host_.catalog(), clock_, stretch));
    };
    if (!replays_.try_add(owner, read)) done(too_many_replays());
  });
}

void LocalWorker::answer(const TaskProgressCall& request, Done<TaskProgress> done) {
  const Result<Run> run = unpaused(request.program);
  if (!run) return done(run.error());
  run->program->between_steps([own = run->program.get(), holds = request.holds_clock, done = std::move(done)] {
    own->await_peers(holds);
    done(own->progress());
  });
}

void LocalWorker::answer(const InspectCall& request, Done<engine::StatePage> done) {
  const Result<Run> run = unpaused(request.program);
  if (!run) return done(run.error());
  run->program->between_steps(
      [this, own = run->program.get(), request, owner = owner_of(request.program), done = std::move(done)] {
        const auto view = [this, plan = own->plan(), request, owner, done](const Result<SavedBytes>& bytes) {
          if (!bytes) return done(bytes.error());
          if (!replays_.try_add(owner, [plan, request, done, bytes = *bytes] { done(page_of(*plan, bytes, request)); }))
            done(Error(ErrorCode::limit_exceeded, "too many requests for state are queued. Hint: retry later"));
        };
        const Result<bool> is_needed = engine::needs_state(*own->plan(), request.query, request.share);
        if (!is_needed) done(is_needed.error());
        else if (*is_needed) own->copy_state(view);
        else view(SavedBytes());
      });
}

void LocalWorker::answer(const SampleCall& request, Done<Sample> done) {
  const Run run = run_of(request.program);
  if (!run.program) return done(not_here(request.program));
  run.program->between_steps(
      [own = run.program.get(), name = request.stream, done = std::move(done)] { done(own->sample(name)); });
}

void LocalWorker::answer(const ListCheckpointsCall& request, Done<std::vector<CheckpointFile>> done) {
  if (!keeps_state()) return done(std::vector<CheckpointFile>());
  const live::CheckpointFolder folder(host_.folder_of(request.program), checkpoints_name);
  chores_.add(owner_of(request.program), [path = folder.path(), done = std::move(done)] {
    std::vector<CheckpointFile> files;
    std::error_code none_yet;
    for (const auto& file : std::filesystem::directory_iterator(path, none_yet)) {
      const auto [status, error] = os::status(file.path().string());
      if (file.path().has_extension() || error) continue;
      files.push_back({.name = file.path().filename().string(), .bytes = status.size, .saved_at = status.modified});
    }
    // Their names end with their numbers.
    std::ranges::sort(files, std::greater(),
                      [](const CheckpointFile& file) { return std::pair(file.name.size(), file.name); });
    done(std::move(files));
  });
}

void LocalWorker::answer(const StatePartsCall& request, const Done<StatePartsCall::Answer>& done) {
  const Run run = run_of(request.program);
  if (run.program && (status_of(run).is_active() || !keeps_state())) return done(*run.parts);
  if (!keeps_state()) return done(StatePartsCall::Answer());
  const auto read = [folder = host_.folder_of(request.program), done] { done(parts_of_checkpoint(folder)); };
  if (!replays_.try_add(owner_of(request.program), read))
    done(Error(ErrorCode::limit_exceeded, "too many requests for stored state are queued. Hint: retry later"));
}

}  // namespace varpulis::hosting
