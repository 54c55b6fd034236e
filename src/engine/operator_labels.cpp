#include "engine/operator_labels.h"

#include "plan/shown_operator.h"

namespace varpulis::engine {

std::vector<std::vector<std::string>> operator_labels(const plan::Plan& plan) {
  constexpr std::size_t total_bytes_max = std::size_t{1} << 20U, kept_bytes_max = 64;
  std::vector<std::vector<std::string>> labels(plan.stages.size());
  std::size_t total_bytes = 0;
  for (const plan::Stage& stage : plan.stages) {
    for (const catalog::BoundOperator& each : stage.operators)
      total_bytes += labels[stage.rank].emplace_back(plan::shown_operator(each)).size();
  }
  if (total_bytes <= total_bytes_max) return labels;
  for (const plan::Stage& stage : plan.stages) {
    for (std::size_t op = 0; op < stage.operators.size(); ++op) {
      std::string& label = labels[stage.rank][op];
      if (label.size() > kept_bytes_max) fmt::format("{}(...)", stage.operators[op].name).swap(label);
    }
  }
  return labels;
}

}  // namespace varpulis::engine
