#include "coverage/keys.h"

#include <set>

#include "coverage/trial.h"
#include "sema/lower_expression.h"

namespace varpulis::coverage {
namespace {

using StepNames = std::set<std::string>;

bool is_field_of(const StepNames& steps, const vpl::Expression& expression) {
  const auto* member = std::get_if<vpl::Member>(&expression.node);
  const std::string* name = member == nullptr ? nullptr : sema::bare_name(*member->object);
  return name != nullptr && steps.contains(*name);
}

void add_keys(vpl::Expression& condition, const Point& step, const StepNames& others, std::vector<Key>& keys) {
  auto* binary = std::get_if<vpl::Binary>(&condition.node);
  if (binary == nullptr) return;
  if (binary->op == vpl::BinaryOperator::logical_and) {
    add_keys(*binary->left, step, others, keys);
    add_keys(*binary->right, step, others, keys);
  } else if (binary->op == vpl::BinaryOperator::equal &&
             is_field_of(others, *binary->left) != is_field_of(others, *binary->right)) {
    keys.push_back({.at = condition.at, .step = step, .equality = &condition});
  }
}

}  // namespace

std::vector<Key> keys_of(vpl::Statement& statement, const catalog::Catalog& catalog) {
  const std::vector<Part> parts = parts_of(statement, catalog);
  std::vector<Key> keys;
  for (const Part& part : parts) {
    if (part.point.goal == Goal::timeout || !*part.value) continue;
    StepNames others;
    for (const Part& other : parts) {
      if (other.step == nullptr || &other == &part) continue;
      if (other.step->alias) others.insert(other.step->alias->text);
      others.insert(other.step->type.text);
    }
    if (part.step != nullptr) others.erase(part.step->type.text);
    add_keys(**part.value, part.point, others, keys);
  }
  return keys;
}

}  // namespace varpulis::coverage
