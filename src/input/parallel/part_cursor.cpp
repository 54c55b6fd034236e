#include "input/parallel/part_cursor.h"

#include "input/parallel_reading.h"

namespace varpulis::codec {

PartCursor::PartCursor(std::unique_ptr<PartSource> parts)
    : parts_(std::move(parts)),
      source_(parts_->source()),
      sink_(source_.faults().options().sink),
      held_(source_.faults().counts) {}

void PartCursor::start() {
  if (std::exchange(has_started_, true)) return;
  describe(current_);
  source_.faults().set_sink(&held_);
}

void PartCursor::describe(Part& part) {
  part.counts = source_.faults().counts;
  part.findings = source_.faults().findings();
  part.times = source_.faults().times;
  part.place = parts_->place();
  if (parts_->is_in_arrival_order()) part.progress = source_.progress();
}

void PartCursor::decode_next(const PartRequest& request) {
  next_.has_more = parts_->decode_part(request, next_.epochs);
  next_.bad_records = held_.take();
  describe(next_);
}

void PartCursor::prefetch(const PartRequest& request) {
  start();
  if (task_.is_pending() || !current_.has_more || !*current_.has_more) return;
  task_ = source_.parallel()->pool->submit([this, request] { decode_next(request); });
}

Result<bool> PartCursor::load(const PartRequest& request) {
  if (tail_.epoch) return true;
  start();
  while (next_epoch_ == current_.epochs.size()) {
    report_bad_records(UINT64_MAX);
    if (!current_.has_more || !*current_.has_more) return current_.has_more;
    if (task_.is_pending()) task_.wait();
    else decode_next(request);
    boundary_ = {.events = events_, .bytes = current_.place.bytes};
    current_ = std::exchange(next_, {});
    next_epoch_ = next_bad_record_ = 0;
  }
  tail_ = {.epoch = std::make_shared<data::Epoch>(std::move(current_.epochs[next_epoch_++]))};
  return true;
}

void PartCursor::advance(std::uint32_t events) {
  events_ += events;
  report_bad_records(events_);
  tail_.begin += events;
  if (tail_.begin == tail_.epoch->positions) tail_ = {};
}

void PartCursor::report_bad_records(std::uint64_t before_event) {
  for (; next_bad_record_ < current_.bad_records.size(); ++next_bad_record_) {
    const HeldBadRecords::Entry& bad = current_.bad_records[next_bad_record_];
    if (bad.events_before >= before_event) return;
    if (sink_ != nullptr)
      sink_->add(
          {.source = source_.name(), .line = bad.line, .offset = bad.offset, .cause = bad.cause, .raw = bad.raw});
  }
}

ReadCounts PartCursor::counts() const {
  if (!has_started_) return source_.faults().counts;
  ReadCounts taken = current_.counts;
  taken.events = events_;
  taken.bad_records -= current_.bad_records.size() - next_bad_record_;
  return taken;
}

std::vector<Finding> PartCursor::findings() const {
  return has_started_ ? current_.findings : source_.faults().findings();
}

InputPlace PartCursor::place() const {
  if (!has_started_) return parts_->place();
  InputPlace taken = current_.place;
  const std::uint64_t ahead = current_.counts.events - events_;
  taken.events -= ahead;
  if (ahead > 0 && parts_->is_in_arrival_order()) taken.bytes = events_ == boundary_.events ? boundary_.bytes : 0;
  return taken;
}

}  // namespace varpulis::codec
