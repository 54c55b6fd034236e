#include "catalog/equalities.h"

#include <algorithm>

#include "catalog/operator.h"
#include "catalog/pattern_forms.h"

namespace varpulis::catalog {
namespace {

using Alternatives = std::vector<KeyAlternative>;

bool has_equality(const KeyAlternative& pairs) {
  return std::ranges::any_of(pairs, [](const KeyPair& pair) { return pair.candidate && pair.earlier; });
}

/// Chains of thousands of operands must not recurse.
std::vector<ExpressionPtr> operands_of(const ExpressionPtr& condition, Junction::Kind kind) {
  std::vector<ExpressionPtr> operands, pending{condition};
  while (!pending.empty()) {
    ExpressionPtr next = std::move(pending.back());
    pending.pop_back();
    if (const Junction junction = next->junction(); junction.kind == kind)
      pending.insert(pending.end(), {junction.right, junction.left});
    else operands.push_back(std::move(next));
  }
  return operands;
}

class KeySearch {
 public:
  explicit KeySearch(const PatternDescription& pattern) : pattern_(pattern) {}

  [[nodiscard]] Alternatives of(const ExpressionPtr& condition) const {
    const Junction junction = condition->junction();
    Alternatives found;
    switch (junction.kind) {
      case Junction::Kind::all: found = of_all(conjuncts_of(condition)); break;
      case Junction::Kind::any: found = of_any(operands_of(condition, Junction::Kind::any)); break;
      case Junction::Kind::equal: found = of_equality(junction.left, junction.right); break;
      case Junction::Kind::member: found = of_list(junction.left, junction.right->elements()); break;
      case Junction::Kind::other: break;
    }
    return found;
  }

 private:
  /// Any subset of the conditions is necessary too, so those that would make too many alternatives are left out.
  [[nodiscard]] Alternatives of_all(const std::vector<ExpressionPtr>& conditions) const {
    Alternatives all;
    for (const ExpressionPtr& condition : conditions) {
      const Alternatives own = of(condition);
      if (own.empty() || all.size() * own.size() > key_alternatives_max) continue;
      Alternatives product;
      for (const KeyAlternative& before : all.empty() ? Alternatives(1) : all) {
        for (const KeyAlternative& pairs : own) {
          product.push_back(before);
          product.back().insert(product.back().end(), pairs.begin(), pairs.end());
        }
      }
      all = std::move(product);
    }
    return all;
  }

  [[nodiscard]] Alternatives of_any(const std::vector<ExpressionPtr>& conditions) const {
    Alternatives any;
    for (const ExpressionPtr& condition : conditions) {
      Alternatives own = of(condition);
      if (own.empty()) own = of_one_side(condition);
      if (own.empty() || any.size() + own.size() > key_alternatives_max) return {};
      any.insert(any.end(), own.begin(), own.end());
    }
    return std::ranges::any_of(any, has_equality) ? any : Alternatives();
  }

  [[nodiscard]] Alternatives of_list(const ExpressionPtr& value, std::span<const ExpressionPtr> elements) const {
    Alternatives any;
    for (const ExpressionPtr& element : elements) {
      const Alternatives own = of_equality(value, element);
      if (own.empty() || any.size() == key_alternatives_max) return {};
      any.push_back(own.front());
    }
    return any;
  }

  [[nodiscard]] Alternatives of_equality(const ExpressionPtr& left, const ExpressionPtr& right) const {
    const Dependence of_left = left->dependence(), of_right = right->dependence();
    if (is_of_candidate(of_left) && is_of_earlier(of_right))
      return {{{.candidate = left, .earlier = right, .slots = of_right.captured}}};
    if (is_of_candidate(of_right) && is_of_earlier(of_left))
      return {{{.candidate = right, .earlier = left, .slots = of_left.captured}}};
    return {};
  }

  /// A branch of `or` such as `amount > 1000` or `a.device is null`.
  [[nodiscard]] Alternatives of_one_side(const ExpressionPtr& condition) const {
    const Dependence own = condition->dependence();
    if (is_of_candidate(own)) return {{{.candidate = condition, .earlier = nullptr, .slots = {}}}};
    if (is_of_earlier(own)) return {{{.candidate = nullptr, .earlier = condition, .slots = own.captured}}};
    return {};
  }

  /// It is evaluated in the batch of its event, so it may read variables and the time.
  [[nodiscard]] static bool is_of_candidate(const Dependence& side) {
    return side.reads_row() && side.captured.empty() && !side.is_opaque;
  }
  [[nodiscard]] bool is_of_earlier(const Dependence& side) const {
    return !side.captured.empty() && !side.reads_row() && !side.reads_time &&
           side.is_repeatable(pattern_.mutable_variables) &&
           std::ranges::all_of(side.captured, [this](std::uint32_t slot) { return is_stable_slot(pattern_, slot); });
  }

  const PatternDescription& pattern_;
};

bool has_index(const PatternDescription& pattern, const StepCondition& condition, bool is_step) {
  const bool is_selection = pattern.selection != MatchSelection::next;
  const auto is_key = [&](const StepCondition::Equality& each) {
    return is_selection || is_stable_slot(pattern, each.slot) || stable_equal_of(pattern, each.slot);
  };
  if (std::ranges::any_of(condition.equalities, is_key)) return true;
  const std::size_t alternatives = key_alternatives(pattern, condition).size();
  if (is_selection) return is_step && (alternatives == 1 || condition.comparison);
  const auto is_stable = [&](std::uint32_t slot) { return is_stable_slot(pattern, slot); };
  return alternatives > 0 || (is_step && condition.limit && !field_named_by(*condition.limit->candidate).empty() &&
                              std::ranges::all_of(condition.slots_read, is_stable));
}

/// Patterns that keep one partial match at a time, or end them with every event, have nothing to search.
bool has_many_runs(const PatternDescription& pattern) {
  const auto compares = [](const PatternStep& step) { return step.condition.to_previous != nullptr; };
  if (pattern.trends || pattern.policy == RunPolicy::strict || pattern.policy == RunPolicy::next_single) return false;
  return pattern.selection != MatchSelection::next || pattern.policy == RunPolicy::next_overlapping ||
         std::ranges::none_of(pattern.steps, compares);
}

}  // namespace

std::vector<ExpressionPtr> conjuncts_of(const ExpressionPtr& condition) {
  return operands_of(condition, Junction::Kind::all);
}

bool is_stable_slot(const PatternDescription& pattern, std::uint32_t slot) {
  const CapturedField& captured = pattern.slots[slot];
  const auto is_it = [&](const SequenceValue& value) {
    return value.name == captured.field && value.step == captured.step;
  };
  return !pattern.steps[captured.step].repeats() && std::ranges::none_of(pattern.values, is_it);
}

std::optional<std::uint32_t> stable_equal_of(const PatternDescription& pattern, std::uint32_t slot) {
  const CapturedField& captured = pattern.slots[slot];
  for (const StepCondition::Equality& each : pattern.steps[captured.step].condition.equalities) {
    if (is_stable_slot(pattern, each.slot) && each.candidate->text() == captured.field &&
        field_named_by(*each.candidate) == captured.field)
      return each.slot;
  }
  return std::nullopt;
}

std::vector<KeyAlternative> key_alternatives(const PatternDescription& pattern, const StepCondition& condition) {
  return condition.residual ? KeySearch(pattern).of(condition.residual) : Alternatives();
}

std::vector<ScanningItem> scanning_items(const PatternDescription& pattern) {
  std::vector<ScanningItem> items;
  if (pattern.partition || !has_many_runs(pattern)) return items;
  const auto is_correlated = [](const StepCondition& each) { return each.residual || !each.equalities.empty(); };
  for (std::uint32_t step = 0; step < pattern.steps.size(); ++step) {
    const StepCondition& condition = pattern.steps[step].condition;
    const bool is_indexed =
        is_silence(pattern.steps[step]) ? !condition.equalities.empty() : has_index(pattern, condition, true);
    if (is_correlated(condition) && !is_indexed) items.push_back({.is_negation = false, .number = step});
  }
  for (std::uint32_t negation = 0; negation < pattern.negations.size(); ++negation) {
    const StepCondition& condition = pattern.negations[negation].condition;
    if (is_correlated(condition) && !has_index(pattern, condition, false))
      items.push_back({.is_negation = true, .number = negation});
  }
  return items;
}

}  // namespace varpulis::catalog
