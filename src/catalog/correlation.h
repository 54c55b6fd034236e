#pragma once
// What the analysis, the planner and the reports need to know about `.correlate`.
#include <algorithm>

#include "catalog/operator.h"
#include "state/saved_state.h"

namespace varpulis::catalog {

inline constexpr std::string_view correlate_name = "correlate";
inline constexpr std::string_view metric_field = "metric";
/// A hidden column, on request: the input events behind a row. No program can name it.
inline constexpr std::string_view original_events_column = "\x1foriginal";

/// Whether the description belongs to `.correlate`, which has one only for its match records.
[[nodiscard]] inline bool is_correlation(const PatternDescription& pattern) {
  return std::ranges::count(pattern.values, original_events_column, &SequenceValue::name) > 0;
}

[[nodiscard]] inline bool makes_matches(const BoundOperator& op) {
  return op.name == "->" || op.name == correlate_name || op.name == "match_recognize";
}

/// The parts of a stream that its `.correlate` depends on.
struct CorrelationSetting {
  PatternPtr pattern;         // with one step for each input; null inside a fork
  ExpressionPtr condition;    // of the `.where` that follows; reads only `metric`. Null: none
  bool is_explained = false;  // results that fail the condition are left for that `.where` to drop
};

class CorrelationSpec : public OperatorSpec {
 public:
  [[nodiscard]] virtual OperatorSpecPtr in_setting(CorrelationSetting setting) const = 0;
  /// Whether it can load this state of the pattern or window that earlier releases generated for a Sigma correlation.
  [[nodiscard]] virtual bool replaces(const state::BlobName& stored) const = 0;
};

}  // namespace varpulis::catalog
