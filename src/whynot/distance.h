#pragma once
// How far an event was from satisfying a condition or a time limit.
#include <span>

#include "catalog/conjunct.h"
#include "catalog/pattern.h"
#include "whynot/answer.h"

namespace varpulis::whynot {

/// The difference as a fraction of the threshold; absolute if that is zero, and in seconds for timestamps.
/// None unless the conjunct orders two finite quantities.
[[nodiscard]] std::optional<double> distance_of(const catalog::Conjunct& conjunct, const data::Value& left,
                                                const data::Value& right);
[[nodiscard]] std::optional<double> distance_of(const catalog::Obstacle& obstacle,
                                                const catalog::PatternDescription& pattern, std::uint32_t step);

[[nodiscard]] Gap gap_of(std::span<const Reason> reasons);
[[nodiscard]] Gap gap_of(std::span<const catalog::Obstacle> obstacles, const catalog::PatternDescription& pattern,
                         std::uint32_t step);

/// The first of the candidates with the smallest gap, and that gap. Requires a candidate.
[[nodiscard]] std::pair<Gap, std::size_t> nearest_row(const catalog::Conjuncts& conjuncts, const data::Rows& rows,
                                                      const data::Bitmap& candidates,
                                                      catalog::EvaluationContext& evaluation);

}  // namespace varpulis::whynot
