#include "connect/loaded_source.h"

#include <chrono>
#include <condition_variable>
#include <thread>

#include "base/mutex.h"
#include "catalog/split_port.h"
#include "connect/http_exchange.h"
#include "connect/liveness.h"
#include "connect/loaded_connector.h"
#include "connect/network.h"
#include "connect/retry_notice.h"
#include "connect/token_refresher.h"
#include "net/backoff.h"

namespace varpulis::connect {
namespace {

/// Where something has to be confirmed before more comes, the other side is asked more often.
constexpr std::int64_t wait_ms = 200, wait_unconfirmed_ms = 5;
constexpr std::int64_t wait_paused_ms = 1;        // the merge may need a paused split at any moment
constexpr std::chrono::seconds look_interval(1);  // while there is no room

class LoadedSource final : public catalog::Source {
 public:
  LoadedSource(const varpulis_source_client& client, const std::vector<catalog::ConnectorSettings>& subscriptions,
               const catalog::SourceHost& host, std::function<void(void*)> on_open,
               std::shared_ptr<TokenRefresher> tokens)
      : client_(client),
        on_open_(std::move(on_open)),
        tokens_(std::move(tokens)),
        settings_(subscriptions, host.identity, host.permissions, 0, tokens_ == nullptr ? nullptr : tokens_->table()) {}
  ~LoadedSource() override {
    {
      const MutexLock lock(mutex_);
      is_stopped_ = true;
    }
    changed_.notify_all();
    if (thread_.joinable()) thread_.join();
    liveness_.stop();
    if (source_ == nullptr) return;
    confirm_to_part();
    client_.close(source_);
  }

  Result<void> start(const std::vector<catalog::SourcePlace>& places, catalog::SourcePort& port) override {
    std::vector<varpulis_place> known;
    for (const catalog::SourcePlace& each : places) {
      if (!each.text.empty()) known.push_back({.part = part_text(each.part), .place = part_text(each.text)});
    }
    std::string cause;
    source_ = client_.open(settings_.all().data(), settings_.all().size(), &settings_.host(), known.data(), known.size(), &take_into, &cause);
    if (source_ == nullptr) return Error(ErrorCode::invalid_argument, cause);
    if (on_open_) on_open_(source_);
    port_ = &port;
    port.splits().expect_rounds();
    liveness_.start(port);
    thread_ = std::thread([this] { work(); });
    return {};
  }
  void resume() override {
    const MutexLock lock(mutex_);
    has_room_ = true;
    changed_.notify_all();
  }
  void confirm(std::uint64_t number) override {
    const MutexLock lock(mutex_);
    confirmed_ = number;
    changed_.notify_all();
  }

 private:
  void work() {
    varpulis_taker taker = {
        .to = this,
        .take = [](void* to, const varpulis_message* messages, std::size_t count,
                   varpulis_place place) { static_cast<LoadedSource*>(to)->take(messages, count, place); },
        .tell = [](void* to, varpulis_text text) { static_cast<LoadedSource*>(to)->port_->tell(text_of(text)); },
        .behind = [](void* to, varpulis_text part,
                     std::uint64_t count) { static_cast<LoadedSource*>(to)->port_->set_lag(text_of(part), count); },
        .set_state =
            [](void* to, varpulis_text split, varpulis_split_state state) {
              static_cast<LoadedSource*>(to)->port_->splits().set_state(text_of(split), catalog::SplitState{state});
            },
        .is_paused = [](void* to, varpulis_text split) { return static_cast<LoadedSource*>(to)->is_paused(split); },
        .select = [](void* to,
                     varpulis_text split) { static_cast<LoadedSource*>(to)->port_->splits().select(text_of(split)); },
        .is_survey = false,
    };
    // One poll can make many requests: the pages of an S3 listing, the shards of a Kinesis stream.
    const std::function<void()> extend_liveness = [this] { liveness_.extend(); };
    HttpExchange::observe_this_thread(&extend_liveness);
    while (wait_for_room(taker)) {
      confirm_to_part();
      tell_token_notes();
      std::string cause;
      const varpulis_result result = poll(taker, cause);
      if (result == varpulis_never) return port_->end(Error(ErrorCode::unavailable, cause));
      if (result == varpulis_fine) {
        is_connected_ = true;
        if (!std::exchange(trouble_, {}).empty()) port_->tell("reconnected");
        continue;
      }
      pause(cause);
    }
  }

  varpulis_result poll(varpulis_taker& taker, std::string& cause) {
    taker.is_survey = port_->splits().begin_round();
    std::int64_t wait = taken_ > told_ && client_.confirm != nullptr ? wait_unconfirmed_ms : wait_ms;
    if (taker.is_survey) wait = wait_unconfirmed_ms;
    // Backs off while nothing arrives, because an outage of another source can pause splits for minutes.
    if (std::exchange(has_paused_split_, false)) wait = std::min(wait, wait_paused_ms + empty_polls_ / 16);
    ++empty_polls_;
    const varpulis_result result = client_.poll(source_, wait, &taker, &take_into, &cause);
    liveness_.set_connected(result == varpulis_fine);
    port_->splits().end_round(result == varpulis_fine);
    return result;
  }

  bool is_paused(varpulis_text split) {
    const bool is_paused = port_->splits().is_paused(text_of(split));
    has_paused_split_ = has_paused_split_ || is_paused;
    return is_paused;
  }

  /// The other side cannot be reached. Told once, not with every attempt.
  void pause(const std::string& cause) {
    if (std::exchange(is_connected_, false)) backoff_ = net::Backoff(retry_first, retry_last);
    const std::chrono::milliseconds wait = backoff_.next();
    if (std::exchange(trouble_, cause) != cause) port_->tell(retry_notice(cause, wait));
    MutexLock lock(mutex_);
    changed_.wait_for(lock, wait, [this]() VARPULIS_REQUIRES(mutex_) { return is_stopped_; });
  }

  void take(const varpulis_message* messages, std::size_t count, varpulis_place place) {
    liveness_.extend();
    batch_.clear();
    for (std::size_t i = 0; i < count; ++i) {
      batch_.push_back({.payload = text_of(messages[i].payload), .topic = text_of(messages[i].topic), .time = messages[i].time, .members = text_of(messages[i].members)});
    }
    taken_ += count;
    empty_polls_ = 0;
    has_paused_split_ = true;  // this batch may be the one that fills its split
    set_room(false);           // first, because resume() may be called before take() returns
    if (port_->take(batch_, {.part = std::string(text_of(place.part)), .text = std::string(text_of(place.place))}))
      set_room(true);
  }

  void set_room(bool has_room) {
    const MutexLock lock(mutex_);
    has_room_ = has_room;
  }

  /// False: the source ends.
  bool wait_for_room(const varpulis_taker& taker) {
    MutexLock lock(mutex_);
    while (!has_room_ && !is_stopped_) {
      const bool is_news = changed_.wait_for(lock, look_interval, [this]() VARPULIS_REQUIRES(mutex_) {
        return has_room_ || is_stopped_ || confirmed_ != told_;
      });
      if (has_room_ || is_stopped_) break;
      lock.unlock();
      liveness_.extend();  // backpressure is not the server's fault
      tell_token_notes();
      if (is_news) confirm_to_part();
      else if (client_.look != nullptr) client_.look(source_, &taker);
      lock.lock();
    }
    return !is_stopped_;
  }

  void tell_token_notes() {
    if (tokens_ == nullptr) return;
    for (const std::string& note : tokens_->take_notes()) port_->tell(note);
  }

  void confirm_to_part() {
    std::uint64_t number = 0;
    {
      const MutexLock lock(mutex_);
      number = confirmed_;
    }
    if (std::exchange(told_, number) != number && client_.confirm != nullptr) client_.confirm(source_, number);
  }

  const varpulis_source_client& client_;
  const std::function<void(void*)> on_open_;
  const std::shared_ptr<TokenRefresher> tokens_;  // may be null
  const PartSettings settings_;
  void* source_ = nullptr;
  catalog::SourcePort* port_ = nullptr;
  Liveness liveness_;  // reports a poll that blocks

  Mutex mutex_;
  std::condition_variable changed_;
  bool has_room_ VARPULIS_GUARDED_BY(mutex_) = true;
  bool is_stopped_ VARPULIS_GUARDED_BY(mutex_) = false;
  std::uint64_t confirmed_ VARPULIS_GUARDED_BY(mutex_) = 0;

  // Of the thread.
  std::vector<catalog::SourceMessage> batch_;
  std::uint64_t taken_ = 0, told_ = 0;  // messages; of them the part knows as confirmed
  bool is_connected_ = false;
  bool has_paused_split_ = false;  // in the last poll
  std::int64_t empty_polls_ = 0;
  std::string trouble_;  // that was told
  net::Backoff backoff_{retry_first, retry_last};
  std::thread thread_;
};

}  // namespace

std::unique_ptr<catalog::Source> make_loaded_source(const varpulis_source_client& client,
                                                    const std::vector<catalog::ConnectorSettings>& subscriptions,
                                                    const catalog::SourceHost& host, std::function<void(void*)> on_open,
                                                    std::shared_ptr<TokenRefresher> tokens) {
  return std::make_unique<LoadedSource>(client, subscriptions, host, std::move(on_open), std::move(tokens));
}

Result<std::unique_ptr<catalog::Source>> open_loaded_source(
    std::string_view part, const std::vector<catalog::ConnectorSettings>& subscriptions,
    const catalog::SourceHost& host, std::shared_ptr<TokenRefresher> tokens) {
  VARPULIS_TRY(const varpulis_connector* const connector, load_connector(part, subscriptions.front().type));
  if (connector->source == nullptr)
    return Error(ErrorCode::unsupported,
                 fmt::format("connector {}: this connector type (plugin varpulis_{}.so) cannot be used with `.from`. "
                             "Hint: `varpulis connector list` shows which types can read",
                             subscriptions.front().connector, part));
  return make_loaded_source(*connector->source, subscriptions, host, {}, std::move(tokens));
}

}  // namespace varpulis::connect
