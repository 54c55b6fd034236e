#pragma once
// Replays the dead letters of independent tasks. A letter stays where the record was rejected, which need not be the
// task that owns its key.
#include "hosting/calls.h"
#include "tenancy/records.h"

namespace varpulis::server {

class Services;

/// As hosting::ReplayLettersCall, for a pipeline of any mode. It does not block.
void replay_by_key(Services& services, const std::shared_ptr<const tenancy::Program>& program,
                   const hosting::Replay& replay, const hosting::Runner::Done<letters::Replayed>& done);
/// The same for a thread that may block.
[[nodiscard]] Result<letters::Replayed> replay_by_key_and_wait(Services& services, const tenancy::Program& program,
                                                               const hosting::Replay& replay);

}  // namespace varpulis::server
