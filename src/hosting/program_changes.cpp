// Another version of a program, or another state, takes the place of the one that runs.
#include "hosting/program.h"

namespace varpulis::hosting {
namespace {

/// As when_started() tells what keeps a program from starting.
Error as_at_start(const Error& cause) { return Error(ErrorCode::unavailable, cause.message()); }

}  // namespace

/// All that can fail comes before `keep`, and leaves the version that runs as it is.
Result<std::vector<plan::StreamChange>> Program::reload(std::shared_ptr<const plan::Plan> plan,
                                                        const std::function<Result<void>()>& keep) {
  VARPULIS_CHECK(prepare_change());
  // The state is saved, and loaded into a second engine.
  VARPULIS_CHECK(claim_for_request(3 * account_->bytes()));
  std::unique_ptr<live::Intake> intake;
  if (!live::Intake::asks_the_same(*plan_, *plan)) { VARPULIS_TRY(intake, open_intake(*plan)); }
  VARPULIS_TRY(live::SinkPorts ports, live::SinkPorts::open(*plan, surroundings_.catalog, sink_host(),
                                                            surroundings_.clock, live::Patience::of_driver, receipts_.get()));
  std::unique_ptr<engine::Engine> engine = make_engine(plan);
  Result<std::vector<plan::StreamChange>> loaded = engine->load(deployment_->engine().save());
  if (!loaded && loaded.error().code() == ErrorCode::version_mismatch) {
    // load() takes a version that has none of the streams for another program's; a reload may replace all of them.
    engine = make_engine(plan_);
    VARPULIS_CHECK(engine->load(deployment_->engine().save()));
    loaded = engine->reload(plan);
  }
  VARPULIS_TRY(std::vector<plan::StreamChange> changes, std::move(loaded));
  // Whichever version a crash leaves stored, it gets no event that this one has taken.
  VARPULIS_CHECK(save_now());
  if (intake) {
    VARPULIS_CHECK(replace_intake(std::move(intake), keep));
  } else {
    if (const Result<void> started = intake_->start(); !started) return as_at_start(started.error());
    if (keep) VARPULIS_CHECK(keep());
    intake_->use(*plan);
  }
  deployment_->replace(std::move(engine));
  *ports_ = std::move(ports);
  use(std::move(plan));
  // This version may keep less.
  if (scale_.bytes() > surroundings_.memory.noticed_bytes()) {
    scale_.weigh(deployment_->engine(), {.process = surroundings_.memory.used()});
  }
  // The checkpoint before does not know where the files end that this version alone writes to.
  VARPULIS_CHECK(save_now());
  return changes;
}

void Program::reload(std::shared_ptr<const plan::Plan> plan, Keep keep,
                     std::function<void(Result<std::vector<plan::StreamChange>>)> done) {
  between_steps([this, plan = std::move(plan), keep = std::move(keep), done = std::move(done)] {
    done(reload(plan, [&keep] {
      const auto kept = std::make_shared<std::promise<Result<void>>>();
      std::future<Result<void>> answer = kept->get_future();
      keep([kept](Result<void> result) { kept->set_value(std::move(result)); });
      return answer.get();
    }));
  });
}

Result<void> Program::prepare_change() {
  if (state_ != State::stopped && !is_resumed_) {
    if (const Result<void> resumed = resume(); !resumed) fail(resumed.error());
  }
  if (state_ == State::stopped)
    return Error(ErrorCode::unavailable, fmt::format("{} does not run: {}", who_.name, failure()));
  if (!is_resumed_)
    return Error(ErrorCode::unavailable, fmt::format("{} has not taken up its work yet: try again", who_.name));
  deployment_->drain();
  return ports_->pass_on(true);
}

/// The checkpoint has the rows that sinks still lack. A write that fails stops the program.
Result<void> Program::save_now() {
  const Result<bool> is_saved = deployment_->save(*intake_);
  if (!is_saved) {
    fail(is_saved.error());
    return is_saved.error();
  }
  if (!*is_saved)
    return Error(ErrorCode::unavailable, fmt::format("{} cannot save its state yet: try again", who_.name));
  return {};
}

/// The connectors of `.from` are others now. Nothing that came is lost, and nothing read twice. On error the intake of before goes on.
Result<void> Program::replace_intake(std::unique_ptr<live::Intake> next, const std::function<Result<void>()>& keep) {
  {
    const std::lock_guard lock(mutex_);
    is_replaced_ = true;
  }
  Result<void> done = start_in_place(*next);
  if (done && keep) done = keep();
  if (done) {
    use(std::move(next));
  } else {
    next.reset();  // it may hold an address that the sources of before need
    if (const Result<void> restarted = intake_->start(); !restarted) fail(restarted.error());
  }
  std::deque<Request> requests;
  {
    const std::lock_guard lock(mutex_);
    is_replaced_ = false;
    if (done) requests = std::exchange(requests_, {});
  }
  // Their events are read next, by an intake that does not know who asked.
  for (Request& request : requests) request.done(std::move(request.answer));
  return done;
}

/// The sources that run are closed first: those of `next` may listen at the same address, or give a broker the same name.
Result<void> Program::start_in_place(live::Intake& next) {
  VARPULIS_TRY(const bool is_kept, intake_->hand_over());
  if (!is_kept)
    return Error(ErrorCode::unavailable,
                 fmt::format("the journal has no room for what has come to {}: make some on the disk, and try again",
                             who_.name));
  codec::Resumption resumption;
  VARPULIS_TRY([[maybe_unused]] const bool is_resumed, next.resume(intake_->places(), resumption));
  const Result<void> started = next.start();
  return started ? started : as_at_start(started.error());
}

Result<std::string> Program::snapshot() {
  if (!is_resumed_) return Error(ErrorCode::unavailable, fmt::format("{} has not taken up its work yet", who_.name));
  VARPULIS_CHECK(claim_for_request(3 * account_->bytes()));
  std::string bytes = deployment_->engine().save();
  // The caller makes base64, JSON and an answer of it.
  account_->release();
  VARPULIS_CHECK(claim_for_request(6 * bytes.size()));
  return bytes;
}

Result<void> Program::restore(std::string_view snapshot) {
  VARPULIS_CHECK(prepare_change());
  VARPULIS_CHECK(claim_for_request(6 * snapshot.size()));
  VARPULIS_CHECK(deployment_->restore(make_engine(plan_), snapshot));
  scale_.set(snapshot.size());
  estimate_state();
  return save_now();
}

}  // namespace varpulis::hosting
