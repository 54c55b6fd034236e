#include "ops/joins/asof_operator.h"

#include <algorithm>
#include <array>
#include <utility>

#include "data/state_size.h"
#include "ops/joins/join_sharding.h"
#include "ops/joins/stored_fields.h"
#include "ops/rows/time_merge.h"
#include "state/keyed_items.h"

namespace varpulis::ops {

using catalog::OperatorContext;
using data::Rows;

AsofOperator::AsofOperator(std::shared_ptr<const JoinPlan> plan, RootNumbers roots,
                           std::shared_ptr<const std::string> type)
    : plan_(std::move(plan)),
      roots_(roots),
      type_(std::move(type)),
      keys_(plan_->sources.front().key.size()),
      stored_(keys_, fields_),
      input_(*plan_, keys_, fields_),
      results_(*plan_, fields_) {
  fields_.reserve(plan_->width());
  for (std::size_t s = 0; s < plan_->width(); ++s) {
    fields_.emplace_back([shared = plan_, s](std::string_view field) { return shared->keeps(s, field); },
                         plan_->of_output.everything);
  }
}

void AsofOperator::begin_batch(const Rows& rows, OperatorContext& context) {
  batch_ = &rows;
  arrivals_ = copy_arrivals(rows, context);
  next_arrival_ = 0;
}

void AsofOperator::take_rows(std::uint32_t, std::uint32_t end, OperatorContext& context) {
  time_ = std::max(time_, context.time.ns);
  for (; next_arrival_ < arrivals_.size() && arrivals_[next_arrival_].index < end; ++next_arrival_)
    take(arrivals_, next_arrival_, *batch_, context);
}

void AsofOperator::end_batch(const Rows& rows, OperatorContext& context, catalog::Emitter& out) {
  emit(context, out);
  budget_warning_.measure(*this, stored_.size(), rows, context);
}

void AsofOperator::advance(catalog::TimeSteps steps, const Rows& rows, OperatorContext& context,
                           catalog::Emitter& out) {
  const std::span<const JoinArrival> arrivals = copy_arrivals(rows, context);
  const std::vector<std::int64_t> foreign = foreign_times(arrivals, rows, context);
  for_each_position(
      steps, arrivals.size(), [&](std::uint32_t i) { return rows.position(arrivals[i].index); },
      context.epoch.positions, context.end_of_input,
      [&](const catalog::TimeStep& step) {
        time_ = std::max(time_, step.time.ns);
        is_inferred_ = step.inferred;
      },
      [&] { return is_due(); },
      [&](std::uint32_t position) {
        while (is_due())
          join_first(
              {.position = position, .deadline = deadline_of(stored_.first_left()->time), .inferred = is_inferred_},
              context);
      },
      [&](std::uint32_t i) {
        if (!foreign.empty()) expire(foreign[i]);
        take(arrivals, i, rows, context);
      });
  if (!foreign.empty()) expire(foreign.back());
  end_batch(rows, context, out);
}

std::span<const JoinArrival> AsofOperator::copy_arrivals(const Rows& rows, OperatorContext& context) {
  if (rows.empty()) return {};
  const std::span<JoinArrival> arrivals = input_.arrivals(rows, context);
  std::array<std::vector<std::uint32_t>, 2> ids;
  for (const JoinArrival& each : arrivals) ids[each.source].push_back(each.row);
  for (std::size_t s = 0; s < ids.size(); ++s) fields_[s].keep(ids[s]);
  std::array<std::size_t, 2> next{};
  for (JoinArrival& each : arrivals) each.row = ids[each.source][next[each.source]++];
  return arrivals;
}

void AsofOperator::take(std::span<const JoinArrival> arrivals, std::size_t i, const Rows& rows,
                        OperatorContext& context) {
  const JoinArrival& arrival = arrivals[i];
  if (!context.epoch.is_outlier(rows.position(arrival.index), {arrival.time})) expire(arrival.time);
  const bool is_repeated = i > 0 && arrivals[i - 1].index == arrival.index;  // in a self-join
  if (arrival.time < time_ && !is_repeated) report_disorder(arrival, rows, context);
  store(arrival, rows, context);
}

void AsofOperator::store(const JoinArrival& arrival, const Rows& rows, OperatorContext& context) {
  const std::uint32_t i = arrival.index;
  const AsofRows::Row row{.time = arrival.time,
                          .position = rows.keys->first_position + rows.position(i),
                          .key = arrival.key,
                          .fields = arrival.row};
  if (arrival.source == AsofRows::right) {
    stored_.add(AsofRows::right, row);
    if (!exceeds_limit(arrival, stored_.size_of(AsofRows::right, row.key), rows.position(i), context)) return;
    report_limit(arrival, rows, context);
    stored_.remove_oldest_right(row.key);
  } else if (exceeds_limit(arrival, stored_.size_of(AsofRows::left, row.key) + 1, rows.position(i), context)) {
    report_limit(arrival, rows, context);
    add_result(row, {.position = rows.position(i),
                     .deadline = rows.deadline(i),
                     .list = rows.keys->list.empty() ? context.next_list++ : rows.list(i),
                     .flags = rows.flags(i)});
    fields_[AsofRows::left].erase(row.fields);
  } else {
    stored_.add(AsofRows::left, row);
  }
}

void AsofOperator::report_disorder(const JoinArrival& arrival, const Rows& rows, OperatorContext& context) {
  context.effects.count(catalog::Counter::out_of_order);
  if (std::exchange(has_warned_of_order_, true)) return;
  context.effects.warn_once(
      rows, arrival.index, "out of order",
      fmt::format("a row of `{}` reached `asof_join` out of order, so results may lack their latest match. Hint: set "
                  "`.watermark(out_of_order:)` to the largest delay",
                  plan_->sources[arrival.source].type));
}

/// The arriving row serves as a sample for the size of all rows.
bool AsofOperator::exceeds_limit(const JoinArrival& arrival, std::uint64_t rows_of_key, std::uint32_t position,
                                 const OperatorContext& context) {
  if (rows_of_key <= plan_->options.rows_safe()) return false;
  if (rows_of_key > plan_->options.rows_max.value_or(UINT64_MAX)) return true;
  std::uint64_t bytes = AsofRows::row_bytes;
  fields_[arrival.source].for_each_field(
      arrival.row, [&](std::uint32_t, const data::Value& value) { bytes += data::state_size(value); });
  account_.record(stored_.size() * bytes, position, context);
  return stored_.size() > account_.limit(position, context) / context.evaluation.task_count / bytes;
}

void AsofOperator::report_limit(const JoinArrival& arrival, const Rows& rows, OperatorContext& context) {
  context.effects.count(catalog::Counter::join_buffer_full);
  const std::optional<std::uint64_t> cap = plan_->options.rows_max;
  const std::string limit = cap && stored_.size_of(arrival.source, arrival.key) >= *cap
                                ? fmt::format("`max_per_key: {}`", *cap)
                                : fmt::format("its memory budget of {} MB",
                                              account_.limit(rows.position(arrival.index), context) / 1'000'000);
  context.effects.warn_once(
      rows, arrival.index, "full",
      fmt::format(
          "the join reached {}: for busy keys, it evicts the oldest rows of `{}` and emits rows of `{}` without "
          "waiting. Hint: raise the limit, or shorten `before`",
          limit, plan_->sources[AsofRows::right].type, plan_->sources[AsofRows::left].type));
}

/// Without `.watermark`, rows expire by the timestamps of arrivals, as in other joins. Events therefore still match
/// after one wrong clock has moved stream time far ahead.
void AsofOperator::expire(std::int64_t arrival_time) {
  const std::int64_t time =
      plan_->event_time ? earlier_by(time_, plan_->allowed_lateness) : std::min(time_, arrival_time);
  stored_.expire(earlier_by(std::min(time, output_time_lower_bound().ns), plan_->options.window));
}

bool AsofOperator::is_due() const {
  const AsofRows::Row* const first = stored_.first_left();
  return first != nullptr && deadline_of(first->time).ns <= time_;
}

std::optional<catalog::Deadline> AsofOperator::next_deadline() {
  const AsofRows::Row* const first = stored_.first_left();
  if (first == nullptr) return std::nullopt;
  return catalog::Deadline{.time = deadline_of(first->time), .first = static_cast<std::int64_t>(first->position)};
}

EventTime AsofOperator::deadline_lower_bound() {
  const AsofRows::Row* const first = stored_.first_left();
  return first == nullptr ? EventTime::max() : deadline_of(first->time);
}

void AsofOperator::take_deadline(const catalog::Firing& firing, OperatorContext& context) {
  join_first(firing, context);
}

EventTime AsofOperator::output_time_lower_bound() {
  const AsofRows::Row* const first = stored_.first_left();
  return first == nullptr ? EventTime::max() : EventTime{first->time};
}

void AsofOperator::finish(OperatorContext& context, catalog::Emitter& out) {
  while (stored_.first_left() != nullptr) join_first({.deadline = EventTime::max()}, context);
  emit(context, out);
}

void AsofOperator::join_first(const catalog::Firing& firing, OperatorContext& context) {
  const AsofRows::Row& row = *stored_.first_left();
  const std::uint32_t list = context.next_list++;
  if (context.notes != nullptr)
    context.notes->add(list, deadline_of(row.time), static_cast<std::int64_t>(row.position));
  add_result(row, {.position = firing.position,
                   .deadline = firing.deadline.ns,
                   .list = list,
                   .flags = firing.inferred ? data::Keys::inferred : std::uint8_t{0}});
  stored_.remove_first_left();
}

void AsofOperator::add_result(const AsofRows::Row& row, const Stamp& stamp) {
  results_.add(std::array{row.fields, stored_.partner_of(row, plan_->options.window)});
  result_keys_.position.push_back(stamp.position);
  result_keys_.deadline.push_back(stamp.deadline);
  result_keys_.list.push_back(stamp.list);
  result_keys_.flags.push_back(stamp.flags);
  result_keys_.time.push_back(row.time);
  result_keys_.root.push_back(roots_.next());
}

void AsofOperator::emit(const OperatorContext& context, catalog::Emitter& out) {
  if (results_.size() > 0) {
    result_keys_.first_position = context.epoch.first_position;
    if (std::ranges::max(result_keys_.flags) == 0) result_keys_.flags.clear();
    out.emit(results_.take(std::make_shared<data::Keys>(std::exchange(result_keys_, {})), type_, context));
  }
  stored_.release_removed();
}

catalog::StateUsage AsofOperator::usage() const {
  return {.keys = keys_.size(), .rows = stored_.size(), .bytes = stored_.bytes()};
}

void AsofOperator::save(state::SnapshotWriter& to) const {
  roots_.save(to);
  state::put_max(to, time_);
  state::put_max(to, is_inferred_);
  stored_.save(to);
  account_.save(to);
  save_stored_fields(*plan_, to);
}

Result<void> AsofOperator::load(state::SnapshotReader& from) {
  VARPULIS_CHECK(roots_.load(from));
  VARPULIS_CHECK(from.get(time_));
  VARPULIS_CHECK(from.get(is_inferred_));
  VARPULIS_CHECK(stored_.load(from));
  VARPULIS_CHECK(account_.load(from, 0));
  return load_stored_fields(*plan_, fields_, from);
}

}  // namespace varpulis::ops
