#include "cluster/coordinator/deliveries.h"

#include "base/hinted_message.h"
#include "hosting/in_doubt.h"

namespace varpulis::cluster {

Deliveries::Deliveries(Coordinator& coordinator, std::string run)
    : Deliveries({.scheduler = coordinator.scheduler(),
                  .link = coordinator.link(),
                  .locate = [&coordinator](std::string_view program) { return coordinator.locate(program); },
                  .heartbeat_timeout = [&coordinator] { return coordinator.options().policy.timeout; }},
                 std::move(run)) {}

void Deliveries::take(const std::string& program, hosting::ForwardedRequest request, std::string followed,
                      Done<hosting::Taken> done) {
  MutexLock lock(mutex_);
  Queue& queue = queues_[program];
  if (is_closed_ || queue.bytes >= waiting_bytes_max) {
    const Error refusal = is_closed_
                              ? Error(ErrorCode::unavailable,
                                      "this node is shutting down; the events were not accepted. Hint: send them again")
                              : Error(ErrorCode::limit_exceeded,
                                      "the event queue for the pipeline's worker is full. Hint: retry with backoff");
    lock.unlock();
    return done(refusal);
  }
  std::string delivery = fmt::format("{} {}", run_, ++numbers_);
  if (request.key.empty()) request.key = fmt::format("{}delivered {}", live::RequestKeys::internal_prefix, delivery);
  queue.bytes += request.size();
  queue.followed = std::move(followed);
  queue.waiting.push_back({.request = std::move(request),
                           .delivery = std::move(delivery),
                           .done = std::move(done),
                           .since = parts_.scheduler.now()});
  const bool may_go = queue.sent == 0 && !queue.refusal;
  lock.unlock();
  if (may_go) pass_on(program);
}

bool Deliveries::has_events(const std::string& program) {
  const MutexLock lock(mutex_);
  return queues_.contains(program);
}

bool Deliveries::is_empty() {
  const MutexLock lock(mutex_);
  return queues_.empty();
}

void Deliveries::pass_on(const std::string& program) {
  constexpr std::size_t call_bytes_max = std::size_t{512} << 10U;  // unless one request is larger
  const std::optional<Located> located = parts_.locate(program);
  if (!located || !located->machine || located->machine->is_lost() ||
      !located->placement.is_in(TaskReport::Phase::open))
    return;
  TakeCall call{.program = program, .sender = parts_.sender};
  MutexLock lock(mutex_);
  const auto found = queues_.find(program);
  if (found == queues_.end() || found->second.sent > 0 || found->second.waiting.empty()) return;
  Queue& queue = found->second;
  for (std::size_t bytes = 0; Waiting& each : queue.waiting) {
    if (bytes += each.request.size(); bytes > call_bytes_max && !call.requests.empty()) break;
    call.requests.push_back(std::move(each.request));
    call.deliveries.push_back(each.delivery);
  }
  call.followed = queue.followed;
  queue.sent = call.requests.size();
  // The call only borrows the requests, because a copy would allocate for each event.
  std::string message = wire_bytes(call);
  for (std::size_t i = 0; i < queue.sent; ++i) queue.waiting[i].request = std::move(call.requests[i]);
  queue.generation = located->placement.record->generation;
  queue.path = located->machine->path.version;
  const std::uint64_t number = queue.call = ++numbers_;
  lock.unlock();
  const auto respond = [this, program, number](const Result<std::string>& bytes) {
    auto outcome = bytes ? wire_value<Outcome<TakeCall::Answer>>(*bytes) : bytes.error();
    take_answer(program, number, outcome ? std::move(*outcome).result() : outcome.error());
  };
  parts_.link.send(located->machine->endpoint, TakeCall::name, std::move(message), respond);
}

void Deliveries::take_answer(const std::string& program, std::uint64_t call, Result<TakeCall::Answer> answer) {
  Answers answers;
  MutexLock lock(mutex_);
  const auto found = queues_.find(program);
  if (found == queues_.end() || found->second.call != call) return;
  Queue& queue = found->second;
  if (answer && answer->size() != queue.sent)
    answer = Error(ErrorCode::io,
                   "invalid response from the pipeline's worker. Hint: check that worker's log; the events may have "
                   "been processed, so resend them only with their original Idempotency-Key");
  auto next = queue.waiting.begin();
  for (std::size_t i = 0, count = std::exchange(queue.sent, 0); i < count; ++i) {
    Result<hosting::Taken> own = answer ? std::move((*answer)[i]).result() : answer.error();
    const ErrorCode code = own ? ErrorCode::internal : own.error().code();
    if (code == ErrorCode::unavailable || code == ErrorCode::io) {
      next->may_be_taken = next->may_be_taken || answer || code == ErrorCode::io;
      queue.refusal = own.error();
      ++next;
      continue;
    }
    // The refusal of a retry says nothing about the earlier attempt.
    if (!own && next->may_be_taken) own = hosting::in_doubt(own.error());
    queue.bytes -= next->request.size();
    answers.emplace_back(std::move(next->done), std::move(own));
    next = queue.waiting.erase(next);
  }
  const bool may_go = !queue.refusal && !queue.waiting.empty();
  if (queue.waiting.empty()) queues_.erase(found);
  lock.unlock();
  for (auto& [done, result] : answers) done(std::move(result));
  if (may_go) pass_on(program);
}

void Deliveries::refuse(Queue& queue, std::int64_t moment, const Error& cause, Answers& answers) {
  const auto first = queue.waiting.begin() + static_cast<std::ptrdiff_t>(queue.sent);
  const Error unaccepted(cause.code(),
                         before_hint(cause.message(), "; the events were not accepted and can be sent again"));
  auto each = first;
  for (; each != queue.waiting.end() && each->since < moment; ++each) {
    queue.bytes -= each->request.size();
    answers.emplace_back(std::move(each->done), each->may_be_taken ? hosting::in_doubt(cause) : unaccepted);
  }
  queue.waiting.erase(first, each);
}

void Deliveries::look_after() {
  // Beyond the time-out of a machine, so that a failover is a delay for clients, and no error.
  constexpr std::int64_t takeover_time = 10 * ns_per_s;
  std::vector<std::string> programs;
  {
    const MutexLock lock(mutex_);
    for (const auto& [program, queue] : queues_) programs.push_back(program);
  }
  const std::int64_t oldest = parts_.scheduler.now() - parts_.heartbeat_timeout() - takeover_time;
  for (const std::string& program : programs) {
    const std::optional<Located> located = parts_.locate(program);
    const hosting::Status status = located ? status_of(located->placement, located->owner())
                                           : hosting::Status{.state = hosting::Status::State::stopped,
                                                             .failure = {"error", "the pipeline was removed"}};
    Answers answers;
    {
      const MutexLock lock(mutex_);
      const auto found = queues_.find(program);
      if (found == queues_.end()) continue;
      Queue& queue = found->second;
      // Its machine may never answer.
      if (queue.sent > 0 &&
          (!located || located->placement.record->generation != queue.generation || !located->machine ||
           located->machine->is_lost() || located->machine->path.version != queue.path)) {
        for (; queue.sent > 0; --queue.sent) queue.waiting[queue.sent - 1].may_be_taken = true;
        queue.call = 0;
      }
      std::string trouble = located ? trouble_of(located->placement, located->owner()).message : status.failure.message;
      if (trouble.empty())
        trouble = queue.refusal ? queue.refusal->message() : "the worker is not accepting events yet";
      queue.refusal.reset();
      const ErrorCode code =
          status.state == hosting::Status::State::paused ? ErrorCode::cancelled : ErrorCode::unavailable;
      refuse(queue, status.is_active() ? oldest : INT64_MAX, Error(code, "the pipeline is not running: " + trouble),
             answers);
      if (queue.waiting.empty()) queues_.erase(found);
    }
    for (auto& [done, result] : answers) done(std::move(result));
    pass_on(program);
  }
}

void Deliveries::close() {
  Answers answers;
  {
    const MutexLock lock(mutex_);
    is_closed_ = true;
    for (auto& [program, queue] : std::exchange(queues_, {})) {
      for (; queue.sent > 0; --queue.sent) queue.waiting[queue.sent - 1].may_be_taken = true;
      refuse(queue, INT64_MAX,
             Error(ErrorCode::unavailable, "this node is shutting down. Hint: retry after it has restarted"), answers);
    }
  }
  for (auto& [done, result] : answers) done(std::move(result));
}

}  // namespace varpulis::cluster
