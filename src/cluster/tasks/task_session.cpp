#include "cluster/tasks/task_session.h"

namespace varpulis::cluster {
namespace {

constexpr std::int64_t task_ping_interval = ns_per_s, idle_task_ping_interval = 5 * ns_per_s;
constexpr std::int64_t task_timeout = 3 * ns_per_s;
constexpr std::uint64_t task_transfer_ns_per_byte = 100;  // 10 MB/s; pings cannot see a transfer in progress

}  // namespace

TaskSession::~TaskSession() {
  // If this call is lost, the session expires.
  if (is_open_)
    parts_.link.call(address_.endpoint, CloseTaskCall{.session = id_}, [](const Result<Nothing>& /*closed*/) {});
}

template <typename Call>
std::shared_ptr<TaskSession::Response<Call>> TaskSession::start(const Call& call) {
  auto response = std::make_shared<Response<Call>>();
  parts_.link.call(address_.endpoint, call, [response, responded = responded_](Result<typename Call::Answer> result) {
    response->result.emplace(std::move(result));
    response->is_ready = true;
    responded->raise();
  });
  return response;
}

Result<void> TaskSession::poll(std::int64_t now) {
  if (response_ && response_->is_ready) VARPULIS_CHECK(finish_call(now));
  if (ping_ && ping_->is_ready) VARPULIS_CHECK(finish_ping(now));
  finish_downloads();
  if (is_open_ && !call_ && (!is_established() || !channel_.requests.empty() || lacks_capture()))
    VARPULIS_CHECK(start_call(now));
  return check_liveness(now);
}

Result<void> TaskSession::start_call(std::int64_t now) {
  const TaskLog& log = channel_.log;
  RunTaskCall& call = call_.emplace(RunTaskCall{.session = id_, .sequence = sequence_});
  if (sequence_ == 0) {
    call.definition = channel_.definition;
    VARPULIS_TRY(call.snapshot, log.snapshot()->read_all());
    replayed_ = log.begin();
  }
  call_bytes_ = call.snapshot.size();
  std::uint64_t next = replayed_;
  for (; next < log.end() && call_bytes_ < parts_.replay_bytes_max; ++next) {
    VARPULIS_TRY(call.replayed.emplace_back(), log.request(next));
    call_bytes_ += call.replayed.back().size();
  }
  if (next == log.end()) {
    call.requests.assign(channel_.requests.begin(), channel_.requests.end());
    call.wants_snapshot = lacks_capture() || (log.needs_snapshot() && downloads_.empty());
    call.may_defer_snapshot = !has_download_failed_;
    for (const std::string& request : call.requests) call_bytes_ += request.size();
  }
  response_ = start(call);
  is_retry_ = false;
  ping_.reset();
  suspected_since_.reset();
  next_ping_ = now + task_ping_interval;
  return {};
}

Result<void> TaskSession::finish_call(std::int64_t now) {
  Result<TaskReplies> response = std::move(*std::exchange(response_, nullptr)->result);
  // A broken connection does not mean that the worker is gone.
  if (!response && response.error().code() == ErrorCode::io && !std::exchange(is_retry_, true)) {
    response_ = start(*call_);
    return {};
  }
  if (!response) return response.error();
  if (response->replies.size() != call_->requests.size())
    return Error(ErrorCode::invalid_data, fmt::format("the task returned {} replies for {} requests",
                                                      response->replies.size(), call_->requests.size()));
  for (std::string& reply : response->replies) {
    channel_.log.append(channel_.requests.front(), reply.size());
    channel_.requests.pop_front();
    channel_.replies.push_back(std::move(reply));
  }
  replayed_ += call_->replayed.size() + call_->requests.size();
  if (call_->wants_snapshot) VARPULIS_CHECK(take_snapshot(*response));
  state_bytes_ = response->state_bytes;
  ++sequence_;
  call_.reset();
  ping_.reset();
  note_progress(now);
  return {};
}

Result<void> TaskSession::take_snapshot(const TaskReplies& response) {
  if (response.is_snapshot_deferred) {
    downloads_.emplace_back(parts_, address_, ReadTaskSnapshotCall{.session = id_, .sequence = sequence_},
                            channel_.log);
  } else if (response.snapshot) {
    channel_.log.reset(*response.snapshot);
    has_download_failed_ = false;
  }
  if (lacks_capture()) return Error(ErrorCode::invalid_data, "the task returned no snapshot between two epochs");
  return {};
}

void TaskSession::finish_downloads() {
  for (; !downloads_.empty(); downloads_.pop_front()) {
    const std::optional<Result<TaskLog::Snapshot>> result = downloads_.front().result();
    if (!result) return;
    if (*result) channel_.log.compact(downloads_.front().position(), **result);
    else if (!std::exchange(has_download_failed_, true))
      parts_.warn(fmt::format("the next snapshot of task {} will pause the pipeline: {}",
                              hosting::task_id(channel_.definition.name, channel_.definition.index),
                              result->error().message()));
  }
}

live::CapturedTasks::Fetch TaskSession::current_snapshot() const {
  const TaskLog& log = channel_.log;
  if (log.begin() == log.end() && log.snapshot()->size() > 0)
    return [snapshot = log.snapshot()](const auto& /*check*/) { return snapshot->read_all(); };
  return !downloads_.empty() && downloads_.back().position() == log.end() ? downloads_.back().fetch() : nullptr;
}

Result<void> TaskSession::finish_ping(std::int64_t now) {
  using State = PingTaskCall::Answer;
  const Result<State> state = std::move(*std::exchange(ping_, nullptr)->result);
  if (!state) return state.error().code() == ErrorCode::io ? Result<void>() : state.error();
  if (*state == State::unknown && sequence_ > 0) return Error(ErrorCode::not_found, "the task's session has expired");
  // If the task is idle during a call, the request or the response may have been lost.
  if (!call_ || *state == State::busy) note_progress(now);
  return {};
}

void TaskSession::note_progress(std::int64_t now) {
  has_responded_ = true;
  is_retry_ = false;
  suspected_since_.reset();
  next_ping_ = now + (call_ ? task_ping_interval : idle_task_ping_interval);
}

Result<void> TaskSession::check_liveness(std::int64_t now) {
  if (!ping_ && now >= next_ping_) {
    ping_ = start(PingTaskCall{.session = id_, .release = parts_.release});
    next_ping_ = now + task_ping_interval;
    if (!suspected_since_) suspected_since_ = now;
  }
  const std::uint64_t in_transit = call_ ? call_bytes_ + state_bytes_ : 0;
  const std::int64_t timeout = task_timeout + static_cast<std::int64_t>(in_transit * task_transfer_ns_per_byte);
  if (!suspected_since_ || now - *suspected_since_ < timeout) return {};
  return Error(ErrorCode::io, fmt::format("{} has not responded for {} s", address_.endpoint.url, timeout / ns_per_s));
}

}  // namespace varpulis::cluster
