#include "server/health/silence_watch.h"

#include <algorithm>

#include "live/route_plan.h"
#include "report/number_text.h"

namespace varpulis::server {
namespace {

/// The event types that a connector delivers, each with its shortest `expect_every`.
std::map<std::string, std::optional<std::int64_t>> expected_intervals(const plan::Plan& plan,
                                                                      const std::string& connector) {
  std::map<std::string, std::optional<std::int64_t>> intervals;
  for (const sema::BoundSource& source : plan.sources) {
    if (source.connector != connector) continue;
    std::optional<std::int64_t>& interval = intervals[source.event];
    for (const auto& [parameter, value] : source.parameters) {
      if (parameter != "expect_every" || value.kind() != data::Kind::duration) continue;
      const auto shortest = static_cast<std::uint64_t>(interval.value_or(INT64_MAX));
      interval = static_cast<std::int64_t>(std::min(value.as_duration(), shortest));
    }
  }
  return intervals;
}

bool reads_only_timers(const plan::Plan& plan) {
  const auto is_tick = [&](const std::string& type) {
    return std::ranges::count(plan.timers, type, &plan::Timer::type) > 0;
  };
  return std::ranges::all_of(plan.stages,
                             [&](const plan::Stage& stage) { return std::ranges::all_of(stage.input_types, is_tick); });
}

/// A pipeline that lags or is blocked has not seen the latest messages, so it cannot know that there are none.
std::int64_t unread_time(const hosting::Numbers& numbers, const live::IntakeStatistics::Connector& connector) {
  std::int64_t time = numbers.input.behind_ns;
  if (std::ranges::none_of(connector.lags, [](const auto& part) { return part.second > 0; })) return time;
  for (const live::SinkStatistics& sink : numbers.sinks) time = std::max(time, sink.waits_ns);
  return time;
}

}  // namespace

void SilenceWatch::observe(const hosting::Numbers& numbers, std::int64_t date) {
  if (!numbers.plan) return;
  std::map<Key, Source> current;
  for (const auto& connector : numbers.input.connectors) {
    // A route carries results, which may be rare. The sources of its sender are watched instead.
    if (connector.name.starts_with(live::route_connector_name({}))) continue;
    const std::int64_t unread_ns = unread_time(numbers, connector);
    const auto watch = [&](const std::string& type, std::uint64_t messages) -> Source& {
      const Key key(connector.name, type);
      const auto known = sources_.find(key);
      const bool is_new = known == sources_.end();
      Source source{
          .cadence = is_new ? Cadence(date) : known->second.cadence, .unread_ns = unread_ns, .is_stored = false};
      if (!is_new && known->second.is_stored) {
        // Recovery changes the counts without any arrival.
        const bool has_arrived = messages > 0 && (type.empty() || messages != source.cadence.messages());
        source.cadence.resume(messages, has_arrived ? std::min(date, connector.last_message) : 0);
        source.is_stored = connector.last_message == 0;
      }
      // A new leader finds sources that have long been silent.
      source.cadence.observe(messages, is_new && messages > 0 && connector.last_message > 0
                                           ? std::min(date, connector.last_message)
                                           : date);
      return current.emplace(key, source).first->second;
    };
    Source& whole = watch({}, connector.messages);
    const auto intervals = expected_intervals(*numbers.plan, connector.name);
    whole.is_required =
        !connector.name.empty() || (numbers.input.connectors.size() == 1 && !reads_only_timers(*numbers.plan));
    for (const auto& [type, interval] : intervals) {
      if (interval) whole.expected = std::min(*interval, whole.expected.value_or(INT64_MAX));
      if (intervals.size() == 1) break;
      // A busy topic must not hide a silent one.
      const auto events = numbers.measured.events.find(type);
      watch(type, events == numbers.measured.events.end() ? 0 : events->second).expected = interval;
    }
  }
  sources_ = std::move(current);
}

std::optional<HealthIssue> SilenceWatch::issue_of(const Key& key, const Source& source, std::int64_t date) {
  const auto& [connector, type] = key;
  const std::optional<std::int64_t> limit = source.expected ? source.expected : source.cadence.limit();
  const std::int64_t silence = date - source.cadence.silent_since();
  if (!limit && !source.is_required) return std::nullopt;
  if (silence - source.unread_ns <= limit.value_or(source.cadence.has_received() ? idle_after : Cadence::limit_min))
    return std::nullopt;

  std::string message =
      fmt::format("{} has been silent for {}",
                  connector.empty() ? "the HTTP input" : fmt::format("source `{}`", connector), lasting(silence));
  if (!type.empty()) message += fmt::format(" on `{}` events", type);
  if (source.expected) message += fmt::format(" (expected every {})", report::width_text(*source.expected));
  else message += limit ? " (longer than usual)" : " (no history to compare with)";
  HealthIssue issue{.cause = {.code = "source_silent", .message = std::move(message), .connector = connector},
                    .event_type = type,
                    .since = source.cadence.silent_since()};
  if (!limit) {
    issue.level = HealthLevel::unknown;
    issue.cause.code = "source_idle";
  }
  return issue;
}

void SilenceWatch::add_issues(std::vector<HealthIssue>& issues, std::int64_t date) const {
  const std::string* silent_connector = nullptr;  // sorts before its event types, and covers them
  for (const auto& [key, source] : sources_) {
    if (silent_connector != nullptr && *silent_connector == key.first) continue;
    std::optional<HealthIssue> issue = issue_of(key, source, date);
    if (!issue) continue;
    if (key.second.empty()) silent_connector = &key.first;
    issues.push_back(*std::move(issue));
  }
}

}  // namespace varpulis::server
