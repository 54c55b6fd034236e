#include "plan/time_use.h"

#include <algorithm>

#include <fmt/format.h>

#include "catalog/pattern.h"

namespace varpulis::plan {
namespace {

/// The operator as programs write it; empty: time is nothing to it.
std::string word_for_time(const catalog::OperatorSpec& spec) {
  const std::string text = spec.describe();
  std::string name = text.substr(0, text.find('('));
  if (const catalog::PatternPtr pattern = spec.pattern()) {
    const bool has_bound = pattern->within || std::ranges::any_of(pattern->steps, [](const catalog::PatternStep& step) {
                             return step.within.has_value();
                           });
    if (has_bound) return ".within";
  }
  // These compare the times of rows, and have no deadline.
  if (name.ends_with("join")) return name;
  const bool compares_times = name == "throttle" || (name == "distinct" && text.find("within: ") != std::string::npos);
  return spec.needs_time() || compares_times ? '.' + name : std::string();
}

}  // namespace

std::string first_use_of_time(const Plan& plan) {
  for (const Stage& stage : plan.stages) {
    if (stage.settings.event_time) return fmt::format("`.watermark` of {}", stage.name);
    for (const catalog::BoundOperator& each : stage.operators) {
      if (const std::string word = word_for_time(*each.spec); !word.empty())
        return fmt::format("`{}` of {}", word, stage.name);
    }
  }
  return {};
}

}  // namespace varpulis::plan
