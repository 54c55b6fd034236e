// Applies the ClockGuard of each input to the merge.
#include "live/decode/time_scanner.h"
#include "live/merge/merger.h"

namespace varpulis::live {
namespace {

constexpr std::int64_t probation_max = 3 * ns_per_s;

/// Calls use(arrival, index) for each unread record. The first one has the index `first`.
template <typename Use>
void for_each_arrival(const RecordBatch& batch, std::size_t first, Use use) {
  for (const RecordRun& run : batch.runs()) {
    for (std::size_t end = run.text.find('\n'); end != std::string_view::npos; end = run.text.find('\n', end + 1))
      use(ClockGuard::Arrival{.at = batch.header.arrival, .written = run.time}, first++);
  }
}

}  // namespace

void Merger::preview_clocks(const QueuedBatch& batch) {
  const InputSpec& input = *batch.records.header.input;
  ClockGuard& guard = parts_.clocks.of(&input);
  for_each_arrival(batch.records, 0, [&](const ClockGuard::Arrival& arrival, std::size_t i) {
    if (batch.times[i] != TimeScanner::no_event) guard.preview({batch.times[i]}, arrival);
  });
  // A client waits for its results, and input that is not merged never waits.
  if (!is_merged_[input.index]) guard.end_probation();
  follow_probations();
}

/// An outlier or an undated message must not hold up the events behind it.
void Merger::set_merge_times(QueuedBatch& batch, std::int64_t previous) {
  if (!batch.records.header.is_guarded) return;
  const ClockGuard& guard = parts_.clocks.of(batch.records.header.input);
  for_each_arrival(batch.records, batch.next, [&](const ClockGuard::Arrival& arrival, std::size_t i) {
    batch.times[i] = guard.merge_time(batch.times[i], arrival, previous);
    if (batch.times[i] != TimeScanner::no_event) previous = batch.times[i];
  });
}

/// Suspends the merge while there is a probation. Afterwards, the queued outliers are known.
void Merger::follow_probations() {
  const bool is_running = parts_.clocks.has_probation();
  if (is_running == probation_end_.has_value()) return;
  merge_.suspend(is_running);
  probation_end_ = is_running ? std::optional(parts_.clock.now() + probation_max) : std::nullopt;
  if (is_running) return;
  const SplitMerge::Batch* before = nullptr;
  merge_.retime([&](SplitMerge::Batch& batch) {
    const bool follows = before != nullptr && before->split == batch.split;
    set_merge_times(static_cast<QueuedBatch&>(batch), follows ? before->times.back() : TimeScanner::no_event);
    before = &batch;
  });
}

void Merger::end_probations() {
  parts_.clocks.end_probations();
  follow_probations();
}

}  // namespace varpulis::live
