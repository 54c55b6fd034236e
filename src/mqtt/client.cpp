#include "mqtt/client.h"

#include <atomic>
#include <future>

#include "base/assert.h"
#include "base/mutex.h"
#include "mqtt/gathering.h"
#include "mqtt/loss_watch.h"
#include "mqtt/session.h"
#include "net/backoff.h"
#include "net/connection.h"
#include "net/timer.h"

namespace varpulis::mqtt {
namespace {

constexpr std::chrono::milliseconds leave_limit{500};

}  // namespace

/// What other threads want is noted, and one call on the network thread sees to all of it.
class Client::Work final : public net::Connection::Events,
                           public ClientEvents,
                           public std::enable_shared_from_this<Client::Work> {
 public:
  Work(net::Loop& loop, ClientOptions options, std::vector<Subscription> subscriptions, ClientEvents& events)
      : loop_(loop),
        events_(events),
        address_{options.host, options.port, options.tls, options.egress},
        version_(options.version),
        connect_limit_(options.connect_limit),
        outgoing_max_bytes_(options.outgoing_max_bytes),
        // A read over TLS gives one record, however many are waiting: pauses between reads would throttle the stream.
        now_(options.tls ? nullptr : options.now),
        backoff_(options.retry_min, options.retry_max),
        losses_(loop, address_.text(), events),
        session_(std::move(options), std::move(subscriptions), *this) {}

  // Any thread.

  void start(std::string unreleased) {
    loop_.post([self = shared_from_this(), unreleased = std::move(unreleased)] {
      self->session_.take_up(unreleased);
      self->connect();
    });
  }
  void acknowledge_reads(std::uint64_t reads) {
    if (safe_reads_.exchange(reads) < noted_reads_) call();
  }
  void acknowledge(std::uint64_t number) {
    std::uint64_t before = acknowledged_.load();
    while (before < number && !acknowledged_.compare_exchange_weak(before, number)) {}
    // For messages with QoS 0 the network thread has nothing to do.
    if (before < awaited_) call();
  }
  void set_paused(bool is_paused) {
    is_paused_ = is_paused;
    call();
  }
  std::optional<std::uint64_t> publish(std::string_view topic, std::string_view payload, std::uint8_t qos,
                                       bool retain) {
    Publication publication = make_publication(topic, payload, qos, retain, version_);
    std::uint64_t number = 0;
    {
      const MutexLock lock(outgoing_);
      // One that is larger than the limit goes alone.
      if (outgoing_bytes_ > 0 && outgoing_bytes_ + publication.bytes() > outgoing_max_bytes_) return std::nullopt;
      outgoing_bytes_ += publication.bytes();
      publications_.push_back(std::move(publication));
      number = ++published_;
    }
    call();
    return number;
  }
  bool is_connected() const { return is_connected_; }
  std::string state() const {
    const MutexLock lock(telling_);
    return state_;
  }

  // The network thread.

  void ping() {
    if (!is_connected_ || is_leaving_) return;
    // During backpressure the response would wait behind the unread messages.
    if (!session_.takes_input()) return events_.heard();
    session_.ping();
    connection_->wake();
  }
  void leave(std::function<void()> done) {
    is_leaving_ = true;
    timer_.reset();
    ticker_.reset();
    pause_.reset();
    losses_.end();
    if (!connection_) return done();
    session_.leave();
    attend();
    connection_->finish(leave_limit, [this, done = std::move(done)] {
      connection_.reset();
      done();
    });
  }

 private:
  void call() {
    if (!is_called_.exchange(true)) loop_.post([self = shared_from_this()] { self->attend(); });
  }
  void attend() {
    is_called_.exchange(false);
    {
      const MutexLock lock(outgoing_);
      std::swap(publications_, taken_);
    }
    for (Publication& publication : taken_) session_.publish(std::move(publication));
    taken_.clear();
    session_.acknowledge(acknowledged_);
    session_.acknowledge_reads(safe_reads_);
    losses_.acknowledged(acknowledged_);
    session_.set_paused(is_paused_);
    if (!connection_ || is_leaving_) return;
    if (wait_ == Gathering::Wait::until_acknowledged && session_.unacknowledged() == 0) end_pause();
    connection_->wake();
    if (connection_) set_reading();
  }
  void set_reading() { connection_->set_reading(wait_ == Gathering::Wait::not_at_all && session_.takes_input()); }
  /// After a read of so many bytes.
  void gather(std::size_t bytes) {
    if (!now_) return;
    wait_ = gathering_.after({.now = now_(),
                              .bytes = bytes,
                              .messages = std::exchange(messages_read_, 0),
                              .unacknowledged = session_.unacknowledged()});
    if (wait_ == Gathering::Wait::not_at_all) return;
    pause_->start(Gathering::pause * (wait_ == Gathering::Wait::double_pause ? 2 : 1), [this] {
      end_pause();
      set_reading();
    });
  }
  void end_pause() {
    wait_ = Gathering::Wait::not_at_all;
    pause_->stop();
  }

  void connect() {
    if (!timer_) timer_.emplace(loop_);
    if (!ticker_) ticker_.emplace(loop_);
    if (!pause_) pause_.emplace(loop_);
    gathering_ = {};
    messages_read_ = 0;
    say(fmt::format("connecting to {}", address_.text()));
    is_open_ = false;
    timer_->start(connect_limit_, [this] {
      const double seconds = std::chrono::duration<double>(connect_limit_).count();
      lose(is_open_ ? fmt::format("{} accepted the connection but did not respond within {:g} s. Hint: check that this "
                                  "is the port of an MQTT broker",
                                  address_.text(), seconds)
                    : fmt::format("{} did not respond within {:g} s. Hint: check the address and firewall rules",
                                  address_.text(), seconds));
    });
    connection_ = std::make_unique<net::Connection>(loop_, address_, *this);
  }
  void lose(const std::string& cause) {
    connection_.reset();
    ticker_->stop();
    end_pause();
    is_connected_ = false;
    session_.end();
    losses_.end();
    const std::chrono::milliseconds wait = backoff_.next();
    say(fmt::format("waiting {} s: {}", (wait.count() + 500) / 1000, cause));
    events_.disconnected(cause, wait);
    timer_->start(wait, [this] { connect(); });
  }
  void keep_alive() {
    const std::chrono::milliseconds interval = session_.tick_interval();
    if (interval.count() == 0) return;
    ticker_->start(interval, [this] {
      if (const Result<void> alive = session_.tick(); !alive) return lose(alive.error().message());
      connection_->wake();
      keep_alive();
    });
  }
  void say(std::string state) {
    const MutexLock lock(telling_);
    state_ = std::move(state);
  }
  void free_outgoing() {
    const std::size_t freed = session_.take_freed_bytes();
    if (freed == 0) return;
    const MutexLock lock(outgoing_);
    outgoing_bytes_ -= freed;
  }

  // Of the connection.
  void opened() override {
    is_open_ = true;
    session_.begin();
  }
  std::size_t received(std::string_view bytes) override {
    const Result<std::size_t> taken = session_.receive(bytes);
    if (!taken) {
      lose(taken.error().message());
      return 0;
    }
    if (is_connected_) events_.heard();
    gather(bytes.size());
    set_reading();
    return *taken;
  }
  void fill(std::string& out) override { session_.fill(out); }
  void closed(const std::string& cause) override { lose(cause); }
  void closed_by_peer(const std::string& cause) override {
    if (const std::string suspicion = session_.suspicion(); !suspicion.empty()) return lose(cause + ": " + suspicion);
    lose(cause + (is_connected_  ? ": the broker is shutting down, or another client connected with the same client ID"
                  : address_.tls ? " before responding. Hint: check whether this port supports TLS"
                                 : " before responding. Hint: check whether this port requires TLS"));
  }

  // Of the session.
  void connected(bool session_present) override {
    timer_->stop();
    backoff_.succeeded();
    keep_alive();
    is_connected_ = true;
    say(fmt::format("connected to {}", address_.text()));
    if (!is_leaving_) losses_.connected(session_present);
    events_.connected(session_present);
  }
  void disconnected(const std::string&, std::chrono::milliseconds) override {}
  void received(std::span<const Message> messages) override {
    if (is_leaving_) return;
    if (!messages.empty()) losses_.received(messages);
    awaited_ = losses_.awaited();
    messages_read_ += messages.size();
    events_.received(messages);
  }
  void noted(const std::string& unreleased) override {
    noted_reads_ = session_.reads();
    if (!is_leaving_) events_.noted(unreleased);
  }
  void published(std::uint64_t number) override {
    free_outgoing();
    if (!is_leaving_) events_.published(number);
  }
  void refused(std::uint64_t number, const std::string& payload, const std::string& cause) override {
    if (!is_leaving_) events_.refused(number, payload, cause);
  }
  void warned(const std::string& what) override { events_.warned(what); }

  net::Loop& loop_;
  ClientEvents& events_;
  const net::Address address_;
  const int version_;
  const std::chrono::milliseconds connect_limit_;
  const std::size_t outgoing_max_bytes_;
  const std::function<std::int64_t()> now_;  // null: each read follows the one before at once

  // Between the threads.
  std::atomic<bool> is_called_ = false;  // attend() is going to run
  std::atomic<std::uint64_t> acknowledged_ = 0;
  std::atomic<std::uint64_t> awaited_ = 0;                       // LossWatch::awaited()
  std::atomic<std::uint64_t> safe_reads_ = 0, noted_reads_ = 0;  // the latter: the last one with a note
  std::atomic<bool> is_paused_ = false;
  std::atomic<bool> is_connected_ = false;
  Mutex outgoing_;
  std::vector<Publication> publications_ VARPULIS_GUARDED_BY(outgoing_);
  std::size_t outgoing_bytes_ VARPULIS_GUARDED_BY(outgoing_) = 0;
  std::uint64_t published_ VARPULIS_GUARDED_BY(outgoing_) = 0;
  mutable Mutex telling_;
  std::string state_ VARPULIS_GUARDED_BY(telling_) = "not started";

  // Of the network thread.
  net::Backoff backoff_;
  LossWatch losses_;
  Session session_;
  std::vector<Publication> taken_;
  std::unique_ptr<net::Connection> connection_;
  std::optional<net::Timer> timer_;   // for the end of an attempt, or the beginning of the next
  std::optional<net::Timer> ticker_;  // for the keep-alive
  Gathering gathering_;
  Gathering::Wait wait_ = Gathering::Wait::not_at_all;  // for the next read
  std::optional<net::Timer> pause_;                     // for the end of that wait
  std::size_t messages_read_ = 0;                       // that gathering_ has not heard of
  bool is_open_ = false;
  bool is_leaving_ = false;
};

Client::Client(net::Loop& loop, ClientOptions options, std::vector<Subscription> subscriptions, ClientEvents& events)
    : loop_(loop), work_(std::make_shared<Work>(loop, std::move(options), std::move(subscriptions), events)) {}

Client::~Client() {
  VARPULIS_ASSERT(!loop_.is_here());
  const auto gone = std::make_shared<std::promise<void>>();
  loop_.post([this, gone] { work_->leave([gone] { gone->set_value(); }); });
  gone->get_future().wait();
}

void Client::start(std::string unreleased) { work_->start(std::move(unreleased)); }
void Client::acknowledge_reads(std::uint64_t reads) { work_->acknowledge_reads(reads); }
void Client::acknowledge(std::uint64_t number) { work_->acknowledge(number); }
void Client::ping() {
  loop_.post([work = work_] { work->ping(); });
}
void Client::pause() { work_->set_paused(true); }
void Client::resume() { work_->set_paused(false); }
std::optional<std::uint64_t> Client::publish(std::string_view topic, std::string_view payload, std::uint8_t qos,
                                             bool retain) {
  return work_->publish(topic, payload, qos, retain);
}
bool Client::is_connected() const { return work_->is_connected(); }
std::string Client::state() const { return work_->state(); }

}  // namespace varpulis::mqtt
