#pragma once
#include <deque>
#include <optional>

#include "data/kept_rows.h"
#include "ops/patterns/match_plan.h"
#include "ops/rows/detached_evaluation.h"
#include "pattern/events.h"

namespace varpulis::ops {

/// Computes the keys of a plan's probes and links when a matcher asks for them. It reports nothing, because the
/// conditions themselves do.
class IndexKeys {
 public:
  /// `plan` outlives this.
  explicit IndexKeys(const MatchPlan& plan);

  /// Both stay until the next call.
  void begin(const data::Rows& rows, const catalog::EvaluationContext& context);
  [[nodiscard]] pattern::IndexKey of_event(std::uint32_t item, std::uint32_t probe, std::uint32_t event);
  [[nodiscard]] pattern::IndexKey of_run(std::uint32_t item, std::uint32_t probe,
                                         std::span<const data::Value> captured);
  [[nodiscard]] pattern::IndexKey of_link(std::uint32_t step, const data::KeptRows& kept, std::uint32_t row);

 private:
  /// Null sides as in catalog::KeyPair.
  struct Pair {
    std::unique_ptr<catalog::RowEvaluation> candidate;
    std::unique_ptr<DetachedEvaluation> earlier;
  };
  struct Link {
    const StepLink* plan = nullptr;
    std::unique_ptr<DetachedEvaluation> evaluation;
  };

  const MatchPlan& plan_;
  catalog::EvaluationContext context_;
  std::vector<std::vector<std::vector<Pair>>> probes_;  // by item and probe
  std::vector<Link> links_;                             // by step
  std::vector<data::Value> captured_;
};

}  // namespace varpulis::ops
