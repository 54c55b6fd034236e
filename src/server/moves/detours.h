#pragma once
// The way of events to a pipeline: to the worker; or, while it moves, into a queue, and then to the other server.
#include <atomic>
#include <deque>
#include <map>
#include <memory>
#include <string>

#include "base/mutex.h"
#include "hosting/worker.h"
#include "server/moves/messages.h"
#include "server/moves/peer.h"

namespace varpulis::server {

/// Requests keep their order on every way. Any thread; only hold() waits, for a moment.
class Detours {
 public:
  using Done = hosting::Worker::Done<hosting::Taken>;
  using MovePtr = std::shared_ptr<const tenancy::Move>;
  static constexpr std::int64_t hold_max = 10 * ns_per_s;
  static constexpr std::size_t waiting_bytes_max = std::size_t{64} << 20U;  // of one pipeline

  /// Both outlive it. `run`: a word that no other start of a server has had.
  Detours(hosting::Gateway& worker, PeerNetwork& network, std::string run)
      : worker_(worker), network_(network), run_(std::move(run)) {}
  ~Detours();
  Detours(const Detours&) = delete;
  Detours& operator=(const Detours&) = delete;

  /// As Worker::take().
  void take(const std::string& id, const std::vector<std::string_view>& events, const live::RequestKeys& keys,
            Done done, const hosting::Lend& lend);
  /// What another server forwards may be this one's own requests coming back, so it does not wait behind those.
  void take_forwarded(const std::string& id, ForwardedRequest request, Done done);
  [[nodiscard]] bool is_empty() const { return count_ == 0; }
  /// Whether events of this pipeline take a detour now.
  [[nodiscard]] bool has(std::string_view id) const;

  /// From its return on, the worker gets no events for this pipeline: they wait.
  void hold(const std::string& id);
  /// Those that wait, and all later ones, go to the target of the move.
  void forward(const MovePtr& move);
  /// They go to the worker again.
  void end(const std::string& id);
  /// Refuses requests that were held too long, or all when the server ends. Several times a second.
  void look_after();

 private:
  struct Waiting {
    ForwardedRequest request;
    Done done;
    std::int64_t since = 0;
  };
  enum class Way : std::uint8_t { held, forwarded, ending };
  struct Detour {
    Way way = Way::held;
    MovePtr move;  // of Way::forwarded
    std::unique_ptr<Peer> peer;
    std::string peer_move;  // the id of that for which it was opened
    std::deque<Waiting> waiting;
    std::size_t bytes = 0;  // of these
    bool is_busy = false;   // earlier requests are under way
  };

  /// False: there is no detour for it.
  [[nodiscard]] bool enqueue(const std::string& id, const std::function<ForwardedRequest()>& request, Done& done,
                             bool is_forwarded);
  /// Sends on what waits, unless it is held or others are under way.
  void pass_on(const std::string& id);
  [[nodiscard]] Result<void> send(const std::string& id, Detour& detour,
                                  const std::shared_ptr<std::vector<Waiting>>& sent) VARPULIS_REQUIRES(mutex_);
  void finish(const std::string& id);

  hosting::Gateway& worker_;
  PeerNetwork& network_;
  const std::string run_;
  std::atomic<std::size_t> count_ = 0;    // of detours
  std::atomic<std::size_t> passing_ = 0;  // calls that may have found none, and go to the worker; hold() waits for them

  mutable Mutex mutex_;
  std::map<std::string, Detour, std::less<>> detours_ VARPULIS_GUARDED_BY(mutex_);
  std::uint64_t keys_made_ VARPULIS_GUARDED_BY(mutex_) = 0;
};

}  // namespace varpulis::server
