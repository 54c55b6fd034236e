#include "live/fetch/fetcher.h"

#include <algorithm>

#include "live/fetch/fetcher_port.h"

namespace varpulis::live {
namespace {

constexpr std::int64_t lag_min = ns_per_s;

}  // namespace

Fetcher::Fetcher(std::span<const InputSpec> inputs, Clock& clock, const IntakeOptions& options)
    : clock_(clock),
      options_(options),
      inputs_(inputs.size()),
      splits_(options.waiting_bytes_max / 4),
      open_sources_(inputs.size()) {
  for (const InputSpec& spec : inputs) {
    Input& input = inputs_[spec.index];
    input.spec = spec;
    input.statistics.name = spec.connector;
    input.port = std::make_unique<Port>(*this, input);
  }
}

/// The threads of the sources use the other members.
Fetcher::~Fetcher() {
  for (Input& input : inputs_) input.source.reset();
}

std::size_t Fetcher::pause_bytes() const {
  return std::min(options_.waiting_bytes_max, options_.pause_bytes ? options_.pause_bytes() : SIZE_MAX);
}

std::int64_t Fetcher::arrival_time() { return arrivals_.at(clock_.date(), clock_.now()); }

std::uint64_t Fetcher::queue(Input& input, MessageBatch batch, std::size_t messages) {
  batch.input = input.spec.index;
  batch.last = input.statistics.messages += messages;
  batch.call = ++input.batches;
  batch.set_arrival(input.statistics.last_message = arrival_time());
  queue_bytes_ += batch.bytes.size();
  queue_.push_back(std::move(batch));
  unopened_.push_back(clock_.now());
  return input.statistics.messages;
}

void Fetcher::queue_control(std::string_view connector, const catalog::SourcePlace& place) {
  MessageBatch& batch = queue_.emplace_back();
  batch.encode(connector, arrival_time(), place, {});
  queue_bytes_ += batch.bytes.size();
}

bool Fetcher::queue_wait_list() {
  const bool was_waiting = splits_.is_waiting();
  std::optional<std::string> list = splits_.take_wait_list(clock_.now());
  if (list) queue_control(wait_list_connector, {.part = {}, .text = std::move(*list)});
  return list || splits_.is_waiting() != was_waiting;
}

void Fetcher::request_check(std::size_t input, std::int64_t time) {
  const MutexLock lock(mutex_);
  inputs_[input].check_due = time;
  queue_wait_list();
  queue_check(inputs_[input]);
}

/// Follows queue_wait_list(), whose list protects the awaited splits.
bool Fetcher::queue_check(Input& input) {
  if (!input.check_due || input.is_check_queued) return false;
  const std::int64_t now = clock_.now();
  // The silence of a paused source proves nothing until it has had time to deliver again.
  if (input.is_paused && now - input.resumed_at.value_or(now) < lag_min) return false;
  const std::optional<std::int64_t> checked = splits_.checked_until(input.spec.index, now);
  if (!checked) return false;
  const std::int64_t time = arrival_time() - (now - *checked);
  if (time < *input.check_due) return false;
  queue_control(checked_connector, {.part = input.spec.connector, .text = std::to_string(time)});
  input.check_due.reset();
  return input.is_check_queued = true;
}

void Fetcher::queue_silence(const std::function<std::int64_t(std::int64_t)>& due, std::size_t journal_bytes,
                            bool has_ended) {
  constexpr std::size_t backlog_share = 64;
  const MutexLock lock(mutex_);
  const std::int64_t now = arrival_time();
  // A source that has just started, or that backpressure has paused, was not silent.
  if (!silent_since_ || queue_bytes_ + journal_bytes > pause_bytes() / backlog_share) silent_since_ = now;
  // Nor was a split that the merge has paused, and its record must not pass the queued events.
  if (splits_.is_holding() && splits_.has_backlog()) silent_since_ = now;
  if (is_silence_queued_ || (!has_ended && (splits_.is_holding() || due(*silent_since_) > now))) return;
  is_silence_queued_ = true;
  queue_control(silence_connector, {.part = {}, .text = std::string(has_ended ? final_silence_place : "")});
}

void Fetcher::notify() {
  changed_.notify_one();
  if (options_.wake) options_.wake();
}

void Fetcher::wake() {
  { const MutexLock lock(mutex_); }  // so that a reader that is about to wait gets the signal
  notify();
}

Result<Fetcher::Readiness> Fetcher::wait(std::chrono::nanoseconds timeout, const Downstream& journal,
                                         const std::function<bool()>& has_result) {
  MutexLock lock(mutex_);
  const auto is_ready = [&]() VARPULIS_REQUIRES(mutex_) {
    if (has_result()) return true;
    return queue_.empty() ? journal.is_empty && (failure_ || open_sources_ == 0) : !journal.is_full;
  };
  // Even a wait of no time sleeps for the slack of the system's timers, 50 µs.
  if (!is_ready() && (timeout.count() <= 0 || !changed_.wait_for(lock, timeout, is_ready))) return Readiness::timed_out;
  if (!queue_.empty() || !journal.is_empty) return Readiness::ready;
  if (failure_) return *failure_;
  return Readiness::ended;
}

void Fetcher::take(std::deque<MessageBatch>& to, std::size_t bytes_max) {
  std::vector<catalog::Source*> resumable;
  {
    const MutexLock lock(mutex_);
    for (std::size_t bytes = 0; !queue_.empty() && bytes < bytes_max; queue_.pop_front()) {
      bytes += queue_.front().bytes.size();
      queue_bytes_ -= queue_.front().bytes.size();
      to.push_back(std::move(queue_.front()));
    }
    // Repeated until the source delivers, because it may have been about to pause.
    for (Input& input : inputs_) {
      if (!input.source || !input.is_paused || queue_bytes_ >= pause_bytes() / 2) continue;
      resumable.push_back(input.source.get());
      if (!input.resumed_at) input.resumed_at = clock_.now();
    }
  }
  for (catalog::Source* const source : resumable) source->resume();
}

void Fetcher::note_durable(const MessageBatch& batch) {
  if (batch.input) inputs_[*batch.input].durable = {.message = batch.last, .batch = batch.call};
}

void Fetcher::note_opened(const MessageBatch& batch) {
  note_durable(batch);
  const MessageBatchView view = batch.view();
  if (view.connector == wait_list_connector) return;
  if (view.connector == silence_connector) is_silence_queued_ = false;
  const MutexLock lock(mutex_);
  if (batch.input) {
    inputs_[*batch.input].opened = batch.last;
    unopened_.pop_front();
    opened_at_ = clock_.now();
  } else if (view.connector == checked_connector) {
    for (Input& input : inputs_) {
      if (input.spec.connector != view.part) continue;
      input.is_check_queued = false;
      input.check_due.reset();
    }
  }
}

void Fetcher::acknowledge() {
  for (Input& input : inputs_) {
    const Numbers durable = std::exchange(input.durable, {});
    if (!input.source) continue;
    if (durable.message > input.closed.message) input.source->confirm(durable.message - input.closed.message);
    if (durable.batch > input.closed.batch) input.source->confirm_places(durable.batch - input.closed.batch);
  }
}

void Fetcher::review(const Downstream& downstream, std::vector<std::string>& warnings) {
  if (inputs_.empty() || inputs_.front().spec.is_api()) return;
  std::vector<catalog::Source*> resumable;
  {
    const MutexLock lock(mutex_);
    splits_.review(clock_.now(), downstream.is_full || queue_bytes_ >= pause_bytes() / 2, warnings);
    queue_wait_list();
    if (downstream.is_empty && queue_.empty()) splits_.note_drained();
    for (const Input& input : inputs_) {
      if (input.source && !input.is_paused && splits_.take_resumable(input.spec.index))
        resumable.push_back(input.source.get());
    }
  }
  for (catalog::Source* const source : resumable) source->resume();
}

bool Fetcher::needs_review() const {
  const MutexLock lock(mutex_);
  return is_running_ && (splits_.is_waiting() || splits_.has_backlog());
}

bool Fetcher::is_idle() {
  const MutexLock lock(mutex_);
  return !queue_wait_list() && queue_.empty() && !splits_.is_waiting();
}

bool Fetcher::is_caught_up() {
  if (!has_fetched_all()) return false;
  const MutexLock lock(mutex_);
  return !queue_wait_list() && queue_.empty();
}

bool Fetcher::has_fetched_all() const {
  const MutexLock lock(mutex_);
  const auto is_open = [](const SplitStatus& split) { return split.state != catalog::SplitState::caught_up; };
  for (const Input& input : inputs_) {
    if (!input.spec.is_api() && std::ranges::any_of(splits_.status(input.spec.index).splits, is_open)) return false;
  }
  return true;
}

std::size_t Fetcher::waiting_bytes() const {
  const MutexLock lock(mutex_);
  return queue_bytes_;
}

bool Fetcher::has_paused_source() const {
  const MutexLock lock(mutex_);
  return std::ranges::any_of(inputs_, &Input::is_paused);
}

bool Fetcher::has_backlog() const {
  const MutexLock lock(mutex_);
  return splits_.has_backlog();
}

bool Fetcher::is_lagging() const {
  const MutexLock lock(mutex_);
  return !unopened_.empty() && clock_.now() - unopened_.front() > lag_min;
}

bool Fetcher::is_stalled() const {
  const MutexLock lock(mutex_);
  const std::int64_t now = clock_.now();
  if (!unopened_.empty()) return now - std::max(unopened_.front(), opened_at_) > lag_min;
  return splits_.has_stale_source(now);
}

std::shared_ptr<SplitMeter> Fetcher::meter_of(const SplitKey& split) {
  const MutexLock lock(mutex_);
  return splits_.meter_of(split);
}

std::optional<Horizon> Fetcher::overflowing_horizon() const {
  const MutexLock lock(mutex_);
  return splits_.task_bytes() > options_.waiting_bytes_max ? splits_.horizon() : std::nullopt;
}

void Fetcher::force_horizon(std::int64_t time) {
  const MutexLock lock(mutex_);
  splits_.force_horizon(time);
}

IntakeStatistics Fetcher::statistics() const {
  const MutexLock lock(mutex_);
  IntakeStatistics all{.connectors = {}, .waiting_bytes = queue_bytes_};
  if (!queue_.empty()) all.behind_ns = clock_.date() - queue_.front().view().arrival;
  for (const Input& input : inputs_) {
    IntakeStatistics::Connector& connector = all.connectors.emplace_back(input.statistics);
    connector.waiting = connector.messages - input.opened;
    if (input.spec.is_api()) continue;
    SplitTracker::Status status = splits_.status(input.spec.index);
    for (SplitStatus& split : status.splits) {
      if (const auto lag = connector.lags.find(split.name); lag != connector.lags.end()) split.lag = lag->second;
    }
    connector.splits = std::move(status.splits);
    connector.waits_expired = status.waits_expired;
    connector.overflows = status.overflows;
  }
  return all;
}

void Fetcher::add_note(std::string text) {
  const MutexLock lock(mutex_);
  notes_.push_back(std::move(text));
}

std::vector<std::string> Fetcher::take_notes() {
  const MutexLock lock(mutex_);
  return std::exchange(notes_, {});
}

}  // namespace varpulis::live
