#pragma once
// The first stage of live input: runs the sources, and queues their batches and those of the API in arrival order.
#include <chrono>
#include <condition_variable>
#include <deque>

#include "base/clock.h"
#include "base/mutex.h"
#include "live/fetch/arrival_clock.h"
#include "live/fetch/split_tracker.h"
#include "live/input_spec.h"
#include "live/input_watch.h"
#include "live/intake_options.h"
#include "live/intake_statistics.h"
#include "live/message_batch.h"
#include "live/request_keys.h"

namespace varpulis::live {

/// Every decision that depends on timing is made here and queued as a batch, so the later stages read only the journal.
/// Functions belong to the reading thread unless they say otherwise.
class Fetcher {
 public:
  /// `clock` and `options` outlive it.
  Fetcher(std::span<const InputSpec> inputs, Clock& clock, const IntakeOptions& options);
  ~Fetcher();

  // fetcher_sources.cpp
  /// Creates the sources, so that their settings are checked. They do not connect yet.
  [[nodiscard]] Result<void> open();
  void configure(const plan::Plan& plan);
  /// `offsets` includes the journal's last wait list. On error no source runs.
  [[nodiscard]] Result<void> start(const SourceOffsets& offsets, std::int64_t last_arrival);
  /// Drops the queued batches that their sources deliver again, because these can no longer be acknowledged.
  void close();
  [[nodiscard]] bool is_running() const { return is_running_; }

  // fetcher_requests.cpp
  /// Any thread. Returns the number of the last event.
  [[nodiscard]] std::uint64_t add_request(std::span<const std::string_view> events, const RequestKeys& keys);

  /// Moves batches to `to` until they have `bytes_max`, and resumes paused sources.
  void take(std::deque<MessageBatch>& to, std::size_t bytes_max);
  /// The batch is durable. Its source is informed by the next acknowledge().
  void note_durable(const MessageBatch& batch);
  /// Likewise, and the next stage gets it now.
  void note_opened(const MessageBatch& batch);
  void acknowledge();

  /// The state of the later stages.
  struct Downstream {
    bool is_empty = true, is_full = false;
  };
  /// Expires waits, resumes paused splits, and queues a changed wait list.
  void review(const Downstream& downstream, std::vector<std::string>& warnings);
  enum class Readiness : std::uint8_t { ready, timed_out, ended };
  /// Blocks until a batch can be taken, all sources have ended, or `has_result` is true. Errors: a source has failed.
  [[nodiscard]] Result<Readiness> wait(std::chrono::nanoseconds timeout, const Downstream& journal,
                                       const std::function<bool()>& has_result);
  /// Any thread. Makes wait() evaluate `has_result` again.
  void wake();

  /// Queues a batch that ends incomplete multiline records. `due` gives the arrival time at which that is needed, for
  /// the time since which the sources could have delivered. `journal_bytes` are not decoded yet.
  void queue_silence(const std::function<std::int64_t(std::int64_t)>& due, std::size_t journal_bytes, bool has_ended);

  /// Queues a `checked_connector` batch as soon as the input has delivered what it had at this arrival time.
  void request_check(std::size_t input, std::int64_t time);

  /// Any thread.
  [[nodiscard]] std::size_t waiting_bytes() const;
  [[nodiscard]] bool has_paused_source() const;
  /// Whether a merged split is behind or unreachable, or the events of such a period are not all processed.
  [[nodiscard]] bool has_backlog() const;
  /// Whether a message has waited for the later stages for over a second.
  [[nodiscard]] bool is_lagging() const;
  /// Whether those stages have also opened nothing for that long, or a polling source has stopped calling.
  [[nodiscard]] bool is_stalled() const;
  /// The name of a connector that has been unreachable for at least that many ns, or empty.
  [[nodiscard]] std::string unreachable_source(std::int64_t duration_min) const;
  [[nodiscard]] InputWatch& outages() { return outages_; }

  /// Whether nothing is queued and no split is awaited.
  [[nodiscard]] bool is_idle();
  /// Whether nothing is queued and every split was read to its end.
  [[nodiscard]] bool is_caught_up();
  /// Whether every split was read to its end, although its last batches may still be queued.
  [[nodiscard]] bool has_fetched_all() const;
  /// Whether review() has work even if nothing arrives.
  [[nodiscard]] bool needs_review() const;

  [[nodiscard]] std::shared_ptr<SplitMeter> meter_of(const SplitKey& split);
  /// The horizon of independent tasks, if the rows that wait for it exceed the memory limit.
  [[nodiscard]] std::optional<Horizon> overflowing_horizon() const;
  void force_horizon(std::int64_t time);

  /// One connector for each input. `behind_ns` is that of the queue.
  [[nodiscard]] IntakeStatistics statistics() const;
  void add_note(std::string text);
  [[nodiscard]] std::vector<std::string> take_notes();

 private:
  class Port;
  /// Message and batch numbers of an input. They continue when its source is replaced.
  struct Numbers {
    std::uint64_t message = 0, batch = 0;
  };
  struct Input {
    InputSpec spec;
    std::unique_ptr<Port> port;
    std::unique_ptr<catalog::Source> source;
    Numbers closed;            // of earlier sources, because each source counts from 1
    Numbers durable;           // for the next acknowledge()
    std::uint64_t opened = 0;  // messages
    // Guarded by `mutex_`.
    std::optional<std::int64_t> check_due;  // of request_check()
    bool is_check_queued = false;
    std::uint64_t batches = 0;
    bool is_paused = false;                         // until it delivers again
    std::optional<std::int64_t> resumed_at;         // of a paused source, as Clock::now()
    std::optional<std::int64_t> unreachable_since;  // as Clock::now()
    IntakeStatistics::Connector statistics;
  };

  void limit_prefetch();
  [[nodiscard]] Result<void> start_source(Input& input, const SourceOffsets& offsets);
  [[nodiscard]] std::size_t pause_bytes() const;
  [[nodiscard]] std::int64_t arrival_time() VARPULIS_REQUIRES(mutex_);
  /// Returns the number of the batch's last message.
  std::uint64_t queue(Input& input, MessageBatch batch, std::size_t messages) VARPULIS_REQUIRES(mutex_);
  void queue_control(std::string_view connector, const catalog::SourcePlace& place) VARPULIS_REQUIRES(mutex_);
  /// True: the reading thread has something to do.
  bool queue_wait_list() VARPULIS_REQUIRES(mutex_);
  bool queue_check(Input& input) VARPULIS_REQUIRES(mutex_);
  void end_outage(Input& input) VARPULIS_REQUIRES(mutex_);
  void notify();

  Clock& clock_;
  const IntakeOptions& options_;
  std::vector<Input> inputs_;
  InputWatch outages_;
  bool is_running_ = false, is_silence_queued_ = false;
  std::optional<std::int64_t> silent_since_;  // an arrival time

  mutable Mutex mutex_;
  std::condition_variable changed_;
  SplitTracker splits_ VARPULIS_GUARDED_BY(mutex_);
  ArrivalClock arrivals_ VARPULIS_GUARDED_BY(mutex_);
  std::deque<MessageBatch> queue_ VARPULIS_GUARDED_BY(mutex_);
  std::size_t queue_bytes_ VARPULIS_GUARDED_BY(mutex_) = 0;
  /// When the batches that are not opened yet arrived, as Clock::now().
  std::deque<std::int64_t> unopened_ VARPULIS_GUARDED_BY(mutex_);
  std::int64_t opened_at_ VARPULIS_GUARDED_BY(mutex_) = 0;
  std::size_t open_sources_ VARPULIS_GUARDED_BY(mutex_) = 0;
  std::optional<Error> failure_ VARPULIS_GUARDED_BY(mutex_);
  std::vector<std::string> notes_ VARPULIS_GUARDED_BY(mutex_);
};

}  // namespace varpulis::live
