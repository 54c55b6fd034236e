#include "whynot/distance.h"

#include <cmath>

#include "whynot/wording.h"

namespace varpulis::whynot {
namespace {

std::optional<double> relative_distance(std::string_view comparison, const data::Value& value,
                                        const data::Value& threshold) {
  const std::optional<double> difference = shortfall(comparison, value, threshold);
  if (!difference || !std::isfinite(*difference)) return std::nullopt;
  if (threshold.kind() == data::Kind::timestamp) return *difference / static_cast<double>(ns_per_s);
  const double size = shortfall(comparison, data::Value::integer(0), threshold).value_or(0);
  return size == 0 ? *difference : *difference / size;
}

}  // namespace

std::optional<double> distance_of(const catalog::Conjunct& conjunct, const data::Value& left,
                                  const data::Value& right) {
  const bool is_threshold_first = conjunct.left && conjunct.left->constant() != nullptr;
  return relative_distance(conjunct.comparison, is_threshold_first ? right : left, is_threshold_first ? left : right);
}

std::optional<double> distance_of(const catalog::Obstacle& obstacle, const catalog::PatternDescription& pattern,
                                  std::uint32_t step) {
  switch (obstacle.kind) {
    case catalog::Obstacle::Kind::condition:
      return distance_of(pattern.steps[step].condition.conjuncts[obstacle.conjunct], obstacle.left, obstacle.right);
    case catalog::Obstacle::Kind::within:
    case catalog::Obstacle::Kind::step_within: return relative_distance("<=", obstacle.left, obstacle.right);
    default: return std::nullopt;
  }
}

Gap gap_of(std::span<const Reason> reasons) {
  Gap gap;
  for (const Reason& each : reasons) gap.add(each.distance);
  return gap;
}

Gap gap_of(std::span<const catalog::Obstacle> obstacles, const catalog::PatternDescription& pattern,
           std::uint32_t step) {
  Gap gap;
  for (const catalog::Obstacle& each : obstacles) gap.add(distance_of(each, pattern, step));
  return gap;
}

std::pair<Gap, std::size_t> nearest_row(const catalog::Conjuncts& conjuncts, const data::Rows& rows,
                                        const data::Bitmap& candidates, catalog::EvaluationContext& evaluation) {
  std::vector<Gap> gaps(rows.size());
  for (const catalog::Conjunct& each : conjuncts) {
    const data::ColumnPtr holds = each.holds->evaluate(rows, evaluation);
    const data::ColumnPtr left = each.left ? each.left->evaluate(rows, evaluation) : nullptr;
    const data::ColumnPtr right = each.right ? each.right->evaluate(rows, evaluation) : nullptr;
    candidates.for_each([&](std::size_t i) {
      const data::Value value = holds->value(i);
      if (value.kind() == data::Kind::boolean && value.as_boolean()) return;
      gaps[i].add(left && right ? distance_of(each, left->value(i), right->value(i)) : std::nullopt);
    });
  }
  std::pair<Gap, std::size_t> nearest{Gap::unknown(), 0};
  candidates.for_each([&](std::size_t i) {
    if (gaps[i] < nearest.first) nearest = {gaps[i], i};
  });
  return nearest;
}

}  // namespace varpulis::whynot
