#include "sim/runner.h"

namespace varpulis::sim {

std::shared_ptr<ProgramRun> Runner::find(std::string_view id) const {
  const auto found = runs_.find(id);
  return found == runs_.end() ? nullptr : found->second;
}

std::optional<hosting::Status> Runner::status(std::string_view id) const {
  const std::shared_ptr<ProgramRun> run = find(id);
  return run ? std::optional(run->status()) : std::nullopt;
}

void Runner::start(hosting::Assignment program, Start /*how*/, Done<void> opened, Done<hosting::Recovery> started) {
  const std::string id = program.id;
  std::shared_ptr<ProgramRun> run = find(id);
  if (!run || !run->status().is_active()) {
    end_now(id);
    if (is_closed_) return opened(Error(ErrorCode::unavailable, "the worker stops"));
    runs_[id] = run = ProgramRun::start(premises_, std::move(program), false);
  }
  opened({});
  run->when_started(std::move(started));
}

void Runner::reload(hosting::Assignment program, Keep keep, Done<void> done) {
  if (const std::shared_ptr<ProgramRun> run = find(program.id)) run->reload(program, std::move(keep), std::move(done));
  else done(Error(ErrorCode::unavailable, "it does not run"));
}

void Runner::pause(const std::string& id, std::function<void(std::vector<std::string> notes)> done) {
  if (const std::shared_ptr<ProgramRun> run = find(id)) run->pause();
  premises_.process.world().count("programs paused");
  done({});
}

void Runner::end_now(const std::string& id) {
  if (const auto run = runs_.extract(id)) run.mapped()->end();
}

void Runner::end(const std::string& id, std::function<void()> done) {
  end_now(id);
  done();
}

Result<void> Runner::remove_now(const std::string& id, std::uint32_t number) {
  end_now(id);
  if (number != 0) VARPULIS_CHECK(premises_.journal.release(number, premises_.journal.next_number(number)));
  VARPULIS_CHECK(reach(premises_.folder, premises_.process, false));
  premises_.folder.checkpoints.erase(id);
  premises_.folder.letters.erase(id);
  return {};
}

void Runner::remove(const std::string& id, std::uint32_t number, Done<void> done) { done(remove_now(id, number)); }

void Runner::look_for_room() {
  static_cast<void>(premises_.journal.look_for_room());
  for (const auto& [id, run] : runs_) run->wake();
}

void Runner::close(bool saves) {
  is_closed_ = true;
  for (const auto& [id, run] : decltype(runs_)(runs_)) saves ? run->pause() : run->end();
}

}  // namespace varpulis::sim
