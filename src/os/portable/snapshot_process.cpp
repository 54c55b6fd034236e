#include "os/snapshot_process.h"

namespace varpulis::os {
namespace {

Error no_snapshot_process() { return {ErrorCode::unsupported, "this system has no snapshot processes"}; }

}  // namespace

// POSIX allows only async-signal-safe calls in the copy of a process that has threads.
Result<SnapshotProcess> SnapshotProcess::begin(const std::function<Result<void>()>& /*work*/) {
  return no_snapshot_process();
}

std::optional<Result<void>> SnapshotProcess::result() { return outcome({}); }
Result<void> SnapshotProcess::outcome(ExitStatus /*ended*/) const { return no_snapshot_process(); }

}  // namespace varpulis::os
