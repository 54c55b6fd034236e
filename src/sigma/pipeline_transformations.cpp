// The types of transformations.
#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>

#include "codec/utf8.h"
#include "sigma/pattern.h"
#include "sigma/pipeline_changes.h"

namespace varpulis::sigma {
namespace {

using StringMapping = std::vector<std::pair<std::string, Strings>>;

Result<StringMapping> read_mapping(const Yaml& step) {
  StringMapping mapping;
  for (const Yaml& entry : step["mapping"].items) {
    VARPULIS_TRY(Strings targets, entry.strings());
    if (targets.empty())
      return refusal("`{}` is mapped to nothing", entry.key, "use `drop_detection_item` to remove a test");
    mapping.emplace_back(entry.key, std::move(targets));
  }
  return mapping;
}

Result<Transformation> map_fields(const Yaml& step, const Variables&) {
  VARPULIS_TRY(const StringMapping mapping, read_mapping(step));
  return changing_fields([mapping, is_whole = step["type"].text == "field_name_mapping"](const std::string& field) {
    Strings names;
    for (const auto& [from, targets] : mapping) {
      if (is_whole ? field != from : field.empty() || !field.starts_with(from)) continue;
      for (const std::string& target : targets) names.push_back(target + field.substr(from.size()));
      break;
    }
    return names;
  });
}

Result<Transformation> affix_fields(const Yaml& step, const Variables&) {
  return changing_fields([step](const std::string& field) {
    return field.empty() ? Strings() : Strings{step["prefix"].text + field + step["suffix"].text};
  });
}

Result<Transformation> drop_items(const Yaml&, const Variables&) {
  return changing_items([](Detection& leaf, Budget&) {
    leaf = Detection();
    return Result<void>();
  });
}

Result<Transformation> set_values(const Yaml& step, const Variables&) {
  Budget parsing;
  VARPULIS_TRY(const Detection replacement, parse_item("", step["value"], parsing));
  return changing_items([replacement](Detection& leaf, Budget& budget) {
    leaf.item = {.field = leaf.item.field,
                 .values = replacement.item.values,
                 .applied = leaf.item.applied,
                 .origin = leaf.item.origin};
    return budget.charge(size_bytes(leaf));
  });
}

Result<Transformation> map_strings(const Yaml& step, const Variables&) {
  VARPULIS_TRY(const StringMapping mapping, read_mapping(step));
  std::map<std::string, Strings> patterns;
  for (const auto& [from, targets] : mapping)
    for (const std::string& target : targets) patterns[parse_pattern(from)].push_back(parse_pattern(target));
  return changing_patterns([patterns](const std::string& pattern, Budget&) {
    const auto found = patterns.find(pattern);
    return found == patterns.end() ? Strings{pattern} : found->second;
  });
}

Result<Transformation> replace_strings(const Yaml& step, const Variables&) {
  VARPULIS_TRY(const auto expression, checked_regex(step["regex"].text));
  std::string replacement = step["replacement"].text;
  re2::RE2::GlobalReplace(&replacement, R"(\\(?:(\\)|g<(\d)>))", R"(\\\1\2)");  // Python's \g<1> is \1
  if (std::string unused; !expression->CheckRewriteString(replacement, &unused))
    return refusal("the replacement `{}` is not supported", replacement, R"(use only \\ and the groups \1 to \9)");
  return changing_patterns([=](const std::string& pattern, Budget&) -> Result<Strings> {
    std::string text = written_pattern(pattern);
    VARPULIS_CHECK(Budget().charge(text.size() * replacement.size()));
    if (re2::RE2::GlobalReplace(&text, *expression, replacement) == 0) return Strings{pattern};
    if (!codec::is_utf8(text))
      return refusal("`{}` splits a character", expression->pattern(), "match whole characters");
    return Strings{parse_pattern(text, pattern.find(placeholder_mark) != std::string::npos)};
  });
}

struct PlaceholderFiller {
  Strings included, excluded;
  std::optional<Variables> variables;  // none: wildcards

  [[nodiscard]] Result<Strings> patterns_of(const std::string& label) const {
    const bool is_chosen =
        (included.empty() || std::ranges::count(included, label) > 0) && std::ranges::count(excluded, label) == 0;
    if (!is_chosen) return Strings{std::string(1, placeholder_mark).append(label).append(1, placeholder_mark)};
    if (!variables) return Strings{std::string(1, any_text)};
    const auto found = variables->find(label);
    if (found == variables->end())
      return refusal("the placeholder `%{}%` has no value", label, "add it to `vars` in the pipeline");
    VARPULIS_TRY(Strings values, found->second.strings());
    for (std::string& value : values) value = parse_pattern(value);
    return values;
  }

  Result<Strings> operator()(std::string_view rest, Budget& budget) const {
    Strings filled(1);
    for (std::size_t begin = rest.find(placeholder_mark); begin != std::string_view::npos;
         begin = rest.find(placeholder_mark)) {
      const std::size_t end = rest.find(placeholder_mark, begin + 1);
      VARPULIS_TRY(const Strings values, patterns_of(std::string(rest.substr(begin + 1, end - begin - 1))));
      for (const std::string& front : std::exchange(filled, {})) {
        for (const std::string& value : values) {
          VARPULIS_CHECK(budget.charge(front.size() + value.size() + rest.size()));
          filled.emplace_back(front).append(rest.substr(0, begin)).append(value);
        }
      }
      rest.remove_prefix(end + 1);
    }
    for (std::string& each : filled) each += rest;
    return filled;
  }
};

Result<Transformation> fill_placeholders(const Yaml& step, const Variables& variables) {
  PlaceholderFiller filler;
  VARPULIS_TRY(filler.included, step["include"].strings());
  VARPULIS_TRY(filler.excluded, step["exclude"].strings());
  if (step["type"].text == "value_placeholders") filler.variables = variables;
  return changing_patterns(filler);
}

Result<void> fill_template(Yaml& node, Draft& rule) {
  const std::pair<std::string_view, std::string> parts[] = {
      {"product", rule.source.product}, {"category", rule.source.category}, {"service", rule.source.service}};
  for (const auto& [part, value] : parts) {
    for (const std::string& variable : {fmt::format("${}", part), fmt::format("${{{}}}", part)}) {
      for (auto at = node.text.find(variable); at != std::string::npos;
           at = node.text.find(variable, at + value.size())) {
        VARPULIS_CHECK(rule.budget.charge(node.text.size() + value.size()));
        node.text.replace(at, variable.size(), value);
      }
    }
  }
  for (Yaml& item : node.items) VARPULIS_CHECK(fill_template(item, rule));
  return {};
}

Result<Transformation> add_condition(const Yaml& step, const Variables&) {
  VARPULIS_TRY(const bool is_template, step["template"].flag());
  VARPULIS_TRY(const bool negates, step["negated"].flag());
  Budget trial;
  VARPULIS_CHECK(parse_search(step["conditions"], trial));
  return Transformation([=](Draft& rule, const Scope& scope) -> Result<void> {
    Yaml conditions = step["conditions"];
    if (is_template) VARPULIS_CHECK(fill_template(conditions, rule));
    VARPULIS_TRY(Detection added, parse_search(conditions, rule.budget));
    rule.is_source_mapped |= scope.names_source && !negates;
    if (negates) added = negated(std::move(added));
    if (rule.claims != nullptr) {
      rule.claims->operands.push_back(std::move(added));
      return {};
    }
    Detection both;
    both.operands.push_back(std::move(rule.source_condition));
    both.operands.push_back(std::move(added));
    simplify(both);
    rule.source_condition = std::move(both);
    return {};
  });
}

Result<Transformation> change_source(const Yaml& step, const Variables&) {
  return Transformation([source = SourceName::of(step)](Draft& rule, const Scope&) {
    rule.source = source;
    return Result<void>();
  });
}

Result<Transformation> set_rule_state(const Yaml& step, const Variables&) {
  return Transformation([step](Draft& rule, const Scope&) {
    rule.state[step["key"].text] = step["val"].text;
    return Result<void>();
  });
}

Result<Transformation> change_shown_fields(const Yaml& step, const Variables&) {
  const std::string& type = step["type"].text;
  VARPULIS_TRY(const Strings fields, step[type == "set_field" ? "fields" : "field"].strings());
  return Transformation([type, fields](Draft& rule, const Scope&) {
    if (type == "set_field") rule.shown_fields.clear();
    for (const std::string& field : fields) {
      if (type == "remove_field") std::erase(rule.shown_fields, field);
      else rule.shown_fields.push_back(field);
    }
    return Result<void>();
  });
}

Result<Transformation> refuse_rule(const Yaml& step, const Variables&) {
  const auto fail = [text = step["message"].text](auto&, auto&) -> Result<void> {
    return refusal("a pipeline refuses the rule: {}", text, "change the rule or the pipeline");
  };
  return step["type"].text == "rule_failure" ? Transformation(fail) : changing_items(fail);
}

struct TransformationType {
  std::string_view name, required, optional;
  Result<Transformation> (*read)(const Yaml&, const Variables&);
};

constexpr TransformationType transformation_types[] = {
    {"field_name_mapping", "mapping", "", map_fields},
    {"field_name_prefix_mapping", "mapping", "", map_fields},
    {"field_name_prefix", "prefix", "", affix_fields},
    {"field_name_suffix", "suffix", "", affix_fields},
    {"drop_detection_item", "", "", drop_items},
    {"set_value", "value", "", set_values},
    {"map_string", "mapping", "", map_strings},
    {"replace_string", "regex replacement", "", replace_strings},
    {"value_placeholders", "", "include exclude", fill_placeholders},
    {"wildcard_placeholders", "", "include exclude", fill_placeholders},
    {"add_condition", "conditions", "template negated name", add_condition},
    {"change_logsource", "", "product category service", change_source},
    {"set_state", "key val", "", set_rule_state},
    {"add_field", "field", "", change_shown_fields},
    {"remove_field", "field", "", change_shown_fields},
    {"set_field", "fields", "", change_shown_fields},
    {"rule_failure", "message", "", refuse_rule},
    {"detection_item_failure", "message", "", refuse_rule},
};

}  // namespace

Result<Transformation> read_transformation(const Yaml& step, const Variables& variables) {
  for (const TransformationType& type : transformation_types) {
    if (type.name != step["type"].text) continue;
    VARPULIS_CHECK(check_parameters(step, type.required, type.optional));
    return type.read(step, variables);
  }
  return refusal("the transformation type `{}` is not supported", step["type"].text,
                 "see the transformations in the Sigma reference");
}

}  // namespace varpulis::sigma
