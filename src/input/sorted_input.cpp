#include "input/sorted_input.h"

#include "input/parallel/record_batches.h"

namespace varpulis::codec {

void widen(TimeSpan* span, std::span<const Record> records) {
  if (span == nullptr) return;
  for (const Record& record : records) {
    *span = {.first = std::min(span->first, record.time), .last = std::max(span->last, record.time)};
  }
}

SortedInput::SortedInput(std::unique_ptr<RecordSource> source, std::size_t inputs, const OrderingOptions& ordering)
    : source_(std::move(source)),
      records_(ordering.memory_bytes_max / inputs, ordering.temporary_directory),
      inputs_(inputs),
      span_(ordering.span),
      not_after_(ordering.not_after) {}

Result<void> SortedInput::prepare() {
  if (std::exchange(is_sorted_, true) || source_->keeps_order()) return {};
  std::vector<Record> scanned;
  const bool finds_seen_bytes = seen_.bytes == 0;
  StepCounts steps;
  std::optional<EventTime> last;
  for (;;) {
    scanned.clear();
    VARPULIS_CHECK(source_->scan(scanned, sorted_records_per_scan));
    if (scanned.empty()) break;
    VARPULIS_CHECK(reject_future(scanned));
    for (const Record& record : scanned) {
      steps.add(last.value_or(record.time), record.time);
      last = record.time;
      if (finds_seen_bytes && seen_records_ < seen_.events) seen_.bytes = record.offset + 1;
      seen_records_ += record.offset < seen_.bytes ? 1U : 0U;
      VARPULIS_CHECK(records_.add(record));
    }
    widen(span_, scanned);
    events_ += scanned.size();
  }
  source_->faults().counts.times_back = 0;  // no longer
  const bool is_turned = source_->turns_round(steps);
  source_->set_turned(is_turned);
  if (is_turned && steps.runs_backwards() && steps.forward + steps.back + 1 < events_) {
    source_->faults().tell(
        "backwards",
        fmt::format(
            "{}: the input is ordered newest first and is read in reverse, including events with equal timestamps. "
            "Use --tie-order keep to preserve their input order",
            source_->name()),
        Severity::note);
  }
  return records_.finish(is_turned);
}

Result<const Record*> SortedInput::next_unsorted() {
  if (next_unsorted_ == unsorted_.size()) {
    unsorted_.clear();
    next_unsorted_ = 0;
    VARPULIS_CHECK(source_->scan(unsorted_, sorted_records_per_scan));
  }
  return unsorted_.empty() ? nullptr : &unsorted_[next_unsorted_++];
}

Result<const Record*> SortedInput::head() {
  while (!is_at_head_) {
    VARPULIS_TRY(head_, source_->keeps_order() ? next_unsorted() : records_.next());
    is_at_head_ = true;
    if (head_ == nullptr || to_pass_over_ == 0 || head_->offset >= seen_.bytes) break;
    --to_pass_over_;
    is_at_head_ = false;
  }
  return head_;
}

Result<void> SortedInput::decode(RecordCopier& copier, data::EpochBuilder& builder) {
  const Record copy = copier.copy(*head_);
  source_->decode_record(copy, copier.owner(), builder);
  is_at_head_ = false;
  if (const auto& stop = source_->faults().stop()) return *stop;
  return {};
}

Result<bool> SortedInput::decode_part(const PartRequest& request, std::vector<data::Epoch>& epochs) {
  // Many batches keep many threads busy. One thread is faster if it decodes them while they are in its cache.
  const std::size_t batches_of_all = source_->splittable() != nullptr ? 32 : 2;
  std::vector<RecordBatch> batches;
  Result<const Record*> next = head();
  for (; next && *next != nullptr; next = head()) {
    const Record& record = **next;
    if (batches.empty() || !batches.back().has_room_for(record)) {
      if (batches.size() * inputs_ >= batches_of_all) break;
      batches.emplace_back(std::max(source_->block_bytes() / 2, record.body.size() + 1));
    }
    batches.back().add(record);
    is_at_head_ = false;
  }
  PartRequest own = request;
  own.defaults = source_->row_partitions().entries();
  epochs = decode_batches(*source_, batches, own);
  if (const auto& stop = source_->faults().stop()) return *stop;
  if (!next) return next.error();
  return *next != nullptr;
}

InputPlace SortedInput::place() const {
  InputPlace place = source_->place();
  place.events += seen_.events;
  return place;
}

Result<void> SortedInput::resume(std::vector<InputPlace>& places, Resumption& resumption) {
  if (source_->keeps_order()) {
    VARPULIS_CHECK(source_->resume(places, resumption));
    return {};
  }
  VARPULIS_TRY(const std::optional<std::size_t> found, source_->recognise(places));
  if (*found == places.size()) {
    resumption.other_inputs.push_back(source_->name());
    return {};
  }
  seen_ = places[*found];
  places.erase(places.begin() + static_cast<std::ptrdiff_t>(*found));
  if (seen_.events > 0) VARPULIS_CHECK(source_->follow(seen_.verdict));
  if (seen_.events > 0 && source_->is_multiline()) source_->end_record_at(seen_.bytes);
  VARPULIS_CHECK(prepare());
  // Lines that arrived late were events of their own in a run that did not sort.
  if (source_->is_multiline() && source_->place().bytes >= seen_.bytes)
    seen_.events = std::min(seen_.events, seen_records_);
  if (seen_.events > events_ && events_ > 0) return input_is_shorter(source_->name(), seen_.events, events_);
  to_pass_over_ = seen_.events;
  resumption.passed_over += seen_.events;
  return {};
}

Result<void> SortedInput::reject_future(std::vector<Record>& records) {
  VARPULIS_TRY(const TableDecoder* const table, source_->table_decoder());
  std::erase_if(records, [&](const Record& record) {
    if (record.time <= not_after_) return false;
    source_->faults().bad(
        record.line, record.offset,
        fmt::format("timestamp {} is more than a day ahead; check the sender's clock", format_time(record.time)),
        table == nullptr ? record.body : "");  // a table's row has no text
    return true;
  });
  if (const auto& stop = source_->faults().stop()) return *stop;
  return {};
}

}  // namespace varpulis::codec
