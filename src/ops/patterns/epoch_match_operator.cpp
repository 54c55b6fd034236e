#include "ops/patterns/epoch_match_operator.h"

#include <algorithm>

#include "catalog/late_observer.h"
#include "ops/patterns/pattern_state_v1.h"
#include "ops/rows/saturated_time.h"
#include "state/keyed_items.h"

namespace varpulis::ops {

using catalog::OperatorContext;
using data::Rows;

EpochMatchOperator::EpochMatchOperator(std::shared_ptr<const MatchPlan> plan, RootNumbers roots, std::shared_ptr<const std::string> type,
                                       pattern::EpochMatching& matching)
    : roots_(roots),
      plan_(std::move(plan)),
      type_(std::move(type)),
      events_(plan_),
      results_(plan_, events_, *type_),
      matching_(matching) {}

void EpochMatchOperator::evict(std::uint32_t event) {
  while (matching_.needed_bytes() > state_max_ && matching_.evict()) {
    if (evicted_++ == 0) evicted_at_ = event;
  }
}

void EpochMatchOperator::report_overdue(const Rows& rows, const std::uint64_t* items, const std::int64_t* now,
                                        const OperatorContext& context) const {
  catalog::LateObserver* const observer = context.evaluation.late_observer;
  const auto& within = plan_->description->within;
  if (context.epoch.in_order || !within || observer == nullptr || !observer->watches_deadlines()) return;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    if (items[i] == 1 && later_by(rows.time(i).ns, *within) < now[i])
      observer->missed_deadline(context.evaluation.stream, rows, i);
  }
}

std::optional<catalog::Deadline> EpochMatchOperator::next_deadline() {
  const data::DeadlineQueue::Entry* const next = matching_.next_expiry();
  if (next == nullptr) return std::nullopt;
  return catalog::Deadline{.time = {next->time}, .inclusive = false, .first = next->first, .first_text = {}};
}

void EpochMatchOperator::finish(OperatorContext& context, catalog::Emitter& out) {
  if (matching_.size() > 0) context.effects.count(catalog::Counter::left_open, matching_.size());
  matching_.clear();
  events_.rows().clear();
  end({}, context, out);
}

void EpochMatchOperator::end(const Rows& rows, OperatorContext& context, catalog::Emitter& out) {
  add_matches(results_);
  if (!results_.empty()) out.emit(results_.take(rows, roots_, type_, context));
  if (const std::uint64_t out_of_order = matching_.take_out_of_order(); out_of_order > 0) {
    context.effects.count(catalog::Counter::out_of_order, out_of_order);
  }
  if (const std::uint64_t timed_out = matching_.take_timed_out(); timed_out > 0) context.effects.count(catalog::Counter::timed_out, timed_out);
  if (evicted_ > 0) {
    context.effects.count(catalog::Counter::run_evicted, evicted_);
    context.effects.warn_once(
        rows, evicted_at_, "state",
        fmt::format("partial matches exceed {} MB, so the oldest are evicted. Hint: shorten `.within`, or raise "
                    "--max-state-memory",
                    state_max_ / 1'000'000));
    evicted_ = 0;
  }
  events_.rows().keep(matching_.rows_to_keep());
  for (const std::uint32_t row : matching_.rows_to_forget()) events_.rows().erase(row);
  matching_.end_epoch();
  events_.end();
}

// ---- State ----

catalog::StateUsage EpochMatchOperator::usage() const {
  return {.keys = matching_.partitions(),
          .rows = matching_.size(),
          .bytes = events_.resident_bytes() + matching_.bytes(),
          .most_rows = matching_.most()};
}

void EpochMatchOperator::save(state::SnapshotWriter& to) const {
  roots_.save(to);
  state::put_max(to, time_);
  to.put(false);  // nothing comes out by time, so that it does not matter whether that went on while the input was idle
  EventsWriter events(to);
  save_events(events);
  matching_.save(to);
}

Result<void> EpochMatchOperator::load(state::SnapshotReader& from) {
  if (from.version() == 1) {
    VARPULIS_TRY(const std::string state, pattern_state_of_v1(*plan_, roots_, type_, from));
    state::SnapshotReader converted(state, pattern_state_version);
    return load(converted);
  }
  VARPULIS_CHECK(roots_.load(from));
  VARPULIS_CHECK(from.get(time_));
  bool inferred = false;
  VARPULIS_CHECK(from.get(inferred));
  StoredEvents stored(*plan_, events_, false);
  VARPULIS_CHECK(stored.load(from));
  VARPULIS_CHECK(matching_.load(from, stored));
  stored.forget_others();
  return {};
}

}  // namespace varpulis::ops
