#pragma once
#include <cstdint>

namespace varpulis::catalog {

/// The order that a reorder operator establishes (docs/reference/semantics.md#order-between-streams).
enum class SortKey : std::uint8_t { none, timestamp, due_time };

/// The properties of an operator that the planner and the schedulers act on. A wrapper copies them as a whole.
struct OperatorFlags {
  /// Its results carry the fields of the incoming event (where, limit). False: they are new events (emit, select).
  bool passes_event = true;
  /// It acts on time, so its spec makes a TimedOperator.
  bool needs_time = false;
  /// It has a frontier: its time and Operator::output_time_lower_bound() limit the time of later operators.
  /// The deadlines of other operators only expire state.
  bool holds_rows = false;
  /// Its results depend on the order of arrival, so under `.watermark` a reorder operator precedes it.
  bool needs_order = false;
  /// It takes the results of earlier operators in timestamp order. Otherwise `needs_order` means due order.
  bool takes_timestamp_order = false;
  /// It establishes the order that it needs, so those results need no reorder operator.
  bool orders_itself = false;
  /// Of a reorder operator.
  SortKey sorts_by = SortKey::none;
  bool is_time_window = false;
  /// Of a window that is fused with its `.aggregate`.
  bool aggregates = false;
  /// Likewise: no aggregate depends on the order of the rows in a window.
  bool ignores_order_in_window = false;
  /// Of a window that emits empty results, or all keys as one list. It is fused with its aggregate even without fast paths.
  bool closes_keys_together = false;
  /// It is a result of OperatorSpec::with_time_per_key().
  bool has_time_per_key = false;
  /// Its deadlines may emit far more rows than it receives, so a chain passes them on one deadline at a time.
  bool multiplies_rows = false;
  /// Some rows can wait without limit. They do not count for its frontier.
  bool waits_without_limit = false;
  /// In ns: how long after its timestamp a result can be due, apart from rows that wait without limit.
  std::uint64_t longest_wait = 0;
  /// In ns: it may emit rows again that are this much older than its frontier would otherwise be.
  std::uint64_t frontier_lag = 0;
};

/// What the planner has found before and after an operator.
struct ChainPlace {
  /// Earlier operators hold rows, so timestamps may go back. Only the operator's time says what has expired.
  bool has_delayed_input = false;
  /// Rows that can wait without limit may arrive behind its time. They are late only if their result has been emitted.
  bool follows_held_rows = false;
  /// A later operator waits for its frontier, and no `.aggregate` is fused with it.
  bool has_waiting_readers = false;
};

}  // namespace varpulis::catalog
