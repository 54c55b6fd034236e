#include "whynot/changes.h"

#include <algorithm>
#include <set>

#include "catalog/correlation.h"
#include "data/duration_text.h"
#include "whynot/distance.h"
#include "whynot/firings.h"
#include "whynot/forbidden_events.h"
#include "whynot/relaxation.h"
#include "whynot/run_text.h"
#include "whynot/wording.h"

namespace varpulis::whynot {
namespace {

using Kind = Change::Kind;

std::uint64_t elapsed(EventTime from, EventTime to) { return to > from ? static_cast<std::uint64_t>(to.ns) - static_cast<std::uint64_t>(from.ns) : 0; }

std::string times(std::uint64_t count, std::string_view what) { return fmt::format("{} more {}", count, what); }

class Search {
 public:
  Search(const Case& of, const engine::Compilation& program, const plan::Stage& rule, const Setting& setting, std::int64_t slack,
         const std::vector<SurveyedMatch>& matches, Answer& answer)
      : of_(of), program_(program), rule_(rule), setting_(setting), slack_(slack), answer_(answer) {
    for (const catalog::BoundOperator& each : rule.operators) {
      if (catalog::makes_matches(each)) pattern_ = each.spec->pattern();
    }
    for (const FoundMatch& match : answer.matches) {
      if (match.came_out) known_.insert(match.positions);
    }
    for (Run& each : answer.runs) {
      if (each.end == catalog::PatternObserver::End::expired)
        timed_out_.emplace(each.events.front().event->position, &each);
    }
    for (const SurveyedMatch& match : matches) {
      if (match.came_out) known_events_.insert(match.events);
    }
  }

  Result<void> run() {
    std::vector<Relaxation> all = relaxations(program_, rule_, answer_);
    for (const Relaxation& each : all) {
      if (tried_ >= changes_tried_max) {
        answer_.notes.push_back(
            fmt::format("further changes were not tried: the limit of {} input scans was reached", changes_tried_max));
        break;
      }
      VARPULIS_CHECK(attempt(each));
    }
    if (has_too_many_)
      answer_.notes.push_back(fmt::format(
          "for changes that produce more than {} matches, only the first matches were examined", Firings::firings_max));
    sort_changes();
    answer_.changes_tried = all.size();
    return {};
  }

 private:
  /// If forbidden events ended a partial match, their removal is nearer than a condition that starts a different one.
  void sort_changes() {
    const bool removes_events =
        std::ranges::any_of(answer_.changes, [](const Change& each) { return !each.removal.positions.empty(); });
    std::set<std::uint64_t> starts;
    for (const Run& each : answer_.runs) starts.insert(each.events.front().event->position);
    std::ranges::stable_sort(answer_.changes, {}, [&](const Change& change) {
      const bool is_unrelated =
          removes_events && change.removal.positions.empty() && !starts.contains(change.positions.front());
      return std::make_tuple(is_unrelated, tier(change), change.cost);
    });
  }

  /// Amounts are nearer than parts that are left out, and these than what must be equal.
  static int tier(const Change& change) {
    switch (change.kind) {
      case Kind::bound:
      case Kind::count: return 0;
      case Kind::condition:
      case Kind::filter: return change.cost < unequal ? 0 : 2;
      case Kind::negation:
      case Kind::policy:
      case Kind::operation: return 1;
    }
    return 2;
  }
  static constexpr double unequal = 1e300;

  /// What comes out of the rule with these edits and did not before.
  Result<std::vector<Firing>> firings(std::vector<Edit> edits, bool drops_absence = false,
                                      std::set<std::uint64_t> removed = {}) {
    ++tried_;
    const ChangedRule changed{.name = rule_.name,
                              .edits = std::move(edits),
                              .drops_absence = drops_absence,
                              .removed = std::move(removed),
                              .known_events = known_events_,
                              .known = known_};
    VARPULIS_TRY(FoundFirings fresh, find_firings(of_, program_, changed, setting_, slack_));
    if (!pattern_ && fresh.some.size() <= answer_.came_out) fresh.some.clear();
    has_too_many_ = has_too_many_ || fresh.has_too_many;
    return std::move(fresh.some);
  }

  Result<void> attempt(const Relaxation& relaxation) {
    VARPULIS_TRY(const std::vector<Firing> found, firings(relaxation.edits, relaxation.awaits_absence));
    if (found.empty()) return {};
    switch (relaxation.kind) {
      case Kind::bound: return add_bound(relaxation, found);
      case Kind::count: return add_count(relaxation, found);
      case Kind::condition:
      case Kind::filter: return add_condition(relaxation, found);
      case Kind::negation: return add_negation(relaxation, found);
      case Kind::policy:
      case Kind::operation: add(relaxation.kind, fmt::format("without `{}`", relaxation.text), found.front(), 1); return {};
    }
    return {};
  }

  void add(Kind kind, std::string text, const Firing& firing, double cost) {
    answer_.changes.push_back({.kind = kind, .text = std::move(text), .time = firing.time, .positions = firing.positions(), .cost = cost});
  }

  // ---- Bounds ----

  /// The bound that the match needs: from its first event to its last, or of a step to its first event from the one before.
  std::uint64_t needed(const Relaxation& relaxation, const Firing& firing) const {
    if (!relaxation.step) return elapsed(firing.events.front().time, firing.events.back().time);
    std::uint64_t most = 0;
    for (std::size_t i = 1; i < firing.events.size(); ++i) {
      if (firing.events[i].step != *relaxation.step) continue;
      // Each event of the step against the last one of the step before.
      std::size_t before = i;
      while (before > 0 && firing.events[before].step == *relaxation.step) --before;
      most = std::max(most, elapsed(firing.events[before].time, firing.events[i].time));
    }
    return most;
  }

  /// A partial match that timed out never sees its late event, so the distance comes from the rule without `within`.
  void note_late(const Firing& firing, std::uint64_t bound) {
    const Firing::Taken &first = firing.events.front(), &last = firing.events.back();
    const catalog::Obstacle late{.kind = catalog::Obstacle::Kind::within,
                                 .left = data::Value::duration(elapsed(first.time, last.time)),
                                 .right = data::Value::duration(bound),
                                 .why = {}};
    Miss miss{.summary = fmt::format("the {} was too late to complete the match that started with the {}",
                                     event_name(pattern_->steps[last.step].type, last.time, last.position),
                                     event_name(pattern_->steps[first.step].type, first.time, first.position))};
    miss.reasons.push_back(reason_of(late, *pattern_, last.step));
    miss.gap = gap_of(miss.reasons);
    std::vector<std::uint64_t> taken(pattern_->steps.size());
    for (const Firing::Taken& each : firing.events) {
      if (elapsed(first.time, each.time) <= bound && ++taken[each.step] <= pattern_->steps[each.step].min) ++miss.steps;
    }
    const auto [begin, end] = timed_out_.equal_range(first.position);
    for (auto each = begin; each != end; ++each) each->second->gap = std::min(each->second->gap, miss.gap);
    if (!answer_.late_match || miss.rank() < answer_.late_match->rank()) answer_.late_match = std::move(miss);
  }

  Result<void> add_bound(const Relaxation& relaxation, const std::vector<Firing>& found) {
    std::vector<const Firing*> nearest;
    for (const Firing& each : found) {
      if (needed(relaxation, each) > *relaxation.bound) nearest.push_back(&each);
    }
    std::ranges::stable_sort(nearest, {}, [&](const Firing* each) { return needed(relaxation, *each); });
    if (!relaxation.step)
      std::ranges::for_each(nearest, [&](const Firing* each) { note_late(*each, *relaxation.bound); });
    for (std::size_t i = 0; i < nearest.size() && i < 2; ++i) {
      const std::uint64_t bound = needed(relaxation, *nearest[i]);
      VARPULIS_TRY(const std::vector<Firing> exact, firings(relaxation.with(data::duration_literal(bound))));
      const auto same = std::ranges::find(exact, nearest[i]->positions(), &Firing::positions);
      if (same == exact.end() && exact.empty()) continue;
      const Firing& firing = same == exact.end() ? exact.front() : *same;
      add(Kind::bound, fmt::format("`{}` of {} instead of {}", relaxation.text, duration_text(bound), duration_text(*relaxation.bound)), firing,
          static_cast<double>(bound) / static_cast<double>(std::max<std::uint64_t>(*relaxation.bound, 1)) - 1);
      return {};
    }
    return {};
  }

  // ---- Counts ----

  Result<void> add_count(const Relaxation& relaxation, const std::vector<Firing>& found) {
    std::uint32_t most = 0;
    for (const Firing& each : found) {
      const auto taken = std::ranges::count(each.events, *relaxation.step, &Firing::Taken::step);
      if (static_cast<std::uint32_t>(taken) < relaxation.count) most = std::max(most, static_cast<std::uint32_t>(taken));
    }
    if (most == 0) return {};
    // An exact count becomes a range only if the lower count is not enough.
    const bool is_exact = relaxation.edits.front().text.find(',') != std::string::npos;
    std::string amount = std::to_string(most);
    VARPULIS_TRY(std::vector<Firing> exact, firings(relaxation.with(amount)));
    if (exact.empty() && is_exact) {
      amount = fmt::format("{} to {}", most, relaxation.count);
      VARPULIS_TRY(exact, firings(relaxation.with(fmt::format("{},{}", most, relaxation.count))));
    }
    if (exact.empty()) return {};
    const std::string& type = pattern_->steps[*relaxation.step].type;
    add(Kind::count,
        fmt::format("{} {} instead of {}: {} needed", amount, type, relaxation.count,
                    times(relaxation.count - most, type)),
        exact.front(), static_cast<double>(relaxation.count - most) / relaxation.count);
    return {};
  }

  // ---- Conditions ----

  /// Why the condition did not hold for an event that the match has now: as a run was refused it, or an operator stopped it.
  [[nodiscard]] std::optional<Reason> seen_at(const Relaxation& relaxation, const Firing& firing) const {
    const auto named = [&](const std::vector<Reason>& reasons) -> const Reason* {
      const auto found = std::ranges::find_if(reasons, [&](const Reason& each) { return each.at && each.at->begin == relaxation.reason.at->begin && each.at->file == relaxation.reason.at->file; });
      return found == reasons.end() ? nullptr : &*found;
    };
    const auto holds = [&](std::uint64_t position) { return std::ranges::find(firing.events, position, &Firing::Taken::position) != firing.events.end(); };
    const std::uint64_t first = firing.events.front().position;
    // Of the run that began with the same event first.
    for (const bool same_first : {true, false}) {
      for (const Run& run : answer_.runs) {
        if (same_first != (run.events.front().event->position == first)) continue;
        for (const Refusal& each : run.refusals) {
          if (!holds(each.event->position)) continue;
          if (const Reason* reason = named(each.reasons)) return *reason;
        }
      }
    }
    for (const FoundMatch& match : answer_.matches) {
      if (!match.stop || match.positions != firing.positions()) continue;
      if (const Reason* reason = named(match.stop->reasons)) return *reason;
    }
    for (const Refusal& each : answer_.not_opened) {
      if (!holds(each.event->position)) continue;
      if (const Reason* reason = named(each.reasons)) return *reason;
    }
    for (const Stop& stop : answer_.stops) {
      if (!holds(stop.example->position)) continue;
      if (const Reason* reason = named(stop.reasons)) return *reason;
    }
    return std::nullopt;
  }

  /// "1 more Failed" for a condition on the count of a step's events.
  [[nodiscard]] std::string more_events(const Reason& reason) const {
    if (!pattern_ || !reason.text.starts_with("count(") || reason.left.kind() != data::Kind::integer || reason.right.kind() != data::Kind::integer) return {};
    const std::string alias = reason.text.substr(6, reason.text.find(')') - 6);
    const std::int64_t missing = reason.right.as_integer() - reason.left.as_integer() + (reason.text.find(">=") == std::string::npos ? 1 : 0);
    for (const catalog::PatternStep& step : pattern_->steps) {
      if (step.alias == alias && missing > 0)
        return fmt::format("; {} needed", times(static_cast<std::uint64_t>(missing), step.type));
    }
    return {};
  }

  Result<void> add_condition(const Relaxation& relaxation, std::vector<Firing> found) {
    // Each is looked for among all that was refused or stopped; what is told of its own run, or of the match itself, has the right values.
    std::set<std::uint64_t> begun;
    for (const Run& run : answer_.runs) {
      if (!run.refusals.empty()) begun.insert(run.events.front().event->position);
    }
    std::set<std::vector<std::uint64_t>> stopped;
    for (const FoundMatch& match : answer_.matches) {
      if (match.stop) stopped.insert(match.positions);
    }
    const auto is_told = [&](const Firing& each) { return begun.contains(each.events.front().position) || stopped.contains(each.positions()); };
    std::ranges::stable_sort(found, {}, [](const Firing& each) { return elapsed(each.events.front().time, each.events.back().time); });
    std::ranges::stable_partition(found, is_told);
    if (found.size() > Firings::examples_max) found.resize(Firings::examples_max);
    const Firing* best = nullptr;
    std::optional<Reason> best_reason;
    double best_cost = unequal;
    for (const Firing& each : found) {
      const std::optional<Reason> reason = seen_at(relaxation, each);
      const double cost = reason ? reason->distance.value_or(unequal) : unequal;
      if (best == nullptr || cost < best_cost || (reason && !best_reason)) {
        best = &each;
        best_reason = reason;
        best_cost = cost;
      }
    }
    VARPULIS_TRY(const bool has_nearer, add_nearer(relaxation, best_cost));
    if (has_nearer) return {};
    if (best_reason && !best_reason->as_found.empty()) {
      VARPULIS_TRY(const bool is_enough, add_if_enough(relaxation, *best_reason, best->positions()));
      if (is_enough) return {};
    } else if (best_reason && !best_reason->distance && !best_reason->found.empty()) {
      add_held(relaxation, *best_reason, *best);
      return {};
    }
    add(relaxation.kind, fmt::format("without `{}`", relaxation.text), *best, unequal);
    return {};
  }

  /// Naming a distance claims that it suffices, but the match may need further events that are further off. So this
  /// admits only the named values. `preferred`: the positions of the match to show, if it is among the results.
  Result<bool> add_if_enough(const Relaxation& relaxation, const Reason& reason,
                             const std::vector<std::uint64_t>& preferred) {
    const std::string_view condition = program_.sources.text(relaxation.edits.front().at);
    VARPULIS_TRY(const std::vector<Firing> exact,
                 firings(relaxation.with(fmt::format("(({}) or ({}))", condition, reason.as_found))));
    if (exact.empty()) return false;
    const auto same = std::ranges::find(exact, preferred, &Firing::positions);
    add_held(relaxation, reason, same == exact.end() ? exact.front() : *same);
    return true;
  }

  void add_held(const Relaxation& relaxation, const Reason& reason, const Firing& firing) {
    add(relaxation.kind, fmt::format("if `{}` had held: {}{}", relaxation.text, reason.found, more_events(reason)),
        firing, reason.distance.value_or(unequal));
  }

  /// The cases in which only this condition failed, by distance.
  [[nodiscard]] std::map<double, const Reason*> sole_failures(SourceSpan condition) const {
    std::map<double, const Reason*> found;
    const auto consider = [&](const std::vector<Reason>& reasons) {
      if (reasons.size() != 1 || reasons.front().as_found.empty()) return;
      const Reason& reason = reasons.front();
      if (reason.at->file == condition.file && reason.at->begin == condition.begin)
        found.emplace(*reason.distance, &reason);
    };
    for (const Run& run : answer_.runs) {
      if (run.nearest) consider(run.nearest->reasons);
    }
    for (const FoundMatch& match : answer_.matches) {
      if (match.stop) consider(match.stop->reasons);
    }
    for (const Refusal& each : answer_.not_opened) consider(each.reasons);
    for (const Stop& stop : answer_.stops) consider(stop.reasons);
    return found;
  }

  /// Without its condition, a step accepts the first event instead of the nearest. This admits only the nearest values.
  Result<bool> add_nearer(const Relaxation& relaxation, double known_distance) {
    constexpr std::uint64_t attempts_max = 2;
    const std::uint64_t tried_max = std::min<std::uint64_t>(tried_ + attempts_max, changes_tried_max);
    const SourceSpan condition = *relaxation.reason.at;
    for (const auto& [distance, reason] : sole_failures(condition)) {
      if (distance >= known_distance || tried_ >= tried_max) break;
      VARPULIS_TRY(const bool is_enough, add_if_enough(relaxation, *reason, {}));
      if (is_enough) return true;
    }
    return false;
  }

  // ---- Negations ----

  /// Prefers the fewest events whose removal gives a match; otherwise the negation itself has to go.
  Result<void> add_negation(const Relaxation& relaxation, std::vector<Firing> found) {
    constexpr std::size_t attempts_max = 2;
    if (found.size() > Firings::examples_max) found.resize(Firings::examples_max);
    ++tried_;
    VARPULIS_TRY(const std::vector<Removal> removals, forbidden_events(of_, program_, rule_.name, setting_, found));
    std::vector<std::size_t> order;
    for (std::size_t i = 0; i < removals.size(); ++i) {
      if (!removals[i].positions.empty()) order.push_back(i);
    }
    std::ranges::stable_sort(order, {}, [&](std::size_t i) { return removals[i].positions.size(); });
    if (order.size() > attempts_max) order.resize(attempts_max);
    for (const std::size_t i : order) {
      VARPULIS_TRY(const std::vector<Firing> exact, firings({}, false, removals[i].positions));
      if (exact.empty()) continue;
      const auto same = std::ranges::find(exact, found[i].positions(), &Firing::positions);
      Removal removal = removals[i];
      removal.negation = relaxation.text;
      const double cost = 1 - (1 / static_cast<double>(removal.positions.size()));
      add(Kind::negation, removal_text(removal), same == exact.end() ? exact.front() : *same, cost);
      answer_.changes.back().removal = std::move(removal);
      return {};
    }
    add(Kind::negation, fmt::format("without `{}`", relaxation.text), found.front(), 1);
    return {};
  }

  const Case& of_;
  const engine::Compilation& program_;
  const plan::Stage& rule_;
  const Setting& setting_;
  std::int64_t slack_;
  Answer& answer_;
  catalog::PatternPtr pattern_;
  std::set<std::vector<std::uint64_t>> known_;
  std::set<std::vector<std::int64_t>> known_events_;  // SurveyedMatch::events
  std::multimap<std::uint64_t, Run*> timed_out_;      // by the position of the first event
  std::uint64_t tried_ = 0;
  bool has_too_many_ = false;  // a change gives more matches than were looked at
};

}  // namespace

Result<void> find_changes(const Case& of, const engine::Compilation& program, const plan::Stage& rule, const Setting& setting, std::int64_t slack,
                          const std::vector<SurveyedMatch>& matches, Answer& answer) {
  return Search(of, program, rule, setting, slack, matches, answer).run();
}

}  // namespace varpulis::whynot
