#include "server/partitions/lag_policy.h"

#include <algorithm>

namespace varpulis::server {
namespace {

double sample_seconds(std::int64_t ns) { return static_cast<double>(ns) / 1e9; }

double utilization_between(const LoadSample& from, const LoadSample& to) {
  const double capacity = sample_seconds(to.at - from.at) * static_cast<double>(to.parallelism);
  return std::min((to.busy_seconds - from.busy_seconds) / capacity, 1.0);
}

/// The queueing delay, plus the time that the brokers' backlog takes at the recent rate.
double lag_between(const LoadSample& from, const LoadSample& to) {
  const auto events = static_cast<double>(std::max<std::uint64_t>(to.events - from.events, 1));
  return sample_seconds(to.queued_ns) + static_cast<double>(to.backlog) / events * sample_seconds(to.at - from.at);
}

double busiest_share_between(const LoadSample& from, const LoadSample& to) {
  std::uint64_t total = 0, most = 0;
  for (std::size_t i = 0; i < std::min(from.task_events.size(), to.task_events.size()); ++i) {
    const std::uint64_t events = to.task_events[i] - std::min(to.task_events[i], from.task_events[i]);
    total += events;
    most = std::max(most, events);
  }
  return total == 0 ? 0 : static_cast<double>(most) / static_cast<double>(total);
}

}  // namespace

ScalingRange ScalingRange::of(const tenancy::Partitioning& partitioning, std::uint32_t workers_available) {
  if (!partitioning.is_independent)
    return {.count = partitioning.count, .count_min = partitioning.count_min, .count_max = partitioning.count_max};
  const std::uint32_t most = std::min({partitioning.workers_max, partitioning.count, std::max(workers_available, 1U)});
  ScalingRange range{.count = partitioning.workers == 0 ? most : std::min(partitioning.workers, most),
                     .count_min = partitioning.workers_min,
                     .count_max = most,
                     .unit = most == 1 ? "worker" : "workers"};
  if (most < partitioning.workers_max)
    range.limited_by = most == partitioning.count ? ", one for each task. Hint: deploy with more --partitions"
                                                  : ", because no other is available. Hint: add a worker";
  return range;
}

ScalingAdvice LagPolicy::observe(const LoadSample& sample, const ScalingRange& current) {
  const std::optional<LoadSample> before = std::exchange(previous_, sample);
  const bool is_comparable = before && sample.at > before->at && sample.events >= before->events &&
                             sample.busy_seconds >= before->busy_seconds;
  if (std::exchange(count_, current.count) != current.count || !is_comparable) {
    load_ = Load::normal;
    return {current.count, "measuring the load"};
  }
  const double lag = lag_between(*before, sample), utilization = utilization_between(*before, sample);
  const bool is_idle = lag < lag_low_seconds && utilization < utilization_low;
  const Load load = lag >= lag_high_seconds ? Load::lagging : is_idle ? Load::idle : Load::normal;
  const bool is_catching_up = load == Load::lagging && lag <= period_lag_ / 2;
  if (std::exchange(load_, load) != load || is_catching_up) {
    period_start_ = sample;
    period_lag_ = lag;
  }
  if (load == Load::normal)
    return {current.count,
            fmt::format("a lag of {:.1f} s at {:.0f}% utilization is within the thresholds", lag, 100 * utilization)};
  ScalingAdvice advice = load == Load::idle ? while_idle(sample, current) : while_lagging(sample, lag, current);
  if (advice.count != current.count) previous_.reset();
  return advice;
}

ScalingAdvice LagPolicy::while_lagging(const LoadSample& sample, double lag, const ScalingRange& current) const {
  const auto stay = [&](const std::string& why) {
    return ScalingAdvice{current.count, fmt::format("the lag is {:.1f} s, but {}", lag, why)};
  };
  if (current.count >= current.count_max)
    return stay(fmt::format("the maximum is {} {}{}", current.count_max, current.unit, current.limited_by));
  if (sample.at - period_start_.at < up_delay) return stay(fmt::format("has not lasted {} s", up_delay / ns_per_s));
  if (const double utilization = utilization_between(period_start_, sample); utilization < utilization_high)
    return stay(
        fmt::format("utilization is only {:.0f}%. Hint: check the sinks, lookups and quota", 100 * utilization));
  if (const double share = busiest_share_between(period_start_, sample); share >= skewed_share)
    return stay(
        fmt::format("one task gets {:.0f}% of the events. Hint: partition by a key with more values", 100 * share));
  return {std::min(2 * current.count, current.count_max),
          fmt::format("the lag is {:.1f} s and has been at least {} s for {} s", lag, lag_high_seconds,
                      up_delay / ns_per_s)};
}

ScalingAdvice LagPolicy::while_idle(const LoadSample& sample, const ScalingRange& current) const {
  const std::string low = fmt::format("utilization has been below {:.0f}% without lag for {} s", 100 * utilization_low,
                                      (sample.at - period_start_.at) / ns_per_s);
  if (current.count <= current.count_min) return {current.count, low + ", but the count is at its minimum"};
  if (sample.at - period_start_.at < down_delay)
    return {current.count, fmt::format("{}; scaling down after {} s", low, down_delay / ns_per_s)};
  return {std::max((current.count + 1) / 2, current.count_min), low};
}

}  // namespace varpulis::server
