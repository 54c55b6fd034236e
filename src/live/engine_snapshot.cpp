#include "live/engine_snapshot.h"

#include "base/assert.h"

namespace varpulis::live {

Result<std::shared_ptr<EngineSnapshot>> EngineSnapshot::take(const engine::Engine& engine, Options options,
                                                             CapturedTasks tasks) {
  VARPULIS_ASSERT(engine.threads() == 1);
  const auto serialize = [&](const os::SnapshotProcess::Write& write) -> Result<std::string> {
    std::vector<std::string> snapshots(tasks.remote.size());
    for (std::string& snapshot : snapshots) { VARPULIS_TRY(snapshot, os::SnapshotProcess::read_message()); }
    if (tasks.detach) tasks.detach(std::move(snapshots));
    state::SavedStateWriter to(write);
    engine.save(to);
    VARPULIS_CHECK(engine.check());
    return to.directory();
  };
  VARPULIS_TRY(os::SnapshotProcess process, os::SnapshotProcess::begin(serialize));
  return std::make_shared<EngineSnapshot>(std::move(process), std::move(options), std::move(tasks.remote));
}

Result<std::shared_ptr<EngineSnapshot>> EngineSnapshot::take(const engine::PartitionTask& task, Options options) {
  const auto serialize = [&task](const os::SnapshotProcess::Write& write) -> Result<std::string> {
    write(task.snapshot());
    return std::string();
  };
  VARPULIS_TRY(os::SnapshotProcess process, os::SnapshotProcess::begin(serialize));
  return std::make_shared<EngineSnapshot>(std::move(process), std::move(options));
}

Result<void> EngineSnapshot::save(state::SavedStateWriter& to) {
  return end(to.add_copy([this](const state::SavedStateWriter::Write& write) { return receive(write); }));
}

Result<std::string> EngineSnapshot::read() {
  std::string bytes;
  const Result<std::string> received = receive([&bytes](std::string_view more) { bytes += more; });
  VARPULIS_CHECK(end(received ? Result<void>() : received.error()));
  return bytes;
}

Result<std::string> EngineSnapshot::receive(const os::SnapshotProcess::Write& write) {
  os::SnapshotProcess process = std::move(process_);  // an early return kills it
  const auto check = [this](std::uint64_t copied_bytes) -> Result<void> {
    if (!is_cancelled_) return options_.check_memory(copied_bytes);
    return Error(ErrorCode::cancelled,
                 "the pipeline stopped while its state was being saved. Hint: retry when it runs again");
  };
  const os::SnapshotProcess::Receiver receiver{.write = write, .check = check};
  for (const CapturedTasks::Fetch& fetch : std::exchange(remote_, {})) {
    VARPULIS_TRY(const std::string snapshot, fetch([&] { return check(process.copied_bytes()); }));
    VARPULIS_CHECK(process.send(snapshot, receiver));
  }
  return process.receive(receiver);
}

Result<void> EngineSnapshot::end(Result<void> result) {
  has_failed_ = !result;
  options_.on_end(result);
  return result;
}

}  // namespace varpulis::live
