#include "server/cluster/scaling.h"

#include <cmath>

#include "base/hinted_message.h"
#include "server/overview_json.h"

namespace varpulis::server {

JsonObject Recommendation::json(std::int64_t date) const {
  JsonObject text;
  text.set("action", action).set("current_workers", workers).set("target_workers", target).set("reason", reason);
  return text.set("avg_pipelines_per_worker", programs_each())
      .set("total_pipelines", programs)
      .set("timestamp", date_text(date));
}

Recommendation Scaling::of(const cluster::View& view) const {
  const auto is_ready = [](const cluster::MachineView& each) { return !each.is_silent && !each.record->is_draining; };
  const auto is_there = [](const cluster::PlacementView& each) { return each.program != nullptr; };
  const auto workers = static_cast<std::uint64_t>(std::ranges::count_if(view.machines, is_ready));
  const auto programs = static_cast<std::uint64_t>(std::ranges::count_if(view.placements, is_there));
  Recommendation given{.workers = workers, .target = workers, .programs = programs};
  const double each = given.programs_each();
  const auto needed = static_cast<std::uint64_t>(std::ceil(static_cast<double>(programs) / policy_.up_threshold));
  if (policy_.workers_min == 0) {
    given.reason = "No scaling policy configured";
  } else if (workers < policy_.workers_min) {
    given.target = policy_.workers_min;
    given.reason = fmt::format("{} workers are ready, below the minimum of {}", workers, policy_.workers_min);
  } else if (each > policy_.up_threshold && workers < policy_.workers_max) {
    given.target = std::min(policy_.workers_max, needed);
    given.reason = fmt::format("{:.1f} pipelines per worker, above the threshold of {}", each, policy_.up_threshold);
  } else if (each < policy_.down_threshold && workers > policy_.workers_min) {
    given.target = std::max(policy_.workers_min, needed);
    given.reason = fmt::format("{:.1f} pipelines per worker, below the threshold of {}", each, policy_.down_threshold);
  } else {
    given.reason = "the load is within the thresholds, or the worker count is at its limit";
  }
  if (given.target != workers) given.action = given.target > workers ? "scale_up" : "scale_down";
  return given;
}

void Scaling::look_after(const cluster::Coordinator& coordinator, std::int64_t delay) {
  if (policy_.webhook.empty()) return;
  const std::int64_t now = coordinator.scheduler().now();
  if (!due_) due_ = now + delay;
  if (now < *due_) return;
  const Recommendation given = of(coordinator.view());
  const bool is_stable = given.target == given.workers;
  due_ = now + (is_stable ? ns_per_s : ns_per_minute);
  if (is_stable) return;
  pool_.send(
      {.url = policy_.webhook,
       .path = {},
       .headers = "Content-Type: application/json\r\n",
       .body = given.json(coordinator.scheduler().date()).text()},
      [tell = tell_](const Result<cluster::HttpPool::Answer>& answer) {
        if (answer && answer->status / 100 == 2) return;
        tell(true,
             fmt::format(
                 "cannot deliver the scaling recommendation to --scaling-webhook-url: {}",
                 answer ? fmt::format("HTTP status {}. Hint: check the URL and the receiver's log", answer->status)
                        : with_default_hint(answer.error().message(),
                                            "check that the receiver is running and reachable from the coordinator")));
      });
}

}  // namespace varpulis::server
