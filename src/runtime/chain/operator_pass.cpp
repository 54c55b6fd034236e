#include "runtime/chain/operator_pass.h"

#include <algorithm>

#include "base/assert.h"
#include "data/merge_rows.h"

namespace varpulis::runtime {

catalog::StepwiseOperator* as_stepwise(catalog::Operator& op) { return dynamic_cast<catalog::StepwiseOperator*>(&op); }

OperatorPass::OperatorPass(StageRunner& runner, const StageCall& call, Timeline& timeline, const MomentRows& input,
                           Setup setup)
    : runner_(runner),
      timeline_(timeline),
      input_(input),
      setup_(std::move(setup)),
      spec_(*runner.stage().operators[setup_.op].spec),
      operator_(runner.operator_at(setup_.op)),
      stepwise_(spec_.needs_time() ? as_stepwise(operator_) : nullptr),
      context_(runner.begin_operator(setup_.op, call)),
      keeps_lists_(spec_.state_scope().keeps_lists && !spec_.needs_time()),
      under_watermark_(runner.stage().settings.event_time.has_value()),
      first_list_(runner.next_list()) {}

MomentRows OperatorPass::run() {
  if (stepwise_ != nullptr) stepwise_->begin_batch(input_.rows, context_);
  if (spec_.needs_time()) run_timed();
  else run_untimed();
  if (stepwise_ != nullptr) stepwise_->end_batch(input_.rows, context_, *this);
  timeline_.commit();
  runner_.count_operator(setup_.op, input_.rows.size(), result_moments_.size());
  if (results_.empty()) return {};
  return {.rows = results_.size() == 1 ? std::move(results_.front()) : data::concatenate(results_),
          .moments = std::move(result_moments_)};
}

void OperatorPass::emit(data::Rows rows) {
  if (rows.empty()) return;
  attribute(rows, result_moments_);
  results_.push_back(std::move(rows));
}

void OperatorPass::run_untimed() {
  const std::vector<Moment>& moments = input_.moments;
  while (pending_end_ < moments.size()) {
    std::uint32_t end = pending_end_ + 1;
    while (end < moments.size() && (moments[end] == moments[end - 1] || can_share_call(end))) ++end;
    pending_end_ = end;
    enter(moments[end - 1], timeline_.index(moments[end - 1]) + 1);
    process_pending();
  }
}

void OperatorPass::run_timed() {
  update_horizon();
  const std::span<const Moment> moments = timeline_.moments();
  const std::span<const Moment> of_rows = input_.moments;
  std::uint32_t row = 0;
  for (std::uint32_t index = 0; index < moments.size(); ++index) {
    const Moment moment = moments[index];
    if (setup_.clock.time[timeline_.position(moment)] >= horizon_ &&
        setup_.clock.upstream.before(index, timeline_) >= horizon_)
      fire_due(index);
    const std::uint32_t begin = row;
    while (row < of_rows.size() && of_rows[row] == moment) ++row;
    if (row > begin) take(begin, row);
  }
  process_pending();
}

/// Fires the deadlines that are due and precede the moment at `index`.
void OperatorPass::fire_due(std::uint32_t index) {
  process_pending();
  const Moment next = timeline_.moments()[index];
  OperatorClock& clock = setup_.clock;
  const EventTime now = std::min({clock.time[timeline_.position(next)], clock.upstream.before(index, timeline_),
                                  clock.own_stage.before(index, timeline_)});
  const Timeline::Fired* const rival = timeline_.fired(next);
  while (now >= horizon_) {
    std::optional<catalog::Deadline> deadline = operator_.next_deadline();
    horizon_ = deadline ? deadline->time : EventTime::max();
    if (!deadline || !deadline->reached(now, false)) return;
    if (rival != nullptr && !fires_before(*deadline, runner_.stage().rank, rival->deadline, rival->rank)) return;
    fire(index, *std::move(deadline));
  }
}

void OperatorPass::fire(std::uint32_t index, catalog::Deadline deadline) {
  const std::uint32_t position = timeline_.position(timeline_.moments()[index]);
  const auto step = std::ranges::upper_bound(setup_.clock.steps, position, {}, &catalog::TimeStep::position) - 1;
  const catalog::Firing firing{
      .position = context_.end_of_input ? 0 : position, .deadline = deadline.time, .inferred = step->inferred};
  const Moment moment =
      timeline_.insert(index, {.deadline = std::move(deadline), .rank = runner_.stage().rank, .position = position});
  enter(moment, index);
  if (stepwise_ != nullptr) {
    stepwise_->take_deadline(firing, context_);
  } else {
    firing_ = moment;
    operator_.fire(firing, context_, *this);
    collect_passed_by();
    firing_.reset();
  }
  after_step(moment);
}

void OperatorPass::take(std::uint32_t begin, std::uint32_t end) {
  const Moment moment = input_.moments[begin];
  const std::uint32_t after = timeline_.index(moment) + 1;
  if (stepwise_ != nullptr) {
    enter(moment, after);
    stepwise_->take_rows(begin, end, context_);
    after_step(moment);
    return;
  }
  // Rows of several moments share a call, and so its time, only while no deadline lies between them.
  const EventTime now = time_of(moment, after);
  EventTime latest = now, caused = EventTime::max();
  for (std::uint32_t row = begin; row < end; ++row) {
    latest = std::max(latest, input_.rows.time(row));
    caused = std::min(caused, spec_.earliest_deadline(input_.rows.time(row)));
  }
  // A row that is ahead of its time would notice a later one: a join expires partners by the smaller of the two.
  const bool time_matters = now < context_.time || (now > context_.time && is_pending_ahead_);
  if (begin > 0 && (latest >= horizon_ || time_matters || !can_share_call(begin))) process_pending();
  is_pending_ahead_ = is_pending_ahead_ || latest > now;
  enter(moment, after);
  pending_end_ = end;
  horizon_ = std::min(horizon_, caused);
  if (setup_.one_by_one) process_pending();
}

void OperatorPass::after_step(Moment moment) {
  if (stepwise_ != nullptr) {
    while (first_list_ + moment_of_list_.size() < context_.next_list) moment_of_list_.push_back(moment);
  }
  if (setup_.bounds != nullptr) setup_.bounds->record(moment, operator_.output_time_lower_bound());
  update_horizon();
}

void OperatorPass::update_horizon() {
  if (stepwise_ != nullptr) {
    horizon_ = stepwise_->deadline_lower_bound();
  } else if (spec_.needs_time()) {
    const std::optional<catalog::Deadline> deadline = operator_.next_deadline();
    horizon_ = deadline ? deadline->time : EventTime::max();
  }
}

void OperatorPass::enter(Moment moment, std::uint32_t index) {
  context_.time = time_of(moment, index);
  if (context_.notes == nullptr) return;
  context_.notes->wave = (under_watermark_ || context_.end_of_input) && timeline_.fired(moment) == nullptr ? 1 : 0;
}

EventTime OperatorPass::time_of(Moment moment, std::uint32_t index) {
  const EventTime time = setup_.clock.time[timeline_.position(moment)];
  if (!under_watermark_) return std::min(time, setup_.clock.upstream.before(index, timeline_));
  // Behind a row that is released, the watermark stands at that row.
  const Timeline::Fired* const fired = timeline_.fired(moment);
  return fired != nullptr && fired->deadline.release ? std::min(time, fired->deadline.time) : time;
}

bool OperatorPass::can_share_call(std::uint32_t row) const {
  if (setup_.bounds != nullptr) return false;
  const auto is_event = [&](std::uint32_t i) { return timeline_.fired(input_.moments[i]) == nullptr; };
  if (under_watermark_ && !keeps_lists_ && is_event(row) != is_event(row - 1)) return false;  // their waves differ
  const data::Rows& rows = input_.rows;
  if (rows.position(row) != rows.position(row - 1)) return true;
  return keeps_lists_ && rows.list(row - 1) >= first_list && rows.list(row) > rows.list(row - 1);
}

void OperatorPass::process_pending() {
  const std::size_t count = pending_end_ - pending_begin_;
  if (count == 0) return;
  data::Rows rows = input_.rows;
  if (count < rows.size()) {
    rows = rows.slice(pending_begin_, count);
    // Some operators do work for each row of the batch, selected or not.
    if (count * 4 < rows.batch->rows) rows = data::compact(rows);
  }
  operator_.process(rows, context_, *this);
  collect_passed_by();
  pending_begin_ = pending_end_;
  is_pending_ahead_ = false;
  after_step(input_.moments[pending_end_ - 1]);
}

void OperatorPass::collect_passed_by() {
  for (data::Rows& each : runner_.take_passed_by()) {
    MomentRows& passed = passed_by_.emplace_back();
    attribute(each, passed.moments);
    passed.rows = std::move(each);
  }
}

/// Appends the moment of each result of the current call.
void OperatorPass::attribute(const data::Rows& results, std::vector<Moment>& moments) const {
  const std::size_t first = moments.size(), count = results.size();
  moments.resize(first + count, firing_.value_or(0));
  if (firing_) return;
  if (stepwise_ != nullptr) {
    for (std::size_t i = 0; i < count; ++i) moments[first + i] = moment_of_list_[results.list(i) - first_list_];
    return;
  }
  const auto causes = std::span(input_.moments).subspan(pending_begin_, pending_end_ - pending_begin_);
  // The moment of an event is its position, except that all rows share one position at the end of input.
  if (!context_.end_of_input && timeline_.fired(std::ranges::max(causes)) == nullptr) {
    for (std::size_t i = 0; i < count; ++i) moments[first + i] = results.position(i);
    return;
  }
  const auto tag = [&](const data::Rows& rows, std::size_t i) {
    return std::make_pair(rows.position(i), keeps_lists_ ? rows.list(i) : 0);
  };
  std::uint32_t cause = pending_begin_;
  for (std::size_t i = 0; i < count; ++i) {
    while (cause + 1 < pending_end_ && tag(input_.rows, cause + 1) <= tag(results, i)) ++cause;
    VARPULIS_DCHECK(input_.rows.position(cause) == results.position(i));
    moments[first + i] = input_.moments[cause];
  }
}

}  // namespace varpulis::runtime
