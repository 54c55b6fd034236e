#pragma once
// Distinguishes an idle server from an unresponsive one, for sources whose poll() only waits for messages.
#include <chrono>
#include <string>

#include "clients/connector.h"

namespace varpulis::clients {

/// The timeout runs from the ping, not from the last message: poll() is not called during backpressure.
class Heartbeat {
 public:
  static constexpr int idle_ms = 5'000, timeout_ms = 5'000;

  /// Something has arrived from the server.
  void heard() {
    since_ = Clock::now();
    is_waiting_ = false;
  }
  [[nodiscard]] bool is_ping_due() const { return !is_waiting_ && has_passed(idle_ms); }

  /// For clients that do not block until the response arrives.
  void pinged() {
    since_ = Clock::now();
    is_waiting_ = true;
  }
  [[nodiscard]] bool is_overdue(int limit_ms = timeout_ms) const { return is_waiting_ && has_passed(limit_ms); }

 private:
  using Clock = std::chrono::steady_clock;

  [[nodiscard]] bool has_passed(int ms) const { return Clock::now() - since_ >= std::chrono::milliseconds(ms); }

  Clock::time_point since_ = Clock::now();
  bool is_waiting_ = false;
};

[[nodiscard]] inline Outcome unresponsive(const std::string& server) {
  return not_now(server + ": no response to a ping");
}

}  // namespace varpulis::clients
