#include "whynot/ranking.h"

#include "whynot/distance.h"
#include "whynot/run_text.h"
#include "whynot/wording.h"

namespace varpulis::whynot {
namespace {

auto rank_of_stop(const Stop& stop) { return std::pair(-stop.depth, gap_of(stop.reasons)); }

Miss miss_of_run(const Run& run, const catalog::PatternDescription& pattern) {
  Miss miss{.steps = run.steps_matched, .gap = run.gap};
  if (run.nearest) {
    miss.summary =
        fmt::format("after {}, {} rejected an event", run.reached, step_text(pattern.steps[run.nearest->step]));
    miss.event = run.nearest->event;
    miss.reasons = run.nearest->reasons;
    return miss;
  }
  miss.summary = fmt::format("after {}, {}", run.reached, ending_summary(run));
  if (!run.waited_for.empty()) miss.summary += "; expected " + run.waited_for.front();
  miss.event = is_ended_by_event(run) ? run.ended_by : run.events.back().event;
  return miss;
}

Miss miss_of_match(const FoundMatch& match, const catalog::PatternDescription& pattern) {
  Miss miss{.summary = fmt::format("the match at {} was stopped by `{}`", format_time(match.time), match.stop->by),
            .reasons = match.stop->reasons};
  for (std::size_t step = 0; step < pattern.steps.size(); ++step)
    miss.steps += std::min<std::int64_t>(match.events[3 * step + 2], pattern.steps[step].min);
  return miss;
}

std::optional<Miss> nearest_in_pattern(const Answer& answer, const catalog::PatternDescription& pattern) {
  std::optional<Miss> nearest = answer.late_match;
  if (!answer.runs.empty() && !answer.runs.front().matched) {
    Miss miss = miss_of_run(answer.runs.front(), pattern);
    if (!nearest || miss.rank() < nearest->rank()) nearest = std::move(miss);
  }
  if (nearest || answer.not_opened.empty()) return nearest;
  const Refusal& first = answer.not_opened.front();
  return Miss{.summary = fmt::format("the first step, {}, rejected an event", step_text(pattern.steps[first.step])),
              .event = first.event,
              .reasons = first.reasons};
}

/// None if the rows that came furthest were consumed by an operator: an earlier filter is then not the cause.
std::optional<Miss> nearest_miss_of(const Answer& answer, const catalog::PatternDescription* pattern) {
  if (pattern != nullptr) {
    if (answer.matches.empty()) {
      if (std::optional<Miss> miss = nearest_in_pattern(answer, *pattern)) return miss;
    } else {
      if (!answer.matches.front().stop) return std::nullopt;
      return miss_of_match(answer.matches.front(), *pattern);
    }
  }
  if (answer.stops.empty() || answer.stops.front().depth < answer.consumed_depth) return std::nullopt;
  const Stop& stop = answer.stops.front();
  return Miss{.summary = fmt::format("an event was stopped by `{}` of {}", stop.by, stop.stream),
              .event = stop.example,
              .reasons = stop.reasons};
}

}  // namespace

void rank_misses(Answer& answer, const catalog::PatternDescription* pattern) {
  std::ranges::stable_sort(answer.runs, std::greater{}, &Run::nearness);
  std::ranges::stable_sort(answer.stops, {}, rank_of_stop);
  if (answer.has_come_out()) return;
  std::ranges::stable_sort(answer.matches, {}, [](const FoundMatch& match) {
    return match.stop ? rank_of_stop(*match.stop) : std::pair<std::int64_t, Gap>(INT64_MIN, {});
  });
  answer.nearest_miss = nearest_miss_of(answer, pattern);
}

}  // namespace varpulis::whynot
