#pragma once
#include "chaos/experiment.h"

namespace varpulis::chaos {

/// The runs with one fault. What is referred to outlives it.
struct Rounds {
  const whynot::Case& program;
  const compare::Setup& setup;
  Disturbance disturbance;

  /// What differs, in any round, between this plan without the fault and with it. Without advice.
  [[nodiscard]] Result<Finding> run(const std::shared_ptr<const plan::Plan>& plan) const;
};

}  // namespace varpulis::chaos
