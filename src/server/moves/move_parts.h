#pragma once
// What departures, arrivals, backups and restores work with, and the steps that they share.
#include "hosting/worker.h"
#include "server/compiler.h"
#include "server/moves/detours.h"
#include "server/programs.h"
#include "tenancy/directory.h"

namespace varpulis::alerts {
class AlertStore;
}

namespace varpulis::server {

/// All of it outlives its users. The functions wait, and are for threads that may.
struct MoveParts {
  using MovePtr = std::shared_ptr<const tenancy::Move>;

  tenancy::Directory& directory;
  hosting::Worker& worker;
  const Compiler& compiler;
  Programs& programs;
  Detours& detours;
  PeerNetwork& network;
  Clock& clock;
  const tenancy::Chance& chance;
  const std::string& release;     // of this server
  const std::string& own_tenant;  // its id
  const std::string& own_url;
  alerts::AlertStore* const& alert_store;

  /// Waits so many ns. False: the server ends.
  [[nodiscard]] bool pause(std::int64_t time) const {
    return !network.ends_soon && clock.wait_until(clock.now() + time);
  }
  /// Errors: another change of the pipeline has not ended within `patience` ns.
  [[nodiscard]] Result<Turns::Turn> turn_of(const tenancy::Program& program,
                                            std::int64_t patience = 20 * ns_per_s) const;
  /// A compared change of the directory. Gives the move as it is then.
  [[nodiscard]] Result<MovePtr> change(const tenancy::Move& move, tenancy::Move::State to) const;
  /// With the turn of the pipeline: removes the state that the worker has for a move.
  [[nodiscard]] Result<void> remove_state(const tenancy::Move& move) const;
  /// 256 bits as hexadecimal digits.
  [[nodiscard]] std::string random_secret() const;
};

}  // namespace varpulis::server
