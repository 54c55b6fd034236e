// A backfill from the sources: gives the job the offsets that the pipeline has reached, and completes the reload.
#include "hosting/backfill_job.h"
#include "hosting/program.h"
#include "live/backfill.h"
#include "live/kept_events.h"

namespace varpulis::hosting {
namespace {

using BackfillState = BackfillStatus::State;

constexpr std::int64_t abandoned_after = ns_per_minute;
constexpr std::int64_t backfilled_reload_timeout = 20 * ns_per_s;
/// After a longer time, one more pass shortens the last one.
constexpr std::int64_t recent_pass = 2 * ns_per_s;
constexpr std::int64_t backfill_check_interval = 50 * ns_per_ms;

}  // namespace

Program::Backfilling::Backfilling() = default;
Program::Backfilling::~Backfilling() = default;

Result<BackfillStatus> Program::start_backfill(BackfillRequest request) {
  VARPULIS_CHECK(check_changeable());
  const live::Backfill& upload = instance_->backfill();
  if (upload.is_active() && upload.events() > 0)
    return Error(ErrorCode::invalid_argument,
                 fmt::format("pipeline {} has received part of a history from files. Hint: complete that backfill, or "
                             "undeploy the pipeline",
                             who_.name));
  cancel_backfill("another backfill has replaced this one");
  const live::Instance::Options own = instance_options();
  live::SourceBackfill::Options options{.targets = {}, .from = request.from, .engine = own.engine};
  VARPULIS_TRY(options.targets, live::backfill_targets(upload.is_active() ? nullptr : plan_.get(),
                                                       instance_->engine().clock(), *request.plan, request.streams));
  options.needs_whole_objects = live::may_keep_events(*request.plan) || live::may_show_events(*request.plan);
  options.intake.input.idle_wait_ms = 0;
  options.intake.pause_bytes = own.intake->pause_bytes;
  options.intake.waiting_bytes_max = own.intake->waiting_bytes_max;
  options.intake.protected_inputs = instance_->intake()->protected_inputs();
  auto next = std::make_unique<Backfilling>();
  next->has_targets = !options.targets.empty();
  next->adds_sources = upload.is_active() || instance_->changes_sources(*request.plan);
  next->source = std::move(request.source);
  next->job = std::make_unique<BackfillJob>(std::move(request.id),
                                            BackfillJob::Surroundings{.executor = surroundings_.executor,
                                                                      .memory = surroundings_.memory,
                                                                      .clock = surroundings_.clock,
                                                                      .tenant = who_.tenant,
                                                                      .wake_pipeline = [this] { wake(); }});
  engine::SilentSink unused;
  VARPULIS_CHECK(next->job->open(*request.plan,
                                 {.results = unused,
                                  .catalog = &surroundings_.catalog,
                                  .clock = &surroundings_.clock,
                                  .identity = who_.state_id,
                                  .permissions = surroundings_.permissions},
                                 std::move(options)));
  backfilling_ = std::move(next);
  return backfill_status();
}

BackfillStatus Program::backfill_status() {
  if (!backfilling_) return {};
  backfilling_->asked_at = surroundings_.clock.now();
  return backfilling_->job->status();
}

void Program::cancel_backfill(std::string_view reason) {
  if (!backfilling_) return;
  const Error error(ErrorCode::unavailable, fmt::format("{}. Hint: repeat the backfill", reason));
  backfilling_->job->fail(error);
  if (const auto reload = std::exchange(backfilling_->reload, std::nullopt)) reload->done(error);
}

bool Program::reload_with_backfill(ReloadRequest& request) {
  if (!backfilling_ || backfilling_->reload || request.source != backfilling_->source ||
      backfilling_->job->state() != BackfillState::ready)
    return false;
  if (!backfilling_->has_targets) {
    begin_reload(std::move(request), live::BackfilledState());
    return true;
  }
  const std::int64_t now = surroundings_.clock.now();
  backfilling_->reload = std::move(request);
  backfilling_->reload_deadline = now + backfilled_reload_timeout;
  backfilling_->needs_pass = now - backfilling_->pass_began_at > recent_pass;
  return true;
}

bool Program::is_held_for_backfill() {
  if (!backfilling_ || !backfilling_->reload) return false;
  Backfilling& own = *backfilling_;
  if (state_ == State::stopped) cancel_backfill("the pipeline has stopped");
  if (!own.reload) return false;
  const bool is_idle = own.job->is_idle();  // first, because the result is set at the same moment
  if (own.job->state() == BackfillState::failed) {
    std::exchange(own.reload, std::nullopt)->done(Error(ErrorCode::unavailable, own.job->status().error));
  } else if (auto result = own.is_holding ? own.job->take_result() : std::nullopt) {
    begin_reload(*std::exchange(own.reload, std::nullopt), std::move(result));
  } else if (surroundings_.clock.now() >= own.reload_deadline) {
    const Error timeout(ErrorCode::unavailable,
                        fmt::format("the backfill did not reach pipeline {} within {} s, so nothing was changed. Hint: "
                                    "check that the pipeline keeps up with its sources, then retry",
                                    who_.name, backfilled_reload_timeout / ns_per_s));
    std::exchange(own.reload, std::nullopt)->done(timeout);
  }
  own.is_holding = own.is_holding && own.reload && !is_idle;
  return own.is_holding || reload_;
}

Program::Next Program::advance_backfill() {
  if (!backfilling_) return {};
  Backfilling& own = *backfilling_;
  const std::int64_t now = surroundings_.clock.now();
  if (state_ == State::stopped) cancel_backfill("the pipeline has stopped");
  if (now >= own.asked_at + abandoned_after && !own.reload) {
    backfilling_.reset();
    return {};
  }
  const BackfillState state = own.job->state();
  const bool wants_pass = state == BackfillState::waiting || state == BackfillState::reading || own.reload;
  if (!wants_pass) return own.asked_at + abandoned_after;
  if (own.is_holding || !own.job->is_idle() || state_ != State::running || instance_->is_standby())
    return now + backfill_check_interval;
  const live::Intake& intake = *instance_->intake();
  std::optional<live::SourceOffsets> offsets = intake.settled_offsets();
  if (!offsets) return now + backfill_check_interval;
  own.is_holding = own.reload && !std::exchange(own.needs_pass, false);
  own.pass_began_at = now;
  const auto time = own.adds_sources ? std::optional(EventTime{surroundings_.clock.date()}) : std::nullopt;
  own.job->begin({.bounds = {.offsets = *std::move(offsets), .time = time},
                  .clock = instance_->engine().clock(),
                  .limits = intake.watermark_limits(),
                  .pipeline_bytes = account_->bytes(),
                  .is_last = own.is_holding});
  return now + backfill_check_interval;
}

}  // namespace varpulis::hosting
