// .not(A where ...), and where the other forms of absence are: `NOT A` between steps ends runs in pattern/runs/negation.cpp, `NOT A within d`
// before the first step is leading_not.h, a last step that stays away is reported by on_timeout.cpp.
#include "catalog/operator.h"

namespace varpulis::ops {

using namespace catalog;

OperatorDescriptor not_operator() {
  return {
      .name = "not",
      .topic = OperatorTopic::patterns,
      .parameters = {{.name = "step",
                      .kind = ParameterKind::step,
                      .summary = "An event type, with or without `where`."}},
      .summary = "Cancels partial matches when the specified event arrives.",
      .details =
          "If the type and condition equal those of the last step and the pattern has a timeout, the pattern reports "
          "the absence of that step.",
      .example =
          "stream Kept = Booking as b -> Arrival where id == b.id as a .within(30d)"
          " .not(Cancelled where id == b.id) .emit(id: b.id)",
      .example_input = R"(
          @0s Booking {id: 7}
          @1m Booking {id: 8}
          @2m Cancelled {id: 7}
          @3m Arrival {id: 7}
          @4m Arrival {id: 8}
      )",
      .traits = {.setting = true, .needs_pattern = true},
  };
}

}  // namespace varpulis::ops
