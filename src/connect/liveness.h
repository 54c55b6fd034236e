#pragma once
// Reports a source as disconnected while its server does not respond.
#include <functional>
#include <optional>

#include "base/mutex.h"
#include "catalog/source.h"
#include "net/timer.h"

namespace varpulis::connect {

/// A frozen or unreachable server looks like an idle one, and must be reported before the idle clock fires absence
/// alerts. This only reports: closing the connection could lose messages. Thread-safe after start().
class Liveness {
 public:
  Liveness() = default;
  ~Liveness() { stop(); }
  Liveness(const Liveness&) = delete;
  Liveness& operator=(const Liveness&) = delete;

  /// `ping` requests a response from an idle server, on the network thread. Sources that poll need none.
  void start(catalog::SourcePort& port, std::function<void()> ping = nullptr);
  /// No ping or timeout follows. Must not be called on the network thread.
  void stop();

  /// Replaces SourcePort::set_connected(). Call it with true for each response.
  void set_connected(bool is_connected);
  /// Restarts the timeout without changing the reported state.
  void extend();

 private:
  void schedule();
  /// Returns whether a ping is due.
  [[nodiscard]] bool count_second();

  catalog::SourcePort* port_ = nullptr;
  std::function<void()> ping_;
  bool is_running_ = false;
  std::optional<net::Timer> timer_;  // network thread only

  Mutex mutex_;
  // Counted, not measured, so that a pause of this process is not blamed on the server.
  int silent_seconds_ VARPULIS_GUARDED_BY(mutex_) = 0;
  std::optional<bool> is_connected_ VARPULIS_GUARDED_BY(mutex_);
  bool has_timed_out_ VARPULIS_GUARDED_BY(mutex_) = false;
};

}  // namespace varpulis::connect
