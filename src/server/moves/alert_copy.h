#pragma once
// The stored alerts and silences of a pipeline that moves to another server.
#include "alerts/alert_records.h"
#include "server/moves/move_parts.h"

namespace varpulis::server {

/// The source's side. For one thread, which may block.
class AlertCopy {
 public:
  /// `parts` and `target` outlive it.
  AlertCopy(const MoveParts& parts, Peer& target, const tenancy::Program& program)
      : parts_(parts), target_(target), query_{.tenant = program.tenant, .program = program.id} {}

  /// Sends what is new or has changed since the previous call. An error of `check` ends it.
  [[nodiscard]] Result<void> send(bool with_silences, const std::function<Result<void>()>& check);

 private:
  const MoveParts& parts_;
  Peer& target_;
  alerts::ExportQuery query_;
};

/// The target's side. Whatever the batch says, it affects only the arriving pipeline.
[[nodiscard]] Result<void> import_moved_alerts(const MoveParts& parts, const tenancy::Move& move,
                                               std::string_view bytes);

/// Decodes a batch from a backup or another server. Errors: its contents would corrupt responses or the store.
[[nodiscard]] Result<alerts::AlertBatch> checked_alert_batch(std::string_view bytes);

}  // namespace varpulis::server
