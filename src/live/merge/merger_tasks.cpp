// The rows of independent tasks wait in the merge until all tasks have passed them. Holding back only time would not
// suffice: a window without a watermark cannot take rows of its successor before it has closed.
#include <algorithm>

#include "live/merge/merger.h"
#include "live/route_plan.h"
#include "live/route_records.h"
#include "plan/time_marks.h"

namespace varpulis::live {

void Merger::find_task_types(const plan::Plan& plan) {
  std::vector<std::string> patterns;
  for (const InputSpec& input : parts_.inputs) {
    if (!input.is_route()) continue;
    for (const catalog::ConnectorSettings& settings : input.subscriptions) {
      const RouteSpec route = route_in(settings.parameters);
      if (route.is_awaited) patterns.insert(patterns.end(), route.event_types.begin(), route.event_types.end());
    }
  }
  task_types_ = plan.projection.types();
  std::erase_if(task_types_, [&](const std::string& type) {
    return type.starts_with(plan::time_mark_prefix) || !matches_event_type(patterns, type);
  });
}

bool Merger::is_from_task(const InputSpec& input) const {
  return merge_.horizon() && input.is_route() && route_in(input.subscriptions.front().parameters).is_awaited;
}

void Merger::sort_task_rows(QueuedBatch& batch) {
  using Row = std::pair<std::int64_t, std::string_view>;
  std::vector<Row> rows;
  for (const RecordRun& run : batch.records.runs()) {
    for (std::string_view rest = run.text; !rest.empty(); rest.remove_prefix(rows.back().second.size()))
      rows.emplace_back(batch.times[rows.size()], first_line(rest));
  }
  std::ranges::stable_sort(rows, {}, &Row::first);
  std::ranges::transform(rows, batch.times.begin(), &Row::first);
  const RecordRun& first = batch.records.runs().front();
  RecordWriter sorted;
  std::string& lines = sorted.lines_for(first.input, *first.type, first.time.ns);
  for (const Row& row : rows) lines += row.second;
  batch.records.set_records(std::move(sorted));
  batch.split.split = SplitMerge::sorted_split;
}

/// They follow the rows that a new horizon releases.
void Merger::add_time_marks(std::int64_t time, std::uint64_t entry, EventTime arrival) {
  if (task_types_.empty()) return;
  RecordWriter marks;
  std::string& lines = marks.lines_for(nullptr, parts_.types.named(route_input), arrival.ns);
  for (const std::string& type : task_types_) append_route_time(lines, type, {time});
  auto batch = std::make_unique<QueuedBatch>(RecordBatch({.entry = entry, .arrival = arrival}, std::move(marks)));
  batch->split = {std::string(wait_list_connector), std::string(SplitMerge::sorted_split)};
  batch->times.assign(task_types_.size(), time);
  enqueue(std::move(batch));
}

std::optional<Merger::Overflow> Merger::overflow_at(const Horizon& horizon) const {
  std::vector<std::int64_t> times;
  std::size_t bytes = 0;
  for (const SplitMerge::Batch* const batch : merge_.batches()) {
    if (!SplitMerge::is_sorted(batch->split)) continue;
    if (batch->times[batch->next] <= horizon.limit) return std::nullopt;
    times.insert(times.end(), batch->times.begin() + static_cast<std::ptrdiff_t>(batch->next), batch->times.end());
    bytes += batch->left() * static_cast<const QueuedBatch*>(batch)->bytes_per_record;
  }
  if (times.empty()) return std::nullopt;
  const auto median = times.begin() + static_cast<std::ptrdiff_t>(times.size() / 2);
  std::ranges::nth_element(times, median);
  return Overflow{.time = *median, .bytes = bytes};
}

}  // namespace varpulis::live
