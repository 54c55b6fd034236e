// When a program is cut off from its input: what it reports, and whether its idle clock is held.
#include "hosting/alert_queue.h"
#include "hosting/program.h"
#include "live/backfill.h"

namespace varpulis::hosting {
namespace {

constexpr std::int64_t stall_reported_after = 2 * ns_per_s;  // a routine reconnect is not reported
constexpr std::int64_t failover_grace = 10 * ns_per_s;       // the length of that outage is not known here

}  // namespace

/// Null for a program that reads only connectors, which work without the leader.
const live::InputWatch* Program::leader_watch() const {
  return expects_requests_ ? surroundings_.leader_watch : nullptr;
}

bool Program::holds_clock() const {
  const auto holds = [now = surroundings_.clock.now()](const live::InputWatch* watch) {
    return watch != nullptr && watch->holds_clock(now);
  };
  return (surroundings_.disk != nullptr && surroundings_.disk->is_full()) || holds(surroundings_.process_watch) ||
         holds(leader_watch());
}

bool Program::is_current() const {
  const MutexLock lock(mutex_);
  if (state_ != State::running || failure_ || is_replaced_ || is_closing_ || is_held_up_) return false;
  return !instance_->intake()->holds_clock() && !instance_->intake()->is_stalled();
}

void Program::hold_clock_after_failover() {
  if (surroundings_.tenure.generation > 1 && surroundings_.opening != Opening::as_standby)
    instance_->intake()->hold_clock_until(surroundings_.clock.now() + failover_grace);
}

Cause Program::stall() const {
  if (surroundings_.disk != nullptr && surroundings_.disk->is_full())
    return {"disk_full",
            "the disk of the journal is full. Hint: free up disk space; the pipeline resumes automatically"};
  if (const live::InputWatch* const leader = leader_watch();
      leader != nullptr && leader->is_interrupted(surroundings_.clock.now()))
    return {"worker_unreachable",
            "the leader cannot reach the pipeline's worker. Hint: check the network and firewalls "
            "between the nodes"};
  const MutexLock lock(mutex_);
  if (state_ != State::running || failure_ || is_replaced_ || is_closing_) return {};
  if (instance_->backfill().is_active())
    return {"backlog",
            "the backfill is incomplete. Hint: if `varpulis deploy` has stopped, repeat it with --backfill or "
            "--backfill-from"};
  if (const EventTime end = instance_->backfill().skips_until(); end.ns > surroundings_.clock.date())
    return {"backfill_ahead",
            fmt::format("current events are skipped, because the history ends in the future, at {}. Hint: correct the "
                        "history's timestamps or time zone, then undeploy the pipeline and repeat the backfill",
                        format_time(end))};
  if (surroundings_.alerts != nullptr && !surroundings_.alerts->queue().has_room(who_.id))
    return {
        "backlog",
        "the pipeline waits for the alert store, which is unreachable or slower than the alerts arrive. Hint: check "
        "the free space of --state-dir and, in a cluster, the connection to the leader; or make the rules more "
        "selective"};
  const std::string source = instance_->intake()->unreachable_source(stall_reported_after);
  if (source.empty()) return {};
  return {.code = "source_unreachable",
          .message = fmt::format("source `{}` is unreachable. Hint: check the connector's settings and that its server "
                                 "is running; it reconnects automatically",
                                 source),
          .connector = source};
}

}  // namespace varpulis::hosting
