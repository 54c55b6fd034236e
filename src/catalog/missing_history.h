#pragma once
// An operator that a changed program starts with empty state has missed the earlier events. Operators describe how their
// results depend on those, and plan/missing_history.h tells each one what to mark and to withhold.
#include <functional>
#include <string>
#include <vector>

#include "catalog/operator.h"

namespace varpulis::catalog {

/// How a value would change if the missing events were added. A condition that drifts `up` stays true.
enum class Drift : std::uint8_t { none, up, down, any };

struct HistoryUse {
  /// The latest timestamp of a result that depends on input with this timestamp. Null: the same.
  std::function<EventTime(EventTime)> reach = nullptr;
  /// It calls mark_partial().
  bool marks = false;
  /// Results can depend on the time before its first row, so that its own start makes them partial.
  bool looks_back = false;
  /// A result states that some event did not occur.
  bool states_absence = false;
  /// Whether a row passes, or where, depends on the other rows of its list, or on a function.
  bool selects = false;
  /// Its fields contain the rows of a list.
  bool lists_rows = false;
  /// The fields that it computes from its rows, apart from the following.
  std::vector<std::pair<std::string, Drift>> summaries = {};
  /// Its results are the columns `#0`, `#1`, ... of `fields`.
  std::span<const BoundAggregate> calls = {};
  std::vector<std::pair<std::string, ExpressionPtr>> fields = {};
};

/// A second base class for an OperatorSpec.
class UsesHistory {
 public:
  [[nodiscard]] virtual HistoryUse history_use() const = 0;

 protected:
  ~UsesHistory() = default;
};

/// OperatorContext::history.
struct MissingHistory {
  /// Results that depend on input with this or an earlier timestamp are partial. The minimum: none are.
  EventTime input_until = EventTime::min();
  /// No result with a later timestamp does.
  EventTime results_until = EventTime::min();
  /// With the missing events, its input rows might be absent or have other values.
  bool has_doubtful_input = false;
  /// Of `.alert`: the missing events could disprove a row with data::lacks_history.
  bool withholds = false;
  std::vector<std::vector<MissingHistory>> branches = {};  // of `.fork`, by operator

  [[nodiscard]] bool has_effect() const { return input_until > EventTime::min() || withholds || !branches.empty(); }
};

/// The bits of Keys::flags for a result that reaches back before its stream began.
[[nodiscard]] std::uint8_t missing_history_marks();

/// Sets them for the rows for which `is_partial(i)` holds.
void mark_partial(data::Rows& results, const std::function<bool(std::size_t)>& is_partial);
/// Sets them for the rows up to MissingHistory::results_until, if the context has a history.
void mark_partial(data::Rows& results, const OperatorContext& context);

}  // namespace varpulis::catalog
