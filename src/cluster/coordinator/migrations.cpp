#include "cluster/coordinator/migrations.h"

namespace varpulis::cluster {

std::string Migrations::note(const Action& action, const tenancy::Placement& after, std::int64_t now) {
  const tenancy::Placement& before = *action.placement->record;
  const bool is_move = std::holds_alternative<tenancy::BeginMove>(action.command);
  const bool is_placed = std::holds_alternative<tenancy::Place>(action.command) && action.reason >= Reason::failover;
  if (!is_move && !is_placed) return {};
  const std::uint32_t number = is_move ? after.target_number : after.number;
  const MutexLock lock(mutex_);
  while (all_.size() >= kept_max && all_.front().is_over()) all_.pop_front();
  all_.push_back({.id = fmt::format("migration-{}", number),
                  .placement = before.id,
                  .program = before.program,
                  .name = action.placement->program->name,
                  .tenant = before.owner,
                  .source = before.machine,
                  .target = is_move ? after.target : after.machine,
                  .reason = action.reason,
                  .number = number,
                  .begun = now});
  return all_.back().id;
}

std::vector<Migration> Migrations::look_at(const std::function<std::optional<Located>(std::string_view)>& locate,
                                           std::int64_t now) {
  using State = Migration::State;
  std::vector<Migration> over;
  const MutexLock lock(mutex_);
  for (Migration& each : all_) {
    if (each.is_over() || each.begun >= now) continue;
    const std::optional<Located> located = locate(each.placement);
    const PlacementView* const placement = located && located->placement.program ? &located->placement : nullptr;
    if (placement != nullptr && placement->record->target_number == each.number) continue;
    if (placement == nullptr || placement->record->number != each.number) {
      each.state = State::failed;
      each.trouble = placement == nullptr         ? "the pipeline was removed"
                     : placement->trouble.empty() ? "the pipeline was reassigned during the migration"
                                                  : placement->trouble;
    } else if (placement->runs() || placement->wish != Task::Wish::run) {
      each.state = State::completed;
    } else {
      const hosting::Status status = status_of(*placement, located->owner());
      each.state = status.is_active() ? State::switching : State::failed;
      each.trouble = status.failure.message;
    }
    if (!each.is_over()) continue;
    each.ended = now;
    durations_.add(each.state == State::completed, now - each.begun);
    over.push_back(each);
  }
  while (all_.size() > kept_max && all_.front().is_over()) all_.pop_front();
  return over;
}

std::vector<Migration> Migrations::all() const {
  const MutexLock lock(mutex_);
  return {all_.begin(), all_.end()};
}

Durations Migrations::durations() const {
  const MutexLock lock(mutex_);
  return durations_;
}

}  // namespace varpulis::cluster
