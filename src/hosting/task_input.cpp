#include "hosting/task_input.h"

#include "base/hinted_message.h"
#include "live/request_splitter.h"

namespace varpulis::hosting {
namespace {

using PartResponses = std::vector<std::optional<Result<Taken>>>;  // by task; none: it has no part

/// A 4xx status promises that nothing was processed, so a rejection keeps its code only if all parts agree on it.
Error request_error(const PartResponses& responses, std::size_t failed) {
  const Error& cause = (*responses[failed]).error();
  const auto is_same_rejection = [&cause](const auto& each) {
    return !each || (!*each && each->error().code() == cause.code() && cause.code() != ErrorCode::unavailable);
  };
  const auto parts = std::ranges::count_if(responses, [](const auto& each) { return each.has_value(); });
  if (parts == 1 || std::ranges::all_of(responses, is_same_rejection)) return cause;
  return {
      ErrorCode::unavailable,
      fmt::format("task {} did not acknowledge its part of the request ({}); other tasks may have processed theirs. "
                  "Hint: resend the events with their original Idempotency-Key; without one, they may be duplicated",
                  failed, without_hint(cause.message()))};
}

/// `broadcast`: the events that every task got, which only the first one counts.
Result<Taken> combined_response(const PartResponses& responses, std::uint64_t broadcast) {
  Taken total;
  for (std::size_t task = 0; task < responses.size(); ++task) {
    if (!responses[task]) continue;
    const Result<Taken>& part = *responses[task];
    if (!part) return request_error(responses, task);
    total.results += part->results;
    total.bad_records += part->bad_records;
    total.repeated += part->repeated - (task == 0 ? 0 : std::min<std::uint64_t>(part->repeated, broadcast));
    total.is_conflict = total.is_conflict || part->is_conflict;
  }
  return total;
}

}  // namespace

struct TaskInput::Request {
  Request(live::PeerMarks before, std::uint32_t tasks, Done then)
      : marks(std::move(before)), responses(tasks), done(std::move(then)) {}

  struct Addressee {
    std::uint32_t task = 0;
    std::uint64_t mark_failures = 0;  // MarkCalls::failures when the request began
  };

  live::PeerMarks marks;
  std::vector<Addressee> addressed;  // the tasks that have a part
  std::uint64_t broadcast = 0;
  PartResponses responses;
  Done done;
  std::atomic<std::size_t> pending = 1;  // the parts, and take() itself
};

Result<std::shared_ptr<TaskInput>> TaskInput::open(const plan::Plan& plan, std::uint32_t tasks, Send send) {
  VARPULIS_TRY(std::unique_ptr<live::RequestSplitter> splitter, live::RequestSplitter::open(plan, tasks));
  return std::shared_ptr<TaskInput>(new TaskInput(plan, tasks, std::move(splitter), std::move(send)));
}

TaskInput::TaskInput(const plan::Plan& plan, std::uint32_t tasks, std::unique_ptr<live::RequestSplitter> splitter,
                     Send send)
    : tasks_(tasks), send_(std::move(send)), splitter_(std::move(splitter)), marks_(plan, tasks), mark_calls_(tasks) {}

TaskInput::~TaskInput() = default;

void TaskInput::take(const std::vector<std::string_view>& events, const live::RequestKeys& keys, EventTime arrival,
                     Done done) {
  MutexLock lock(mutex_);
  const auto request = std::make_shared<Request>(marks_, tasks_, std::move(done));
  lock.unlock();
  live::SplitRequest split;
  MutexLock splitting(splitter_mutex_);
  const Result<void> divided = splitter_->divide(events, keys, arrival, request->marks, split);
  splitting.unlock();
  if (!divided) return request->done(divided.error());
  request->broadcast = split.broadcast;
  if (split.has_outliers) {
    // The same clock may have been trusted while this node had seen too few events.
    const EventTime limit{arrival.ns + live::ClockGuard::tolerance};
    request->marks.retract_after(limit);
    const MutexLock again(mutex_);
    marks_.retract_after(limit);
  }
  begin(*request, split);
  for (std::uint32_t task = 0; task < tasks_; ++task) {
    const live::SplitRequest::Part& part = split.parts[task];
    if (!part.has_events) {
      send_marks(task, part.elements);
      continue;
    }
    ++request->pending;
    send_(task, part.elements, part.keys, [own = shared_from_this(), request, task](Result<Taken> response) {
      request->responses[task] = std::move(response);
      own->finish(*request);
    });
  }
  finish(*request);
}

void TaskInput::begin(Request& request, const live::SplitRequest& split) {
  const MutexLock lock(mutex_);
  for (std::uint32_t task = 0; task < tasks_; ++task) {
    if (split.parts[task].elements.empty()) continue;
    request.addressed.push_back({.task = task, .mark_failures = mark_calls_[task].failures});
    ++mark_calls_[task].open_requests;
  }
}

void TaskInput::finish(Request& request) {
  if (--request.pending > 0) return;
  Result<Taken> response = combined_response(request.responses, request.broadcast);
  MutexLock lock(mutex_);
  if (response && !response->is_conflict) marks_.merge(request.marks);
  for (const auto& [task, mark_failures] : request.addressed) {
    MarkCalls& calls = mark_calls_[task];
    --calls.open_requests;
    // The merge counts the request's marks as delivered, and a repetition before it did not include them.
    if (calls.failures != mark_failures) calls.has_failed = true;
  }
  lock.unlock();
  std::exchange(request.done, nullptr)(std::move(response));
}

void TaskInput::send_marks() {
  for (std::uint32_t task = 0; task < tasks_; ++task) {
    std::vector<std::string> marks;
    MutexLock lock(mutex_);
    if (mark_calls_[task].pending > 0) continue;
    // The part has carried these marks. Repeated after its events, they would restart the idle timeout of their types.
    if (mark_calls_[task].open_requests > 0 && !mark_calls_[task].has_failed) continue;
    if (std::exchange(mark_calls_[task].has_failed, false)) marks_.forget(task);
    marks_.flush(task, [&marks](std::uint32_t /*task*/, std::string_view record) {
      marks.push_back(live::request_mark(record));
    });
    lock.unlock();
    send_marks(task, {marks.begin(), marks.end()});
  }
}

void TaskInput::send_marks(std::uint32_t task, const std::vector<std::string_view>& marks) {
  if (marks.empty()) return;
  {
    const MutexLock lock(mutex_);
    ++mark_calls_[task].pending;
  }
  send_(task, marks, {}, [own = shared_from_this(), task](const Result<Taken>& response) {
    const MutexLock lock(own->mutex_);
    MarkCalls& calls = own->mark_calls_[task];
    --calls.pending;
    if (response) return;
    ++calls.failures;
    calls.has_failed = true;
  });
}

}  // namespace varpulis::hosting
