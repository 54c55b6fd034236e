// The receiving end of a route. Its source offset, which is journaled with each frame, is the next row of each series.
#include <algorithm>
#include <sstream>

#include <fmt/format.h>

#include "base/mutex.h"
#include "catalog/split_port.h"
#include "cluster/routes/route_protocol.h"
#include "live/route_records.h"
#include "live/task_progress.h"

namespace varpulis::cluster {
namespace {

class RouteReceiver final : public catalog::Source, RouteEnd {
 public:
  RouteReceiver(std::string route, OpenRouteChannel open, RouteWaits& waits)
      : route_(std::move(route)), open_(std::move(open)), waits_(waits) {}
  ~RouteReceiver() override {
    const MutexLock lock(mutex_);
    channel_ = nullptr;
    waits_.report(*this, {}, {});
  }

  Result<void> start(const std::vector<catalog::SourcePlace>& places, catalog::SourcePort& port) override {
    port.set_connected(false);
    port.splits().set_state({}, catalog::SplitState::behind);
    VARPULIS_TRY(owned_channel_, open_(*this));
    const MutexLock lock(mutex_);
    std::istringstream offsets(places.empty() ? "" : places.front().text);
    for (Series each; offsets >> each.next_row >> each.name;) series_.push_back(each);
    port_ = &port;
    channel_ = owned_channel_.get();
    return {};
  }

  void resume() override {
    const MutexLock lock(mutex_);
    request_declined_frame();
  }
  void confirm(std::uint64_t /*number*/) override {}

  void confirm_places(std::uint64_t calls) override {
    const MutexLock lock(mutex_);
    if (!pending_ || calls < calls_) return;
    durable_ = *std::exchange(pending_, std::nullopt);
    acknowledge(durable_.session);
  }

 private:
  /// During a pause only retries arrive, which are less frequent than heartbeats.
  static constexpr std::uint64_t silent_ticks_max = 8, paused_ticks_max = 20, pending_ticks_max = 2;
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
    if (message->records.empty()) note_heartbeat(*message);
    if (message->records.empty() || is_repeated || pending_) acknowledge(message->session);
    else if (has_only_progress(*message)) accept_progress(*message);
    else if (port_->splits().is_paused({})) decline(*message);
    else accept(*message);
  }

  void note_heartbeat(const RouteMessage& heartbeat) VARPULIS_REQUIRES(mutex_) {
    if (heartbeat.session == newest_.session && heartbeat.frame < newest_.number) return;  // overtaken by a frame
    const std::string_view pipeline = receiver_of_route(route_);
    // The sender cannot continue until this pipeline reads another route, so waiting for it would be a deadlock.
    const bool waits_for_us = std::ranges::any_of(heartbeat.blocked_by, [&](const std::string& route) {
      return route != route_ && receiver_of_route(route) == pipeline;
    });
    waits_.report(*this, pipeline, heartbeat.blocked_by);
    is_declined_ = false;
    report_progress(heartbeat);
    if (!waits_for_us && !heartbeat.is_current) return set_flowing(false);
    set_behind(!waits_for_us && heartbeat.has_backlog);
    set_flowing(true);
  }

  void note_frame(const RouteMessage& frame, bool is_declined) VARPULIS_REQUIRES(mutex_) {
    newest_ = {.session = frame.session, .number = frame.frame};
    is_declined_ = is_declined;
    is_requested_ = false;
    waits_.report(*this, {}, {});
  }

  /// The sender keeps the frame. Acknowledging the previous one shows that this end is alive.
  void decline(const RouteMessage& frame) VARPULIS_REQUIRES(mutex_) {
    note_frame(frame, true);
    set_behind(true);
    set_flowing(true);
    acknowledge(frame.session);
  }

  void request_declined_frame() VARPULIS_REQUIRES(mutex_) {
    if (channel_ == nullptr || !is_declined_ || is_requested_ || port_->splits().is_paused({})) return;
    is_requested_ = true;
    acknowledge(newest_.session, true);
  }

  void report_progress(const RouteMessage& message) VARPULIS_REQUIRES(mutex_) {
    const std::optional<live::TaskProgress> progress = live::TaskProgress::decode(message.progress);
    if (!progress) return;
    const bool is_blocked = std::ranges::any_of(message.blocked_by, [this](const auto& id) { return id != route_; });
    if (auto* const tasks = dynamic_cast<live::TaskProgressPort*>(port_))
      tasks->set_progress({.progress = *progress, .is_repeated = message.records.empty(), .is_blocked = is_blocked});
  }

  [[nodiscard]] bool has_only_progress(const RouteMessage& frame) VARPULIS_REQUIRES(mutex_) {
    return std::ranges::all_of(frame.records, live::TaskProgress::is_record) &&
           frame.first_row <= series_named(frame.series).next_row;
  }

  /// Bypasses the journal, which records only the minimum over all tasks.
  void accept_progress(const RouteMessage& frame) VARPULIS_REQUIRES(mutex_) {
    note_frame(frame, false);
    durable_ = newest_;
    const bool is_behind = frame.has_backlog || !frame.is_current;
    if (is_behind) set_behind(true);
    report_progress(frame);
    set_behind(is_behind);
    set_flowing(frame.is_current);
    acknowledge(frame.session);
  }

  void accept(const RouteMessage& frame) VARPULIS_REQUIRES(mutex_) {
    Series& series = series_named(frame.series);
    std::vector<catalog::SourceMessage> fresh;
    const std::string gap =
        frame.first_row > series.next_row ? live::route_gap_record(frame.first_row - series.next_row) : "";
    if (!gap.empty()) fresh.push_back({.payload = gap, .topic = {}});
    std::uint64_t row = frame.first_row;
    for (const std::string& record : frame.records) {
      if (live::TaskProgress::is_record(record)) continue;
      if (row >= series.next_row) fresh.push_back({.payload = record, .topic = {}});
      if (live::is_route_row(record)) ++row;
    }
    const bool has_new_rows = row > series.next_row;
    if (has_new_rows) series.next_row = row;
    std::string offsets;
    for (const Series& each : series_) offsets += fmt::format("{} {} ", each.next_row, each.name);
    note_frame(frame, false);
    pending_ = newest_;
    pending_ticks_ = 0;
    ++calls_;
    // The merge must never see the route as empty and caught up before its last rows.
    const bool is_behind = frame.has_backlog || !frame.is_current;
    if (is_behind || !frame.progress.empty()) set_behind(true);  // the task may count as idle
    static_cast<void>(port_->take(fresh, {.part = {}, .text = std::move(offsets)}));
    report_progress(frame);
    set_behind(is_behind);
    set_flowing(has_new_rows || frame.is_current);
  }

  Series& series_named(const std::string& name) VARPULIS_REQUIRES(mutex_) {
    if (const auto known = std::ranges::find(series_, name, &Series::name); known != series_.end()) return *known;
    if (series_.size() >= series_max) series_.erase(series_.begin());
    return series_.emplace_back(Series{.name = name});
  }

  void acknowledge(const std::string& session, bool wants_frame = false) VARPULIS_REQUIRES(mutex_) {
    channel_->send(wire_bytes(RouteMessage{.is_acknowledgment = true,
                                           .session = session,
                                           .frame = session == durable_.session ? durable_.number : 0,
                                           .wants_frame = wants_frame}));
  }

  void set_behind(bool is_behind) VARPULIS_REQUIRES(mutex_) {
    port_->splits().set_state({}, is_behind ? catalog::SplitState::behind : catalog::SplitState::caught_up);
  }

  void set_flowing(bool is_flowing) VARPULIS_REQUIRES(mutex_) {
    silent_ticks_ = 0;
    port_->set_connected(is_flowing);
  }

  void tick() override {
    const MutexLock lock(mutex_);
    request_declined_frame();
    if (channel_ == nullptr) return;
    if (pending_) {
      // The sender cannot say that it has more while its last frame waits for a slow journal.
      if (++pending_ticks_ == pending_ticks_max) set_behind(true);
      return;
    }
    if (++silent_ticks_ != (is_declined_ ? paused_ticks_max : silent_ticks_max)) return;
    waits_.report(*this, {}, {});
    port_->set_connected(false);
    const std::string error = channel_->error();
    port_->tell("the route is interrupted, so the idle clock is held: " +
                (error.empty() ? "the sending pipeline is not responding" : error));
  }

  const std::string route_;
  const OpenRouteChannel open_;
  RouteWaits& waits_;

  Mutex mutex_;
  catalog::SourcePort* port_ VARPULIS_GUARDED_BY(mutex_) = nullptr;
  std::vector<Series> series_ VARPULIS_GUARDED_BY(mutex_);    // the oldest first
  std::optional<Frame> pending_ VARPULIS_GUARDED_BY(mutex_);  // on its way through the journal
  Frame durable_ VARPULIS_GUARDED_BY(mutex_);
  Frame newest_ VARPULIS_GUARDED_BY(mutex_);  // accepted or declined
  bool is_declined_ VARPULIS_GUARDED_BY(mutex_) = false;
  bool is_requested_ VARPULIS_GUARDED_BY(mutex_) = false;  // again, after it was declined
  std::uint64_t calls_ VARPULIS_GUARDED_BY(mutex_) = 0;
  std::uint64_t silent_ticks_ VARPULIS_GUARDED_BY(mutex_) = 0;
  std::uint64_t pending_ticks_ VARPULIS_GUARDED_BY(mutex_) = 0;
  RouteChannel* channel_ VARPULIS_GUARDED_BY(mutex_) = nullptr;
  std::unique_ptr<RouteChannel> owned_channel_;  // last: its calls use the other members
};

}  // namespace

std::unique_ptr<catalog::Source> make_route_receiver(std::string route, OpenRouteChannel open, RouteWaits& waits) {
  return std::make_unique<RouteReceiver>(std::move(route), std::move(open), waits);
}

}  // namespace varpulis::cluster
