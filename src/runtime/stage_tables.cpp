#include "runtime/stage_tables.h"

#include <algorithm>

#include "plan/table_links.h"
#include "runtime/chain/timeline.h"
#include "runtime/stage_runner.h"
#include "runtime/time_arithmetic.h"
#include "table/table.h"

namespace varpulis::runtime {

static_assert(table::Instant::events_begin == due_sequence::of_event(0) &&
              table::Instant::events_end == due_sequence::of_exclusive_deadline(0));

table::Table& table_of(StageRunner& runner) {
  return static_cast<catalog::TableOperator&>(runner.operator_at(runner.operator_count() - 1)).rows();
}

StageTables::StageTables(const plan::Stage& stage, std::vector<StageRunner*> runners, std::int64_t idle_timeout)
    : stage_(stage), runners_(std::move(runners)), idle_timeout_(idle_timeout) {
  const auto holds_rows = [](const catalog::BoundOperator& op) {
    return op.spec->holds_rows() && op.spec->flags().sorts_by == catalog::SortKey::none;
  };
  first_holder_ = static_cast<std::size_t>(std::ranges::find_if(stage.operators, holds_rows) - stage.operators.begin());
}

const table::Table& StageTables::table_at(std::size_t table) const { return table_of(*runners_[table]); }

std::optional<std::uint32_t> StageTables::moment_of(const data::Rows& rows, std::size_t i) const {
  const std::int64_t key = rows.deadline(i);
  if (timeline_ == nullptr || key < timeline_->events() || key >= std::ssize(*timeline_)) return std::nullopt;
  return static_cast<MomentId>(key);
}

table::Point StageTables::point_of(const data::Rows& rows, std::size_t i) const {
  table::Point point = point_of_cause(rows, i);
  // Under `.watermark`, an input row has its own time, even if the end of the input releases it.
  if (stage_.settings.event_time && op_ <= first_holder_) point.as_of.time = rows.time(i).ns;
  return point;
}

table::Point StageTables::point_of_cause(const data::Rows& rows, std::size_t i) const {
  const std::uint64_t position = epoch_->first_position + rows.position(i);
  const std::int64_t time = rows.time(i).ns;
  // Events of equal time are in the order of their arrival, which a reorder operator does not change.
  const auto sequence_of_event = [&](std::uint64_t otherwise) {
    return (rows.root(i) & data::Keys::made_root) != 0 ? otherwise : due_sequence::of_event(rows.root(i));
  };
  std::int64_t deadline = timeline_ == nullptr ? rows.deadline(i) : EventTime::max().ns;
  if (const std::optional<MomentId> id = moment_of(rows, i)) {
    const Moment& moment = (*timeline_)[*id];
    deadline = moment.key;
    if (moment.due != catalog::DueTime::never()) {
      const catalog::DueTime origin = timeline_->origin(*id);
      const std::uint64_t sequence = moment.is_release ? sequence_of_event(origin.sequence) : origin.sequence;
      const bool was_released_before = origin.sequence < due_sequence::of_inclusive_deadline(0);
      return {.position = position,
              .due = {.time = moment.due.time.ns, .sequence = was_released_before ? sequence : origin.sequence},
              .as_of = {.time = std::max(origin.time.ns, time), .sequence = sequence}};
    }
  }
  if (deadline != EventTime::max().ns) {
    return {.position = position,
            .due = timeline_ == nullptr ? table::Instant{.time = deadline} : table::Instant::last(),
            .as_of = {.time = std::max(deadline, time), .sequence = due_sequence::of_inclusive_deadline(0)}};
  }
  const table::Instant as_of =
      epoch_->positions == 0
          ? table::Instant{.time = std::max(epoch_->clock.back(), time), .sequence = UINT64_MAX}
          : table::Instant{.time = time, .sequence = sequence_of_event(due_sequence::of_event(position))};
  return {.position = position, .due = table::Instant::last(), .as_of = as_of};
}

std::optional<table::Instant> StageTables::overdue_since(std::size_t table, const data::Rows& rows,
                                                         std::size_t i) const {
  const std::optional<MomentId> id = stage_.looks_up_late ? moment_of(rows, i) : std::nullopt;
  if (!id || (*timeline_)[*id].due == catalog::DueTime::never()) return std::nullopt;
  const catalog::DueTime due = (*timeline_)[*id].due;
  const std::uint32_t position = rows.position(i);
  const EventTime clock_before{position == 0 ? table_at(table).settled_clock() : epoch_->clock[position - 1]};
  // The versions of earlier times may be gone.
  if (due.time < minus(clock_before, idle_timeout_)) return std::nullopt;
  return table::Instant{.time = due.time.ns, .sequence = due.sequence};
}

table::Reading StageTables::reading_of(std::size_t table, const data::Rows& rows, std::size_t i) const {
  const std::optional<MomentId> id = moment_of(rows, i);
  const bool has_waited =
      id && !stage_.awaited.empty() && (*timeline_)[*id].is_release && (*timeline_)[*id].rank == stage_.rank;
  table::Reading reading{
      .point = point_of(rows, i),
      .is_by_time = stage_.settings.event_time || has_waited,
      .sees_own_changes = std::ranges::binary_search(stage_.upstream, runners_[table]->stage().rank)};
  // FOR SYSTEM_TIME AS OF also sees the changes with the row's own timestamp that arrived after it.
  if (plan::is_temporal_join(stage_, runners_[table]->stage())) reading.point.as_of.sequence = UINT64_MAX;
  // The row has waited for the held changes, so it is due with the last of them.
  if (std::ranges::binary_search(stage_.followed, runners_[table]->stage().rank)) {
    reading.point.due = table::Instant::last();
    reading.sees_own_changes = true;
  }
  if (const auto due = has_waited ? std::nullopt : overdue_since(table, rows, i)) {
    reading.is_by_time = true;
    reading.point.as_of = *due;
    return reading;
  }
  // A stream finishes after its tables, so time alone decides which of their last changes it sees.
  const bool is_finishing = timeline_ != nullptr && (*timeline_)[0].due == catalog::DueTime::never();
  if (is_finishing && stage_.settings.event_time) reading.point.position = UINT64_MAX;
  // An early result of a window is as of the event that caused it.
  const std::uint32_t event = timeline_ == nullptr ? 0 : rows.position(i) - timeline_->first_position();
  if (reading.is_by_time && !id && timeline_ != nullptr && epoch_->positions > 0 && event < timeline_->events())
    reading.point.as_of.time = std::max(reading.point.as_of.time, (*timeline_)[event].due.time.ns);
  return reading;
}

}  // namespace varpulis::runtime
