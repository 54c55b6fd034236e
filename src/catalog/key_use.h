#pragma once
// What operators declare so that keys of different types can be reported (plan/key_checks.h).
#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "catalog/operator.h"

namespace varpulis::catalog {

struct KeyUse {
  using Fields = std::vector<std::pair<std::string, ExpressionPtr>>;

  std::vector<OperatorSpecPtr> before = {};  // operators that it runs first; `keys` and `fields` read their results
  std::vector<ExpressionPtr> keys = {};      // rows with equal values belong together; null entries are ignored
  Fields fields = {};                        // of its results, each with the value of an expression for an input row
  PatternPtr pattern = nullptr;              // whose steps read the inputs of the stream
  std::vector<JoinSource> sources = {};      // of a join
  Fields computed_keys = {};                 // those of JoinSource::key that are no fields
};

/// A second base class for specs of which the default of key_use_of() says too little.
class UsesKeys {
 public:
  [[nodiscard]] virtual KeyUse key_use() const = 0;

 protected:
  ~UsesKeys() = default;
};

/// By default, the pattern of the operator, or else the keys by which it can be sharded.
[[nodiscard]] inline KeyUse key_use_of(const OperatorSpec& spec) {
  if (const auto* const own = dynamic_cast<const UsesKeys*>(&spec)) return own->key_use();
  if (PatternPtr pattern = spec.pattern(); pattern && !pattern->is_row_pattern) return {.pattern = std::move(pattern)};
  return {.keys = spec.state_scope().keys};
}

[[nodiscard]] inline std::vector<OperatorSpecPtr> specs_of(std::span<const BoundOperator> operators) {
  std::vector<OperatorSpecPtr> specs(operators.size());
  std::ranges::transform(operators, specs.begin(), &BoundOperator::spec);
  return specs;
}

}  // namespace varpulis::catalog
