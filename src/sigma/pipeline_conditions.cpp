// The conditions under which a transformation applies to a rule, a detection item or a field name.
#include <re2/re2.h>

#include <algorithm>

#include "sigma/pattern.h"
#include "sigma/pipeline.h"

namespace varpulis::sigma {
namespace {

using Subject = const ConditionSubject&;
using VariantTest = std::function<bool(const std::string&)>;

/// As Python's re.match.
bool matches_prefix(const re2::RE2& expression, const std::string& text) {
  return expression.Match(text, 0, text.size(), re2::RE2::ANCHOR_START, nullptr, 0);
}

Result<PipelineTest> source_test(const Yaml& map) {
  return PipelineTest([source = SourceName::of(map)](Subject subject) { return source.covers(subject.rule.source); });
}

Result<PipelineTest> tag_test(const Yaml& map) {
  return PipelineTest([tag = map["tag"].text](Subject subject) {
    return std::ranges::count(subject.rule.document->metadata.tags, tag) > 0;
  });
}

Result<PipelineTest> contains_test(const Yaml& map) {
  return PipelineTest([map](Subject subject) {
    const Strings wanted{parse_pattern(map["value"].text)};
    const auto fits = [&](const Item* item) {
      return item->field == map["field"].text &&
             (map["value"].is_null() || std::ranges::count(item->values, wanted, &ItemValue::variants) > 0);
    };
    return std::ranges::any_of(items_of(subject.rule.detection), fits) ||
           std::ranges::any_of(items_of(subject.rule.source_condition), fits);
  });
}

Result<bool> wants_equality(const Yaml& map) {
  const std::string& operation = map["op"].text;
  if (operation.empty() || operation == "eq" || operation == "ne") return operation != "ne";
  return refusal("`op: {}` is not supported", operation, "use eq or ne");
}

Result<PipelineTest> attribute_test(const Yaml& map) {
  VARPULIS_TRY(const bool equal, wants_equality(map));
  return PipelineTest([map, equal](Subject subject) {
    const Yaml& attribute = subject.rule.document->yaml[map["attribute"].text];
    return !attribute.is_null() && (attribute.text == map["value"].text) == equal;
  });
}

Result<PipelineTest> state_test(const Yaml& map) {
  VARPULIS_TRY(const bool equal, wants_equality(map));
  return PipelineTest([map, equal](Subject subject) {
    const auto found = subject.rule.state.find(map["key"].text);
    return found != subject.rule.state.end() && (found->second == map["val"].text) == equal;
  });
}

Result<PipelineTest> applied_test(const Yaml& map) {
  return PipelineTest([id = map["processing_item_id"].text](Subject subject) {
    return subject.item == nullptr ? subject.rule.applied.contains(id)
                                   : std::ranges::count(subject.item->applied, id) > 0;
  });
}

Result<PipelineTest> applied_to_field_test(const Yaml& map) {
  return PipelineTest([id = map["processing_item_id"].text](Subject subject) {
    const auto found = subject.rule.applied_by_field.find(subject.field);
    return found != subject.rule.applied_by_field.end() && found->second.contains(id);
  });
}

Result<PipelineTest> fields_test(const Yaml& map) {
  const std::string& mode = map["mode"].text;
  if (!mode.empty() && mode != "plain" && mode != "re")
    return refusal("`mode: {}` is unknown", mode, "use plain or re");
  VARPULIS_TRY(Strings fields, map["fields"].strings());
  std::vector<std::shared_ptr<const re2::RE2>> expressions;
  if (mode == "re") {
    for (const std::string& field : std::exchange(fields, {})) {
      VARPULIS_TRY(expressions.emplace_back(), checked_regex(field));
    }
  }
  return PipelineTest([fields, expressions, includes = map["type"].text == "include_fields"](Subject subject) {
    const auto fits = [&](const auto& expression) {
      return !subject.field.empty() && matches_prefix(*expression, subject.field);
    };
    return (std::ranges::count(fields, subject.field) > 0 || std::ranges::any_of(expressions, fits)) == includes;
  });
}

Result<VariantTest> variant_test(const Yaml& map) {
  if (map["type"].text == "contains_wildcard") return VariantTest(has_markers);
  if (map["type"].text == "match_value")
    return VariantTest(
        [wanted = parse_pattern(map["value"].text)](const std::string& variant) { return variant == wanted; });
  VARPULIS_TRY(const auto expression, checked_regex(map["pattern"].text));
  return VariantTest(
      [expression](const std::string& variant) { return matches_prefix(*expression, written_pattern(variant)); });
}

Result<PipelineTest> values_test(const Yaml& map) {
  const bool needs_all = map["cond"].text == "all";
  if (!needs_all && map["cond"].text != "any")
    return refusal("`cond: {}` is unknown", map["cond"].text, "use any or all");
  VARPULIS_TRY(const bool negates, map["negate"].flag());
  VARPULIS_TRY(const VariantTest test, map["type"].text == "is_null" ? VariantTest() : variant_test(map));
  return PipelineTest([=](Subject subject) {
    const auto fits = [&](const ItemValue& value) {
      if (!test) return value.is_null;
      return (subject.item->kind == Item::Kind::pattern && std::ranges::any_of(value.variants, test)) != negates;
    };
    return needs_all ? std::ranges::all_of(subject.item->values, fits)
                     : std::ranges::any_of(subject.item->values, fits);
  });
}

struct ConditionType {
  std::string_view level, name, required, optional;
  Result<PipelineTest> (*read)(const Yaml&);
};

constexpr ConditionType condition_types[] = {
    {"rule", "logsource", "", "product category service", source_test},
    {"rule", "tag", "tag", "", tag_test},
    {"rule", "contains_field", "field", "", contains_test},
    {"rule", "contains_detection_item", "field value", "", contains_test},
    {"rule", "rule_attribute", "attribute value", "op", attribute_test},
    {"rule", "processing_state", "key val", "op", state_test},
    {"rule", "processing_item_applied", "processing_item_id", "", applied_test},
    {"detection_item", "match_string", "cond pattern", "negate", values_test},
    {"detection_item", "match_value", "cond value", "", values_test},
    {"detection_item", "contains_wildcard", "cond", "", values_test},
    {"detection_item", "is_null", "cond", "", values_test},
    {"detection_item", "processing_state", "key val", "op", state_test},
    {"detection_item", "processing_item_applied", "processing_item_id", "", applied_test},
    {"field_name", "include_fields", "fields", "mode", fields_test},
    {"field_name", "exclude_fields", "fields", "mode", fields_test},
    {"field_name", "processing_state", "key val", "op", state_test},
    {"field_name", "processing_item_applied", "processing_item_id", "", applied_to_field_test},
};

Result<PipelineTest> read_condition(const Yaml& map, std::string_view level) {
  std::string hint = "use one of:";
  for (const ConditionType& type : condition_types) {
    if (type.level != level) continue;
    hint.append(" ").append(type.name);
    if (type.name != map["type"].text) continue;
    VARPULIS_CHECK(check_parameters(map, type.required, type.optional));
    return type.read(map);
  }
  return refusal("the condition type `{}` is not supported", map["type"].text, hint);
}

bool formula_holds(const Formula& formula, const std::vector<PipelineTest>& tests, Subject subject) {
  const auto holds = [&](const Formula& operand) { return formula_holds(operand, tests, subject); };
  if (formula.logic == Logic::leaf) return tests[formula.index](subject);
  if (formula.logic == Logic::all) return std::ranges::all_of(formula.operands, holds);
  return std::ranges::any_of(formula.operands, holds) == (formula.logic == Logic::any);
}

Yaml take_entry(Yaml& map, const std::string& key) {
  Yaml entry = map[key];
  std::erase_if(map.items, [&](const Yaml& each) { return each.key == key; });
  return entry;
}

Result<PipelineTest> take_conditions(Yaml& step, const std::string& level) {
  const Yaml conditions = take_entry(step, level + "_conditions");
  const Yaml expression = take_entry(step, level + "_cond_expr");
  const Yaml linking = take_entry(step, level + "_cond_op");
  VARPULIS_TRY(const bool negates, take_entry(step, level + "_cond_not").flag());
  if (conditions.is_scalar())
    return refusal("`{}` is not a list", conditions.key, "start each condition with `- type:`");
  if (!linking.is_null() && linking.text != "and" && linking.text != "or")
    return refusal("`{}` cannot link conditions", linking.text, "use `and` or `or`");
  Formula formula{.logic = linking.text == "or" ? Logic::any : Logic::all};
  std::vector<PipelineTest> tests;
  Strings names;
  for (const Yaml& condition : conditions.items) {
    formula.operands.push_back({.index = tests.size()});
    names.push_back(condition.key);
    VARPULIS_TRY(tests.emplace_back(), read_condition(condition, level));
  }
  if (!expression.is_null()) {
    Budget budget;
    VARPULIS_TRY(formula, parse_formula(expression.text, names, budget));
  }
  return PipelineTest(
      [=](Subject subject) { return tests.empty() || formula_holds(formula, tests, subject) != negates; });
}

}  // namespace

Result<Scope> take_scope(Yaml& step) {
  Scope scope{.id = take_entry(step, "id").text};
  VARPULIS_TRY(const bool negates, step["rule_cond_not"].flag());
  for (const Yaml& condition : step["rule_conditions"].items)
    scope.names_source |= !negates && (condition["category"].is_scalar() || condition["service"].is_scalar());
  VARPULIS_TRY(scope.rule, take_conditions(step, "rule"));
  VARPULIS_TRY(scope.item, take_conditions(step, "detection_item"));
  VARPULIS_TRY(scope.field, take_conditions(step, "field_name"));
  return scope;
}

}  // namespace varpulis::sigma
