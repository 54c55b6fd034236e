// The sending end of a route.
#include <charconv>
#include <deque>

#include <fmt/format.h>

#include "base/mutex.h"
#include "cluster/routes/route_protocol.h"
#include "live/route_records.h"
#include "live/task_progress.h"

namespace varpulis::cluster {
namespace {

class RouteSender final : public live::RouteSink, RouteEnd {
 public:
  RouteSender(std::string route, std::string session, OpenRouteChannel open, std::function<bool()> is_current,
              RouteWaits& waits)
      : open_(std::move(open)),
        is_current_(std::move(is_current)),
        waits_(waits),
        frame_{.route = std::move(route), .session = session, .series = std::move(session)} {}

  /// Without this heartbeat, the receiver would count the route as caught up until it notices the silence.
  ~RouteSender() override {
    const MutexLock lock(mutex_);
    waits_.report(*this, {}, {});
    if (channel_ == nullptr) return;
    const RouteMessage last{
        .route = frame_.route, .session = frame_.session, .frame = frame_.frame, .series = frame_.series};
    std::exchange(channel_, nullptr)->send(wire_bytes(last));
  }

  Result<void> start() override {
    if (owned_channel_) return {};
    VARPULIS_TRY(owned_channel_, open_(*this));
    const MutexLock lock(mutex_);
    channel_ = owned_channel_.get();
    return {};
  }

  void encode(const data::Rows& rows, std::size_t begin, std::size_t count, std::string& lines) override {
    for (std::size_t i = begin; i < begin + count; ++i) live::append_route_row(lines, rows, i);
  }

  Result<catalog::SinkAnswer> write(const catalog::SinkRecords& records) override {
    const MutexLock lock(mutex_);
    catalog::SinkAnswer answer = enqueue(records);
    is_full_ = answer.outcome == catalog::SinkAnswer::Outcome::try_again;
    // A smaller frame waits for end_step(), which says whether more follows.
    if (bytes_ >= frame_bytes_max) {
      is_catching_up_ = true;
      send_next();
    }
    return answer;
  }

  void end_step(bool has_backlog) override {
    const MutexLock lock(mutex_);
    is_catching_up_ = has_backlog;
    send_next();
  }

  Result<std::uint64_t> make_durable() override {
    const MutexLock lock(mutex_);
    reported_ = acknowledged_;
    return reported_.records;
  }
  [[nodiscard]] std::uint64_t durable_rows() const override { return reported_.rows; }
  [[nodiscard]] bool delivers_later() const override { return true; }

  /// Matches the last make_durable(), by which the port chooses the records for a checkpoint.
  Result<std::string> place() override {
    const MutexLock lock(mutex_);
    return fmt::format("{} {}", rows_before_ + reported_.rows, frame_.series);
  }

  Result<void> go_back(std::string_view text) override {
    const MutexLock lock(mutex_);
    const std::size_t blank = text.find(' ');
    if (blank == std::string_view::npos ||
        std::from_chars(text.data(), text.data() + text.size(), rows_before_).ec != std::errc())
      return Error(ErrorCode::invalid_data,
                   fmt::format("corrupt route offset `{}` in the checkpoint. Hint: restore a backup with `varpulis "
                               "restore BACKUP --pipeline PIPELINE --replace`; without a backup, remove the pipeline "
                               "and deploy it again, which loses its state",
                               text));
    frame_.series = text.substr(blank + 1);
    return {};
  }

  [[nodiscard]] std::string state() const override {
    const MutexLock lock(mutex_);
    if (silent_ticks_ < silent_ticks_max) return has_heard_ ? "" : "connecting";
    const std::string error = channel_->error();
    return error.empty() ? "the receiving pipeline is not responding. Hint: check that it is running" : error;
  }

  [[nodiscard]] catalog::SinkHealth health() const override {
    const MutexLock lock(mutex_);
    return {.failures = failures_, .is_cut_off = silent_ticks_ >= silent_ticks_max};
  }

 private:
  static constexpr std::size_t frame_bytes_max = std::size_t{256} << 10U;
  static constexpr std::uint64_t heartbeat_ticks = 2, retry_ticks_max = 8, silent_ticks_max = 12, blocked_ticks = 2;

  struct Progress {
    std::uint64_t records = 0, rows = 0;
  };

  catalog::SinkAnswer enqueue(const catalog::SinkRecords& records) VARPULIS_REQUIRES(mutex_) {
    using Answer = catalog::SinkAnswer::Outcome;
    std::string_view rest = records.lines;
    for (std::size_t taken = 0; taken < records.count; ++taken) {
      const std::string_view record = rest.substr(0, rest.find('\n'));
      if (!live::is_route_row(record) && !live::is_route_time(record))
        return {Answer::refused, taken,
                fmt::format("the row exceeds a route's limit of {} kB. Hint: emit fewer or smaller fields",
                            live::route_record_bytes_max / 4 * 3 / 1000)};
      if (bytes_ >= route_buffer_bytes_max) return {Answer::try_again, taken, "the receiving pipeline is behind"};
      bytes_ += queue_.emplace_back(record).size();
      rest.remove_prefix(record.size() + 1);
    }
    return {};
  }

  /// True: it differs from what was last sent.
  bool update_status() VARPULIS_REQUIRES(mutex_) {
    auto status = std::tuple(was_current_, is_catching_up_ || is_full_ || !queue_.empty(),
                             waits_.blocking(sender_of_route(frame_.route)));
    auto sent = std::tie(frame_.is_current, frame_.has_backlog, frame_.blocked_by);
    if (sent == status) return false;
    sent = std::move(status);
    return true;
  }

  /// Sends the next frame, or a heartbeat if only the status has changed.
  void send_next() VARPULIS_REQUIRES(mutex_) {
    if (channel_ == nullptr || !frame_.records.empty()) return;
    if (queue_.empty()) {
      if (update_status()) send();
      return;
    }
    for (std::size_t bytes = 0; !queue_.empty(); queue_.pop_front()) {
      bytes += queue_.front().size();
      if (bytes > frame_bytes_max && !frame_.records.empty()) break;
      if (live::TaskProgress::is_record(queue_.front())) frame_.progress = queue_.front();
      frame_.records.push_back(std::move(queue_.front()));
    }
    ++frame_.frame;
    frame_.first_row = rows_before_ + acknowledged_.rows;
    send();
  }

  void send() VARPULIS_REQUIRES(mutex_) {
    ticks_since_send_ = 0;
    update_status();
    channel_->send(wire_bytes(frame_));
  }

  void receive(std::string_view bytes) override {
    const Result<RouteMessage> message = wire_value<RouteMessage>(bytes);
    const MutexLock lock(mutex_);
    if (channel_ == nullptr || !message || !message->is_acknowledgment || message->session != frame_.session) return;
    has_heard_ = true;
    silent_ticks_ = 0;
    if (message->frame != frame_.frame) {
      if (message->wants_frame) send();
      return;
    }
    if (std::exchange(full_ticks_, 0) >= blocked_ticks) waits_.report(*this, {}, {});
    for (const std::string& record : std::exchange(frame_.records, {})) {
      bytes_ -= record.size();
      ++acknowledged_.records;
      if (live::is_route_row(record)) ++acknowledged_.rows;
    }
    interval_ = heartbeat_ticks;
    send_next();
  }

  void tick() override {
    const bool is_current = is_current_();
    const MutexLock lock(mutex_);
    if (channel_ == nullptr) return;
    was_current_ = is_current;
    if (is_full_ && ++full_ticks_ == blocked_ticks) waits_.report(*this, sender_of_route(frame_.route), {frame_.route});
    send_next();
    ++silent_ticks_;
    if (++ticks_since_send_ < interval_) return;
    if (silent_ticks_ >= silent_ticks_max) ++failures_;
    if (!frame_.records.empty()) interval_ = std::min(2 * interval_, retry_ticks_max);
    send();
  }

  const OpenRouteChannel open_;
  const std::function<bool()> is_current_;
  RouteWaits& waits_;
  Progress reported_;

  mutable Mutex mutex_;
  RouteMessage frame_ VARPULIS_GUARDED_BY(mutex_);  // in flight if it has records
  std::deque<std::string> queue_ VARPULIS_GUARDED_BY(mutex_);
  std::size_t bytes_ VARPULIS_GUARDED_BY(mutex_) = 0;          // of both
  std::uint64_t rows_before_ VARPULIS_GUARDED_BY(mutex_) = 0;  // of this series, in earlier sessions
  Progress acknowledged_ VARPULIS_GUARDED_BY(mutex_);
  std::uint64_t interval_ VARPULIS_GUARDED_BY(mutex_) = heartbeat_ticks;
  std::uint64_t ticks_since_send_ VARPULIS_GUARDED_BY(mutex_) = heartbeat_ticks;
  std::uint64_t silent_ticks_ VARPULIS_GUARDED_BY(mutex_) = 0;
  std::uint64_t failures_ VARPULIS_GUARDED_BY(mutex_) = 0;
  std::uint64_t full_ticks_ VARPULIS_GUARDED_BY(mutex_) = 0;  // since the last acknowledged frame
  bool is_full_ VARPULIS_GUARDED_BY(mutex_) = false;          // the last write() left records with the pipeline
  bool is_catching_up_ VARPULIS_GUARDED_BY(mutex_) = true;
  bool was_current_ VARPULIS_GUARDED_BY(mutex_) = false;  // at the last tick
  bool has_heard_ VARPULIS_GUARDED_BY(mutex_) = false;
  RouteChannel* channel_ VARPULIS_GUARDED_BY(mutex_) = nullptr;
  std::unique_ptr<RouteChannel> owned_channel_;  // last: its calls use the other members
};

}  // namespace

std::unique_ptr<live::RouteSink> make_route_sender(std::string route, std::string session, OpenRouteChannel open,
                                                   std::function<bool()> is_current, RouteWaits& waits) {
  return std::make_unique<RouteSender>(std::move(route), std::move(session), std::move(open), std::move(is_current),
                                       waits);
}

}  // namespace varpulis::cluster
