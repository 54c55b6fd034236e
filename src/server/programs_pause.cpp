// A pipeline that is paused: it keeps its state and takes nothing, over all restarts, until it is resumed.
#include "server/programs.h"

namespace varpulis::server {
namespace {

constexpr std::int64_t resume_patience = 3 * ns_per_s;

}  // namespace

void Programs::pause(const std::string& id, Done done) {
  turns_.take(id, [this, id, done = std::move(done)](const Turn& turn) {
    const ProgramPtr program = directory_.program(id);
    if (!program) return done(gone(id));
    if (program->is_stopped) return done({});
    const auto closed = [this, program, turn, done](const std::vector<std::string>& notes) {
      log(log_, *program, "was paused");
      for (const std::string& note : notes)
        log(log_, *program, fmt::format("is paused: {}", note), telemetry::LogLevel::warn);
      done({});
    };
    directory_.apply(
        tenancy::ChangeProgram{
            .id = id, .changed_at = program->changed_at, .is_stopped = true, .reason = std::string()},
        [this, id, closed, done](const Result<void>& written) {
          if (written) worker_.pause(id, closed);
          else done(written);
        });
  });
}

void Programs::resume(const std::string& id, Done done) {
  turns_.take(id, [this, id, done = std::move(done)](const Turn& turn) {
    const ProgramPtr program = directory_.program(id);
    if (!program) return done(gone(id));
    const std::optional<hosting::Status> status = worker_.status(id);
    if (!program->is_stopped && status && status->is_active()) return done({});
    directory_.apply(
        tenancy::ChangeProgram{
            .id = id, .changed_at = program->changed_at, .is_stopped = false, .reason = std::string()},
        [this, program, turn, done](const Result<void>& written) {
          if (written) start_resumed(program, turn, done);
          else done(written);
        });
  });
}

void Programs::start_resumed(const ProgramPtr& program, const Turn& turn, Done done) {
  std::uint64_t number = 0;
  {
    const MutexLock lock(mutex_);
    number = ++last_resume_;
    resumes_[number] = {.opened_at = {}, .turn = turn, .done = std::move(done)};
  }
  const auto opened = [this, program, number](const Result<void>& result) {
    // The worker knows nothing of a pipeline that it could not open.
    if (!result)
      return note_reason(program->id, result.error().message(),
                         [this, number, result] { answer_resume(number, result); });
    log(log_, *program, "was resumed");
    const MutexLock lock(mutex_);
    resumes_[number].opened_at = clock_.now();
  };
  const auto started = [this, program, number](const Result<hosting::Recovery>& recovery) {
    if (recovery) log_recovery(log_, *program, *recovery);
    answer_resume(number, recovery ? Result<void>() : recovery.error());
  };
  // Its version may be another one than that of its checkpoint.
  worker_.start(assignment_of(*program), hosting::Worker::Start::new_attempt, opened, started);
}

void Programs::answer_resume(std::uint64_t number, const Result<void>& result) {
  MutexLock lock(mutex_);
  const auto resume = resumes_.extract(number);
  lock.unlock();
  if (resume) resume.mapped().done(result);
}

void Programs::answer_slow_resumes() {
  std::vector<std::uint64_t> slow;
  {
    const MutexLock lock(mutex_);
    for (const auto& [number, resume] : resumes_) {
      if (resume.opened_at && clock_.now() - *resume.opened_at >= resume_patience) slow.push_back(number);
    }
  }
  for (const std::uint64_t number : slow) answer_resume(number, {});
}

void Programs::replace_paused(const hosting::Assignment& version, Done done) {
  worker_.check(
      version, [this, id = version.id, source = version.source, done = std::move(done)](const Result<void>& opens) {
        if (!opens) return done(opens);
        directory_.apply(tenancy::ChangeProgram{.id = id, .changed_at = clock_.date(), .source = source}, done);
      });
}

}  // namespace varpulis::server
