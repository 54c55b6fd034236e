// Words that are no operator where the analysis asks for one: `.any` and `.all` qualify a `.fork`, `.from` a source. Their bind only
// says so.
#include "catalog/operator.h"

namespace varpulis::ops {
namespace {

using namespace catalog;

OperatorSpecPtr bind_qualifier(const BoundCall& call, Diagnostics& diagnostics) {
  diagnostics.error("E162", call.at, fmt::format(".{}() must directly follow .fork(...)", call.name)).help =
      "move the call directly after the closing parenthesis of `.fork(...)`";
  return nullptr;
}

OperatorSpecPtr bind_from(const BoundCall& call, Diagnostics& diagnostics) {
  diagnostics.error("E154", call.at, ".from(...) must directly follow the event type").help =
      "write `stream S = Type.from(Connector) ...`";
  return nullptr;
}

}  // namespace

OperatorDescriptor any_operator() {
  return {
      .name = "any",
      .topic = OperatorTopic::several_streams,
      .parameters = {{.name = "branches",
                      .kind = ParameterKind::integer,
                      .required = false,
                      .summary = "The minimum number of branches that must produce a result. Default: 1."}},
      .summary = "Directly after `.fork(...)`: passes the results only if enough branches produced a result.",
      .details = "Branches are counted for each current list, which in most streams is one event.",
      .example =
          "stream Odd = Reading .fork(hot: .where(celsius > 90) .select(is: \"hot\"), wet:"
          " .where(humidity > 80) .select(is: \"wet\"), loud: .where(decibels > 70)"
          " .select(is: \"loud\")) .any(2) .emit(is: is)",
      .example_input = R"(
          @0s Reading {celsius: 93, humidity: 40, decibels: 50}
          @1m Reading {celsius: 95, humidity: 85, decibels: 50}
      )",
      .bind = &bind_qualifier,
  };
}

OperatorDescriptor all_operator() {
  return {
      .name = "all",
      .topic = OperatorTopic::several_streams,
      .summary = "Directly after `.fork(...)`: passes the results only if every branch produced a result.",
      .details = "Branches are counted for each current list, which in most streams is one event.",
      .example =
          "stream Odd = Reading .fork(hot: .where(celsius > 90) .select(is: \"hot\"), wet:"
          " .where(humidity > 80) .select(is: \"wet\")) .all() .emit(is: is)",
      .example_input = R"(
          @0s Reading {celsius: 93, humidity: 40, decibels: 50}
          @1m Reading {celsius: 95, humidity: 85, decibels: 50}
      )",
      .bind = &bind_qualifier,
  };
}

OperatorDescriptor from_operator() {
  return {
      .name = "from",
      .topic = OperatorTopic::several_streams,
      .parameters = {{.name = "connector",
                      .kind = ParameterKind::connector,
                      .summary = "A declared connector; parameters for it may follow."}},
      .summary = "Directly after the event type of a source: reads these events from a connector.",
      .details =
          "Only events of the named type reach the stream. Parameters override those of the connector's declaration.",
      .example = R"(connector Bus = mqtt(host: "localhost", port: 1883))"
                 "\n"
                 "stream Hot = Reading.from(Bus, topic: \"plant/+\") .where(celsius > 90) .emit(unit: unit)",
      .example_input = R"(
          @0s Reading {unit: "P1", celsius: 85}
          @1m Reading {unit: "P1", celsius: 93}
      )",
      .bind = &bind_from,
  };
}

}  // namespace varpulis::ops
