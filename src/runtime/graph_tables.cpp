#include "runtime/graph_tables.h"

#include <algorithm>

#include "plan/table_links.h"
#include "runtime/stage_tables.h"
#include "runtime/time_arithmetic.h"
#include "table/table.h"

namespace varpulis::runtime {
namespace {

/// The earliest time as of which the stage can still look a table up.
EventTime lookup_horizon(StageRunner& reader, std::int64_t idle_timeout, const data::Epoch& epoch) {
  const plan::Stage& stage = reader.stage();
  EventTime horizon = EventTime::max();
  if (stage.looks_up_late || !stage.awaited.empty()) {
    // Only a deadline that is overdue by less than the idle timeout keeps its place in the order.
    const std::uint32_t last = epoch.positions - 1;
    const EventTime limit = data::LimitReader(epoch.watermark_limits, stage.raw_types).at(last);
    horizon = minus(std::min(EventTime{epoch.clock[last]}, limit), idle_timeout);
  }
  for (std::size_t op = 0; op < reader.operator_count(); ++op) {
    if (!reader.flags_of(op).needs_time) continue;
    if (const auto& event_time = stage.settings.event_time) {
      const auto lateness = static_cast<std::int64_t>(std::min<std::uint64_t>(event_time->allowed_lateness, INT64_MAX));
      horizon = std::min(horizon, minus(reader.progress()[op].time, lateness));
    }
    if (reader.flags_of(op).sorts_by != catalog::SortKey::due_time || stage.awaited.empty()) continue;
    catalog::Operator& waiting = reader.operator_at(op);
    if (const auto next = waiting.next_deadline())
      horizon = std::min(horizon, stage.settings.event_time ? waiting.output_time_lower_bound() : next->row_due.time);
  }
  return horizon;
}

bool has_waiting_rows(GraphState& state, std::uint32_t shard, const plan::Stage& reader) {
  const auto has_deadline = [&](std::uint32_t rank) {
    StageRunner& runner = state.stage(shard, rank);
    for (std::size_t op = 0; op < runner.operator_count(); ++op) {
      if (runner.flags_of(op).needs_time && runner.operator_at(op).next_deadline()) return true;
    }
    return false;
  };
  return has_deadline(reader.rank) || std::ranges::any_of(reader.upstream, has_deadline);
}

}  // namespace

void link_tables(GraphState& state, std::uint32_t shard) {
  std::vector<StageRunner*> runners;
  for (const plan::DeclaredTable& table : state.plan->tables)
    runners.push_back(table.stage ? &state.stage(shard, *table.stage) : nullptr);
  for (const plan::Stage& stage : state.plan->stages) {
    if (!stage.is_table && stage.tables.empty()) continue;
    state.stage(shard, stage.rank)
        .set_tables(std::make_unique<StageTables>(stage, runners, state.times[stage.rank].idle_timeout()));
  }
}

void settle_tables(GraphState& state, std::span<const std::uint32_t> tables, std::uint32_t shard,
                   const data::Epoch& epoch) {
  if (tables.empty() || epoch.positions == 0) return;
  for (const std::uint32_t rank : tables) {
    table::Table::Readers readers{.clock = epoch.clock.back(), .hold_rows = false};
    for (const std::uint32_t reader : state.table_readers[rank]) {
      const EventTime horizon = lookup_horizon(state.stage(shard, reader), state.times[reader].idle_timeout(), epoch);
      readers.horizon = std::min(readers.horizon, horizon.ns);
      readers.hold_rows = readers.hold_rows || has_waiting_rows(state, shard, state.plan->stages[reader]);
    }
    table_of(state.stage(shard, rank)).settle(readers);
  }
}

void fill_aggregates(GraphState& state, const plan::Stage& table, const table::Table& rows) {
  data::Epoch epoch;
  epoch.clock.push_back(0);
  for (const plan::Stage& stage : state.plan->stages) {
    if (!plan::aggregates_table(stage, table)) continue;
    catalog::EvaluationContext evaluation = state.evaluation(stage.rank, epoch);
    state.stages[stage.rank].fill_aggregate(rows, {.epoch = epoch, .evaluation = evaluation});
  }
}

}  // namespace varpulis::runtime
