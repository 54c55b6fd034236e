#include "cluster/tasks/placed_task.h"

#include "base/hinted_message.h"
#include "runtime/tasks/messages.h"
#include "runtime/tasks/task_failure.h"

namespace varpulis::cluster {
namespace {

constexpr std::int64_t task_lookup_interval = 100 * ns_per_ms;
constexpr std::int64_t task_placement_grace = 3 * ns_per_s;  // a new task starts before its placement is known
constexpr std::int64_t task_backoff_min = ns_per_s, task_backoff_max = ns_per_minute;

}  // namespace

PlacedTask::PlacedTask(TaskClient& client, const std::string& pipeline, TaskDefinition definition,
                       engine::TaskSpec spec, std::shared_ptr<Signal> responded)
    : client_(client),
      id_(hosting::task_id(pipeline, spec.index)),
      spec_(std::move(spec)),
      responded_(std::move(responded)),
      channel_{.definition = std::move(definition), .log = TaskLog(client.parts().log, client.parts().warn)},
      placed_at_(client.parts().scheduler.now()) {
  channel_.definition.index = spec_.index;
  channel_.definition.count = spec_.count;
  channel_.definition.settings = spec_.settings;
}

void PlacedTask::send(std::string request) {
  if (detached_) return;
  if (local_) return local_->send(std::move(request));
  channel_.requests.push_back(std::move(request));
  poll();
}

std::optional<Result<std::string>> PlacedTask::take_reply() {
  if (detached_) return runtime::save_reply(std::move(*detached_));
  if (channel_.replies.empty() && !local_) return std::nullopt;
  if (channel_.replies.empty()) return local_->receive();
  Result<std::string> reply = std::move(channel_.replies.front());
  channel_.replies.pop_front();
  return reply;
}

void PlacedTask::poll() {
  const std::int64_t now = client_.parts().scheduler.now();
  if (now >= next_lookup_) follow_placement(now);
  if (!session_) return;
  if (local_ && session_->has_responded()) hand_over();
  if (const Result<void> polled = session_->poll(now); !polled) fall_back(polled.error());
  else if (session_->is_established() && !displacement_.empty()) displacement_ = {};
}

void PlacedTask::follow_placement(std::int64_t now) {
  next_lookup_ = now + task_lookup_interval;
  const std::optional<TaskAddress> address = client_.parts().locate(id_);
  if (!address) {
    // A session that works is kept: the leader may be the one that is cut off.
    if (session_) return;
    run_locally();
    if (displacement_.empty() && now - placed_at_ >= task_placement_grace)
      set_displaced(
          {}, "it has no available worker. Hint: check `varpulis cluster status`, and that --snapshot-ttl is not 0");
    return;
  }
  placed_at_ = now;
  if (address->worker == client_.parts().worker) {
    displacement_ = {};
    return run_locally();
  }
  if ((session_ && session_->address() == *address) || (*address == failed_address_ && now < retry_at_)) return;
  session_.emplace(client_, channel_, *address, responded_);
  if (!local_) session_->open();
}

Result<std::unique_ptr<engine::PartitionTask>> PlacedTask::rebuild() const {
  const TaskLog& log = channel_.log;
  VARPULIS_TRY(std::string snapshot, log.snapshot()->read_all());
  VARPULIS_TRY(auto task, engine::PartitionTask::open(spec_, std::exchange(snapshot, {})));
  for (std::uint64_t i = log.begin(); i < log.end(); ++i) {
    VARPULIS_TRY(const std::string request, log.request(i));
    VARPULIS_CHECK(task->handle(request));
  }
  return task;
}

void PlacedTask::run_locally() {
  session_.reset();
  if (local_) return;
  Result<std::unique_ptr<engine::PartitionTask>> task = rebuild();
  if (!task) failure_ = runtime::task_failure(spec_.index, task.error());
  channel_.log.reset({});
  local_.emplace(std::move(task), client_.parts().pool, channel_.definition.tenant);
  for (std::string& request : std::exchange(channel_.requests, {})) local_->send(std::move(request));
}

void PlacedTask::hand_over() {
  std::optional<std::string> snapshot = local_->snapshot();
  if (!snapshot) return;
  local_.reset();
  channel_.log.reset(*snapshot);
  session_->open();
}

void PlacedTask::fall_back(const Error& cause) {
  Scheduler& scheduler = client_.parts().scheduler;
  const bool was_probe = local_.has_value();
  const bool is_repeated = session_->address() == failed_address_ && scheduler.now() - retry_at_ < task_backoff_max;
  failed_address_ = session_->address();
  const std::string_view hint = cause.code() == ErrorCode::io
                                    ? "check that worker and the network between the workers"
                                    : "no events are lost, and the task returns automatically; if this persists, check "
                                      "the log of the worker that cannot run it";
  set_displaced(
      failed_address_.worker,
      with_default_hint(fmt::format("worker {} cannot run it: {}", failed_address_.worker, cause.message()), hint));
  run_locally();
  // A failed probe costs nothing, but each rebuild stalls the pipeline.
  if (!was_probe) {
    ++new_fallbacks_;
    backoff_ = std::clamp<std::int64_t>(is_repeated ? 2 * backoff_ : 0, task_backoff_min, task_backoff_max);
  }
  retry_at_ = scheduler.now() + (was_probe ? task_backoff_min : backoff_);
}

void PlacedTask::set_displaced(const std::string& worker, std::string_view reason) {
  std::string message =
      fmt::format("task {} runs on worker {} because {}", hosting::task_id(channel_.definition.name, spec_.index),
                  client_.parts().worker, reason);
  if (displacement_.empty()) client_.parts().warn(message);
  displacement_ = {.code = "task_unavailable", .message = std::move(message), .worker = worker};
}

void PlacedTask::report_to(hosting::TaskHealth& health) {
  health.new_fallbacks += std::exchange(new_fallbacks_, 0);
  if (failure_) health.failure = failure_;
  if (!displacement_.empty() && ++health.displaced == 1) health.cause = displacement_;
}

}  // namespace varpulis::cluster
