#include "os/snapshot_process.h"

namespace varpulis::os {
namespace {

Error no_snapshot_process() { return {ErrorCode::unsupported, "this system has no snapshot processes"}; }

}  // namespace

// POSIX allows only async-signal-safe calls in the copy of a process that has threads.
Result<SnapshotProcess> SnapshotProcess::begin(const Work& /*work*/) { return no_snapshot_process(); }
Result<void> SnapshotProcess::send(std::string_view /*message*/, const Receiver& /*receiver*/) {
  return no_snapshot_process();
}
Result<std::string> SnapshotProcess::read_message() { return no_snapshot_process(); }
Result<std::string> SnapshotProcess::receive(const Receiver& /*receiver*/) { return no_snapshot_process(); }
std::optional<Result<void>> SnapshotProcess::result() { return wait(); }
Result<void> SnapshotProcess::wait() { return no_snapshot_process(); }

}  // namespace varpulis::os
