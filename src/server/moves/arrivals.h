#pragma once
// The pipelines that other servers move to this one. Their sources decide; departure.h has the procedure.
#include <map>
#include <memory>
#include <string>

#include "base/mutex.h"
#include "hosting/work_queue.h"
#include "journal/frames.h"
#include "server/moves/arrival.h"
#include "server/moves/departures.h"

namespace varpulis::server {

/// Any thread. The functions wait, and are for work().
class Arrivals {
 public:
  /// Both outlive it.
  Arrivals(const MoveParts& parts, Departures& departures) : parts_(parts), departures_(departures) {}

  /// For `tenant`, or with its accounts for their last one. `is_trusted`: as in Move, of the address of the source. Gives
  /// a sentence for each part of the accounts that is left out. Errors: why it could not run here.
  [[nodiscard]] Result<std::vector<std::string>> take_offer(Offer offer, const std::string& tenant, bool is_trusted);
  /// The bytes of its state from `offset` on. With `waits` the standby gets a second to take them.
  [[nodiscard]] Result<hosting::StateImport::Progress> receive(const std::string& id, std::uint64_t offset,
                                                               std::string_view bytes, bool waits);
  /// An encoded alerts::AlertBatch.
  [[nodiscard]] Result<void> receive_alerts(const std::string& id, std::string_view bytes);
  /// The source has decided, as often as it tells it. Gives whether this server needs its copy no more.
  /// `source`: where to read the decision if the address of the offer fails, as after a change of leader.
  [[nodiscard]] Result<bool> decide(const std::string& id, bool has_moved, std::uint64_t generation,
                                    std::string_view source = {});
  /// For people who know that the source is gone for good.
  [[nodiscard]] Result<void> forget(const std::string& id);

  /// Frees the standbys of sources that are silent. Several times a second; it does not wait.
  void look_after();
  /// The server ends.
  void close();

  [[nodiscard]] hosting::WorkQueue& work() { return work_; }

 private:
  struct Session {
    Mutex mutex;
    std::unique_ptr<Arrival> arrival VARPULIS_GUARDED_BY(mutex);  // null: it has ended
    journal::FrameReader frames VARPULIS_GUARDED_BY(mutex);
    std::uint64_t received VARPULIS_GUARDED_BY(mutex) = 0;
    bool may_have_moved VARPULIS_GUARDED_BY(mutex) = false;  // the source was told that all is here
    std::atomic<std::int64_t> heard_at = 0;
  };

  [[nodiscard]] Result<std::shared_ptr<Session>> session_of(const std::string& id);
  /// Gives its plan.
  [[nodiscard]] Result<std::shared_ptr<const plan::Plan>> check(const tenancy::Program& program) const;
  /// Errors: the directory of the source does not have the move in this state, or cannot be read.
  /// `fallback` is the new leader of a source cluster. It is asked only if the recorded address gives no decision.
  [[nodiscard]] Result<void> read_at_source(const tenancy::Move& move, tenancy::Move::State expected,
                                            std::string_view fallback = {}) const;
  [[nodiscard]] Result<void> make_room(const Offer& offer, const Turns::Turn& turn);
  /// With its standby, if that is still there.
  [[nodiscard]] Result<std::unique_ptr<Arrival>> take_arrival(const MoveParts::MovePtr& move);
  [[nodiscard]] bool has_own_checkpoint(const tenancy::Move& move) const;
  void pause_taken_back(const tenancy::Move& move);

  const MoveParts& parts_;
  Departures& departures_;
  Mutex mutex_;
  std::map<std::string, std::shared_ptr<Session>> sessions_ VARPULIS_GUARDED_BY(mutex_);  // by id of the move
  hosting::WorkQueue work_{3};
};

}  // namespace varpulis::server
