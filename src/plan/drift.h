#pragma once
// How the value of an expression would change if the fields that it reads had counted more events.
#include <map>
#include <string>

#include "catalog/missing_history.h"

namespace varpulis::plan {

using catalog::Drift;

/// The drift of a value that can move in either of the two ways.
[[nodiscard]] Drift combined(Drift one, Drift other);

struct FieldDrifts {
  std::map<std::string, Drift, std::less<>> named = {};
  Drift others = Drift::none;

  [[nodiscard]] Drift of(std::string_view field) const;
  [[nodiscard]] bool is_stable(const catalog::FieldUse& read) const;
  [[nodiscard]] Drift of(const catalog::ExpressionPtr& expression) const;
  /// Whether a condition that is true would stay true.
  [[nodiscard]] bool preserves(const catalog::ExpressionPtr& condition) const;
  /// Of the result of an aggregate over a window that lacks its first rows.
  [[nodiscard]] Drift of(const catalog::BoundAggregate& call) const;
  void add(const FieldDrifts& other);
};

}  // namespace varpulis::plan
