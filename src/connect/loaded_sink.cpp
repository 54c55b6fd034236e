#include "connect/loaded_sink.h"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <condition_variable>
#include <random>
#include <thread>

#include "base/mutex.h"
#include "connect/addressed_rows.h"
#include "connect/loaded_connector.h"
#include "connect/loaded_lookup.h"
#include "connect/network.h"
#include "connect/record_queue.h"
#include "connect/row_format.h"
#include "connect/token_refresher.h"
#include "data/duration_text.h"
#include "data/fingerprint.h"
#include "data/text.h"
#include "net/backoff.h"

namespace varpulis::connect {
namespace {

using catalog::SinkAnswer;

constexpr std::size_t waiting_bytes_max = std::size_t{16} << 20U;
constexpr int failures_until_cut_off = 5;
/// Between two attempts. A program that is being stopped waits for 5 s: there is one more in them.
constexpr std::chrono::milliseconds longest_pause{3'000};

/// Numbers of records carry it, and tell one state of a program from another.
std::string random_run() {
  std::random_device random;
  return fmt::format("{:08x}{:08x}{:08x}{:08x}", random(), random(), random(), random());
}

class LoadedSink final : public catalog::Sink {
 public:
  LoadedSink(const varpulis_sink_client& client, const catalog::ConnectorSettings& settings,
             const catalog::SinkHost& host, std::unique_ptr<codec::OutputWriter> writer,
             std::shared_ptr<TokenRefresher> tokens)
      : client_(client),
        tokens_(std::move(tokens)),
        settings_({settings}, host.identity, host.permissions, host.generation,
                  tokens_ == nullptr ? nullptr : tokens_->table()),
        tell_(host.tell),
        connector_(settings.connector),
        host_confirms_(host.confirms_refusals),
        rows_(settings, std::move(writer)) {}
  ~LoadedSink() override {
    {
      const MutexLock lock(mutex_);
      is_stopped_ = true;
    }
    changed_.notify_all();
    if (thread_.joinable()) thread_.join();
    if (sink_ != nullptr) client_.close(sink_);
  }
  /// Errors: what is wrong with the settings.
  [[nodiscard]] Result<void> open(const ConfigureSink& configure) {
    std::string cause;
    sink_ = client_.open(settings_.all().data(), &settings_.host(), &take_into, &cause);
    if (sink_ == nullptr) return Error(ErrorCode::invalid_argument, fmt::format("connector {}: {}", connector_, cause));
    if (configure) configure(sink_, [this](std::string_view text) { add_note(text); });
    return {};
  }

  void encode(const data::Rows& rows, std::size_t begin, std::size_t count, std::string& lines) override {
    rows_.write(rows, begin, count, lines);
    for (const std::string& note : rows_.notes_on(rows)) add_note(note);
  }
  Result<SinkAnswer> write(const catalog::SinkRecords& records) override {
    if (!thread_.joinable()) thread_ = std::thread([this] { work(); });
    const MutexLock lock(mutex_);
    if (failure_) return *failure_;
    if (waiting_bytes_ >= waiting_bytes_max) return SinkAnswer{.outcome = SinkAnswer::Outcome::try_again, .taken = 0, .cause = "earlier rows are not stored yet"};
    waiting_.push_back({.lines = std::string(records.lines), .count = records.count});
    waiting_bytes_ += records.lines.size();
    taken_ += records.count;
    changed_.notify_all();
    return SinkAnswer{.taken = records.count};
  }
  Result<std::uint64_t> make_durable() override {
    MutexLock lock(mutex_);
    Result<std::uint64_t> done = failure_ ? Result<std::uint64_t>(*failure_) : done_;
    const std::vector<std::string> notes = std::exchange(notes_, {});
    lock.unlock();
    if (tell_) std::ranges::for_each(notes, tell_);
    if (tell_ && tokens_ != nullptr) {
      for (const std::string& note : tokens_->take_notes()) tell_(fmt::format("{}: {}", connector_, note));
    }
    return done;
  }
  [[nodiscard]] bool delivers_later() const override { return true; }
  void hurry() override {
    const MutexLock lock(mutex_);
    hurried_ = taken_;
    if (done_ < hurried_) changed_.notify_all();
  }
  [[nodiscard]] std::string state() const override {
    const MutexLock lock(mutex_);
    return state_;
  }
  [[nodiscard]] std::vector<catalog::Refusal> take_refusals() override {
    const MutexLock lock(mutex_);
    return std::exchange(refusals_, {});
  }
  void confirm_refusals() override {
    const MutexLock lock(mutex_);
    if (!refusals_.empty()) return;
    awaits_confirmation_ = false;
    changed_.notify_all();
  }
  [[nodiscard]] catalog::SinkHealth health() const override {
    const MutexLock lock(mutex_);
    return {.failures = failures_, .is_cut_off = failures_in_a_row_ >= failures_until_cut_off, .is_trying = is_trying_};
  }

  [[nodiscard]] Result<std::string> place() override {
    const MutexLock lock(mutex_);
    if (rejected_tail_ == 0) return fmt::format("{} {}", run_, before_ + done_);
    return fmt::format("{} {} {}", run_, before_ + done_, rejected_tail_);
  }
  [[nodiscard]] Result<void> go_back(std::string_view place) override {
    const std::size_t end = std::min(place.find(' '), place.size());
    const std::string_view digits = place.substr(std::min(end + 1, place.size()));
    const char* const digits_end = digits.data() + digits.size();
    std::uint64_t number = 0, tail = 0;
    const std::from_chars_result parsed = std::from_chars(digits.data(), digits.data() + digits.size(), number);
    if (parsed.ec != std::errc()) {
      return Error(
          ErrorCode::invalid_data,
          fmt::format("the checkpoint contains the invalid position `{}` for connector {}. Hint: restore the previous "
                      "connector type if you changed it, or start with empty state in another `--state-dir`",
                      place, connector_));
    }
    if (parsed.ptr != digits_end) std::from_chars(parsed.ptr + 1, digits_end, tail);
    const MutexLock lock(mutex_);
    run_ = place.substr(0, end);
    before_ = number;
    rejected_tail_ = tail;
    return {};
  }
  /// The other side has stored all of it.
  [[nodiscard]] bool still_has(std::string_view /*place*/) override { return true; }

 private:
  /// Records that were handed over at once.
  struct Block {
    std::string lines;
    std::size_t count = 0;
    std::size_t begin = 0;  // of the first line that is left
  };

  /// The host takes notes only on its own thread.
  void add_note(std::string_view text) {
    const MutexLock lock(mutex_);
    notes_.emplace_back(text);
  }

  void work() {
    while (wait_for_records()) {
      std::string cause;
      const varpulis_result result = is_numbered_ ? send(cause) : ask_last_number(cause);
      if (result == varpulis_fine) continue;
      is_numbered_ = false;
      if (result == varpulis_never) {
        const MutexLock lock(mutex_);
        failure_ = Error(ErrorCode::unavailable, fmt::format("connector {}: {}", connector_, cause));
        return;
      }
      pause(cause);
    }
  }

  /// False: the sink ends. What it has not sent by then is lost, or comes again from the checkpoint: a caller that
  /// needs it sent has waited.
  bool wait_for_records() {
    MutexLock lock(mutex_);
    changed_.wait(lock, [this]() VARPULIS_REQUIRES(mutex_) { return !waiting_.empty() || is_stopped_; });
    if (client_.gather_ms > 0) {
      changed_.wait_for(lock, std::chrono::milliseconds(client_.gather_ms), [this]() VARPULIS_REQUIRES(mutex_) {
        return is_stopped_ || done_ < hurried_ || waiting_bytes_ >= waiting_bytes_max / 2;
      });
    }
    changed_.wait(lock, [this]() VARPULIS_REQUIRES(mutex_) { return !awaits_confirmation_ || is_stopped_; });
    return !is_stopped_;
  }

  /// Where the other side keeps numbers, it may have more than the checkpoint knows: these records come again, and are passed over.
  varpulis_result ask_last_number(std::string& cause) {
    if (client_.last_number == nullptr) {
      is_numbered_ = true;
      return varpulis_fine;
    }
    std::string run;
    std::uint64_t next = 0, last = 0, stored = 0;
    {
      const MutexLock lock(mutex_);
      run = run_;
      last = next = before_ + done_;
      stored = next - std::min(next, rejected_tail_);
    }
    const varpulis_result result = client_.last_number(sink_, part_text(run), &last, &take_into, &cause);
    if (result != varpulis_fine) return result;
    is_numbered_ = true;
    stores_numbers_ = last != varpulis_unknown_number;
    if (!stores_numbers_) return varpulis_fine;
    if (last > next) known_to_it_ = last;
    if (last < stored)
      add_note(
          fmt::format("{}: the destination has {} rows from this pipeline but previously had {}. The destination was "
                      "restored to an older state, and the later rows are missing from it. Hint: they are not resent; "
                      "recover them from a newer backup of the destination, if there is one",
                      connector_, last, stored));
    return varpulis_fine;
  }

  /// Fills records_ with the next ones, and gives the number of the first.
  std::uint64_t take_records() {
    std::vector<std::string_view> texts;
    std::uint64_t first = 0;
    {
      const MutexLock lock(mutex_);
      first = before_ + done_ + 1;
      std::size_t count = 0;
      for (auto block = waiting_.begin(); block != waiting_.end() && count < client_.records_max; ++block) {
        texts.push_back(std::string_view(block->lines).substr(block->begin));
        count += block->count;
      }
      is_trying_ = true;
    }
    // Without the lock: the program adds blocks behind these, which stay where they are until they are settled.
    records_.clear();
    lines_.clear();
    unescaped_.clear();
    for (std::string_view rest : texts) {
      while (!rest.empty() && records_.size() < client_.records_max) {
        const std::string_view line = rest.substr(0, rest.find('\n'));
        rest.remove_prefix(line.size() + 1);
        const AddressedRows::Record record = rows_.read(line, unescaped_);
        lines_.push_back(line);
        records_.push_back({.topic = part_text(record.topic),
                            .key = part_text(record.key),
                            .payload = part_text(record.text),
                            .headers = part_text(AddressedRows::packed_headers(record, unescaped_))});
      }
    }
    return first;
  }

  varpulis_result send(std::string& cause) {
    const std::uint64_t first = take_records();
    if (known_to_it_ >= first) {
      settle(std::min<std::size_t>(records_.size(), known_to_it_ - first + 1), {});
      return varpulis_fine;
    }
    std::size_t taken = 0;
    const varpulis_result result = client_.send(sink_, records_.data(), records_.size(), first, &taken, &take_into, &cause);
    if (result == varpulis_fine && taken < records_.size()) {
      std::vector<catalog::Refusal> refused{
          {.record = rows_.dead_letter(rows_.read(lines_[taken], unescaped_)), .cause = cause}};
      settle(taken + 1, std::move(refused));
    } else if (taken > 0) {
      settle(taken, {});
    }
    return result;
  }

  /// The other side has the first `count` ones, but for those it refuses.
  void settle(std::size_t count, std::vector<catalog::Refusal> refused) {
    const MutexLock lock(mutex_);
    done_ += count;
    if (count > refused.size()) rejected_tail_ = 0;
    rejected_tail_ += refused.size();
    awaits_confirmation_ = !refused.empty() && host_confirms_ && stores_numbers_;
    while (count > 0) {
      Block& block = waiting_.front();
      const std::size_t here = std::min(count, block.count);
      const std::size_t begin = block.begin;
      for (std::size_t i = 0; i < here && block.count > here; ++i) block.begin = block.lines.find('\n', block.begin) + 1;
      waiting_bytes_ -= (block.count > here ? block.begin : block.lines.size()) - begin;
      block.count -= here;
      count -= here;
      if (block.count == 0) waiting_.pop_front();
    }
    for (catalog::Refusal& each : refused) refusals_.push_back(std::move(each));
    state_.clear();
    failures_in_a_row_ = 0;
    is_trying_ = false;
  }

  void pause(const std::string& cause) {
    MutexLock lock(mutex_);
    if (failures_in_a_row_ == 0) backoff_ = net::Backoff(retry_first, longest_pause);
    const std::chrono::milliseconds wait = backoff_.next();
    state_ = with_retry(cause, wait);
    ++failures_;
    ++failures_in_a_row_;
    is_trying_ = false;
    changed_.wait_for(lock, wait, [this]() VARPULIS_REQUIRES(mutex_) { return is_stopped_; });
  }

  const varpulis_sink_client& client_;
  const std::shared_ptr<TokenRefresher> tokens_;  // may be null
  const PartSettings settings_;
  const std::function<void(std::string_view)> tell_;
  const std::string connector_;
  const bool host_confirms_;
  AddressedRows rows_;
  void* sink_ = nullptr;

  mutable Mutex mutex_;
  std::condition_variable changed_;
  std::deque<Block> waiting_ VARPULIS_GUARDED_BY(mutex_);
  std::size_t waiting_bytes_ VARPULIS_GUARDED_BY(mutex_) = 0;
  std::uint64_t done_ VARPULIS_GUARDED_BY(mutex_) = 0;  // records, since it was opened
  std::string run_ VARPULIS_GUARDED_BY(mutex_) = random_run();
  std::uint64_t before_ VARPULIS_GUARDED_BY(mutex_) = 0;  // records of earlier processes of that run
  std::vector<catalog::Refusal> refusals_ VARPULIS_GUARDED_BY(mutex_);
  /// The consecutive rejected records at the end of those that are done. The destination's number excludes them.
  std::uint64_t rejected_tail_ VARPULIS_GUARDED_BY(mutex_) = 0;
  bool awaits_confirmation_ VARPULIS_GUARDED_BY(mutex_) = false;  // of the last refusal
  std::optional<Error> failure_ VARPULIS_GUARDED_BY(mutex_);
  std::vector<std::string> notes_ VARPULIS_GUARDED_BY(mutex_);
  std::string state_ VARPULIS_GUARDED_BY(mutex_);
  std::uint64_t failures_ VARPULIS_GUARDED_BY(mutex_) = 0;
  int failures_in_a_row_ VARPULIS_GUARDED_BY(mutex_) = 0;
  bool is_trying_ VARPULIS_GUARDED_BY(mutex_) = false;
  std::uint64_t taken_ VARPULIS_GUARDED_BY(mutex_) = 0;    // as done_ counts them
  std::uint64_t hurried_ VARPULIS_GUARDED_BY(mutex_) = 0;  // so many of them do not wait for more, at any attempt
  bool is_stopped_ VARPULIS_GUARDED_BY(mutex_) = false;

  // Of the thread.
  std::vector<varpulis_record> records_;
  std::vector<std::string_view> lines_;  // of records_
  std::deque<std::string> unescaped_;
  bool is_numbered_ = false;         // it is known what the other side has
  bool stores_numbers_ = false;      // the destination reports its last number
  std::uint64_t known_to_it_ = 0;    // up to this number it has them
  net::Backoff backoff_{retry_first, longest_pause};
  std::thread thread_;
};

}  // namespace

Result<std::unique_ptr<catalog::Sink>> make_loaded_sink(const varpulis_sink_client& client,
                                                        const catalog::ConnectorSettings& settings,
                                                        const catalog::SinkHost& host,
                                                        std::unique_ptr<codec::OutputWriter> writer,
                                                        const ConfigureSink& configure,
                                                        std::shared_ptr<TokenRefresher> tokens) {
  if (writer == nullptr) { VARPULIS_TRY(writer, row_writer(settings)); }
  auto sink = std::make_unique<LoadedSink>(client, settings, host, std::move(writer), std::move(tokens));
  VARPULIS_CHECK(sink->open(configure));
  return std::unique_ptr<catalog::Sink>(std::move(sink));
}

Result<std::unique_ptr<catalog::Sink>> open_loaded_sink(std::string_view part,
                                                        const catalog::ConnectorSettings& settings,
                                                        const catalog::SinkHost& host,
                                                        std::unique_ptr<codec::OutputWriter> writer,
                                                        std::shared_ptr<TokenRefresher> tokens) {
  VARPULIS_TRY(const varpulis_connector* const connector, load_connector(part, settings.type));
  if (connector->sink == nullptr)
    return Error(ErrorCode::unsupported,
                 fmt::format("connector {}: this connector type (plugin varpulis_{}.so) cannot be used with `.to`. "
                             "Hint: `varpulis connector list` shows which types can write",
                             settings.connector, part));
  return make_loaded_sink(*connector->sink, settings, host, std::move(writer), nullptr, std::move(tokens));
}

std::string target_of_loaded(const catalog::ConnectorSettings& settings) {
  std::string given;
  for (const auto& [name, value] : settings.parameters) {
    data::append_bytes(given, name);
    data::append_bytes(given, data::stored_setting(value));
  }
  return fmt::format("{} {}", settings.connector, data::fingerprint(given));
}

}  // namespace varpulis::connect
