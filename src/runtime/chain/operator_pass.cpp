#include "runtime/chain/operator_pass.h"

#include <algorithm>

#include "base/assert.h"

namespace varpulis::runtime {
namespace {

constexpr unsigned phase_shift = 60;
constexpr std::uint64_t origin_mask = (std::uint64_t{1} << phase_shift) - 1;

/// Makes shards order the deadlines of one time as due_sequence does. A released row can be due as an event.
std::uint64_t with_phase(std::uint64_t origin, const catalog::Deadline& deadline, catalog::DueTime own) {
  std::uint64_t phase = deadline.inclusive ? 1 : 3;
  if (deadline.release) phase = deadline.row_due > own ? 2 : 0;
  return origin | phase << phase_shift;
}

}  // namespace

OperatorPass::OperatorPass(catalog::TimedOperator& timed, catalog::OperatorContext& context, Timeline& timeline,
                           const Setup& setup)
    : timed_(timed),
      context_(context),
      timeline_(timeline),
      setup_(setup),
      sorts_by_due_time_(setup.flags.sorts_by == catalog::SortKey::due_time),
      clock_(setup.sources, timeline, setup.progress) {}

void OperatorPass::run(const data::Rows& rows, catalog::Emitter& out) {
  timed_.begin_batch(rows, context_);
  horizon_ = timed_.deadline_lower_bound();
  if (setup_.frontier != nullptr) setup_.frontier->initial = current_frontier();
  const std::span<const MomentId> order = timeline_.order();
  const auto count = static_cast<std::uint32_t>(rows.size());
  const auto moment_of = [&](std::uint32_t row) { return row < count ? timeline_.moment_of(rows, row) : UINT32_MAX; };
  const bool tells_pending = setup_.frontier != nullptr && setup_.stage.is_awaited;
  std::uint32_t row = 0;
  MomentId of_row = moment_of(0);
  for (std::uint32_t index = 0;; ++index) {
    if (clock_.move_before(index) && tells_pending) setup_.frontier->record(order[index - 1], current_frontier());
    if (index == order.size()) break;
    const MomentId id = order[index];
    const EventTime reachable = clock_.reachable(timeline_[id].position);
    if (reachable >= horizon_) fire_before(index, reachable);
    const Moment& moment = timeline_[id];
    context_.time = clock_.reach(moment, is_event(id), reachable);
    if (of_row != id) continue;
    const std::uint32_t first = row;
    while (of_row == id) of_row = moment_of(++row);
    context_.due = moment.due;
    if (sorts_by_due_time_) context_.overdue = clock_.overdue(context_.epoch, moment.position);
    timed_.take_rows(first, row, context_);
    after_step(id);
  }
  VARPULIS_ASSERT(row == count);  // rows are in the order of their moments
  context_.end_of_input = setup_.is_last;
  timed_.end_batch(rows, context_, out);
  timeline_.commit();
}

void OperatorPass::fire_before(std::uint32_t index, EventTime reachable) {
  const MomentId next = timeline_.order()[index];
  const std::uint32_t position = timeline_[next].position;
  const bool is_final = setup_.is_last && is_event(next);
  while (reachable >= horizon_) {
    std::optional<catalog::Deadline> deadline = timed_.next_deadline();
    horizon_ = deadline ? deadline->time : EventTime::max();
    if (!deadline || !deadline->reached(reachable, is_final)) return;
    if (sorts_by_due_time_ && deadline->row_due > clock_.overdue(context_.epoch, position)) return;
    const catalog::DueTime own =
        sorts_by_due_time_ ? deadline->row_due : clock_.own_due_time(*deadline, setup_.stage.rank);
    if (!precedes(*deadline, own, next)) return;
    fire(index, *deadline, own, reachable);
  }
}

bool OperatorPass::precedes(const catalog::Deadline& deadline, catalog::DueTime own, MomentId rival) const {
  if (is_event(rival)) return true;
  const Moment& other = timeline_[rival];
  if (own.time != other.due.time) return own.time < other.due.time;
  const bool is_related = rival < timeline_.events() || other.is_tick || other.rank == setup_.stage.rank ||
                          std::ranges::binary_search(setup_.stage.needed, other.rank);
  if (!is_related) return deadline.release && !other.is_release;  // otherwise in stream order
  return own < other.due || (sorts_by_due_time_ && own == other.due);
}

void OperatorPass::fire(std::uint32_t index, const catalog::Deadline& deadline, catalog::DueTime own,
                        EventTime reachable) {
  const std::uint32_t position = timeline_[timeline_.order()[index]].position;
  catalog::Firing firing{
      .position = position, .deadline = deadline.time, .inferred = is_inferred(position), .reached = reachable};
  const Moment moment{.position = position,
                      .rank = setup_.stage.rank,
                      .due = clock_.due_time(deadline, own),
                      .key = std::max(deadline.time, deadline.row_due.time).ns,
                      .is_release = deadline.release};
  // Later deadlines may have been unblocked at the same time, and are still to come.
  context_.time = clock_.reach({.due = own}, false, reachable);
  if (!setup_.flags.holds_rows) {  // it only expires state, so it needs no moment
    timed_.take_deadline(firing, context_);
    horizon_ = timed_.deadline_lower_bound();
    return;
  }
  const MomentId id = timeline_.insert(index, moment);
  if (setup_.has_tables) {
    timeline_.set_origin(id, {.time = time_of_lookups(deadline),
                              .sequence = deadline.release ? deadline.row_due.sequence : own.sequence});
  }
  const std::uint32_t list = context_.next_list;
  firing.deadline = {id};
  if (context_.notes != nullptr) context_.notes->origin = with_phase(context_.notes->origin, deadline, own);
  timed_.take_deadline(firing, context_);
  if (context_.notes != nullptr) context_.notes->origin &= origin_mask;
  after_step(id);
  if (setup_.trace == nullptr) return;
  TracedMoment& traced = setup_.trace->emplace_back(TracedMoment{
      .id = id, .moment = timeline_[id], .op = setup_.op, .first = deadline.first, .first_text = deadline.first_text});
  const std::vector<catalog::ShardNotes::Turn>& turns = context_.notes->turns;
  if (!deadline.release && list < turns.size()) traced.turn = turns[list];
}

EventTime OperatorPass::time_of_lookups(const catalog::Deadline& deadline) const {
  if (!sorts_by_due_time_) return deadline.time;
  if (!setup_.stage.settings.event_time) return deadline.row_due.time;
  for (std::size_t op = setup_.op; op-- > 0;) {
    const catalog::OperatorFlags earlier = setup_.stage.operators[op].spec->flags();
    if (earlier.sorts_by == catalog::SortKey::timestamp) break;
    if (earlier.holds_rows) return minus(deadline.row_due.time, setup_.stage.due_delay);
  }
  return EventTime::min();
}

bool OperatorPass::is_inferred(std::uint32_t position) {
  const std::span<const catalog::TimeStep> steps = setup_.sources.steps;
  while (step_ + 1 < steps.size() && steps[step_ + 1].position <= position) ++step_;
  return steps[step_].inferred;
}

Frontier OperatorPass::current_frontier() {
  Frontier frontier{.bound = timed_.output_time_lower_bound()};
  if (!setup_.stage.is_awaited) return frontier;
  const std::optional<catalog::Deadline> next = timed_.next_deadline();
  horizon_ = next ? next->time : EventTime::max();
  if (next && !clock_.is_blocked(*next))
    frontier.pending = clock_.due_time(*next, clock_.own_due_time(*next, setup_.stage.rank));
  return frontier;
}

void OperatorPass::after_step(MomentId moment) {
  if (setup_.frontier != nullptr) setup_.frontier->record(moment, current_frontier());
  if (setup_.frontier == nullptr || !setup_.stage.is_awaited) horizon_ = timed_.deadline_lower_bound();
}

}  // namespace varpulis::runtime
