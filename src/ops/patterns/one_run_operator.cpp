#include "ops/patterns/one_run_operator.h"

#include <algorithm>


namespace varpulis::ops {

using catalog::OperatorContext;
using data::Rows;

OneRunOperator::OneRunOperator(std::shared_ptr<const MatchPlan> plan, RootNumbers roots, std::shared_ptr<const std::string> type)
    : EpochMatchOperator(std::move(plan), roots, std::move(type), matcher_), matcher_(this->plan()->programs.front()) {}

void OneRunOperator::begin(const Rows& rows, OperatorContext& context) {
  EpochMatchOperator::begin(context);
  events().begin(rows, context);
  matcher_.begin_epoch(events(), rows.size());
}

void OneRunOperator::process_at(const Rows& rows, std::span<std::int64_t> now, EventTime last, OperatorContext& context,
                                catalog::Emitter& out) {
  raise_to(time_, now);
  time_ = std::max(time_, last.ns);
  begin(rows, context);
  report_overdue(rows, events().items, now.data(), context);
  const bool is_at_own_time = !is_limited() && std::equal(now.begin(), now.end(), events().times);
  if (is_at_own_time) matcher_.take_in_order();
  else take_each(now);
  matcher_.expire_before(time_);
  if (context.end_of_input && time_ < INT64_MAX) matcher_.expire_before(time_ + 1);
  end(rows, context, out);
}

bool OneRunOperator::accepts_unmerged_inputs(std::span<const catalog::RowsOfType> by_type) {
  if (by_type.size() != 1) return false;
  const Rows& rows = *by_type.front().rows;
  return !rows.types && rows.time(0).ns >= time_ && rows.keys->flags.empty() && rows.keys->deadline.empty();
}

void OneRunOperator::process_by_type(std::span<const catalog::RowsOfType> by_type, OperatorContext& context, catalog::Emitter& out) {
  const Rows& rows = *by_type.front().rows;
  begin(rows, context);
  if (is_limited()) {
    take_each({events().times, rows.size()});
  } else {
    matcher_.take_in_order();
  }
  time_ = rows.time(rows.size() - 1).ns;
  end(rows, context, out);
}

void OneRunOperator::take_each(std::span<const std::int64_t> now) {
  for (std::uint32_t event = 0; event < now.size(); ++event) {
    if (event == 0 || events().positions[event] != events().positions[event - 1] || now[event] != now[event - 1])
      matcher_.expire_before(now[event]);
    matcher_.take(event, now[event]);
    if (is_limited()) evict(event);
  }
}

void OneRunOperator::add_matches(MatchResults& results) {
  const pattern::OneRunMatches& matches = matcher_.matches();
  const std::size_t count = matches.events.size();
  if (count == 0) return;
  match_times_.resize(count);
  for (std::size_t i = 0; i < count; ++i) match_times_[i] = events().times[matches.events[i]];
  std::vector<std::span<const std::uint32_t>> rows;
  for (const data::Buffer<std::uint32_t>& of_step : matches.rows) rows.emplace_back(of_step.data(), of_step.size());
  std::vector<std::span<const std::int64_t>> values;
  for (const data::Buffer<std::int64_t>& of_value : matches.values) values.emplace_back(of_value.data(), of_value.size());
  results.add({.size = count,
               .rows = rows,
               .times = {match_times_.data(), count},
               .first_times = {matches.first_times.data(), matches.first_times.size()},
               .events = {matches.counts.data(), matches.counts.size()},
               .values = values,
               .keys = matches.keys,
               .partitions = matches.partitions},
              {matches.events.data(), count}, {});
}

void OneRunOperator::save_events(EventsWriter& to) const {
  const std::vector<std::uint32_t> rows = matcher_.rows();
  to.begin(*plan(), rows.size());
  for (const std::uint32_t row : rows) to.add(events().rows(), row);
}

}  // namespace varpulis::ops
