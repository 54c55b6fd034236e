#include "cluster/tasks/snapshot_download.h"

#include "base/hinted_message.h"

namespace varpulis::cluster {
namespace {

Error download_failure(std::string_view worker, const Error& cause) {
  return {ErrorCode::unavailable,
          with_default_hint(fmt::format("cannot read the state of a task from worker {}: {}", worker, cause.message()),
                            "check that worker and the network between the workers")};
}

}  // namespace

SnapshotDownload::SnapshotDownload(const TaskClient::Parts& parts, TaskAddress address, ReadTaskSnapshotCall call,
                                   TaskLog& log)
    : parts_(parts), address_(std::move(address)), position_(log.end()) {
  const auto promise = std::make_shared<std::promise<Result<TaskLog::Snapshot>>>();
  result_ = promise->get_future();
  parts_.scheduler.spawn([this, promise, call = std::move(call), buffer = log.begin_snapshot()] {
    if (const Result<void> done = read(call, *buffer)) promise->set_value(TaskLog::Snapshot(buffer));
    else promise->set_value(download_failure(address_.worker, done.error()));
  });
}

SnapshotDownload::~SnapshotDownload() {
  is_cancelled_ = true;
  result_.wait();
}

Result<void> SnapshotDownload::read(ReadTaskSnapshotCall call, SpillBuffer& into) const {
  const auto check = [this]() -> Result<void> {
    if (is_cancelled_) return Error(ErrorCode::cancelled, "the task no longer runs there");
    return {};
  };
  const auto ask = [&](const Done<SnapshotChunk>& done) { parts_.link.call(address_.endpoint, call, done); };
  for (;; call.offset = into.size()) {
    VARPULIS_CHECK(check());
    VARPULIS_TRY(const SnapshotChunk chunk, parts_.scheduler.awaited<SnapshotChunk>(ask, check));
    into.append(chunk.bytes);
    if (chunk.bytes.empty() || into.size() > chunk.total_bytes)
      return Error(ErrorCode::invalid_data,
                   fmt::format("the snapshot has {} bytes instead of {}", into.size(), chunk.total_bytes));
    if (into.size() == chunk.total_bytes) return {};
  }
}

std::optional<Result<TaskLog::Snapshot>> SnapshotDownload::result() const {
  if (result_.wait_for(std::chrono::seconds(0)) != std::future_status::ready) return std::nullopt;
  return result_.get();
}

live::CapturedTasks::Fetch SnapshotDownload::fetch() const {
  return [result = result_](const std::function<Result<void>()>& check) -> Result<std::string> {
    while (result.wait_for(std::chrono::milliseconds(50)) != std::future_status::ready) VARPULIS_CHECK(check());
    const Result<TaskLog::Snapshot>& snapshot = result.get();
    return snapshot ? (*snapshot)->read_all() : snapshot.error();
  };
}

}  // namespace varpulis::cluster
