#include "live/task_progress.h"

#include "base/base64.h"
#include "state/snapshot.h"

namespace varpulis::live {

std::string TaskProgress::encode() const {
  state::SnapshotWriter to;
  to.put(time);
  to.put(pending);
  to.put(idle_timeout);
  to.put(is_idle);
  std::string record = "T!";
  append_base64(record, to.bytes());
  return record;
}

std::optional<TaskProgress> TaskProgress::decode(std::string_view record) {
  if (!is_record(record)) return std::nullopt;
  const std::string bytes = from_base64(record.substr(2)).value_or("");
  state::SnapshotReader from(bytes);
  TaskProgress progress;
  if (!from.get(progress.time) || !from.get(progress.pending) || !from.get(progress.idle_timeout) ||
      !from.get(progress.is_idle) || progress.idle_timeout < 0)
    return std::nullopt;
  return progress;
}

}  // namespace varpulis::live
