#pragma once
// The delivery protocol of routes (docs/adr/0039). The sender repeats one frame of numbered rows until the receiver has
// journaled it, so a transport may lose, repeat and reorder messages.

#include <chrono>
#include <functional>
#include <memory>

#include "cluster/routes/route_waits.h"
#include "cluster/wire.h"
#include "live/route_connector.h"

namespace varpulis::cluster {

inline constexpr std::chrono::milliseconds route_tick{250};
/// Of unacknowledged records. Above it, the sending pipeline is blocked.
inline constexpr std::size_t route_buffer_bytes_max = std::size_t{8} << 20U;

/// A frame, a heartbeat (a frame without records), or the acknowledgment of either.
struct RouteMessage {
  std::string route = {};  // routes may share a topic
  bool is_acknowledgment = false;
  std::string session = {};  // differs for each start of the sender
  std::uint64_t frame = 0;   // from 1 in each session; in an acknowledgment, the last durable one
  std::string series = {};   // of row numbers: a recovery, which repeats rows, continues it
  std::uint64_t first_row = 0;
  bool is_current = false;  // as for live::RouteConnector::open_sink()
  std::vector<std::string> records = {};
  bool has_backlog = false;                  // more records are queued, or the sending pipeline is catching up
  bool wants_frame = false;                  // in an acknowledgment: a pause has ended, so repeat the frame now
  std::vector<std::string> blocked_by = {};  // as RouteWaits::blocking()
  std::string progress = {};  // the last live::TaskProgress so far; heartbeats repeat it for a restarted receiver

  static auto wire_members(auto& of) {
    return std::tie(of.route, of.is_acknowledgment, of.session, of.frame, of.series, of.first_row, of.is_current,
                    of.records, of.has_backlog, of.wants_frame, of.blocked_by, of.progress);
  }
};

/// Called on one thread, until its channel is destroyed.
class RouteEnd {
 public:
  virtual ~RouteEnd() = default;
  virtual void receive(std::string_view bytes) = 0;
  /// Every `route_tick`.
  virtual void tick() = 0;
};

/// Best-effort messages to the other end. Thread-safe; neither function blocks or calls an end.
class RouteChannel {
 public:
  virtual ~RouteChannel() = default;
  virtual void send(std::string bytes) = 0;
  /// Why messages cannot be sent; empty if no cause is known.
  [[nodiscard]] virtual std::string error() const = 0;
};

using OpenRouteChannel = std::function<Result<std::unique_ptr<RouteChannel>>(RouteEnd& end)>;

/// `session` is unique, and has no blanks. `waits` outlives both ends.
[[nodiscard]] std::unique_ptr<live::RouteSink> make_route_sender(std::string route, std::string session,
                                                                 OpenRouteChannel open,
                                                                 std::function<bool()> is_current, RouteWaits& waits);
[[nodiscard]] std::unique_ptr<catalog::Source> make_route_receiver(std::string route, OpenRouteChannel open,
                                                                   RouteWaits& waits);

}  // namespace varpulis::cluster
