#include "backtest/raise_times.h"

#include <algorithm>

namespace varpulis::backtest {
namespace {

bool stage_has_deadlines(const plan::Stage& stage) {
  return std::ranges::any_of(stage.operators,
                             [](const catalog::BoundOperator& each) { return each.spec->needs_time(); });
}

std::uint64_t watermark_delay(const plan::Stage& stage) {
  std::uint64_t delay = 0;
  if (!stage.settings.event_time || !stage_has_deadlines(stage)) return delay;
  for (const plan::Input& input : stage.inputs) delay = std::max(delay, input.out_of_order);
  return delay;
}

}  // namespace

bool has_deadlines(const plan::Plan& plan) { return std::ranges::any_of(plan.stages, &stage_has_deadlines); }

RaiseTimes::RaiseTimes(const plan::Plan& plan) : plan_(plan), stages_(plan.stages.size()) {
  for (const plan::Stage& stage : plan.stages) {
    ranks_.emplace(stage.name, stage.rank);
    std::uint64_t& delay = stages_[stage.rank].delay;
    delay = watermark_delay(stage);
    // Rows keep the deadline that made them on their way through later streams.
    for (const std::uint32_t rank : stage.upstream) delay = std::max(delay, stages_[rank].delay);
  }
  for (const plan::Component& component : plan.components) {
    for (const std::uint32_t rank : component.stages) stages_[rank].is_stepped = component.stepped;
  }
}

void RaiseTimes::begin(const data::Epoch& epoch) {
  epoch_ = &epoch;
  last_clock_ = {epoch.clock.back()};
  held_back_.clear();
  lines_.clear();
}

void RaiseTimes::end_input() {
  epoch_ = nullptr;
  held_back_.clear();
  lines_.clear();
}

void RaiseTimes::rewind() {
  for (StageState& state : stages_) state.reached = std::min(state.reached, last_clock_);
}

EventTime RaiseTimes::by_order_key(std::uint32_t stage, const data::Rows& rows, std::size_t i) const {
  EventTime due;
  if (__builtin_add_overflow(rows.deadline(i), stages_[stage].delay, &due.ns)) due = EventTime::max();
  // Rows without a deadline have the greatest one, so this yields the clock at their event.
  if (epoch_ != nullptr) return std::min(due, EventTime{epoch_->clock[rows.position(i)]});
  return due <= last_clock_ ? due : raised_at_end;
}

EventTime RaiseTimes::of_row(std::uint32_t stage, const data::Rows& rows, std::size_t i) const {
  const auto held = held_back_.find({stage, rows.position(i), rows.deadline(i)});
  return held == held_back_.end() ? by_order_key(stage, rows, i) : held->second;
}

EventTime RaiseTimes::of_line(std::uint32_t stage, std::uint64_t root, EventTime otherwise) const {
  const auto line = lines_.find({stage, root});
  return line == lines_.end() ? otherwise : line->second;
}

// A stepped component runs in the order of time. A deadline that fires after a later row has passed upstream was
// therefore held back until that row: a window behind a window closes when the first one lets it.
void RaiseTimes::follow(std::uint32_t stage, const data::Rows& rows) {
  StageState& state = stages_[stage];
  if (!state.is_stepped || rows.empty()) return;
  EventTime before = state.reached;
  for (const std::uint32_t rank : plan_.stages[stage].upstream) before = std::max(before, stages_[rank].reached);
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const EventTime own = by_order_key(stage, rows, i);
    state.reached = std::max(state.reached, own);
    if (own < before && rows.deadline(i) != EventTime::max().ns)
      held_back_[{stage, rows.position(i), rows.deadline(i)}] = before;
  }
}

void RaiseTimes::rows_passed(std::string_view stream, std::size_t /*op*/, const data::Rows& in, const data::Rows& out) {
  const std::uint32_t stage = ranks_.at(stream);
  follow(stage, in);
  follow(stage, out);
  last_input_ = in;
}

void RaiseTimes::operator_ran(std::string_view stream, std::string_view op, std::size_t /*rows_in*/,
                              std::size_t /*rows_out*/) {
  if (op != "alert") return;
  const std::uint32_t stage = ranks_.at(stream);
  for (std::size_t i = 0; i < last_input_.size(); ++i)
    lines_.try_emplace({stage, last_input_.root(i)}, of_row(stage, last_input_, i));
}

void RaiseTimes::stage_left(std::string_view stream, const data::Rows& rows) { follow(ranks_.at(stream), rows); }

}  // namespace varpulis::backtest
