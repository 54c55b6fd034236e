#include "live/merge/merger.h"

#include <algorithm>

#include "live/decode/time_scanner.h"
#include "live/merge_policy.h"

namespace varpulis::live {

void Merger::configure(const plan::Plan& plan) {
  const std::vector<MergePolicy> policies = merge_policies(plan);
  merge_.set_lookahead(policies.empty() ? 0 : policies.front().lookahead);
  is_merged_.assign(parts_.inputs.size(), false);
  for (const MergePolicy& policy : policies) {
    if (const InputSpec* const input = find_input(parts_.inputs, policy.connector))
      is_merged_[input->index] = policy.is_merged;
  }
  find_task_types(plan);
  watermarks_.configure(plan);
}

bool Merger::is_merging() const {
  return !merge_.empty() || merge_.is_waiting() || passed_time_ || probation_end_ || merge_.horizon();
}

void Merger::push(RecordBatch batch) {
  const InputSpec* const input = batch.header.input;
  if (input == nullptr || batch.empty()) return push_ready(std::move(batch));
  const bool is_previewed = batch.header.is_guarded && parts_.clocks.of(input).needs_preview();
  const Activity activity = watermarks_.is_enabled() ? batch.header.activity : Activity::none;
  // A client waits for the results of its request, so that is never merged.
  if (!is_previewed && (input->is_api() || (!is_merging() && activity == Activity::none)))
    return push_ready(std::move(batch));

  auto queued = std::make_unique<QueuedBatch>(std::move(batch));
  queued->split = merge_.split_of(input->connector, input->is_api() ? "" : queued->records.header.part);
  const std::optional<std::int64_t> previous = merge_.last_time(queued->split);
  if (is_previewed) {
    queued->times = parts_.decoder.read_times(queued->records, previous);
    preview_clocks(*queued);
  }
  const bool is_sorted = is_from_task(*input);
  const bool needs_times = is_sorted || activity != Activity::none;
  if (input->is_api() || !(needs_times || (is_merging() && merge_.must_queue(queued->split))))
    return push_ready(std::move(queued->records));
  if (!is_previewed) queued->times = parts_.decoder.read_times(queued->records, previous);
  queued->breaks_ties = queued->records.header.breaks_ties && !is_sorted;
  // The end of a probation may have changed the queued times.
  set_merge_times(*queued, merge_.last_time(queued->split).value_or(TimeScanner::no_event));
  if (is_sorted) sort_task_rows(*queued);
  if (const RecordBatch::Header& header = queued->records.header; activity != Activity::none) {
    const SplitKey split{header.connector, activity == Activity::of_part ? header.part : std::string()};
    queued->active = &watermarks_.add_batch(split, header.arrival.ns, queued->records.declared_types);
  }
  enqueue(std::move(queued));
}

void Merger::push_ready(RecordBatch batch) {
  if (batch.empty() && (batch.request == 0 || batch.repeats.events == 0)) return;
  const bool holds_clock =
      !batch.header.history && merge_.is_waiting() && wait_list().find(batch.header.connector) == nullptr;
  ready_.push_back({.records = std::move(batch), .holds_clock = holds_clock});
}

void Merger::enqueue(std::unique_ptr<QueuedBatch> batch) {
  constexpr std::size_t record_overhead_bytes = 32;  // so that tiny messages cannot queue in the millions
  constexpr std::size_t split_overhead_bytes = 1024;
  if (batch->times.empty()) return;
  const bool is_sorted = SplitMerge::is_sorted(batch->split);
  const std::size_t bytes = batch->records.bytes() + (is_sorted ? split_overhead_bytes : 0);
  batch->bytes_per_record = bytes / batch->left() + record_overhead_bytes;
  batch->records.meter = parts_.meter_of(is_sorted ? SplitKey{batch->split.connector, {}} : batch->split);
  batch->records.meter->queued += batch->left();
  batch->records.meter->queued_bytes += batch->left() * batch->bytes_per_record;
  merge_.push(std::move(batch));
}

void Merger::wait_for(WaitList list, std::uint64_t entry, EventTime arrival) {
  const std::int64_t before = merge_.horizon().value_or(Horizon()).time, time = list.horizon.value_or(Horizon()).time;
  merge_.wait_for(std::move(list));
  if (time > before) add_time_marks(time, entry, arrival);
}

void Merger::note_checked(std::string_view connector, std::int64_t time) {
  const data::WatermarkLimits before = watermarks_.limits();
  watermarks_.note_checked(connector, time, wait_list());
  has_raised_limits_ = has_raised_limits_ || watermarks_.limits() != before;
}

bool Merger::stop_waiting() {
  end_probations();
  watermarks_.clear_holds();
  const bool was_waiting = merge_.is_waiting() || merge_.horizon();
  merge_.wait_for({});
  return was_waiting;
}

const RecordBatch* Merger::next() const {
  if (!ready_.empty()) return &ready_.front().records;
  const auto* const batch = merge_.empty() ? nullptr : static_cast<const QueuedBatch*>(merge_.peek(1).batch);
  return batch == nullptr ? nullptr : &batch->records;
}

const RecordBatch* Merger::first_journaled() const {
  const auto found = std::ranges::find_if(ready_, [](const ReadyBatch& each) { return each.records.header.entry > 0; });
  return found == ready_.end() ? nullptr : &found->records;
}

Result<void> Merger::release(const RecordDecoder::Target& target, std::uint64_t last_entry) {
  target.builder.limit_watermarks(watermarks_.limits());
  if (ready_.empty()) return release_queued(target, last_entry);
  ReadyBatch& batch = ready_.front();
  const std::uint32_t first = target.builder.positions();
  const EventTime clock = target.builder.clock();
  Result<void> decoded = parts_.decoder.decode(batch.records, target);
  limit_clock(target.builder, first, clock, batch.holds_clock);
  apply_reader_limits(batch.records.header.arrival, target.builder);
  if (decoded && batch.records.empty()) ready_.pop_front();
  return decoded;
}

Result<void> Merger::release_queued(const RecordDecoder::Target& target, std::uint64_t last_entry) {
  constexpr std::size_t run_max = 64;  // a decoder may take one line of a run, and the rest is searched again
  data::EpochBuilder& builder = target.builder;
  do {
    const SplitMerge::Run run = merge_.peek(std::min(run_max, target.positions_max - builder.positions()));
    if (run.batch == nullptr) break;
    VARPULIS_CHECK(release_run(run, target, last_entry));
  } while (!parts_.isolation.is_active() && builder.positions() < target.positions_max && !builder.full());
  return {};
}

/// May release only the first events of the run.
Result<void> Merger::release_run(const SplitMerge::Run& run, const RecordDecoder::Target& target,
                                 std::uint64_t last_entry) {
  data::EpochBuilder& builder = target.builder;
  auto& batch = static_cast<QueuedBatch&>(*run.batch);
  SplitWatermarks::Split* const active = batch.active;
  // Limits change at the last event of a batch, so that their position does not depend on where an epoch ends.
  const bool is_last = batch.left() == 1;
  if (active != nullptr && is_last) {
    watermarks_.end_batch(*active, batch.times.back());
    builder.limit_watermarks(watermarks_.limits());
  }
  const std::size_t count_max = active == nullptr || is_last ? run.count : std::min(run.count, batch.left() - 1);
  const std::uint32_t first = builder.positions();
  const EventTime clock = builder.clock();
  const Result<std::size_t> count = parts_.decoder.decode_merged(batch.records, count_max, last_entry, target);
  limit_clock(builder, first, clock, merge_.is_waiting());
  apply_reader_limits(batch.records.header.arrival, builder);
  if (!count) return count.error();
  if (*count == 0) return {};
  const std::span times = std::span(batch.times).subspan(batch.next, *count);
  SplitMeter& meter = *batch.records.meter;
  meter.queued -= *count;
  meter.queued_bytes -= *count * batch.bytes_per_record;
  if (times.back() != TimeScanner::no_event) meter.event_time = times.back();
  if (active != nullptr) watermarks_.note_released(*active, times);
  if (active != nullptr && is_last) {
    watermarks_.remove_batch(*active);
    has_raised_limits_ = has_raised_limits_ || builder.positions() == first;  // a bad record has no position
  }
  merge_.pop(run, *count);
  return {};
}

void Merger::apply_reader_limits(EventTime arrival, data::EpochBuilder& builder) {
  std::optional<RecordDecoder::ReaderLimits>& received = parts_.decoder.reader_limits();
  if (!received) return;
  const bool has_changed = watermarks_.forward(received->route->connector, arrival.ns, std::move(received->limits));
  received.reset();
  if (!has_changed) return;
  builder.limit_watermarks(watermarks_.limits());
  builder.add_empty_position();
}

/// Events that pass a waiting merge must not advance the engine clock: the waiting rules would take that for idle time.
void Merger::limit_clock(data::EpochBuilder& builder, std::uint32_t first, EventTime before, bool holds_clock) {
  if (builder.positions() == first || before == EventTime::min()) return;
  if (holds_clock && builder.clock() > before) {
    passed_time_ = std::max(passed_time_.value_or(before), builder.clock());
    builder.hold_clock(first, before);
  } else if (passed_time_ && before < *passed_time_) {
    builder.hold_clock(builder.positions(), builder.clock());  // some streams are ahead of the clock
  }
}

bool Merger::advance_time(data::EpochBuilder& builder) {
  builder.limit_watermarks(watermarks_.limits());
  if (std::exchange(has_raised_limits_, false) && builder.clock() != EventTime::min()) {
    builder.add_empty_position();
    return true;
  }
  if (!passed_time_ || merge_.is_waiting() || !merge_.empty()) return false;
  builder.tick(*std::exchange(passed_time_, std::nullopt));
  return true;
}

void Merger::add_statistics(IntakeStatistics& statistics) const {
  for (const ReadyBatch& batch : ready_) {
    statistics.waiting_bytes += batch.records.bytes();
    for (const RecordRun& run : batch.records.runs()) {
      if (run.input != nullptr) statistics.connectors[run.input->index].waiting += count_lines(run.text);
    }
  }
  for (const SplitMerge::Batch* const batch : merge_.batches()) {
    if (merge_.horizon() && batch->times[batch->next] > merge_.horizon()->limit) continue;  // not a backlog
    if (const InputSpec* const input = find_input(parts_.inputs, batch->split.connector))
      statistics.connectors[input->index].waiting += batch->left();
    statistics.waiting_bytes += batch->left() * static_cast<const QueuedBatch*>(batch)->bytes_per_record;
  }
}

}  // namespace varpulis::live
