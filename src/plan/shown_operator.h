#pragma once
#include <string>

#include "catalog/operator.h"
#include "catalog/secret.h"

namespace varpulis::plan {

/// An operator in explanations and statistics: without the credentials in the address of an alert's webhook.
/// OperatorSpec::describe() keeps them, since checkpoints of release 0.1 know their program by its hash.
[[nodiscard]] inline std::string shown_operator(const catalog::BoundOperator& bound) {
  const std::string text = bound.spec->describe();
  return bound.name == "alert" ? catalog::without_secrets(nullptr, {}, text) : text;
}

}  // namespace varpulis::plan
