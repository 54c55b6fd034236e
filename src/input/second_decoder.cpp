#include "input/second_decoder.h"

#include <algorithm>

namespace varpulis::codec {
namespace {

constexpr std::size_t half_min = std::size_t{64} << 10U;  // bytes: else the threads would rather wait for each other
constexpr int failures_max = 4;                           // then its lines depend on others, or many are bad

/// Whether both inputs have shown the same of how they write times.
bool tell_the_same(const InputTimes& a, const InputTimes& b) {
  return a.is_judged == b.is_judged && a.has_times == b.has_times && a.order == b.order && a.has_days == b.has_days && a.has_yearless == b.has_yearless &&
         a.serial_day == b.serial_day;
}

}  // namespace

SecondDecoder::SecondDecoder(const DecodeOptions& options, const data::Projection& projection, TextDecoder& first,
                             Faults& faults, WorkOffer& offers)
    : options_(options), first_(first), faults_of_first_(faults), offers_(offers), builder_(projection) {
  forget();
}

/// What an input has that begins here.
void SecondDecoder::forget() {
  faults_.emplace(Faults::Options{.source = {}, .sink = nullptr, .strict = false});
  decoder_.emplace(options_, *faults_);
}

bool SecondDecoder::may_begin() const {
  return failures_ <= failures_max && bytes_of_event_ > 0 && first_.reads_alike();
}

bool SecondDecoder::wants_more_than(std::size_t bytes) const { return bytes < 4 * half_min && may_begin(); }

std::size_t SecondDecoder::begin(const Chunk& chunk, std::size_t positions_max) {
  if (!may_begin()) return 0;
  // The chunk is cut into pairs of equal halves: small epochs cost more for each event.
  const auto bytes_max = static_cast<std::size_t>(0.9 * bytes_of_event_ * static_cast<double>(positions_max));
  const std::size_t pairs = chunk.bytes.size() / (2 * bytes_max + 1) + 1;
  const std::size_t half = chunk.bytes.size() / (2 * pairs);
  if (half < half_min) return 0;
  const std::size_t line_end = chunk.bytes.rfind('\n', half);
  if (line_end == std::string_view::npos) return 0;
  begins_at_ = line_end + 1;
  times_ = faults_of_first_.times;
  times_.last = EventTime::min();
  faults_->times = times_;
  faults_->counts = {};
  faults_->untimed = 0;
  faults_->types = {};
  decoder_->go_on_from(first_, begins_at_);
  builder_.resume(0, EventTime::min());
  // A few lines left over would begin an epoch for the reader alone.
  chunk_ = {.bytes = chunk.bytes.substr(begins_at_, begins_at_ + half_min),
            .is_last = false,
            .has_paused = false,
            .owner = chunk.owner};
  positions_max_ = positions_max;
  is_stopped_ = false;
  offers_.offer(work_);
  return begins_at_;
}

void SecondDecoder::run() {
  // The reader waits for no more than so many.
  static constexpr std::size_t events_at_once = 384;
  used_ = 0;
  for (bool goes_on = true; goes_on;) {
    const std::size_t wanted = std::min(builder_.positions() + events_at_once, positions_max_);
    const std::size_t used = decoder_->decode(chunk_, builder_, wanted);
    chunk_.bytes.remove_prefix(used);
    used_ += used;
    goes_on = builder_.positions() == wanted && wanted < positions_max_ && !is_stopped_;
  }
}

void SecondDecoder::end(std::size_t used, std::size_t events) {
  if (events > 0) bytes_of_event_ = static_cast<double>(used) / static_cast<double>(events);
  if (begins_at_ == 0) return;
  is_stopped_ = true;
  const bool follows = used == std::exchange(begins_at_, 0);
  if (!offers_.withdraw()) return;
  is_waiting_ = follows && is_as_if_first();
  failures_ = is_waiting_ ? 0 : failures_ + 1;
  if (is_waiting_) return;
  static_cast<void>(builder_.finish());
  forget();
}

bool SecondDecoder::is_as_if_first() {
  const ReadCounts& counts = faults_->counts;
  const bool is_plain = counts.bad_records + counts.texts_cut + counts.arrays_cut + counts.fields_dropped +
                            counts.values_too_deep + counts.times_unread + counts.times_ambiguous +
                            counts.times_nonexistent + counts.values_not_finite + counts.decimals_rounded ==
                        0;
  // Type overrides are merged by take(); any other finding needs its line number.
  const auto is_of_types = [](const Finding& finding) { return finding.topic.starts_with("type-"); };
  const bool is_untimed = faults_->untimed == counts.events && faults_->times.last == EventTime::min();
  return builder_.positions() > 0 && is_plain && (faults_->untimed == 0 || is_untimed) && !faults_->is_halted() &&
         std::ranges::all_of(faults_->findings(), is_of_types) && decoder_->reads_alike() && first_.reads_alike() &&
         tell_the_same(times_, faults_of_first_.times) && tell_the_same(times_, faults_->times);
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
  faults_of_first_.types.add(faults_->types);
  if (faults_->untimed == 0) {
    faults_of_first_.counts.times_back += faults_->counts.times_back + (first_time < times.last ? 1U : 0U);
    faults_of_first_.counts.times_forward += faults_->counts.times_forward - (first_time > times.last ? 0U : 1U);
    times.last = faults_->times.last;
  }
  first_.pass_over(*decoder_, used_);
  return used_;
}

}  // namespace varpulis::codec
