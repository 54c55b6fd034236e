#include "server/overview.h"

#include <algorithm>

#include "base/digits.h"
#include "base/hinted_message.h"
#include "report/number_text.h"
#include "server/health/coverage_issue.h"
#include "server/health/order_watch.h"
#include "server/health/silence_watch.h"

namespace varpulis::server {
namespace {

using report::counted;

constexpr std::int64_t told_after = 2 * ns_per_s;      // shorter trouble is not reported
constexpr std::int64_t gathers_up_to = 15 * ns_per_s;  // a connector may hold rows back for so long, to send them together
constexpr std::int64_t behind_max = 5 * ns_per_s;
constexpr std::int64_t row_age_max = 30 * ns_per_s;  // beyond the sink's batch delay
constexpr std::size_t named_max = 3;

std::string because(std::string_view state) { return state.empty() ? std::string() : fmt::format(": {}", state); }

Judgement late(hosting::CauseCode code, const std::string& connector, std::string status, std::string brief) {
  return {Health::late, std::move(status), {.code = code, .message = std::move(brief), .connector = connector}};
}

Judgement late_for_sink(const live::SinkStatistics& sink, std::string status) {
  if (sink.is_failing)
    return late("sink_unreachable", sink.connector, std::move(status),
                fmt::format("sink `{}` is not responding", sink.connector));
  return late("sink_slow", sink.connector, std::move(status), fmt::format("sink `{}` is slow", sink.connector));
}

std::optional<Judgement> judge_sinks(const ProgramFacts& facts) {
  for (const live::SinkStatistics& sink : facts.numbers->sinks) {
    if (sink.waits_ns < told_after) continue;
    return late_for_sink(sink, fmt::format("Lagging: blocked by sink `{}` for {}{}", sink.connector,
                                           lasting(sink.waits_ns), because(sink.state)));
  }
  for (std::size_t i = 0; i < facts.numbers->sinks.size(); ++i) {
    const live::SinkStatistics& sink = facts.numbers->sinks[i];
    if (sink.is_failing && sink.waiting == 0) {
      return late(
          "sink_unreachable", sink.connector,
          fmt::format("Results will be delayed: sink `{}` is unreachable{}", sink.connector, because(sink.state)),
          fmt::format("sink `{}` is not responding", sink.connector));
    }
    // Stalls are counted from the first look, so that a page that was just opened knows of none.
    const std::int64_t stall_max = sink.state.empty() ? gathers_up_to + sink.batch_delay_ns : told_after;
    const bool has_stalled = i < facts.stalls.size() && facts.stalls[i] >= stall_max;
    if (sink.waiting == 0 || !(sink.is_failing || has_stalled)) continue;
    return late("sink_unreachable", sink.connector,
                fmt::format("Results are delayed: {} {} for sink `{}`{}", counted(sink.waiting, "row"),
                            sink.waiting == 1 ? "waits" : "wait", sink.connector, because(sink.state)),
                fmt::format("sink `{}` is not responding", sink.connector));
  }
  for (const live::SinkStatistics& sink : facts.numbers->sinks) {
    if (sink.oldest_row_ns - sink.batch_delay_ns < row_age_max) continue;
    return late_for_sink(
        sink, fmt::format("Results are delayed by {}: {} {} for sink `{}`", lasting(sink.oldest_row_ns),
                          counted(sink.waiting, "row"), sink.waiting == 1 ? "waits" : "wait", sink.connector));
  }
  return std::nullopt;
}

std::optional<Judgement> judge_sources(const ProgramFacts& facts, std::int64_t date) {
  const live::IntakeStatistics& input = facts.numbers->input;
  for (const auto& source : input.connectors) {
    if (source.is_connected.value_or(true) || date - source.since < told_after) continue;
    return late(
        "source_unreachable", source.name,
        fmt::format("Lagging: source `{}` has been disconnected for {}", source.name, lasting(date - source.since)),
        fmt::format("source `{}` is not connected", source.name));
  }
  for (const auto& source : input.connectors) {
    const std::optional<HealthIssue> issue = split_issue(source);
    if (!issue || issue->is_wait_expired) continue;
    return late(issue->cause.code, source.name, "Lagging: " + issue->cause.message,
                fmt::format("source `{}` blocks the other input", source.name));
  }
  if (input.behind_ns < behind_max) return std::nullopt;
  return late("backlog", {},
              fmt::format("Lagging by {}: {} of unread input", lasting(input.behind_ns),
                          report::bytes_text(input.waiting_bytes)),
              fmt::format("`{}` cannot keep up with its input", facts.name));
}

Judgement judge_input(const live::IntakeStatistics& input, std::int64_t date) {
  std::int64_t last = 0;
  for (const auto& source : input.connectors) last = std::max(last, source.last_message);
  if (last == 0) return {.health = Health::silent, .status = "Ready: no events received since startup", .cause = {}};
  if (date - last < SilenceWatch::idle_after) return {.health = Health::fine, .status = "Healthy", .cause = {}};
  return {.health = Health::silent,
          .status = fmt::format("Idle: no events received for {}", lasting(date - last)),
          .cause = {}};
}

/// "a, b, c and 2 more"
std::string some(const std::vector<std::string>& texts) {
  const std::size_t shown = std::min(texts.size(), named_max);
  std::string all = fmt::format("{}", fmt::join(texts.begin(), texts.begin() + static_cast<std::ptrdiff_t>(shown), ", "));
  if (shown < texts.size()) all += fmt::format(" and {} more", texts.size() - shown);
  return all;
}

Judgement judge_progress(const ProgramFacts& facts, std::int64_t date) {
  using State = hosting::Status::State;
  if (facts.state == State::paused)
    return {Health::paused, fmt::format("Paused: run `varpulis resume {}` to resume", facts.name)};
  if (facts.state == State::stopped && facts.failure.empty())
    return {.health = Health::stopped, .status = "Stopped", .cause = {}};
  if (facts.state == State::stopped)
    return {Health::failed, "Stopped with an error: " + facts.failure.message, facts.failure};
  if (hosting::Cause brief = facts.waits_for; !brief.empty()) {
    brief.message = brief.code == "backlog"
                        ? fmt::format("`{}` is blocked: {}", facts.name, without_hint(brief.message))
                        : fmt::format("`{}` is waiting for a worker or for JetStream", facts.name);
    return {Health::late, "Lagging: " + facts.waits_for.message, std::move(brief)};
  }
  if (facts.state == State::starting)
    return {.health = Health::starting, .status = "Starting: replaying accepted events", .cause = {}};
  if (facts.unanswered >= told_after) {
    return late(
        "busy", {},
        fmt::format("Lagging: busy with one batch for {}, so these metrics are stale", lasting(facts.unanswered)),
        fmt::format("`{}` is busy with one batch", facts.name));
  }
  if (facts.numbers != nullptr) {
    if (std::optional<Judgement> sinks = judge_sinks(facts)) return *std::move(sinks);
    if (std::optional<Judgement> sources = judge_sources(facts, date)) return *std::move(sources);
  }
  if (hosting::Cause brief = facts.degradation; !brief.empty()) {
    brief.message = fmt::format("a task of `{}` is not on its assigned worker", facts.name);
    return {Health::late, "Degraded: " + facts.degradation.message, std::move(brief)};
  }
  if (facts.numbers == nullptr) return {.health = Health::fine, .status = "Running", .cause = {}};
  return judge_input(facts.numbers->input, date);
}

/// An issue with the details of a split replaces the general one about its source.
void add_input_issues(const ProgramFacts& facts, std::vector<HealthIssue>& issues) {
  for (const HealthIssue& issue : facts.input_issues) {
    const auto general = std::ranges::find_if(issues, [&](const HealthIssue& each) {
      return (issue.blocking_ns > 0 || issue.is_wait_expired) && each.cause.code == issue.cause.code &&
             each.cause.connector == issue.cause.connector;
    });
    if (general == issues.end()) issues.push_back(issue);
    else *general = issue;
  }
}

void add_running_issues(const ProgramFacts& facts, std::vector<HealthIssue>& issues) {
  if (!facts.stall.empty() && (issues.empty() || issues.front().cause.code != facts.stall.code))
    issues.push_back({facts.stall.code == "disk_full" ? HealthLevel::critical : HealthLevel::warning, facts.stall});
  if (!facts.low_disk_worker.empty()) {
    issues.push_back({.cause = {.code = "disk_low",
                                .message = fmt::format("worker `{}` is low on disk space", facts.low_disk_worker),
                                .worker = facts.low_disk_worker}});
  }
  // Stale metrics would make every source look silent.
  if (facts.numbers == nullptr || facts.has_request_failed)
    issues.push_back({HealthLevel::unknown, {"metrics_unavailable", "the pipeline has not reported its metrics"}});
  else if (facts.unanswered < told_after) add_input_issues(facts, issues);
  if (facts.numbers == nullptr) return;
  if (std::optional<HealthIssue> issue = coverage_issue(*facts.numbers)) issues.push_back(std::move(*issue));
}

/// These wait for a person, whether or not the pipeline runs.
void add_unhandled_issues(const ProgramFacts& facts, std::vector<HealthIssue>& issues) {
  const auto add = [&](HealthLevel level, hosting::CauseCode code, std::uint64_t count, std::string_view noun) {
    if (count > 0) issues.push_back({.level = level, .cause = {code, counted(count, noun)}, .count = count});
  };
  add(HealthLevel::critical, "critical_alerts", facts.alerts.critical, "open critical alert");
  add(HealthLevel::warning, "open_alerts", facts.alerts.others, "open alert");
  if (const std::uint64_t evicted = facts.alerts.evicted; evicted > 0)
    issues.push_back(
        {.cause = {"alerts_evicted", "retention deleted " + counted(evicted, "open alert")}, .count = evicted});
  if (facts.dead_letters) add(HealthLevel::warning, "dead_letters", *facts.dead_letters, "dead letter");
  else issues.push_back({HealthLevel::unknown, {"metrics_unavailable", "the number of dead letters is not available"}});
}

/// It has issues that its Health does not express.
bool needs_attention(const Judgement& judgement) {
  return judgement.health > Health::starting && !judgement.issues.empty();
}

std::string pipelines_summary(std::span<const JudgedProgram> programs, std::string_view fine_word) {
  if (programs.empty()) return "No pipeline is deployed yet";
  std::vector<std::string> failed, causes, flagged;
  std::string first_issue;
  std::size_t late = 0, starting = 0, paused = 0, stopped = 0;
  for (const JudgedProgram& each : programs) {
    const Judgement& judgement = each.judgement;
    if (needs_attention(judgement)) {
      flagged.push_back(fmt::format("`{}`", each.name));
      if (flagged.size() == 1) first_issue = judgement.issues.front().cause.message;
      continue;
    }
    if (judgement.health == Health::failed) failed.push_back(fmt::format("`{}`", each.name));
    late += judgement.health == Health::late ? 1 : 0;
    starting += judgement.health == Health::starting ? 1 : 0;
    paused += judgement.health == Health::paused ? 1 : 0;
    stopped += judgement.health == Health::stopped ? 1 : 0;
    const std::string& brief = judgement.cause.message;
    if (judgement.health == Health::late && std::ranges::find(causes, brief) == causes.end()) causes.push_back(brief);
  }
  const std::size_t fine = programs.size() - failed.size() - late - starting - paused - stopped - flagged.size();
  std::vector<std::string> parts;
  // The first part says what is counted.
  const auto programs_of = [&](std::size_t count) {
    return parts.empty() ? counted(count, "pipeline") : grouped(count);
  };
  if (!failed.empty()) parts.push_back(fmt::format("{} stopped with an error: {}", programs_of(failed.size()), some(failed)));
  if (late > 0) parts.push_back(fmt::format("{} lagging: {}", programs_of(late), some(causes)));
  if (flagged.size() == 1) parts.push_back(fmt::format("{} needs attention: {}", programs_of(1), first_issue));
  if (flagged.size() > 1)
    parts.push_back(fmt::format("{} need attention: {}", programs_of(flagged.size()), some(flagged)));
  if (starting > 0) parts.push_back(fmt::format("{} starting", programs_of(starting)));
  if (fine == programs.size())
    parts.push_back(fine == 1 ? fmt::format("The pipeline is {}", fine_word)
                              : fmt::format("All {} pipelines are {}", grouped(fine), fine_word));
  else if (fine > 0) parts.push_back(fmt::format("{} {}", programs_of(fine), fine_word));
  if (paused > 0) parts.push_back(fmt::format("{} paused", programs_of(paused)));
  if (stopped > 0) parts.push_back(fmt::format("{} stopped", programs_of(stopped)));
  return fmt::format("{}", fmt::join(parts, "; "));
}

}  // namespace

std::string_view name(Health health) {
  switch (health) {
    case Health::failed: return "failed";
    case Health::late: return "late";
    case Health::starting: return "starting";
    case Health::silent: return "silent";
    case Health::fine: return "fine";
    case Health::paused: return "paused";
    case Health::stopped: return "stopped";
  }
  return {};
}

HealthLevel Judgement::level() const {
  return worst_level(issues,
                     health == Health::paused || health == Health::stopped ? HealthLevel::inactive : HealthLevel::ok);
}

Judgement judge(const ProgramFacts& facts, std::int64_t date) {
  Judgement judgement = judge_progress(facts, date);
  std::vector<HealthIssue>& issues = judgement.issues;
  if (judgement.health == Health::failed) issues.push_back({HealthLevel::critical, judgement.cause});
  if (judgement.health == Health::late) issues.push_back({HealthLevel::warning, judgement.cause});
  if (judgement.health == Health::starting)
    issues.push_back({HealthLevel::unknown, {"starting", "the pipeline is starting"}});
  if (facts.state == hosting::Status::State::running) add_running_issues(facts, issues);
  add_unhandled_issues(facts, issues);
  std::ranges::stable_sort(issues, std::greater(), &HealthIssue::level);
  if (!issues.empty() && (judgement.health == Health::fine || judgement.health == Health::silent))
    judgement.status = "Needs attention: " + issues.front().cause.message;
  return judgement;
}

std::string summary(std::span<const JudgedProgram> programs, std::span<const HealthIssue> of_tenant) {
  std::string text = pipelines_summary(programs, of_tenant.empty() ? "healthy" : "running");
  for (const HealthIssue& issue : of_tenant) text += "; " + issue.cause.message;
  return text;
}

TimeReached time_reached(const engine::Statistics& statistics) {
  TimeReached reached;
  for (const engine::StreamStatistics& stream : statistics.streams) {
    if (stream.time) reached.furthest = std::max(reached.furthest.value_or(*stream.time), *stream.time);
    // What has not begun is further behind than anything else.
    if (stream.held_back_by.empty() || (reached.held && reached.held->time <= stream.time)) continue;
    reached.held = TimeReached::Held{.stream = stream.name, .by = stream.held_back_by, .time = stream.time};
  }
  return reached;
}

Sums& Sums::operator+=(const Sums& other) {
  events += other.events;
  results += other.results;
  open_matches += other.open_matches;
  waiting_events += other.waiting_events;
  waiting_rows += other.waiting_rows;
  refused_rows += other.refused_rows;
  bad_records += other.bad_records;
  dead_letters += other.dead_letters;
  return *this;
}

Sums sums_of(const hosting::Numbers& numbers) {
  Sums sums{.events = numbers.engine.events, .results = numbers.engine.outputs, .bad_records = numbers.read.bad_records};
  for (const engine::StreamStatistics& stream : numbers.engine.streams) {
    for (const engine::OperatorStatistics& each : stream.operators) {
      if (each.state.most_rows > 0) sums.open_matches += each.state.rows;  // patterns alone know the most that they had
    }
  }
  for (const auto& source : numbers.input.connectors) sums.waiting_events += source.waiting;
  for (const live::SinkStatistics& sink : numbers.sinks) {
    sums.waiting_rows += sink.waiting;
    sums.refused_rows += sink.refused;
  }
  return sums;
}

}  // namespace varpulis::server
