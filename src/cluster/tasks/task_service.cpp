#include "cluster/tasks/task_service.h"

#include <deque>

#include "cluster/link.h"
#include "cluster/tasks/deferred_snapshots.h"
#include "engine/partition_task.h"
#include "hosting/state_snapshots.h"
#include "tenancy/records.h"

namespace varpulis::cluster {
namespace {

constexpr std::int64_t task_measuring_interval = ns_per_s;

Error task_session_lost() { return {ErrorCode::not_found, "the task's session has expired"}; }

}  // namespace

struct TaskService::Session {
  Session(hosting::MemoryBudget& memory, std::string owner, hosting::StateSnapshots::Warn warn)
      : tenant(std::move(owner)),
        account(memory, std::string(tenancy::family_of(tenant)), [] {}),
        snapshots(memory, account, std::move(warn)) {}

  void discard(const Error& cause) {
    last_response = cause;
    deferred.clear();
    task.reset();
    account.close();
  }

  void measure(std::int64_t now) {
    next_measurement = now + task_measuring_interval;
    account.note(std::max(task->state_bytes(), snapshot_bytes.load()), {});
  }

  void add_snapshot(const RunTaskCall& call, TaskReplies& response) {
    // The caller has failed to read a snapshot, which may still be here.
    if (!call.may_defer_snapshot) deferred.clear();
    std::shared_ptr<live::EngineSnapshot> forked = call.may_defer_snapshot ? snapshots.take(*task) : nullptr;
    response.is_snapshot_deferred = forked != nullptr;
    if (forked) deferred.add(call.sequence, std::move(forked));
    else snapshot_bytes = response.snapshot.emplace(task->snapshot()).size();
  }

  std::string tenant;
  hosting::MemoryBudget::Account account;
  DeferredSnapshots deferred;
  std::atomic<std::uint64_t> snapshot_bytes = 0;
  // Guarded by the mutex of the service.
  std::deque<std::function<void(Session&)>> jobs;
  bool is_busy = false;
  std::int64_t used_at = 0;
  // Owned by the running job.
  std::unique_ptr<engine::PartitionTask> task;
  hosting::StateSnapshots snapshots;
  std::uint64_t next_sequence = 0;
  std::int64_t next_measurement = INT64_MIN;
  Result<TaskReplies> last_response = TaskReplies();  // an error is final
};

bool TaskService::serve(std::string_view name, std::string_view bytes, const std::function<void(std::string)>& reply) {
  const auto handle = [this](auto&& call, const auto& done) { this->answer(std::forward<decltype(call)>(call), done); };
  if (name == RunTaskCall::name) serve_call<RunTaskCall>(bytes, reply, handle);
  else if (name == ReadTaskSnapshotCall::name) serve_call<ReadTaskSnapshotCall>(bytes, reply, handle);
  else if (name == PingTaskCall::name) serve_call<PingTaskCall>(bytes, reply, handle);
  else if (name == CloseTaskCall::name) serve_call<CloseTaskCall>(bytes, reply, handle);
  else return false;
  return true;
}

void TaskService::answer(RunTaskCall call, const Done<TaskReplies>& done) {
  MutexLock lock(mutex_);
  const Result<SessionPtr> session = session_for(call);
  if (session) enqueue(*session, [this, call = std::move(call), done](Session& own) { done(run_once(own, call)); });
  lock.unlock();
  if (!session) done(session.error());
}

void TaskService::answer(const ReadTaskSnapshotCall& call, const Done<SnapshotChunk>& done) {
  MutexLock lock(mutex_);
  const auto found = sessions_.find(call.session);
  SessionPtr session = found == sessions_.end() ? nullptr : found->second;
  if (session) ++running_;
  lock.unlock();
  if (!session) return done(task_session_lost());
  // Waiting on a thread of the tasks would stall them.
  scheduler_.spawn([this, call, done, own = std::move(session)]() mutable {
    Result<SnapshotChunk> chunk = own->deferred.read(call.sequence, call.offset);
    if (chunk) own->snapshot_bytes = chunk->total_bytes;
    done(std::move(chunk));
    own.reset();  // before stop() returns
    --running_;
  });
}

void TaskService::answer(const PingTaskCall& call, const Done<PingTaskCall::Answer>& done) { done(renew(call)); }

void TaskService::answer(const CloseTaskCall& call, const Done<Nothing>& done) {
  {
    const MutexLock lock(mutex_);
    // Freeing a large state would block the network thread.
    if (const auto closed = sessions_.extract(call.session))
      enqueue(closed.mapped(), [](Session& own) { own.discard(task_session_lost()); });
  }
  done(Nothing());
}

Result<TaskService::SessionPtr> TaskService::session_for(const RunTaskCall& call) {
  if (const auto found = sessions_.find(call.session); found != sessions_.end()) return found->second;
  if (call.sequence != 0 || !call.definition) return task_session_lost();
  VARPULIS_CHECK(admit(call.definition->release));
  const auto warn = [this, task = hosting::task_id(call.definition->name, call.definition->index)](
                        std::string_view text) { options_.warn(fmt::format("task {}: {}", task, text)); };
  return sessions_[call.session] = std::make_shared<Session>(memory_, call.definition->tenant, warn);
}

Result<PingTaskCall::Answer> TaskService::renew(const PingTaskCall& call) {
  const MutexLock lock(mutex_);
  const auto found = sessions_.find(call.session);
  if (found == sessions_.end()) {
    VARPULIS_CHECK(admit(call.release));
    return PingTaskCall::Answer::unknown;
  }
  Session& session = *found->second;
  session.used_at = scheduler_.now();
  if (session.is_busy) return PingTaskCall::Answer::busy;
  if (!session.last_response) return session.last_response.error();
  return PingTaskCall::Answer::idle;
}

Result<void> TaskService::admit(const std::string& release) const {
  if (is_stopped_) return Error(ErrorCode::unavailable, "the worker is shutting down");
  // The caller must be able to load this worker's snapshots, and to reproduce its replies.
  if (release != options_.release)
    return Error(ErrorCode::version_mismatch,
                 fmt::format("the worker runs release {}, but the pipeline runs on {}. Hint: finish the upgrade",
                             options_.release, release));
  if (sessions_.size() >= sessions_max)
    return Error(ErrorCode::limit_exceeded,
                 fmt::format("the worker has reached its limit of {} tasks. Hint: add workers", sessions_max));
  if (memory_.is_short())
    return Error(ErrorCode::limit_exceeded, "the worker is low on memory. Hint: increase its --max-memory");
  return {};
}

void TaskService::enqueue(const SessionPtr& session, std::function<void(Session&)> job) {
  session->jobs.push_back(std::move(job));
  if (std::exchange(session->is_busy, true)) return;
  ++running_;
  options_.run(session->tenant, [this, own = session]() mutable { run_jobs(std::move(own)); });
}

void TaskService::run_jobs(SessionPtr session) {
  MutexLock lock(mutex_);
  while (!session->jobs.empty()) {
    const std::function<void(Session&)> job = std::move(session->jobs.front());
    session->jobs.pop_front();
    lock.unlock();
    job(*session);
    lock.lock();
  }
  session->is_busy = false;
  session->used_at = scheduler_.now();
  lock.unlock();
  session.reset();  // before stop() returns
  --running_;
}

Result<TaskReplies> TaskService::run_once(Session& session, const RunTaskCall& call) {
  if (!session.last_response || call.sequence + 1 == session.next_sequence) return session.last_response;
  if (call.sequence != session.next_sequence)
    return Error(ErrorCode::invalid_argument,
                 fmt::format("a request between the two workers was lost or reordered (expected number {}, got {})",
                             session.next_sequence, call.sequence));
  ++session.next_sequence;
  Result<TaskReplies> response = execute(session, call);
  if (response) session.last_response = response;
  else session.discard(response.error());
  return response;
}

Result<TaskReplies> TaskService::execute(Session& session, const RunTaskCall& call) {
  if (!session.task) {
    const TaskDefinition& task = *call.definition;
    engine::TaskSpec spec{.plan = nullptr, .index = task.index, .count = task.count, .settings = task.settings};
    VARPULIS_TRY(spec.plan, options_.compile(task));
    VARPULIS_TRY(session.task, engine::PartitionTask::open(spec, call.snapshot));
    session.snapshot_bytes = call.snapshot.size();
  }
  TaskReplies response;
  for (const std::string& request : call.replayed) VARPULIS_CHECK(session.task->handle(request));
  for (const std::string& request : call.requests) {
    VARPULIS_TRY(response.replies.emplace_back(), session.task->handle(request));
  }
  const std::int64_t now = scheduler_.now();
  if (call.wants_snapshot || now >= session.next_measurement || session.account.is_outdated()) session.measure(now);
  if (call.wants_snapshot && session.task->can_snapshot()) session.add_snapshot(call, response);
  if (response.snapshot) session.measure(now);
  VARPULIS_CHECK(session.account.verdict());
  response.state_bytes = session.account.bytes();
  return response;
}

void TaskService::maintain() {
  const std::int64_t now = scheduler_.now();
  std::vector<SessionPtr> expired;  // freed without the lock
  const MutexLock lock(mutex_);
  for (auto& [id, session] : sessions_) {
    if (session->account.is_asked()) session->account.answer();
    if (session->is_busy) continue;
    if (now - session->used_at > session_timeout) expired.push_back(std::exchange(session, nullptr));
    else if (session->task && !session->account.verdict())
      enqueue(session, [](Session& own) { own.discard(own.account.verdict().error()); });
  }
  std::erase_if(sessions_, [](const auto& each) { return !each.second; });
}

void TaskService::stop() {
  {
    const MutexLock lock(mutex_);
    is_stopped_ = true;
    for (const auto& [id, session] : sessions_) session->deferred.clear();
    sessions_.clear();
  }
  while (running_ > 0) scheduler_.pause(ns_per_ms);
}

std::size_t TaskService::sessions() const {
  const MutexLock lock(mutex_);
  return sessions_.size();
}

}  // namespace varpulis::cluster
