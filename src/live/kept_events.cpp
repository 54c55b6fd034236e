#include "live/kept_events.h"

#include <algorithm>

namespace varpulis::live {
namespace {

/// A fork may contain any operator.
bool may_have_pattern_or(std::string_view name, const plan::Plan& plan) {
  return std::ranges::any_of(plan.stages, [name](const plan::Stage& stage) {
    return std::ranges::any_of(stage.operators, [name](const catalog::BoundOperator& each) {
      return each.name == name || each.name == "fork" || each.spec->pattern() != nullptr;
    });
  });
}

}  // namespace

bool may_keep_events(const plan::Plan& plan) {
  const auto is_join = [](const plan::Stage& stage) { return stage.inputs.size() > 1 && !stage.is_merge; };
  return may_have_pattern_or("join", plan) || std::ranges::any_of(plan.stages, is_join);
}

bool may_show_events(const plan::Plan& plan) { return may_have_pattern_or("alert", plan); }

}  // namespace varpulis::live
