// Queues journaled batches in the merge, and decodes them in its order.
#include "live/intake_merge.h"

#include <algorithm>

#include "live/route_plan.h"
#include "live/route_records.h"
#include "live/time_scanner.h"

namespace varpulis::live {

bool Intake::is_merging() const {
  return !merge_->empty() || merge_->is_waiting() || passed_time_ || probation_ends_at_ || merge_->horizon();
}

/// One time for each line.
std::vector<std::int64_t> Intake::scan_times(const std::deque<Lines>& batch, const SplitKey& split) {
  std::vector<std::int64_t> times;
  std::vector<TimeScanner*> begun;
  for (const Lines& lines : batch) {
    Type& type = *lines.type;
    if (type.name == route_input) {
      for (std::string_view rest = lines.text; !rest.empty(); rest.remove_prefix(rest.find('\n') + 1))
        times.push_back(route_record_time(rest.substr(0, rest.find('\n'))).value_or(TimeScanner::no_event));
      continue;
    }
    if (!type.scanner) type.scanner = std::make_shared<TimeScanner>(type.decoding, type.faults.times);
    if (std::ranges::count(begun, type.scanner.get()) == 0) {
      begun.push_back(type.scanner.get());
      type.decoding.has_legacy_rules = lines.has_legacy_rules;
      type.scanner->begin_batch(lines.arrival, guard_of(lines).limit(lines.arrival), merge_->last_time(split));
    }
    type.scanner->scan(lines.text, lines.parsed.get(), lines.time, times);
  }
  for (TimeScanner* const scanner : begun) scanner->end_batch();
  return times;
}

/// Puts the lines of a new batch into the merge, or behind the lines to be read.
void Intake::admit(Origin& origin, std::string_view part, bool breaks_ties, std::deque<Lines> lines) {
  auto batch = std::make_unique<QueuedBatch>();
  batch->split = merge_->split_of(origin.connector, part);
  const bool is_previewed = !lines.empty() && lines.front().is_guarded && origin.guard.needs_preview();
  if (is_previewed) {
    batch->times = scan_times(lines, batch->split);
    preview_clocks(origin, lines, batch->times);
  }
  const bool is_from_task = merge_->horizon() && origin.type == &route_descriptor() &&
                            route_in(origin.subscriptions.front().parameters).is_awaited;
  if (origin.type == nullptr || !(is_from_task || (is_merging() && merge_->must_queue(batch->split)))) {
    std::ranges::move(lines, std::back_inserter(lines_));
    return;
  }
  if (!is_previewed) batch->times = scan_times(lines, batch->split);
  batch->lines = std::move(lines);
  batch->breaks_ties = breaks_ties && !is_from_task;
  set_merge_times(*batch, merge_->last_time(batch->split).value_or(TimeScanner::no_event));
  if (is_from_task) batch->sort();
  enqueue(std::move(batch));
}

void Intake::enqueue(std::unique_ptr<QueuedBatch> batch) {
  constexpr std::size_t line_overhead_bytes = 32;  // so that tiny messages cannot queue in the millions
  constexpr std::size_t split_overhead_bytes = 1024;
  if (batch->times.empty()) return;
  std::size_t bytes = batch->lines.front().parsed ? batch->lines.front().parsed->size() : 0;
  for (const Lines& lines : batch->lines) bytes += lines.text.size();
  const bool is_sorted = SplitMerge::is_sorted(batch->split);
  if (is_sorted) bytes += split_overhead_bytes;
  batch->bytes_per_line = bytes / batch->left() + line_overhead_bytes;
  {
    const MutexLock lock(mutex_);
    batch->meter = splits_->meter_of(is_sorted ? SplitKey{batch->split.connector, {}} : batch->split);
  }
  batch->meter->queued += batch->left();
  batch->meter->queued_bytes += batch->left() * batch->bytes_per_line;
  merge_->push(std::move(batch));
}

/// The journal entry of the next line. None: another entry has to be opened.
std::optional<std::uint64_t> Intake::next_entry() const {
  if (!lines_.empty()) return lines_.front().number;
  // The rest of the entry at which a checkpoint was taken comes first.
  if (merge_->empty() || (journalled_ && lines_left_)) return std::nullopt;
  const auto* const batch = static_cast<const QueuedBatch*>(merge_->peek(1).batch);
  return batch == nullptr ? std::nullopt : std::optional(batch->lines.front().number);
}

Result<void> Intake::decode_merged(data::EpochBuilder& builder, std::size_t positions_max) {
  constexpr std::size_t run_max = 64;  // a decoder may take one line of a run, and the rest is searched again
  const bool isolates_records = options_.alone_to > 0 || !options_.left_out.empty();
  do {
    const SplitMerge::Run run = merge_->peek(std::min(run_max, positions_max - builder.positions()));
    if (run.batch == nullptr) break;
    auto& batch = static_cast<QueuedBatch&>(*run.batch);
    VARPULIS_TRY(const std::size_t count, decode_queued(batch, run.count, builder, positions_max));
    if (count == 0) continue;
    batch.meter->queued -= count;
    batch.meter->queued_bytes -= count * batch.bytes_per_line;
    if (const std::int64_t time = batch.times[batch.next + count - 1]; time != TimeScanner::no_event)
      batch.meter->event_time = time;
    merge_->pop(run, count);
  } while (!isolates_records && builder.positions() < positions_max && !builder.full());
  return {};
}

/// Returns the number of lines that were consumed.
Result<std::size_t> Intake::decode_queued(QueuedBatch& batch, std::size_t count_max, data::EpochBuilder& builder,
                                          std::size_t positions_max) {
  Lines& lines = batch.lines.front();
  if (is_read_by_line(lines)) {
    if (lines.parsed) render_first_batch(batch.lines);
    next_record_ = {.entry = lines.number, .left = batch.left()};
    count_max = 1;
  }
  std::size_t count = 0, bytes = 0;
  for (; count < count_max && bytes < lines.text.size(); ++count) bytes = lines.text.find('\n', bytes) + 1;
  lines.holds_clock = merge_->is_waiting();
  decoding_batch_ = &batch;
  const Result<std::size_t> used = decode_text(lines, lines.text.substr(0, bytes), builder, positions_max);
  decoding_batch_ = nullptr;
  if (!used) return used.error();
  if (*used < bytes) count = static_cast<std::size_t>(std::ranges::count(lines.text.substr(0, *used), '\n'));
  if (*used == 0 && lines.parsed) render_first_batch(batch.lines);
  lines.text.remove_prefix(*used);
  if (lines.text.empty()) batch.lines.pop_front();
  return count;
}

/// Events that pass a waiting merge must not advance the engine clock: the waiting rules would take that for idle time.
void Intake::limit_clock(data::EpochBuilder& builder, std::uint32_t first, EventTime before, bool holds_clock) {
  if (builder.positions() == first || before == EventTime::min()) return;
  if (holds_clock && builder.clock() > before) {
    passed_time_ = std::max(passed_time_.value_or(before), builder.clock());
    builder.hold_clock(first, before);
  } else if (passed_time_ && before < *passed_time_) {
    builder.hold_clock(builder.positions(), builder.clock());  // some streams are ahead of the clock
  }
}

/// After the wait, the clock catches up with those events. False: there is nothing to do yet.
bool Intake::release_clock(data::EpochBuilder& builder) {
  if (!passed_time_ || merge_->is_waiting() || !merge_->empty()) return false;
  builder.tick(*std::exchange(passed_time_, std::nullopt));
  return true;
}

bool Intake::holds_unjournaled_events() const { return !keeps() && !options_.is_replay && !merge_->empty(); }

Result<void> Intake::release_held(data::EpochBuilder& builder, std::size_t positions_max) {
  decoded_.clear();
  source_runs_.clear();
  outliers_.clear();
  end_probations();
  if (merge_->is_waiting() || merge_->horizon()) {
    warnings_.emplace_back(
        "the run ends while events wait for input that is behind or unreachable; they are processed without it, so "
        "absences may be false. Hint: use --state-dir to keep them for the next run");
    merge_->wait_for({});
  }
  builder.set_time_parser(time_parser_.current());
  return lines_.empty() ? decode_merged(builder, positions_max) : decode(builder, positions_max);
}

}  // namespace varpulis::live
