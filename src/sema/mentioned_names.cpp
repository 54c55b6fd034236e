#include "sema/mentioned_names.h"

#include <algorithm>

#include "vpl/tree_node.h"

namespace varpulis::sema {

std::set<std::string> mentioned_names(const vpl::Call& call) {
  std::set<std::string> names;
  std::vector<vpl::TreeNode> open;
  for (const vpl::Argument& argument : call.arguments) {
    if (argument.value) open.push_back(vpl::tree_node(*argument.value));
    for (const vpl::Call& each : argument.branch) names.merge(mentioned_names(each));
  }
  while (!open.empty()) {
    vpl::TreeNode node = std::move(open.back());
    open.pop_back();
    for (vpl::TreeField& field : node.fields) {
      if (field.name != "name") std::ranges::move(field.nodes, std::back_inserter(open));
      if (const auto* name = node.kind == "name" ? std::get_if<std::string>(&field.scalar) : nullptr)
        names.insert(*name);
    }
  }
  return names;
}

}  // namespace varpulis::sema
