#include "server/health/order_watch.h"

#include <algorithm>

namespace varpulis::server {
namespace {

constexpr std::int64_t blocking_reported_after = 5 * ns_per_s, overflow_reported_for = ns_per_minute;

void add_quality_issues(std::vector<HealthIssue>& issues, const live::SourceQuality& source) {
  if (source.recent.events > 0) {
    issues.push_back(
        {.cause = {.code = "out_of_order", .message = live::disorder_message(source), .connector = source.connector},
         .count = source.recent.events,
         .delay_ns = source.recent.delay_ns,
         .streams = source.recent.streams});
  }
  if (const live::SourceQuality::FastClock& fast = source.fast_clock; fast.events > 0) {
    issues.push_back(
        {.cause = {.code = "clock_ahead", .message = live::fast_clock_message(source), .connector = source.connector},
         .event_type = fast.event_type,
         .count = fast.events,
         .key = fast.key,
         .ahead_ns = fast.ahead_ns});
  }
  if (source.unread > 0) {
    issues.push_back(
        {.cause = {.code = "source_unread", .message = live::unread_message(source), .connector = source.connector},
         .count = source.unread,
         .event_types = source.unread_types});
  }
}

}  // namespace

std::optional<HealthIssue> split_issue(const live::IntakeStatistics::Connector& source) {
  auto split = std::ranges::max_element(source.splits, {}, &live::SplitStatus::blocking_ns);
  if (split == source.splits.end() || split->blocking_ns < blocking_reported_after)
    split = std::ranges::find_if(source.splits, &live::SplitStatus::is_wait_expired);
  if (split == source.splits.end()) return std::nullopt;

  const bool is_connected = source.is_connected.value_or(true);
  const bool is_reachable = is_connected && split->state != catalog::SplitState::unreachable;
  HealthIssue issue{.cause = {.code = "source_unreachable", .connector = source.name},
                    .split = is_connected ? split->name : std::string()};
  if (is_reachable) issue.cause.code = "source_stalled";
  issue.is_wait_expired = split->is_wait_expired;
  std::string& message = issue.cause.message;
  if (!issue.split.empty()) message = fmt::format("split `{}` of ", issue.split);
  message +=
      fmt::format("source `{}` {}", source.name, is_reachable ? "does not deliver its backlog" : "is unreachable");
  if (split->is_wait_expired) {
    message +=
        " and its `max_wait:` has expired, so the pipeline continues without it and results may be missing or false. "
        "Hint: check the source, and raise `max_wait:` to wait longer";
  } else {
    issue.blocking_ns = split->blocking_ns;
    message +=
        fmt::format(" and has blocked the other input for {}. Hint: check the source; its `max_wait:` limits the wait",
                    lasting(split->blocking_ns));
  }
  return issue;
}

void OrderWatch::observe(const hosting::Numbers& numbers, std::int64_t date) {
  for (const auto& source : numbers.input.connectors) {
    if (source.overflows == 0) overflows_.erase(source.name);
    else if (Overflows& known = overflows_[source.name]; known.count != source.overflows)
      known = {.count = source.overflows, .date = date};
  }
}

void OrderWatch::add_issues(std::vector<HealthIssue>& issues, const hosting::Numbers& numbers,
                            std::int64_t date) const {
  for (const auto& source : numbers.input.connectors) {
    if (std::optional<HealthIssue> issue = split_issue(source)) issues.push_back(*std::move(issue));
    const auto known = overflows_.find(source.name);
    if (known == overflows_.end() || date - known->second.date >= overflow_reported_for) continue;
    std::string message = fmt::format(
        "source `{}` cannot be paused and filled the merge buffer, so its events were processed ahead of slower "
        "sources. Hint: check the sources that are behind",
        source.name);
    issues.push_back({.cause = {.code = "merge_overflow", .message = std::move(message), .connector = source.name}});
  }
  for (const live::SourceQuality& source : numbers.quality) add_quality_issues(issues, source);
}

}  // namespace varpulis::server
