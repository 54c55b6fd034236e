#pragma once
// Requests to the other server of a move, one at a time.
#include <atomic>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "base/clock.h"
#include "base/result.h"
#include "base/secret.h"
#include "net/loop.h"
#include "tenancy/records.h"

namespace varpulis::net {
class Egress;
}

namespace varpulis::server {

/// What all peers of a server use.
class PeerNetwork {
 public:
  explicit PeerNetwork(Clock& given_clock) : clock(given_clock) {}
  /// After all peers.
  ~PeerNetwork();
  PeerNetwork(const PeerNetwork&) = delete;
  PeerNetwork& operator=(const PeerNetwork&) = delete;

  Clock& clock;
  net::Loop loop;
  std::shared_ptr<const net::Egress> egress;  // what tenants may reach; set before the first move
  std::atomic<bool> ends_soon = false;        // the server: every wait ends
};

class Peer {
 public:
  /// The address as it is stored. Errors: it is none of a server.
  [[nodiscard]] static Result<std::string> address_of(std::string_view url);
  /// Shows `key`, or without one the ticket of the move. `network` outlives the peer. Errors: the key cannot be one.
  [[nodiscard]] static Result<std::unique_ptr<Peer>> open(PeerNetwork& network, const tenancy::Move& move,
                                                          const std::optional<Secret>& key = std::nullopt);
  /// A request that is under way gets no answer.
  ~Peer();
  Peer(const Peer&) = delete;
  Peer& operator=(const Peer&) = delete;

  /// Posts `body`; `done` gets the body of the answer, on the network thread. Errors: `io`, there was no answer and the
  /// request may have been carried out; else it was refused: `not_found`, it does not know the move; `limit_exceeded`,
  /// it is asked too often.
  void send(std::string_view path, std::string_view body, std::function<void(Result<std::string>)> done);
  /// The same for a thread that may wait. It waits, too, while it asks too often.
  [[nodiscard]] Result<std::string> ask(std::string_view path, std::string_view body);

 private:
  struct Work;
  explicit Peer(std::shared_ptr<Work> work) : work_(std::move(work)) {}

  std::shared_ptr<Work> work_;
};

}  // namespace varpulis::server
