#pragma once
#include <span>

#include "compare/sought.h"

namespace varpulis::compare {

/// Sets Explanation::hindrance of alerts that this version does not give. A pass for each of its patterns that lacks
/// matches, and one for all other alerts.
[[nodiscard]] Result<void> find_hindrances(const Contender& of, const Setup& setup, std::span<const Sought> alerts);

}  // namespace varpulis::compare
