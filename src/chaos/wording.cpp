#include "chaos/wording.h"

#include <algorithm>

#include "base/digits.h"
#include "whynot/wording.h"

namespace varpulis::chaos {

std::string fault_text(const Disturbance& disturbance) {
  const std::string share = fmt::format("{:g}% of the events", 100 * disturbance.share);
  const std::string delay = whynot::duration_text(static_cast<std::uint64_t>(disturbance.delay));
  switch (disturbance.fault) {
    case Fault::late: return fmt::format("{} arrive up to {} late", share, delay);
    case Fault::reordered:
      return fmt::format("{} are swapped with the next event, if that event follows within {}", share, delay);
    case Fault::doubled: return share + " are duplicated";
    case Fault::lost: return share + " are dropped";
    case Fault::clocks:
      if (disturbance.clocks == Disturbance::Clocks::two_by_lot)
        return fmt::format("the events come from two senders, whose clocks differ by {}", delay);
      return fmt::format("each {} has its own clock, and some clocks are {} ahead",
                         disturbance.clock_field.empty() ? "event type" : "`" + disturbance.clock_field + "`", delay);
    case Fault::restart:
      return fmt::format("the pipeline loses its state once every {:.0f} events on average", 1 / disturbance.share);
  }
  return {};
}

std::string advice_text(const Advice& advice) {
  if (advice.suggestions.empty()) return "`--checkpoint-dir` of `run`, or `--state-dir` of a server";
  std::vector<std::pair<std::string_view, std::vector<std::string_view>>> places;  // the streams of each text
  for (const Suggestion& each : advice.suggestions) {
    auto place = std::ranges::find_if(places, [&](const auto& known) { return known.first == each.text; });
    if (place == places.end()) place = places.insert(place, {each.text, {}});
    place->second.emplace_back(each.stream);
  }
  std::string text;
  for (const auto& [what, streams] : places) {
    text += fmt::format("{}`{}` {} {}", text.empty() ? "" : "; ", what, what.starts_with('.') ? "in" : "read by",
                        fmt::join(streams, ", "));
  }
  return text;
}

std::string coverage_text(const Finding& finding) {
  const Coverage& coverage = finding.coverage;
  const bool restarts = finding.disturbance.fault == Fault::restart;
  std::string text = fmt::format("{} of {} {}", grouped(coverage.events_tried), grouped(coverage.events),
                                 restarts ? "restart points" : "events");
  if (coverage.targets > 0) {
    text += fmt::format(", including {} of {} that {}", grouped(coverage.targets_tried), grouped(coverage.targets),
                        restarts ? "affect the state that alerts depend on" : "contributed to alerts");
  }
  if (coverage.misses_clock_pairs)
    text += fmt::format("; not all pairs of the {} clocks", grouped(finding.disturbance.aim->clocks));
  return text;
}

std::string sampling_note(const Finding& finding) {
  if (finding.coverage.is_complete() || !finding.alerts.alerts.empty()) return {};
  const std::uint64_t needed = finding.coverage.rounds_needed;
  const bool is_reachable = needed > finding.disturbance.rounds && needed <= rounds_option_max;
  return fmt::format("{}: only a sample was tested ({}), so this fault may still affect alerts. Hint: {}",
                     name(finding.disturbance.fault), coverage_text(finding),
                     is_reachable ? fmt::format("use --rounds {} to test the rest", needed)
                                  : "increase --rounds or change --seed to test other events");
}

std::string_view last_resort(Fault fault) {
  switch (fault) {
    case Fault::late:
    case Fault::reordered:
      return "events with equal timestamps are processed in arrival order: higher-resolution timestamps at the sender "
             "may help";
    case Fault::doubled: return "assign each event an id at the sender, and deduplicate with `.distinct(id)`";
    case Fault::lost:
      return "no operator can recover a lost event: use a source that redelivers unacknowledged messages";
    case Fault::clocks:
      return "no operator can correct clock skew: synchronize the clocks, or assign all timestamps on one host";
    case Fault::restart: return "a checkpoint did not preserve all state that alerts depend on: please report this bug";
  }
  return {};
}

}  // namespace varpulis::chaos
