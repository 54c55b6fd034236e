#include "sigma/pipeline_changes.h"

#include "sigma/pattern.h"

namespace varpulis::sigma {
namespace {

Result<void> change_rule_leaves(Draft& rule, const std::function<Result<void>(Detection&)>& change) {
  for (Detection* tree : {&rule.source_condition, &rule.detection}) {
    VARPULIS_CHECK(change_leaves(*tree, change));
    simplify(*tree);
  }
  return {};
}

struct FieldRenamer {
  const std::function<Strings(const std::string&)>& rename;
  Draft& rule;
  const Scope& scope;
  decltype(Draft::applied_by_field) history;  // takes effect after the transformation

  Strings new_names(const std::string& field) {
    Strings names = scope.field({.rule = rule, .field = field}) ? rename(field) : Strings();
    for (const std::string& each : names) {
      history[each].insert(rule.applied_by_field[field].begin(), rule.applied_by_field[field].end());
      history[each].insert(scope.id);
    }
    return names;
  }

  Result<void> rename_list(Strings& fields) {
    for (const std::string& field : std::exchange(fields, {})) {
      const Strings names = new_names(field);
      if (names.empty()) fields.push_back(field);
      for (const std::string& each : names) VARPULIS_CHECK(rule.budget.charge(fields.emplace_back(each).size()));
    }
    return {};
  }

  Result<void> rename_leaf(Detection& leaf) {
    Item& item = leaf.item;
    if (!scope.item({.rule = rule, .item = &item})) return {};
    if (item.kind == Item::Kind::reference)
      for (ItemValue& value : item.values) VARPULIS_CHECK(rename_list(value.variants));
    const Strings names = new_names(item.field);
    if (names.empty()) return {};
    if (item.field.empty() && item.kind == Item::Kind::pattern)
      for (ItemValue& value : item.values)
        for (std::string& variant : value.variants) open_ends(variant, true, true);
    item.applied.push_back(scope.id);
    Detection any{.logic = Logic::any};
    for (const std::string& each : names) {
      item.field = each;
      VARPULIS_CHECK(rule.budget.charge(any.operands.empty() ? each.size() : size_bytes(leaf)));
      any.operands.push_back(leaf);
    }
    leaf = std::move(any);
    return {};
  }

  Result<void> rename_all() {
    VARPULIS_CHECK(change_rule_leaves(rule, [&](Detection& leaf) { return rename_leaf(leaf); }));
    VARPULIS_CHECK(rename_list(rule.shown_fields));
    for (std::string& field : rule.correlated_fields) {
      const Strings names = new_names(field);
      if (names.size() > 1)
        return refusal("a pipeline maps the correlated field `{}` to several fields", field, "map it to one");
      if (!names.empty()) field = names[0];
    }
    rule.applied_by_field = std::move(history);
    return {};
  }
};

}  // namespace

Transformation changing_fields(const std::function<Strings(const std::string&)>& rename) {
  return [rename](Draft& rule, const Scope& scope) {
    return FieldRenamer{rename, rule, scope, rule.applied_by_field}.rename_all();
  };
}

Transformation changing_items(const std::function<Result<void>(Detection&, Budget&)>& change) {
  return [change](Draft& rule, const Scope& scope) {
    return change_rule_leaves(rule, [&](Detection& leaf) -> Result<void> {
      if (!scope.item({.rule = rule, .item = &leaf.item}) || !scope.field({.rule = rule, .field = leaf.item.field}))
        return {};
      const std::vector<ItemValue> before = leaf.item.values;
      VARPULIS_CHECK(change(leaf, rule.budget));
      if (leaf.item.values != before) leaf.item.applied.push_back(scope.id);
      return {};
    });
  };
}

Transformation changing_patterns(const std::function<Result<Strings>(const std::string&, Budget&)>& change) {
  return changing_items([change](Detection& leaf, Budget& budget) -> Result<void> {
    if (leaf.item.kind != Item::Kind::pattern) return {};
    for (ItemValue& value : leaf.item.values) {
      for (const std::string& pattern : std::exchange(value.variants, {})) {
        VARPULIS_TRY(const Strings changed, change(pattern, budget));
        for (const std::string& each : changed) {
          if (changed.size() > 1 || each.size() > pattern.size()) VARPULIS_CHECK(budget.charge(each.size()));
          value.variants.push_back(each);
        }
      }
    }
    return {};
  });
}

}  // namespace varpulis::sigma
