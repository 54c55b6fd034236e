#include "input/parallel/decoder_fork.h"

#include <algorithm>

namespace varpulis::codec {

std::optional<std::string> context_of(const SplittableDecoder& decoder, const Faults& faults) {
  const InputTimes& times = faults.times;
  std::optional<std::string> context = decoder.context();
  if (!context || faults.is_halted() || !times.doubts.empty()) return std::nullopt;
  for (const bool flag : {times.is_judged, times.has_times, times.has_days, times.has_yearless, times.has_stepped_back,
                          times.is_local, times.open_zone.empty(), times.serial_day.empty()})
    *context += flag ? '1' : '0';
  *context += static_cast<char>(times.order);
  *context += static_cast<char>(times.sql_unit);
  return context;
}

DecoderFork::DecoderFork(const SplittableDecoder& original, const Faults& faults, std::string context)
    : context_(std::move(context)), is_strict_(faults.options().strict) {
  faults_.times = faults.times;
  faults_.set_silent(true);
  decoder_ = original.fork(faults_);
}

bool DecoderFork::begin() {
  if (context_of(*decoder_, faults_) != context_) return false;
  Faults fresh({.source = {}, .sink = &bad_records_, .strict = is_strict_});
  fresh.times = faults_.times;
  faults_ = std::move(fresh);
  first_line_ = decoder_->lines();
  time_before_ = faults_.times.last;
  return true;
}

void DecoderFork::end() {
  constexpr std::size_t bad_records_max = 4096;  // more would take many times the memory of their block
  is_usable_ = bad_records_.size() <= bad_records_max && context_of(*decoder_, faults_) == context_;
  if (!is_usable_) static_cast<void>(bad_records_.take());
}

bool DecoderFork::commit(const SplittableDecoder& original, Faults& faults) {
  // The first finding of a topic needs its true line number. That of bad records is made again below.
  const auto is_new = [&](const Finding& finding) { return finding.topic != "record" && faults.wants(finding.topic); };
  if (!is_usable_ || time_before_ != faults.times.last || context_of(original, faults) != context_ ||
      std::ranges::any_of(faults_.reported(), is_new))
    return false;
  ReadCounts counts = faults.counts;
  for (const HeldBadRecords::Entry& bad : bad_records_.take()) {
    faults.counts.events = counts.events + bad.events_before;
    faults.bad(original.lines() + bad.line - first_line_, bad.offset, bad.cause, bad.raw);
  }
  faults.counts = counts += faults_.counts;
  faults.untimed += faults_.untimed;
  faults.types.add(faults_.types);
  faults.times.last = faults_.times.last;
  return true;
}

}  // namespace varpulis::codec
