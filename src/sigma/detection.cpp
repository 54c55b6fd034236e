#include "sigma/detection.h"

#include <algorithm>

namespace varpulis::sigma {
namespace {

Result<Detection> substitute(const Formula& formula, const std::vector<Detection>& searches, Budget& budget) {
  if (formula.logic == Logic::leaf) {
    VARPULIS_CHECK(budget.charge(size_bytes(searches[formula.index])));
    return searches[formula.index];
  }
  Detection detection{.logic = formula.logic};
  for (const Formula& operand : formula.operands) {
    VARPULIS_TRY(detection.operands.emplace_back(), substitute(operand, searches, budget));
  }
  return detection;
}

void collect_items(const Detection& detection, std::vector<const Item*>& items) {
  if (detection.logic == Logic::leaf) items.push_back(&detection.item);
  for (const Detection& operand : detection.operands) collect_items(operand, items);
}

}  // namespace

bool Item::holds_without_field() const {
  return std::ranges::any_of(values, [&](const ItemValue& value) {
    return value.is_null || (kind == Kind::exists && value.variants == Strings{"false"});
  });
}

Result<Detection> parse_search(const Yaml& search, Budget& budget) {
  if (!search.is_scalar() && search.items.empty())
    return refusal("the search `{}` is empty", search.key, "add fields or keywords");
  if (!search.is_map() && std::ranges::all_of(search.items, &Yaml::is_scalar)) return parse_item("", search, budget);
  Detection detection{.logic = search.is_map() ? Logic::all : Logic::any};
  for (const Yaml& each : search.items) {
    VARPULIS_TRY(auto operand, search.is_map() ? parse_item(each.key, each, budget) : parse_search(each, budget));
    detection.operands.push_back(std::move(operand));
  }
  return detection;
}

Result<Detection> parse_detection(const Yaml& section, Budget& budget) {
  VARPULIS_TRY(const Strings conditions, section["condition"].strings());
  if (conditions.empty()) return refusal("`{}` has no condition", section.key, "add `condition:`");
  Strings names;
  std::vector<Detection> searches;
  for (const Yaml& entry : section.items) {
    if (entry.key == "condition" || (entry.key == "rules" && section.key == "filter")) continue;
    if (entry.key == "timeframe") return refusal("`timeframe` is obsolete", "", "write a correlation rule");
    names.push_back(entry.key);
    VARPULIS_TRY(searches.emplace_back(), parse_search(entry, budget));
  }
  Detection detection{.logic = Logic::any};
  for (const std::string& condition : conditions) {
    VARPULIS_TRY(const Formula formula, parse_formula(condition, names, budget));
    VARPULIS_TRY(detection.operands.emplace_back(), substitute(formula, searches, budget));
  }
  simplify(detection);
  return detection;
}

Detection negated(Detection operand) {
  Detection detection{.logic = Logic::negation};
  detection.operands.push_back(std::move(operand));
  return detection;
}

void simplify(Detection& detection) {
  const bool is_negation = detection.logic == Logic::negation;
  std::vector<Detection> kept;
  for (Detection& operand : detection.operands) {
    simplify(operand);
    if (operand.logic == detection.logic && !is_negation) {
      for (Detection& inner : operand.operands) kept.push_back(std::move(inner));
    } else if (!operand.is_empty()) {
      kept.push_back(std::move(operand));
    }
  }
  if (kept.size() == 1 && !is_negation) detection = std::move(kept[0]);
  else if (kept.size() == 1 && kept[0].logic == Logic::negation) detection = std::move(kept[0].operands[0]);
  else detection.operands = std::move(kept);
}

std::size_t size_bytes(const Detection& detection) {
  // The translation can repeat the field for each value.
  const std::size_t overhead = Budget::object_bytes + detection.item.field.size();
  std::size_t bytes = overhead;
  for (const ItemValue& value : detection.item.values) {
    if (value.variants.empty()) bytes += overhead;
    for (const std::string& variant : value.variants) bytes += overhead + variant.size();
  }
  for (const Detection& operand : detection.operands) bytes += size_bytes(operand);
  return bytes;
}

std::vector<const Item*> items_of(const Detection& detection) {
  std::vector<const Item*> items;
  collect_items(detection, items);
  return items;
}

Result<void> change_leaves(Detection& detection, const std::function<Result<void>(Detection&)>& change) {
  if (detection.logic == Logic::leaf) return change(detection);
  for (Detection& operand : detection.operands) VARPULIS_CHECK(change_leaves(operand, change));
  return {};
}

}  // namespace varpulis::sigma
