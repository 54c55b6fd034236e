#include "codec/second_decoder.h"

namespace varpulis::codec {
namespace {

constexpr std::size_t half_min = std::size_t{64} << 10U;  // bytes: else the threads would rather wait for each other
constexpr int patience = 6000;                            // looks, each some half a microsecond
constexpr int failures_max = 4;                           // then its lines depend on others, or many are bad

/// Whether both inputs have shown the same of how they write times.
bool tell_the_same(const InputTimes& a, const InputTimes& b) {
  return a.is_judged == b.is_judged && a.has_times == b.has_times && a.order == b.order && a.has_days == b.has_days && a.has_yearless == b.has_yearless &&
         a.serial_day == b.serial_day;
}

}  // namespace

SecondDecoder::SecondDecoder(const DecodeOptions& options, const data::Projection& projection, TextDecoder& first, Faults& faults)
    : options_(options), first_(first), faults_of_first_(faults), builder_(projection) {
  forget();
  thread_ = std::thread([this] { run(); });
}

SecondDecoder::~SecondDecoder() {
  {
    const MutexLock lock(mutex_);
    is_stopped_ = true;
  }
  changed_.notify_all();
  thread_.join();
}

/// What an input has that begins here.
void SecondDecoder::forget() {
  faults_.emplace(Faults::Options{.source = {}, .sink = nullptr, .strict = false});
  decoder_.emplace(options_, *faults_);
}

std::size_t SecondDecoder::begin(const Chunk& chunk, std::size_t positions_max) {
  if (failures_ > failures_max || bytes_of_event_ == 0 || !first_.reads_alike()) return 0;
  const double bytes_max = 0.9 * bytes_of_event_ * static_cast<double>(positions_max);
  std::size_t half = chunk.bytes.size() / 2;
  if (bytes_max < static_cast<double>(half)) half = static_cast<std::size_t>(bytes_max);
  if (half < half_min) return 0;
  const std::size_t line_end = chunk.bytes.rfind('\n', half);
  if (line_end == std::string_view::npos) return 0;
  begins_at_ = line_end + 1;
  times_ = faults_of_first_.times;
  times_.last = EventTime::min();
  {
    const MutexLock lock(mutex_);
    faults_->times = times_;
    faults_->counts = {};
    faults_->untimed = 0;
    decoder_->go_on_from(first_, begins_at_);
    builder_.resume(0, EventTime::min());
    // A few lines left over would begin an epoch for the reader alone.
    chunk_ = {.bytes = chunk.bytes.substr(begins_at_, begins_at_ + half_min), .is_last = false, .has_paused = false, .owner = chunk.owner};
    positions_max_ = positions_max;
    has_work_ = true;
  }
  changed_.notify_all();
  return begins_at_;
}

void SecondDecoder::wait_until(bool has_work) {
  const auto is_over = [&] { return has_work_ == has_work || is_stopped_; };
  // A virtual machine may take milliseconds to wake up a thread, and both mostly wait for less.
  for (int i = 0; i < patience && !is_over(); ++i) std::this_thread::yield();
  MutexLock lock(mutex_);
  changed_.wait(lock, is_over);
}

void SecondDecoder::run() {
  for (;;) {
    wait_until(true);
    if (is_stopped_) return;
    used_ = decoder_->decode(chunk_, builder_, positions_max_);
    {
      const MutexLock lock(mutex_);
      has_work_ = false;
    }
    changed_.notify_all();
  }
}

void SecondDecoder::end(std::size_t used, std::size_t events) {
  if (events > 0) bytes_of_event_ = static_cast<double>(used) / static_cast<double>(events);
  if (begins_at_ == 0) return;
  wait_until(false);
  is_waiting_ = used == begins_at_ && is_as_if_first();
  begins_at_ = 0;
  failures_ = is_waiting_ ? 0 : failures_ + 1;
  if (is_waiting_) return;
  static_cast<void>(builder_.finish());
  forget();
}

bool SecondDecoder::is_as_if_first() {
  const ReadCounts& counts = faults_->counts;
  const bool is_plain = counts.bad_records + counts.texts_cut + counts.arrays_cut + counts.fields_dropped + counts.values_too_deep + counts.times_unread == 0;
  const bool is_untimed = faults_->untimed == counts.events && faults_->times.last == EventTime::min();
  return builder_.positions() > 0 && is_plain && (faults_->untimed == 0 || is_untimed) && !faults_->is_halted() && faults_->findings().empty() &&
         decoder_->reads_alike() && first_.reads_alike() && tell_the_same(times_, faults_of_first_.times) && tell_the_same(times_, faults_->times);
}

std::size_t SecondDecoder::take(data::EpochBuilder& builder) {
  is_waiting_ = false;
  const EventTime clock = builder.clock();
  builder_.resume(builder.next_position(), clock);
  data::Epoch epoch = builder_.finish();
  const EventTime first_time{epoch.clock[0]};
  if (first_time < clock) {
    epoch.in_order = false;
    for (std::size_t i = 0; i < epoch.positions && epoch.clock[i] < clock.ns; ++i) epoch.clock[i] = clock.ns;
  }
  builder.take(std::move(epoch));
  InputTimes& times = faults_of_first_.times;
  faults_of_first_.counts.events += faults_->counts.events;
  faults_of_first_.untimed += faults_->untimed;
  if (faults_->untimed == 0) {
    faults_of_first_.counts.times_back += faults_->counts.times_back + (first_time < times.last ? 1U : 0U);
    faults_of_first_.counts.times_forward += faults_->counts.times_forward - (first_time > times.last ? 0U : 1U);
    times.last = faults_->times.last;
  }
  first_.pass_over(*decoder_, used_);
  return used_;
}

}  // namespace varpulis::codec
