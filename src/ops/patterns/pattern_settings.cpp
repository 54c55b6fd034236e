// Settings of pattern streams and what else works on patterns: described here so that programs with them are checked.
#include "catalog/operator.h"

namespace varpulis::ops {

using namespace catalog;

namespace {

/// A setting of a pattern stream. `example` is complete.
OperatorDescriptor setting(std::string_view name, std::vector<Parameter> parameters, std::string_view summary, std::string_view details,
                           std::string_view example, std::string_view example_input) {
  return {
      .name = name,
      .topic = OperatorTopic::patterns,
      .parameters = std::move(parameters),
      .summary = summary,
      .details = details,
      .example = example,
      .example_input = example_input,
      .traits = {.setting = true, .needs_pattern = true},
  };
}

}  // namespace

OperatorDescriptor within_operator() {
  return setting("within",
                 {{.name = "bound",
                   .kind = ParameterKind::duration,
                   .summary = "The maximum time from the first event to the last."}},
                 "Sets the pattern timeout: the maximum duration of a match.",
                 "The bound is inclusive and measured in event time. By default, partial matches never expire. An "
                 "expression over steps, such as `o.hours * 1h`, gives each partial match its own bound.",
                 "stream Paid = Order as o -> Payment where order == o.id as p .within(1h)"
                 " .emit(order: o.id, sum: p.sum)",
                 R"(
                     @0s  Order {id: 7}
                     @5m  Order {id: 8}
                     @30m Payment {order: 7, sum: 40}
                     @90m Payment {order: 8, sum: 15}
                 )");
}

OperatorDescriptor strict_operator() {
  return setting("strict", {}, "Requires each step to match the very next event of its partition (strict contiguity).",
                 "A partial match ends at the first event that does not match.",
                 "stream Pairs = Up as a -> Down as b .within(1m) .strict() .emit(a: a.n, b: b.n)",
                 R"(
                     @0s Up {n: 1}
                     @1s Up {n: 2}
                     @2s Down {n: 3}
                     @3s Down {n: 4}
                 )");
}

OperatorDescriptor stnm_operator() {
  return setting("stnm", {}, "Allows one partial match per partition, which skips non-matching events.",
                 "Skip till next match: while a partial match is open, no other starts.",
                 "stream Pairs = Up as a -> Down as b .within(1m) .stnm() .emit(a: a.n, b: b.n)",
                 R"(
                     @0s Up {n: 1}
                     @1s Up {n: 2}
                     @2s Down {n: 3}
                     @3s Down {n: 4}
                 )");
}

OperatorDescriptor stam_operator() {
  return setting(
      "stam", {}, "Starts a partial match at every event that matches the first step. This is the default.",
      "When specified explicitly, also disables the rules that replace the anchor of self-referencing steps.",
      "stream Pairs = Up as a -> Down as b .within(1m) .stam() .emit(a: a.n, b: b.n)",
      R"(
                     @0s Up {n: 1}
                     @1s Up {n: 2}
                     @2s Down {n: 3}
                     @3s Down {n: 4}
                 )");
}

OperatorDescriptor each_operator() {
  return setting("each", {}, "Emits a match for every event of the repeated step.",
                 "This is the default if the last step is repeated.",
                 "stream Rise = Start as s -> all Tick.increasing(price) as t .within(1m) .each()"
                 " .emit(prices: collect(t.price))",
                 R"(
                     @0s Start {}
                     @1s Tick {price: 5}
                     @2s Tick {price: 7}
                     @3s Tick {price: 6}
                 )");
}

OperatorDescriptor longest_operator() {
  return setting("longest", {}, "Emits one match for the longest repetition, when the repetition ends.",
                 "A repetition ends when an event breaks it, at its deadline or at the end of the input.",
                 "stream Rise = Start as s -> all Tick.increasing(price) as t .within(1m) .longest()"
                 " .emit(prices: collect(t.price))",
                 R"(
                     @0s Start {}
                     @1s Tick {price: 5}
                     @2s Tick {price: 7}
                     @3s Tick {price: 6}
                 )");
}

OperatorDescriptor subsets_operator() {
  return setting("subsets", {},
                 "Emits a match for every subset of the repeated step's events that satisfies its condition.",
                 "The cost is exponential in the number of events. Enumeration stops, with a warning, after 10,000 "
                 "results per completion.",
                 "stream Climb = Start as s -> all Tick as t -> End as e .within(1m) .subsets()"
                 " .emit(prices: collect(t.price))",
                 R"(
                     @0s Start {}
                     @1s Tick {price: 5}
                     @2s Tick {price: 7}
                     @3s End {}
                 )");
}

OperatorDescriptor selection_operator() {
  return setting(
      "selection", {{.name = "strategy", .kind = ParameterKind::name, .summary = "any, last or max."}},
      "Selects which combinations of events form matches.",
      "`any`: every combination; `last`: the latest events; `max`: combinations to which no event can be added.",
      "stream Pairs = Up as a -> Down as b .within(1m) .selection(any) .emit(a: a.n, b: b.n)",
      R"(
                     @0s Up {n: 1}
                     @1s Up {n: 2}
                     @2s Down {n: 3}
                     @3s Down {n: 4}
                 )");
}

OperatorDescriptor skip_operator() {
  return setting("skip",
                 {{.name = "strategy",
                   .kind = ParameterKind::name,
                   .summary = "none, past_last, to_next, to_first(step) or to_last(step)."}},
                 "Selects which partial matches are discarded after a match.",
                 "`none` (default) discards nothing. `past_last` discards the partial matches that started at or "
                 "before the match's last event, "
                 "`to_next` those with the same first event, and `to_first(b)` and `to_last(b)` those that started "
                 "before the first or last event "
                 "of step b.",
                 "stream Pairs = Up as a -> Down as b .within(1m) .skip(past_last) .emit(a: a.n, b: b.n)",
                 R"(
                     @0s Up {n: 1}
                     @1s Up {n: 2}
                     @2s Down {n: 3}
                     @3s Down {n: 4}
                 )");
}

OperatorDescriptor step_within_operator() {
  return setting(
      "step_within",
      {{.name = "bound", .kind = ParameterKind::duration, .summary = "The maximum time since the previous step."}},
      "Limits the time between the step that it follows and the previous step.",
      "The bound is inclusive and measured in event time.",
      "stream Paid = Order as o -> Payment where order == o.id as p .step_within(1h)"
      " .within(1d) .emit(order: o.id, sum: p.sum)",
      R"(
                     @0s  Order {id: 7}
                     @5m  Order {id: 8}
                     @30m Payment {order: 7, sum: 40}
                     @90m Payment {order: 8, sum: 15}
                 )");
}

}  // namespace varpulis::ops
