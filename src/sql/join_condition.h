#pragma once
// Divides the condition of a join into equal keys, time bounds and the rest.
#include "sql/chain.h"

namespace varpulis::sql {

struct JoinCondition {
  struct Key {
    Expression left, right;
  };
  /// `low <= right - left <= high`, in ns.
  struct TimeBounds {
    Expression left, right;
    std::int64_t low = 0, high = 0;
    std::vector<Expression> conditions;  // that say so
  };

  std::vector<Key> keys;
  std::optional<TimeBounds> bounds;
  std::vector<Expression> of_left, of_right, of_both;
};

/// Which of the two sides an expression reads.
enum class JoinSides : std::uint8_t { none, left, right, both, unknown };

class JoinAnalysis {
 public:
  /// `is_right` says whether a column belongs to the right side. All arguments outlive this object.
  JoinAnalysis(const Chain& left, std::function<bool(const Expression&)> is_right)
      : left_(left), is_right_(std::move(is_right)) {}

  [[nodiscard]] JoinSides sides_of(const Expression& expression) const;
  /// Looks for time bounds only if `right` is given.
  [[nodiscard]] JoinCondition divide(std::vector<Expression> conditions, const Chain* right) const;

 private:
  [[nodiscard]] std::optional<JoinCondition::TimeBounds> take_bounds(std::vector<Expression>& conditions,
                                                                     const Chain& right) const;

  const Chain& left_;
  std::function<bool(const Expression&)> is_right_;
};

}  // namespace varpulis::sql
