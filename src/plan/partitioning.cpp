#include "plan/partitioning.h"

#include <algorithm>

#include <fmt/format.h>

#include "catalog/table.h"
#include "data/any_case.h"
#include "plan/division.h"

namespace varpulis::plan {
namespace {

Partitioning partitioning_by(const Plan& plan, Division (&divide)(const Plan&, std::span<const Component>)) {
  Partitioning result;
  for (const Component& component : plan.components) {
    Division own = divide(plan, {&component, 1});
    if (!own.possible) result.obstacles.push_back(std::move(own.obstacle));
  }
  if (!result.possible()) return result;
  Division whole = divide(plan, plan.components);
  if (!whole.possible) {
    result.obstacles.push_back(std::move(whole.obstacle));
    return result;
  }
  result.keys = std::move(whole.keys);
  result.as_missing = std::move(whole.as_missing);
  for (const std::uint32_t rank : whole.exchanging) result.exchanging_streams.push_back(plan.stages[rank].name);
  result.copied = std::move(whole.copied);
  for (const Stage& stage : plan.stages) {
    for (const std::string& type : stage.input_types) {
      if (type.ends_with(catalog::tombstone_suffix) || std::ranges::binary_search(result.copied, stage.rank))
        result.broadcast_types.push_back(type);
    }
  }
  std::erase_if(result.keys, [](const ShardKey& key) { return key.type.ends_with(catalog::tombstone_suffix); });
  return result;
}

}  // namespace

std::string ShardKey::text() const {
  std::string all = fields.size() == 1 ? fields.front() : fmt::format("[{}]", fmt::join(fields, ", "));
  std::erase(all, data::any_case_mark);
  return all;
}

Partitioning partitioning(const Plan& plan) { return partitioning_by(plan, division_among_engines); }

Partitioning independent_partitioning(const Plan& plan) {
  return partitioning_by(plan, division_among_independent_tasks);
}

std::string input_keys_text(const Plan& plan, const std::vector<ShardKey>& keys) {
  std::string text;
  for (const ShardKey& key : keys) {
    if (std::ranges::find(plan.stages, key.type, &Stage::name) != plan.stages.end()) continue;
    text += fmt::format("{}{} by {}", text.empty() ? "" : ", ", key.type, key.text());
  }
  return text;
}

}  // namespace varpulis::plan
