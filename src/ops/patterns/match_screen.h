#pragma once
// The `.where` after a pattern often rejects most matches. Its cheap conditions are therefore tested before collections
// and records are built. A rejected match still reaches the `.where`, which counts and warns as usual.
#include <deque>

#include "data/kept_rows.h"
#include "ops/patterns/match_names.h"
#include "ops/rows/detached_evaluation.h"
#include "pattern/matching.h"

namespace varpulis::ops {

struct ScreenCondition {
  catalog::ExpressionPtr condition;
  std::vector<MatchName> names;
};

/// The conditions of `filters`, which directly follow the pattern, that can be tested early. Marks the values of the
/// program that they do not need as late.
[[nodiscard]] std::vector<ScreenCondition> plan_screen(const catalog::PatternDescription& pattern,
                                                       std::span<const catalog::ExpressionPtr> filters,
                                                       pattern::Program& program);

class MatchScreen {
 public:
  /// `conditions` outlive this.
  explicit MatchScreen(std::span<const ScreenCondition> conditions);

  void begin(const catalog::EvaluationContext& context);
  /// Whether one of the conditions is false. One without a value is left to the filter.
  [[nodiscard]] bool rejects(const pattern::Match& match, const pattern::MatchElements& elements,
                             const data::KeptRows& rows);

 private:
  std::span<const ScreenCondition> conditions_;
  std::deque<DetachedEvaluation> evaluations_;
};

}  // namespace varpulis::ops
