// Events that clients hand over, and the answers that they get.
#include "hosting/crash_watch.h"
#include "hosting/program_sink.h"
#include "live/backfill.h"

namespace varpulis::hosting {
namespace {

// With more state one event may close so many windows that it takes long.
constexpr std::uint64_t brief_state_bytes_max = 1 << 20;
constexpr std::int64_t checkpoint_margin = 100 * ns_per_ms;

}  // namespace

std::optional<Error> Program::refusal() const {
  if (failure_) return failure_;
  if (std::optional<Error> lack = lack_of_room()) return lack;
  if (is_replaced_)
    return Error(ErrorCode::unavailable,
                 fmt::format("pipeline {} is being updated. Hint: retry in a few seconds", who_.name));
  if (requests_.size() < requests_max && instance_->intake()->has_room()) return std::nullopt;
  return Error(
      ErrorCode::limit_exceeded,
      fmt::format("the input queue of pipeline {} is full. Hint: retry with backoff, or send events more slowly",
                  who_.name));
}

void Program::take(const std::vector<std::string_view>& events, std::function<void(Result<Taken>)> done,
                   const Lend& lend, const live::RequestKeys& keys) {
  if (!role().reports_times()) expects_requests_.store(true, std::memory_order_relaxed);
  {
    MutexLock lock(mutex_);
    if (const std::optional<Error> refused = refusal()) {
      lock.unlock();
      return done(*refused);
    }
    if (instance_->backfill().is_active() && !live::HistoryPart::of(keys.request)) {
      lock.unlock();
      return done(
          Error(ErrorCode::unavailable,
                fmt::format("pipeline {} accepts live events only after its backfill. Hint: retry later", who_.name)));
    }
    if (role().gets_marks()) count_requested(events);
    requests_.push_back({.last = instance_->intake()->take(events, keys), .answer = {}, .done = std::move(done)});
  }
  if (!lend) return wake();
  // All that comes until the thread is free shares one step.
  if (awaits_lent_thread_.exchange(true)) return;
  lend([weak = weak_from_this()](bool is_lent) {
    const std::shared_ptr<Program> own = weak.lock();
    if (!own) return;
    own->awaits_lent_thread_ = false;
    if (is_lent) own->surroundings_.executor.run_here(*own);
    else own->wake();
  });
}

bool Program::is_step_brief() const {
  {
    const MutexLock lock(mutex_);
    if (!asked_.empty() || is_closing_) return false;
  }
  if (state_ != State::running || reload_ || backfilling_ || has_connectors_ || tasks_ ||
      account_->bytes() > brief_state_bytes_max)
    return false;
  return !instance_->deployment().may_save_until(surroundings_.clock.now() + checkpoint_margin, instance_->input());
}

Program::Next Program::run_briefly() {
  if (!is_step_brief()) return at_once;
  const RunningHere running(crash_note_);
  const MemoryWatch::Step watched(surroundings_.memory_watch, who_.folder);
  const Next next = step_or_stop();
  // A step that has taken something asks for another one, which mostly finds out that nothing is left.
  return next == Next(at_once) && is_step_brief() ? step_or_stop() : next;
}

/// In the last epoch.
std::uint64_t Program::request_events() const {
  std::uint64_t events = 0;
  for (const live::RequestPart& part : instance_->intake()->requests().parts) events += part.end - part.begin;
  return events;
}

/// Listeners get the results of a request before it is answered, and those of the next one afterwards.
void Program::give_results() {
  live::Intake& intake = *instance_->intake();
  const live::RequestProgress& progress = intake.requests();
  std::vector<Sink::Piece> pieces = sink_->take();
  events_ = instance_->engine().events();
  for (const Sink::Piece& piece : pieces) outputs_ += piece.results.count;

  std::vector<Request> answered;
  {
    const MutexLock lock(mutex_);
    auto piece = pieces.cbegin();
    auto part = progress.parts.begin();
    for (; !requests_.empty(); requests_.pop_front()) {
      Request& first = requests_.front();
      for (; piece != pieces.cend() && piece->call <= first.last; ++piece) {
        if (piece->call == first.last) first.answer.results += piece->results.text;
      }
      for (; part != progress.parts.end() && part->call <= first.last; ++part) {
        if (part->call != first.last) continue;
        first.answer.bad_records += part->bad_records;
        first.answer.repeated += part->repeats.events;
        first.answer.is_conflict = first.answer.is_conflict || part->repeats.is_conflict;
      }
      if (first.last > progress.read) break;
      answered.push_back(std::move(first));
    }
  }
  intake.clear_request_parts();

  auto request = answered.begin();
  for (Sink::Piece& piece : pieces) {
    for (; request != answered.end() && request->last < piece.call; ++request)
      request->done(std::move(request->answer));
    std::string recent = piece.last_lines_with_types();
    give(std::move(piece.results), std::move(recent));
  }
  for (; request != answered.end(); ++request) request->done(std::move(request->answer));
}

}  // namespace varpulis::hosting
