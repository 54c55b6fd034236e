#include "runtime/tasks/deadline_trace.h"

#include <algorithm>

#include "data/merge_rows.h"

namespace varpulis::runtime {
namespace {

/// A watermark does not wait for the buffered rows of other streams.
bool is_delayed_by(const plan::Stage& stage, std::uint32_t holder) {
  return !stage.settings.event_time && std::ranges::binary_search(stage.upstream, holder) &&
         std::ranges::any_of(stage.operators, [](const auto& each) { return each.spec->needs_time(); });
}

}  // namespace

std::vector<OperatorPlace> traced_holders(const plan::Plan& plan, const plan::TaskRegion& region) {
  std::vector<OperatorPlace> holders;
  for (const plan::TaskStage& stage : region.stages) {
    const auto is_delayed = [&](std::uint32_t rank) { return is_delayed_by(plan.stages[rank], stage.rank); };
    if (std::ranges::none_of(region.back, is_delayed)) continue;
    for (std::uint32_t op = 0; op < stage.operators; ++op) {
      if (plan.stages[stage.rank].operators[op].spec->holds_rows()) holders.push_back({.rank = stage.rank, .op = op});
    }
  }
  return holders;
}

TraceRecorder::TraceRecorder(GraphState& state, const plan::TaskRegion& region)
    : state_(state), region_(region), holders_(traced_holders(*state.plan, region)) {
  for (const std::uint32_t rank : region.back) {
    const plan::Stage& stage = state.plan->stages[rank];
    if (std::ranges::none_of(holders_, [&](OperatorPlace holder) { return is_delayed_by(stage, holder.rank); }))
      continue;
    for (const catalog::BoundOperator& each : stage.operators) {
      if (!each.spec->needs_time()) continue;
      // Only the deadlines of aligned windows are known without their state.
      if (each.spec->aligned_windows() == nullptr) needs_each_row_ = true;
      else delayed_.push_back(each.spec.get());
    }
  }
}

EventTime TraceRecorder::harmless_until(EventTime row) const {
  EventTime until = EventTime::max();
  for (const catalog::OperatorSpec* spec : delayed_) until = std::min(until, spec->earliest_deadline(row));
  return until;
}

EventTime TraceRecorder::harmless_until() {
  if (delayed_.empty()) return EventTime::max();
  const EventTime oldest = std::ranges::min(lower_bounds());
  return oldest == EventTime::max() ? oldest : harmless_until(oldest);
}

std::vector<EventTime> TraceRecorder::lower_bounds() {
  std::vector<EventTime> bounds(holders_.size());
  std::ranges::transform(holders_, bounds.begin(), [&](OperatorPlace holder) {
    return state_.stages[holder.rank].operator_at(holder.op).output_time_lower_bound();
  });
  return bounds;
}

void TraceRecorder::add_firing(TraceEntry entry, std::uint32_t op, const ProducedRows& produced) {
  for (const plan::TaskStage& stage : region_.stages) {
    const Produced* const rows = produced.of(stage.rank);
    if (stage.is_exported && rows != nullptr) entry.produced.emplace_back(stage.rank, *rows);
  }
  if (entry.produced.empty() && !state_.plan->stages[entry.rank].operators[op].spec->holds_rows()) return;
  entry.lower_bounds = lower_bounds();
  entries_.push_back(std::move(entry));
}

void TraceRecorder::add_events(std::uint32_t last_position, const ProducedRows& produced) {
  for (const plan::TaskStage& stage : region_.stages) {
    const Produced* const rows = produced.of(stage.rank);
    if (stage.is_exported && rows != nullptr) rows_[stage.rank].push_back(*rows);
  }
  std::vector<EventTime> bounds = lower_bounds();
  if (entries_.empty() || entries_.back().lower_bounds != bounds)
    entries_.push_back({.position = last_position, .lower_bounds = std::move(bounds)});
}

Produced TraceRecorder::take_rows(std::uint32_t rank) {
  const std::vector<Produced> flows = std::exchange(rows_[rank], {});
  Produced all;
  for (const auto part : produced_parts) {
    std::vector<data::Rows> chunks;
    for (const Produced& flow : flows) {
      if (!(flow.*part).empty()) chunks.push_back(flow.*part);
    }
    if (!chunks.empty()) all.*part = data::concatenate(chunks);
  }
  return all;
}

const TraceEntry* TraceReplay::due_at(std::uint32_t position) const {
  const bool is_due = next_ < entries_.size() && entries_[next_].deadline && entries_[next_].position <= position;
  return is_due ? &entries_[next_] : nullptr;
}

std::uint32_t TraceReplay::next_firing() {
  next_firing_ = std::max(next_firing_, next_);
  while (next_firing_ < entries_.size() && !entries_[next_firing_].deadline) ++next_firing_;
  return next_firing_ < entries_.size() ? entries_[next_firing_].position : UINT32_MAX;
}

void TraceReplay::fire(ProducedRows& produced) {
  TraceEntry& entry = entries_[next_++];
  for (std::size_t h = 0; h < lower_bounds_.size(); ++h) *lower_bounds_[h] = entry.lower_bounds[h];
  for (auto& [rank, rows] : entry.produced) produced.set(rank, std::move(rows));
}

bool TraceReplay::pass(std::uint32_t end, ProducedRows& produced) {
  while (next_ < entries_.size() && entries_[next_].position < end) fire(produced);
  bool has_rows = false;
  for (StageRows& stage : rows_) {
    for (std::size_t p = 0; p < produced_parts.size(); ++p) {
      const data::Rows& rows = stage.all.*produced_parts[p];
      std::size_t& next = stage.next[p];
      const std::size_t first = next;
      while (next < rows.size() && rows.position(next) < end) ++next;
      if (next == first) continue;
      produced.at(stage.rank).*produced_parts[p] = data::compact(rows.slice(first, next - first));
      has_rows = true;
    }
  }
  return has_rows;
}

}  // namespace varpulis::runtime
