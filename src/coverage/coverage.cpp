#include "coverage/coverage.h"

#include <algorithm>

namespace varpulis::coverage {
namespace {

struct Meaning {
  Kind kind;
  std::string_view before, behind;  // the text of the place stands between them
};

Meaning meaning_of(Goal goal) {
  switch (goal) {
    case Goal::source: return {Kind::step, "no event was received from ", ""};
    case Goal::step: return {Kind::step, "the step ", " never matched an event"};
    case Goal::negation: return {Kind::step, "", " never prevented a match"};
    case Goal::operation: return {Kind::step, "no row was produced by ", ""};
    case Goal::is_true: return {Kind::condition, "", " was never true"};
    case Goal::is_false: return {Kind::condition, "", " was never false"};
    case Goal::branch: return {Kind::branch, "the branch ", " was never taken"};
    case Goal::no_else: return {Kind::branch, "the branch of ", " was never skipped"};
    case Goal::function: return {Kind::branch, "the function ", " was never called"};
    case Goal::input: return {Kind::branch, "no event was received from ", ""};
    case Goal::fork: return {Kind::branch, "no row was produced by the branch ", ""};
    case Goal::timeout: break;
  }
  return {Kind::timeout, "the timeout of ", " never expired"};
}

void count(Totals& totals, const Point& point, State state) {
  if (state == State::unmeasured) return;
  for (Share* share : {&totals.by_kind[static_cast<std::size_t>(meaning_of(point.goal).kind)], &totals.all}) {
    ++share->all;
    if (state == State::reached) ++share->reached;
  }
}

}  // namespace

void note(Points& points, const Point& point, State state) {
  State& known = points[point];
  known = std::max(known, state);
}

Totals Coverage::totals() const {
  Totals totals;
  for (const auto& [point, state] : points) count(totals, point, state);
  return totals;
}

std::map<std::uint32_t, Totals> Coverage::totals_by_text() const {
  std::map<std::uint32_t, Totals> totals;
  for (const auto& [point, state] : points) count(totals[point.at.file], point, state);
  return totals;
}

std::vector<Gap> Coverage::gaps(const Suite& suite) const {
  std::vector<Gap> gaps;
  for (const auto& [point, state] : points) {
    if (state == State::reached) continue;
    const Meaning meaning = meaning_of(point.goal);
    const std::string text = suite.quote(point.at);
    const bool is_second =
        point.goal == Goal::is_false && points.at({.at = point.at, .goal = Goal::is_true}) != State::reached;
    if (!is_second) gaps.push_back({.at = point.at, .kind = meaning.kind, .message = {}});
    gaps.back().message = state == State::unmeasured ? fmt::format("`{}` cannot be measured, and is not counted", text)
                          : is_second                ? fmt::format("`{}` was never true and never false", text)
                                                     : fmt::format("{}`{}`{}", meaning.before, text, meaning.behind);
  }
  return gaps;
}

}  // namespace varpulis::coverage
