// The rows of independent tasks wait in the merge until all tasks have passed them. Holding back only time would not
// suffice: a window without a watermark cannot take rows of its successor before it has closed.
#include <algorithm>

#include "codec/padding.h"
#include "live/intake_merge.h"
#include "live/route_plan.h"
#include "live/route_records.h"
#include "plan/time_marks.h"

namespace varpulis::live {
namespace {

void replace_route_text(auto& lines, std::string text) {
  const std::size_t size = text.size();
  codec::pad(text);
  const auto owner = std::make_shared<const std::string>(std::move(text));
  lines.owner = owner;
  lines.batch = nullptr;
  lines.text = std::string_view(*owner).substr(0, size);
}

}  // namespace

void Intake::QueuedBatch::sort() {
  split.split = SplitMerge::sorted_split;
  if (times.empty()) return;
  using Row = std::pair<std::int64_t, std::string_view>;
  std::vector<Row> rows;
  for (const Lines& each : lines) {
    for (std::string_view rest = each.text; !rest.empty(); rest.remove_prefix(rows.back().second.size()))
      rows.emplace_back(times[rows.size()], rest.substr(0, rest.find('\n') + 1));
  }
  std::ranges::stable_sort(rows, {}, &Row::first);
  std::ranges::transform(rows, times.begin(), &Row::first);
  std::string text;
  for (const Row& row : rows) text += row.second;
  lines.resize(1);
  replace_route_text(lines.front(), std::move(text));
}

void Intake::expect_tasks(const plan::Plan& plan) {
  std::vector<std::string> patterns;
  for (std::size_t i = 0; i < origins_.size(); ++i) {
    if (origins_[i]->type != &route_descriptor()) continue;
    for (const catalog::ConnectorSettings& settings : origins_[i]->subscriptions) {
      const RouteSpec route = route_in(settings.parameters);
      if (!route.is_awaited) continue;
      splits_->expect_task(i, settings.connector.substr(0, settings.connector.rfind('#')));
      patterns.insert(patterns.end(), route.event_types.begin(), route.event_types.end());
    }
  }
  task_types_ = plan.projection.types();
  std::erase_if(task_types_, [&](const std::string& type) {
    return type.starts_with(plan::time_mark_prefix) || !matches_event_type(patterns, type);
  });
}

/// Applies a journaled list. If its horizon has advanced, time marks follow the rows that it releases.
void Intake::open_wait_list(WaitList list, std::uint64_t entry, EventTime arrival) {
  const std::int64_t before = merge_->horizon().value_or(Horizon()).time, time = list.horizon.value_or(Horizon()).time;
  merge_->wait_for(std::move(list));
  if (time <= before || task_types_.empty()) return;
  std::string marks;
  for (const std::string& type : task_types_) append_route_time(marks, type, {time});
  auto batch = std::make_unique<QueuedBatch>();
  batch->split = {std::string(wait_list_connector), std::string(SplitMerge::sorted_split)};
  batch->times.assign(task_types_.size(), time);
  Lines& lines = batch->lines.emplace_back();
  lines.type = types_[type_named(std::string(route_input))].get();
  lines.time = lines.arrival = arrival;
  lines.number = entry;
  replace_route_text(lines, std::move(marks));
  enqueue(std::move(batch));
}

/// Above the limit, releases the earlier half of the rows that wait for the horizon.
void Intake::limit_task_rows() {
  const std::optional<Horizon> horizon = splits_->horizon();
  if (!horizon || splits_->task_bytes() <= options_.waiting_bytes_max) return;
  std::vector<std::int64_t> times;
  std::size_t bytes = 0;
  for (const SplitMerge::Batch* const batch : merge_->batches()) {
    if (!SplitMerge::is_sorted(batch->split)) continue;
    if (batch->times[batch->next] <= horizon->limit) return;  // some are about to be released
    times.insert(times.end(), batch->times.begin() + static_cast<std::ptrdiff_t>(batch->next), batch->times.end());
    bytes += batch->left() * static_cast<const QueuedBatch*>(batch)->bytes_per_line;
  }
  if (times.empty()) return;
  const auto median = times.begin() + static_cast<std::ptrdiff_t>(times.size() / 2);
  std::ranges::nth_element(times, median);
  splits_->force_horizon(*median);
  warnings_.push_back(fmt::format(
      "{} KB of routed rows are waiting for the slowest task; those up to {} are processed now, so results up to that "
      "time may be incomplete. Hint: route fewer rows, or route the results of long windows to a separate pipeline",
      bytes >> 10U, format_time({*median})));
}

}  // namespace varpulis::live
