#pragma once
// Writes a pipeline's output to its routes, interleaved with the stream time that a reader in the same program would see.

#include <map>
#include <set>

#include "live/progress_reporter.h"
#include "live/route_connector.h"
#include "live/sink_ports.h"

namespace varpulis::live {

/// `has_backlog` is called between steps. On another thread it could turn false before the last rows are written.
/// `reporter` is null unless the route is awaited.
[[nodiscard]] std::unique_ptr<Port> open_route_port(std::string connector, std::unique_ptr<RouteSink> sink,
                                                    Clock& clock, const catalog::SinkHost& host,
                                                    std::function<bool()> has_backlog,
                                                    std::unique_ptr<ProgressReporter> reporter);

/// Holds nothing between epochs that a checkpoint needs: a repeated time mark has no effect on stream time.
class RouteOutput {
 public:
  /// Null: the plan has no outgoing route.
  [[nodiscard]] static std::unique_ptr<RouteOutput> of(const plan::Plan& plan);

  void begin_epoch(const data::Epoch& epoch);
  void write(const data::Rows& rows, std::size_t begin, std::size_t count, SinkPorts& ports);
  void end_epoch(SinkPorts& ports);

 private:
  struct Route {
    std::size_t sink = 0;
    std::vector<std::string> patterns;
    bool is_awaited = false;  // its port reports progress in place of time marks
  };
  /// An output type that no operator delays, so that its stream time is the greatest time of its inputs.
  struct Timed {
    std::string type;
    std::size_t sink = 0;
    std::set<std::string, std::less<>> inputs = {};
    EventTime reached = EventTime::min(), sent = EventTime::min();
  };
  struct Step {
    std::uint32_t position = 0;
    std::size_t timed = 0;
    EventTime time;
  };

  [[nodiscard]] const Route* route_of(std::string_view type) const;
  void find_timed_types(const plan::Plan& plan);
  /// Applies the steps before the position `end`.
  void advance(std::uint32_t end, SinkPorts& ports);
  static void send_time(Timed& timed, SinkPorts& ports);

  std::vector<Route> routes_;
  std::vector<Timed> timed_;
  std::vector<Step> steps_;  // of the current epoch, by position
  std::size_t next_step_ = 0;
};

}  // namespace varpulis::live
