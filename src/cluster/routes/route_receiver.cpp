// The receiving end of a route. Its source offset, which is journaled with each frame, is the next row of each series.
#include <algorithm>
#include <sstream>

#include <fmt/format.h>

#include "base/mutex.h"
#include "cluster/routes/route_protocol.h"
#include "live/route_records.h"

namespace varpulis::cluster {
namespace {

class RouteReceiver final : public catalog::Source, RouteEnd {
 public:
  RouteReceiver(std::string route, OpenRouteChannel open) : route_(std::move(route)), open_(std::move(open)) {}

  Result<void> start(const std::vector<catalog::SourcePlace>& places, catalog::SourcePort& port) override {
    port.set_connected(false);
    VARPULIS_TRY(owned_channel_, open_(*this));
    const MutexLock lock(mutex_);
    std::istringstream offsets(places.empty() ? "" : places.front().text);
    for (Series each; offsets >> each.next_row >> each.name;) series_.push_back(each);
    port_ = &port;
    channel_ = owned_channel_.get();
    return {};
  }

  // One frame at a time is all the flow control that is needed.
  void resume() override {}
  void confirm(std::uint64_t /*number*/) override {}

  void confirm_places(std::uint64_t calls) override {
    const MutexLock lock(mutex_);
    if (!pending_ || calls < calls_) return;
    durable_ = *std::exchange(pending_, std::nullopt);
    acknowledge(durable_.session);
  }

 private:
  static constexpr std::uint64_t silent_ticks_max = 8;
  /// A delayed frame of an earlier series must still be recognized.
  static constexpr std::size_t series_max = 8, series_name_bytes_max = 64;

  struct Series {
    std::string name;
    std::uint64_t next_row = 0;
  };
  struct Frame {
    std::string session;
    std::uint64_t number = 0;
  };

  [[nodiscard]] bool is_own_frame(const RouteMessage& message) const {
    return message.route == route_ && !message.is_acknowledgment && !message.series.empty() &&
           message.series.size() <= series_name_bytes_max &&
           std::ranges::all_of(message.series, [](char c) { return c > ' '; });
  }

  void receive(std::string_view bytes) override {
    const Result<RouteMessage> message = wire_value<RouteMessage>(bytes);
    const MutexLock lock(mutex_);
    if (channel_ == nullptr || !message || !is_own_frame(*message)) return;
    // A repeated frame is no sign of life: more rows may be stuck behind it.
    const bool is_repeated = message->session == durable_.session && message->frame <= durable_.number;
    if (message->records.empty()) set_flowing(message->is_current);
    if (message->records.empty() || is_repeated || pending_) acknowledge(message->session);
    else accept(*message);
  }

  void accept(const RouteMessage& frame) VARPULIS_REQUIRES(mutex_) {
    Series& series = series_named(frame.series);
    std::vector<catalog::SourceMessage> fresh;
    const std::string gap =
        frame.first_row > series.next_row ? live::route_gap_record(frame.first_row - series.next_row) : "";
    if (!gap.empty()) fresh.push_back({.payload = gap, .topic = {}});
    std::uint64_t row = frame.first_row;
    for (const std::string& record : frame.records) {
      if (row >= series.next_row) fresh.push_back({.payload = record, .topic = {}});
      if (live::is_route_row(record)) ++row;
    }
    const bool has_new_rows = row > series.next_row;
    if (has_new_rows) series.next_row = row;
    std::string offsets;
    for (const Series& each : series_) offsets += fmt::format("{} {} ", each.next_row, each.name);
    pending_ = Frame{.session = frame.session, .number = frame.frame};
    ++calls_;
    static_cast<void>(port_->take(fresh, {.part = {}, .text = std::move(offsets)}));
    set_flowing(has_new_rows || frame.is_current);
  }

  Series& series_named(const std::string& name) VARPULIS_REQUIRES(mutex_) {
    if (const auto known = std::ranges::find(series_, name, &Series::name); known != series_.end()) return *known;
    if (series_.size() >= series_max) series_.erase(series_.begin());
    return series_.emplace_back(Series{.name = name});
  }

  void acknowledge(const std::string& session) VARPULIS_REQUIRES(mutex_) {
    channel_->send(wire_bytes(RouteMessage{
        .is_acknowledgment = true, .session = session, .frame = session == durable_.session ? durable_.number : 0}));
  }

  void set_flowing(bool is_flowing) VARPULIS_REQUIRES(mutex_) {
    silent_ticks_ = 0;
    port_->set_connected(is_flowing);
  }

  void tick() override {
    const MutexLock lock(mutex_);
    if (channel_ == nullptr || pending_ || ++silent_ticks_ != silent_ticks_max) return;
    port_->set_connected(false);
    const std::string error = channel_->error();
    port_->tell("the route is interrupted, so the idle clock is held: " +
                (error.empty() ? "the sending pipeline is not responding" : error));
  }

  const std::string route_;
  const OpenRouteChannel open_;

  Mutex mutex_;
  catalog::SourcePort* port_ VARPULIS_GUARDED_BY(mutex_) = nullptr;
  std::vector<Series> series_ VARPULIS_GUARDED_BY(mutex_);    // the oldest first
  std::optional<Frame> pending_ VARPULIS_GUARDED_BY(mutex_);  // on its way through the journal
  Frame durable_ VARPULIS_GUARDED_BY(mutex_);
  std::uint64_t calls_ VARPULIS_GUARDED_BY(mutex_) = 0;
  std::uint64_t silent_ticks_ VARPULIS_GUARDED_BY(mutex_) = 0;
  RouteChannel* channel_ VARPULIS_GUARDED_BY(mutex_) = nullptr;
  std::unique_ptr<RouteChannel> owned_channel_;  // last: its calls use the other members
};

}  // namespace

std::unique_ptr<catalog::Source> make_route_receiver(std::string route, OpenRouteChannel open) {
  return std::make_unique<RouteReceiver>(std::move(route), std::move(open));
}

}  // namespace varpulis::cluster
