#include "plan/time_marks.h"

#include <algorithm>

namespace varpulis::plan {

bool is_peer_mark(std::string_view mark, std::string_view of_type) {
  if (!mark.starts_with(time_mark_prefix)) return false;
  mark.remove_prefix(time_mark_prefix.size());
  return mark.starts_with(peer_prefix) && mark.substr(1) == of_type;
}

void add_peer_marks(Plan& plan) {
  std::vector<std::string> types;
  for (const std::string& type : plan.projection.types()) {
    if (!type.starts_with(time_mark_prefix)) types.push_back(peer_type(type));
  }
  add_time_marks(plan, types);
}

void add_time_marks(Plan& plan, const std::vector<std::string>& types) {
  for (const std::string& type : types) {
    const std::string mark = std::string(time_mark_prefix) + type;
    if (plan.projection.find(mark) != nullptr) continue;
    plan.projection.add_type(mark);
    const std::string input = type.substr(type.starts_with(peer_prefix) ? 1 : 0);
    for (Stage& stage : plan.stages) {
      if (std::ranges::binary_search(stage.raw_types, input))
        stage.raw_types.insert(std::ranges::lower_bound(stage.raw_types, mark), mark);
    }
  }
}

std::vector<std::string> time_marked_types(const Plan& plan) {
  std::vector<std::string> types;
  for (const std::string& type : plan.projection.types()) {
    if (type.starts_with(time_mark_prefix)) types.push_back(type.substr(time_mark_prefix.size()));
  }
  return types;
}

bool has_time_marks(const Stage& stage) {
  return std::ranges::any_of(stage.raw_types,
                             [](const std::string& type) { return type.starts_with(time_mark_prefix); });
}

}  // namespace varpulis::plan
