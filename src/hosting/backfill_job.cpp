#include "hosting/backfill_job.h"

#include <fmt/format.h>

namespace varpulis::hosting {
namespace {

using JobState = BackfillStatus::State;

/// After a pass this short, the pipeline can afford to wait for the next one.
constexpr std::int64_t short_pass = 5 * ns_per_s;
constexpr std::int64_t progress_interval = 100 * ns_per_ms;
constexpr std::size_t backfill_notes_max = 100;

bool has_ended(JobState state) { return state == JobState::complete || state == JobState::failed; }

}  // namespace

BackfillJob::BackfillJob(std::string id, Surroundings surroundings)
    : Task(group),
      surroundings_(std::move(surroundings)),
      account_(surroundings_.memory, surroundings_.tenant, [this] { surroundings_.executor.wake(*this); }),
      status_{.state = JobState::waiting, .id = std::move(id)} {}

BackfillJob::~BackfillJob() {
  surroundings_.executor.remove(*this);
  backfill_.reset();
}

Result<void> BackfillJob::open(const plan::Plan& next, live::Instance::Surroundings surroundings,
                               live::SourceBackfill::Options options) {
  {
    const MutexLock lock(mutex_);
    for (const live::BackfillTarget& target : options.targets) status_.streams.push_back(target.stream);
    if (options.targets.empty()) status_.state = JobState::ready;
  }
  if (options.targets.empty()) return {};
  account_.open_buffers();
  surroundings.tell = [this](Severity /*severity*/, std::string_view text) { add_note(text); };
  options.intake.wake = [this] { surroundings_.executor.wake(*this); };
  options.intake.prefetch_bytes = [this] { return account_.prefetch_bytes(); };
  VARPULIS_TRY(auto backfill, live::SourceBackfill::open(next, surroundings, std::move(options)));
  const MutexLock lock(mutex_);  // the budget may have started run()
  backfill_ = std::move(backfill);
  return {};
}

/// Each pass connects again, and so repeats some notes.
void BackfillJob::add_note(std::string_view text) {
  const MutexLock lock(mutex_);
  std::vector<std::string>& notes = status_.notes;
  if (notes.size() > backfill_notes_max || std::ranges::count(notes, text) > 0) return;
  notes.emplace_back(notes.size() == backfill_notes_max ? "further notes are omitted" : text);
}

void BackfillJob::begin(Pass pass) {
  {
    const MutexLock lock(mutex_);
    next_pass_ = std::move(pass);
    result_.reset();
    is_idle_ = false;
    if (status_.state == JobState::waiting) status_.state = JobState::reading;
  }
  surroundings_.executor.wake(*this);
}

bool BackfillJob::is_idle() const {
  const MutexLock lock(mutex_);
  return is_idle_;
}

std::optional<live::BackfilledState> BackfillJob::take_result() {
  const MutexLock lock(mutex_);
  return std::exchange(result_, std::nullopt);
}

void BackfillJob::complete(const live::BackfilledState& applied) {
  {
    const MutexLock lock(mutex_);
    status_.state = JobState::complete;
    status_.streams = applied.engine.streams;
    status_.missing_until = applied.engine.missing_until;
  }
  surroundings_.executor.wake(*this);
}

void BackfillJob::fail(const Error& error) {
  {
    const MutexLock lock(mutex_);
    if (has_ended(status_.state)) return;
    status_.state = JobState::failed;
    status_.error = error.message();
    result_.reset();
  }
  surroundings_.executor.wake(*this);
}

JobState BackfillJob::state() const {
  const MutexLock lock(mutex_);
  return status_.state;
}

BackfillStatus BackfillJob::status() const {
  const MutexLock lock(mutex_);
  return status_;
}

BackfillJob::Next BackfillJob::run() {
  if (has_ended(state())) {
    backfill_.reset();
    account_.close();
    return {};
  }
  const Result<Next> next = read();
  if (next) return *next;
  fail(next.error());
  surroundings_.wake_pipeline();
  return {};
}

Result<BackfillJob::Next> BackfillJob::read() {
  VARPULIS_CHECK(check_budget());
  if (!pass_) {
    {
      const MutexLock lock(mutex_);
      pass_ = std::exchange(next_pass_, std::nullopt);
    }
    if (!pass_) return Next();
    pass_began_at_ = surroundings_.clock.now();
    VARPULIS_CHECK(backfill_->begin_pass(pass_->bounds));
  }
  using Progress = live::SourceBackfill::Progress;
  VARPULIS_TRY(const Progress progress, backfill_->step());
  if (progress == Progress::pass_complete || surroundings_.clock.now() >= reports_at_)
    VARPULIS_CHECK(report_progress());
  if (progress == Progress::none) return Next(surroundings_.clock.now() + progress_interval);
  if (progress == Progress::pass_complete) VARPULIS_CHECK(end_pass());
  return Next(at_once);
}

Result<void> BackfillJob::end_pass() {
  const Pass pass = *std::exchange(pass_, std::nullopt);
  const bool is_short = surroundings_.clock.now() - pass_began_at_ < short_pass;
  const bool is_whole = backfill_->has_read_all_splits();
  std::optional<live::BackfilledState> result;
  // The pipeline waits for a last pass, so only then does closing the sources come afterwards.
  if (pass.is_last && is_whole) { VARPULIS_TRY(result, backfill_->finish(pass.clock, pass.limits)); }
  const bool has_result = result.has_value();
  if (!has_result) backfill_->close_sources();
  {
    const MutexLock lock(mutex_);
    result_ = std::move(result);
    is_idle_ = true;
    if (status_.state == JobState::reading && is_short && is_whole) status_.state = JobState::ready;
  }
  surroundings_.wake_pipeline();
  if (has_result) backfill_->close_sources();
  return {};
}

/// The backfill gives way before the budget would stop a running pipeline.
Result<void> BackfillJob::report_progress() {
  reports_at_ = surroundings_.clock.now() + progress_interval;
  live::Instance& instance = backfill_->instance();
  std::uint64_t bytes = 0;
  for (const engine::StreamStatistics& stream : instance.engine().statistics().streams) bytes += stream.state.bytes;
  {
    const MutexLock lock(mutex_);
    status_.events = instance.engine().events();
    status_.bad_records = instance.intake()->counts().bad_records;
    status_.reached = instance.engine().clock();
  }
  const MemoryBudget& memory = surroundings_.memory;
  if (bytes + pass_->pipeline_bytes > memory.limits().program)
    return Error(ErrorCode::limit_exceeded,
                 fmt::format("the backfill has {} MB of state, which together with the pipeline's {} MB exceeds the "
                             "limit of {} MB. Hint: backfill a shorter period, or raise the limit",
                             bytes >> 20U, pass_->pipeline_bytes >> 20U, memory.limits().program >> 20U));
  if (memory.is_under_pressure())
    return Error(ErrorCode::limit_exceeded,
                 fmt::format("the server is short of memory for the backfill: it uses {} of {} MB. Hint: backfill a "
                             "shorter period, or give the server more memory",
                             memory.used() >> 20U, memory.limits().server >> 20U));
  account_.note(bytes, "the backfill");
  return check_budget();
}

/// The budget waits for an answer before it stops the tenant's largest pipeline. Closing the account removes the cause.
Result<void> BackfillJob::check_budget() const {
  if (!account_.is_asked()) return account_.verdict();
  return Error(ErrorCode::limit_exceeded,
               fmt::format("the backfill has {} MB of state, which puts the tenant over its memory limit of {} MB "
                           "(--max-tenant-memory). Hint: backfill a shorter period, or raise the limit",
                           account_.bytes() >> 20U, surroundings_.memory.limits().tenant >> 20U));
}

}  // namespace varpulis::hosting
