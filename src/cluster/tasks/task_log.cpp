#include "cluster/tasks/task_log.h"

#include <atomic>

namespace varpulis::cluster {

TaskLog::TaskLog(TaskLogOptions options, std::function<void(std::string_view)> warn) : bytes_min_(options.bytes_min) {
  const auto warn_once = [warn = std::move(warn), directory = options.spill_directory,
                          has_warned = std::make_shared<std::atomic<bool>>()](std::error_code cause) {
    if (has_warned->exchange(true)) return;
    warn(fmt::format("cannot spill a task log to {}: {}; it stays in memory. Hint: check the free space of --state-dir",
                     directory, cause.message()));
  };
  buffer_options_ = {.memory_bytes_max = options.memory_bytes_max,
                     .directory = std::move(options.spill_directory),
                     .on_failure = warn_once};
  reset({});
}

void TaskLog::append(std::string_view request, std::size_t reply_bytes) {
  // A checkpoint request is short, but expensive to replay.
  const std::uint64_t cost = sizeof(Entry) + request.size() + reply_bytes;
  requests_.push_back({.buffer = newest_, .offset = newest_->size(), .size = request.size(), .replay_cost = cost});
  newest_->append(request);
  replay_cost_ += cost;
}

std::shared_ptr<SpillBuffer> TaskLog::begin_snapshot() {
  newest_ = std::make_shared<SpillBuffer>(buffer_options_);
  return std::make_shared<SpillBuffer>(buffer_options_);
}

void TaskLog::compact(std::uint64_t position, Snapshot snapshot) {
  if (position < begin_) return;
  snapshot_ = std::move(snapshot);
  for (; begin_ < position; ++begin_) {
    replay_cost_ -= requests_.front().replay_cost;
    requests_.pop_front();
  }
}

void TaskLog::reset(std::string_view snapshot) {
  std::shared_ptr<SpillBuffer> buffer = begin_snapshot();
  buffer->append(snapshot);
  compact(end(), std::move(buffer));
}

Result<std::string> TaskLog::request(std::uint64_t position) const {
  const Entry& entry = requests_[position - begin_];
  return entry.buffer->read(entry.offset, entry.size);
}

}  // namespace varpulis::cluster
