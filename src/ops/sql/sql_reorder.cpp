// The reorder operator of a query that reads the results of a window or row pattern, optionally under a new time.
// The planner binds its own reorder operators here too.
#include "catalog/sql_names.h"
#include "ops/event_time/reorder.h"

namespace varpulis::ops {
namespace {

catalog::OperatorSpecPtr bind_sql_reorder(const catalog::BoundCall& call, Diagnostics&) {
  if (call.qualifier == catalog::by_due_time) {
    return reorder({.key = catalog::SortKey::due_time,
                    .text = "reorder(by due time)",
                    .holds = "the rows that follow an overdue deadline, for at most the idle timeout"});
  }
  constexpr const char* holds = "the results since the oldest open window or match";
  if (call.qualifier == catalog::by_timestamp) return reorder({.text = "reorder(by timestamp)", .holds = holds});
  if (call.find("peers") != nullptr)
    return reorder(
        {.text = "reorder(with peers)", .holds = "the rows of the latest time", .keeps_peers_together = true});
  const catalog::ExpressionPtr time = call.arguments.empty() ? nullptr : call.arguments.front().expression;
  const catalog::BoundArgument* const lag = call.find("lag");
  return reorder({.text = fmt::format("reorder({})", time ? time->text() : "event_time()"),
                  .holds = holds,
                  .new_time = time,
                  .lag = lag == nullptr ? 0 : lag->constant.as_duration(),
                  .scope = catalog::StateScope::Rows::all});
}

}  // namespace

catalog::OperatorDescriptor sql_reorder_operator() {
  return {.name = catalog::sql_reorder_name,
          .parameters = {{.name = "time", .required = false},
                         {.name = "peers", .required = false, .named = true},
                         {.name = "lag", .kind = catalog::ParameterKind::duration, .required = false, .named = true}},
          .traits = {.stateful = true},
          .bind = &bind_sql_reorder};
}

}  // namespace varpulis::ops
