#pragma once
#include <algorithm>
#include <compare>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "base/source_span.h"
#include "base/time.h"
#include "catalog/pattern_observer.h"
#include "data/value.h"

namespace varpulis::whynot {

/// An event as the rule saw it.
struct Event {
  std::uint64_t position = 0;  // in the whole input
  EventTime time;
  std::string type;
  data::Map fields;
  bool fits = false;           // the question is about it
};
using EventPtr = std::shared_ptr<const Event>;

/// An event that a step has taken, or could have.
struct StepEvent {
  EventPtr event;
  std::uint32_t step = 0;
};

/// Why a condition or a bound was not met.
struct Reason {
  std::string text;        // what it says: "amount > 5000", "within 2m"
  std::string found;       // with values: "4990 is 10 below 5000"; empty: nothing to show
  data::Value left, right;
  std::optional<SourceSpan> at;  // of the condition in the program
  bool is_negation = false;      // an event of a preceding NOT bars the step
  std::optional<double> distance = {};  // see distance_of()
  std::string as_found = {};            // VPL that holds for exactly these values; empty unless both are amounts
};

/// How far an event was from being accepted. Less is nearer.
struct Gap {
  std::int64_t failed = 0;      // conditions and time limits
  std::int64_t unmeasured = 0;  // those without a distance
  double distance = 0;          // the sum of the others

  [[nodiscard]] static Gap unknown() { return {.failed = INT64_MAX}; }
  void add(std::optional<double> of_failure) {
    ++failed;
    if (of_failure) distance += *of_failure;
    else ++unmeasured;
  }
  friend auto operator<=>(const Gap&, const Gap&) = default;
};

/// An event of the type that a run waited for, and why it was not taken.
struct Refusal {
  EventPtr event;
  std::uint32_t step = 0;
  std::vector<Reason> reasons;
};

struct Run {
  static constexpr std::size_t events_kept_max = 200;  // half of them the first ones, half the last

  catalog::PatternObserver::RunId id;
  std::vector<StepEvent> events;
  std::uint64_t left_out = 0;          // events between the first half and the last
  std::map<std::uint32_t, std::uint64_t> taken;  // events, by step
  bool matched = false;
  catalog::PatternObserver::End end = catalog::PatternObserver::End::finished;
  EventPtr ended_by;                   // the event that did; null: time, or the end of input
  std::optional<EventTime> deadline;   // that passed
  std::string reached;                 // how far it came, in words
  std::string ending;                  // in words, of MATCH_RECOGNIZE; empty: `end` says it
  std::vector<std::string> waited_for;  // steps that could have come next, in words
  std::vector<Refusal> refusals;       // the nearest ones
  std::uint64_t refused = 0;           // all of them
  std::uint32_t step = 0;              // the furthest that has taken something
  std::int64_t steps_matched = 0;      // each required repetition counts as a step
  std::optional<Refusal> nearest;      // of a missing step, by thresholds or time limits only
  Gap gap = Gap::unknown();            // of `nearest`, or of an event after the timeout

  /// How near it came to a match that it did not give; more is nearer.
  [[nodiscard]] auto nearness() const {
    return std::make_tuple(!matched, steps_matched, -gap.failed, -gap.distance, step, events.size() + left_out);
  }
};

/// Rows that an operator did not let through.
struct Stop {
  std::string stream, by;   // "where(level > 3)"
  std::uint64_t events = 0;
  EventPtr example;             // the nearest miss
  std::vector<Reason> reasons;  // of the example
  std::optional<SourceSpan> at;  // of the operator in the program
  std::int64_t depth = 0;        // increases along the path of a row
};

/// A match that concerns the question.
struct FoundMatch {
  std::string id;
  EventTime time;
  std::vector<std::int64_t> events;  // SurveyedMatch::events
  std::vector<std::uint64_t> positions;
  bool came_out = false;   // of the rule
  std::optional<Stop> stop;  // else what stopped it
};

/// Input events that prevent a match. All of them must be removed.
struct Removal {
  static constexpr std::size_t examples_max = 5;

  std::set<std::uint64_t> positions = {};
  std::vector<EventPtr> examples = {};  // the first ones
  EventTime until = {};                 // the time of the last one
  std::string negation = {};            // that forbids them
};

/// A change of the rule, or of the input, that alone would have given a match.
struct Change {
  enum class Kind : std::uint8_t { bound, condition, count, negation, policy, filter, operation };
  Kind kind = Kind::condition;
  std::string text;                         // "`.within(930s)` instead of `2m`"
  EventTime time;                           // of the match
  std::vector<std::uint64_t> positions;     // of its events
  double cost = 0;                          // how far from the rule, among changes of its kind
  Removal removal = {};                     // no positions: the rule is changed
};

/// An attempt to produce output, and why it failed.
struct Miss {
  std::int64_t steps = 0;  // as Run::steps_matched
  Gap gap = {};
  std::string summary = {};
  EventPtr event = nullptr;
  std::vector<Reason> reasons = {};

  /// Less is nearer.
  [[nodiscard]] auto rank() const { return std::pair(-steps, gap); }
};

struct Answer {
  std::string rule, hash, where;
  std::optional<EventTime> around;
  std::optional<std::int64_t> span;
  bool is_pattern = false;
  std::string pattern;                           // with its settings, in the words of a program
  std::vector<std::string> steps;                // in words
  std::vector<std::string> variables;            // of MATCH_RECOGNIZE, by step; empty for a pattern of VPL
  std::map<std::string, std::uint64_t> fitting;  // events that fit, by type
  std::vector<std::string> not_read;             // types among them that the rule does not read
  std::set<std::string, std::less<>> types_seen;  // of the input, as far as it was looked at
  std::vector<std::string> unknown_names;        // that no event has, in words
  std::vector<Stop> stops;                       // what kept events from the rule
  std::map<std::string, std::uint64_t> went_into;  // fitting events in operators that make rows of several, or hold them
  std::uint64_t came_out = 0;                    // of a stream without pattern: rows of the fitting events that left it
  std::vector<FoundMatch> matches;               // some of them, if there are many
  std::uint64_t matches_seen = 0;                // all
  bool has_too_many_matches = false;             // there are more: the rest of the input was not looked at
  std::vector<Run> runs;                         // the nearest first
  std::uint64_t runs_seen = 0;
  std::map<std::string, std::uint64_t> others;   // further runs by what became of them
  std::map<catalog::PatternObserver::End, std::uint64_t> forgotten;  // runs that are in neither, because so many were nearer; those that matched as completed
  std::vector<Refusal> not_opened;               // events of a first step that began nothing
  std::uint64_t not_opened_count = 0;
  std::vector<Change> changes;                   // the nearest first
  std::uint64_t changes_tried = 0;
  std::vector<std::string> notes;
  std::int64_t consumed_depth = 0;  // the greatest Stop::depth in `went_into`
  std::optional<Miss> late_match;   // the nearest one that only `within` prevented
  std::optional<Miss> nearest_miss;

  /// Whether the rule gave what the question is about.
  [[nodiscard]] bool has_come_out() const {
    return is_pattern && variables.empty()
               ? std::any_of(matches.begin(), matches.end(), [](const FoundMatch& match) { return match.came_out; })
               : came_out > 0;
  }
};

}  // namespace varpulis::whynot
