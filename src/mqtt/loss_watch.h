#pragma once
// Tells when a broker has dropped messages for this client, or seems to have.
#include <cstdint>
#include <optional>
#include <span>
#include <string>

#include "mqtt/client.h"
#include "mqtt/skipped_ids.h"
#include "net/timer.h"

namespace varpulis::mqtt {

/// Used on the network thread; end() is called there before it is destroyed.
class LossWatch {
 public:
  /// `loop` and `events`, which hears warned(), outlive it. `broker` is its address.
  LossWatch(net::Loop& loop, std::string broker, ClientEvents& events)
      : loop_(loop), broker_(std::move(broker)), events_(events) {}

  void connected(bool session_present);
  void received(std::span<const Message> messages);
  /// The messages up to this number, as ClientEvents::received() counts them.
  void acknowledged(std::uint64_t number) { acknowledged_ = number; }
  /// The number of the last message for whose acknowledgement the broker waits or has waited.
  [[nodiscard]] std::uint64_t awaited() const { return awaited_; }
  /// The connection is over: tells what has not been told.
  void end();

 private:
  void watch_backlog();
  void tell_skipped();

  net::Loop& loop_;
  std::string broker_;
  ClientEvents& events_;
  SkippedIds ids_;
  std::uint64_t dropped_ = 0;                      // for the life of the client
  std::uint64_t received_ = 0, acknowledged_ = 0;  // likewise
  std::uint64_t awaited_ = 0;                      // the number of the last message with QoS 1 or 2
  std::uint64_t backlog_ = 0;                      // messages with QoS 1 and 2 of this connection
  std::optional<net::Timer> quiet_;                // while what the broker had kept is coming
  std::optional<net::Timer> gathering_;            // while gaps are added up for one warning
  bool is_gathering_ = false;
};

}  // namespace varpulis::mqtt
