#include "input/read_ahead.h"

#include <atomic>
#include <deque>
#include <thread>

#include "base/mutex.h"
#include "input/thread_pair.h"

namespace varpulis::codec {
namespace {

/// Portions that wait for the caller: enough that neither side often waits for the other.
constexpr std::size_t portions_max = 3;
/// When the thread has taken work off the caller it reads on at once: the caller is then at work that cannot be shared.
constexpr std::size_t portions_max_after_work = 5;
/// Bad records in a portion without events: an input may have nothing else.
constexpr std::size_t bad_bytes_max = std::size_t{1} << 20U;

struct KeptRecord {
  std::string source, cause, raw, origin;
  std::uint64_t line, offset;
};

/// What one call of read() gives, and what the reader says of itself behind it.
struct Portion {
  std::vector<KeptRecord> bad_records;
  data::Epoch epoch;
  Result<bool> more = true;
  ReadCounts counts;
  std::vector<Finding> findings;
  std::vector<InputPlace> places;
  std::optional<double> progress;
  bool is_whole = false;  // else there are bad records only, and more of it follows
};

class ReadAhead final : public EventReader, BadRecords {
 public:
  ReadAhead(BadRecords* bad_records, std::shared_ptr<ThreadPair> threads)
      : bad_records_(bad_records), threads_(std::move(threads)) {}
  ~ReadAhead() override { stop(); }
  ReadAhead(const ReadAhead&) = delete;
  ReadAhead& operator=(const ReadAhead&) = delete;

  Result<void> open(const OpenReader& open) {
    VARPULIS_TRY(reader_, open(bad_records_ == nullptr ? nullptr : static_cast<BadRecords*>(this)));
    if (auto* const sharing = dynamic_cast<SharingReader*>(reader_.get())) sharing->share_decoding(threads_->running);
    note_state(now_);
    return {};
  }

  Result<bool> read(data::EpochBuilder& builder, std::size_t positions_max) override {
    if (!now_.more || !*now_.more) return now_.more;
    positions_max_.store(positions_max, std::memory_order_relaxed);
    if (!is_ahead_) start(builder);
    do {
      now_ = take();
      for (const KeptRecord& bad : now_.bad_records) {
        bad_records_->add({.source = bad.source, .line = bad.line, .offset = bad.offset, .cause = bad.cause, .raw = bad.raw, .origin = bad.origin});
      }
    } while (!now_.is_whole);
    if (now_.epoch.positions > 0) builder.take(std::move(now_.epoch));
    return now_.more;
  }

  [[nodiscard]] ReadCounts counts() const override { return now_.counts; }
  [[nodiscard]] std::vector<InputPlace> places() const override { return now_.places; }
  [[nodiscard]] std::optional<double> progress() const override { return now_.progress; }
  [[nodiscard]] std::vector<Finding> findings() const override { return now_.findings; }
  Result<bool> resume(const std::vector<InputPlace>& places, Resumption& resumption) override {
    Result<bool> is_done = reader_->resume(places, resumption);
    note_state(now_);
    return is_done;
  }

 private:
  void start(const data::EpochBuilder& builder) {
    projection_ = builder.projection();
    is_ahead_ = true;
    thread_ = std::thread([this, position = builder.next_position(), clock = builder.clock()] { run(position, clock); });
  }

  void run(std::uint64_t position, EventTime clock) {
    data::EpochBuilder builder(projection_);
    builder.resume(position, clock);
    for (bool goes_on = true; goes_on;) {
      Portion portion;
      portion.more = reader_->read(builder, positions_max_.load(std::memory_order_relaxed));
      goes_on = portion.more && *portion.more;
      if (builder.positions() > 0) portion.epoch = builder.finish();
      portion.bad_records = std::exchange(kept_, {});
      kept_bytes_ = 0;
      note_state(portion);
      portion.is_whole = true;
      goes_on = give(std::move(portion)) && goes_on;
    }
  }

  void note_state(Portion& portion) const {
    portion.counts = reader_->counts();
    portion.findings = reader_->findings();
    portion.places = reader_->places();
    portion.progress = reader_->progress();
  }

  void add(const BadRecord& record) override {
    if (!is_ahead_) return bad_records_->add(record);
    kept_.push_back({.source = std::string(record.source),
                     .cause = std::string(record.cause),
                     .raw = std::string(record.raw),
                     .origin = std::string(record.origin),
                     .line = record.line,
                     .offset = record.offset});
    kept_bytes_ += sizeof(KeptRecord) + record.cause.size() + record.raw.size();
    if (kept_bytes_ < bad_bytes_max) return;
    Portion portion;
    portion.bad_records = std::exchange(kept_, {});
    kept_bytes_ = 0;
    static_cast<void>(give(std::move(portion)));
  }

  /// False: the consumer wants no more.
  [[nodiscard]] bool give(Portion portion) {
    std::size_t most = portions_max;
    while (threads_->reading.wait_or_work([&] { return is_stopped_ || waiting() < most; }))
      most = portions_max_after_work;
    if (is_stopped_) return false;
    {
      const MutexLock lock(mutex_);
      portions_.push_back(std::move(portion));
    }
    threads_->wake();
    return true;
  }

  [[nodiscard]] Portion take() {
    while (threads_->running.wait_or_work([this] { return waiting() > 0; })) {}
    MutexLock lock(mutex_);
    Portion portion = std::move(portions_.front());
    portions_.pop_front();
    lock.unlock();
    threads_->wake();
    return portion;
  }

  [[nodiscard]] std::size_t waiting() {
    const MutexLock lock(mutex_);
    return portions_.size();
  }

  void stop() {
    if (!thread_.joinable()) return;
    is_stopped_ = true;
    threads_->wake();
    thread_.join();
  }

  BadRecords* bad_records_;
  std::shared_ptr<ThreadPair> threads_;
  std::unique_ptr<EventReader> reader_;  // the thread's, while there is one
  Portion now_;                          // that was given out last, without its events
  data::Projection projection_;
  bool is_ahead_ = false;                // from the first read() on
  std::atomic<std::size_t> positions_max_ = 0;

  std::vector<KeptRecord> kept_;  // the thread's: for the next portion
  std::size_t kept_bytes_ = 0;

  Mutex mutex_;
  std::deque<Portion> portions_ VARPULIS_GUARDED_BY(mutex_);
  std::atomic<bool> is_stopped_ = false;
  std::thread thread_;
};

}  // namespace

Result<std::unique_ptr<EventReader>> open_read_ahead(const OpenReader& open, BadRecords* bad_records,
                                                     std::shared_ptr<ThreadPair> threads) {
  auto reader = std::make_unique<ReadAhead>(bad_records, std::move(threads));
  VARPULIS_CHECK(reader->open(open));
  return std::unique_ptr<EventReader>(std::move(reader));
}

}  // namespace varpulis::codec
