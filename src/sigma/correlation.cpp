#include "sigma/correlation.h"

#include <fmt/format.h>

#include <algorithm>

#include "sigma/pattern.h"
#include "vpl/literals.h"

namespace varpulis::sigma {
namespace {

Result<Correlation::Type> correlation_type(std::string_view word) {
  using Type = Correlation::Type;
  constexpr std::pair<std::string_view, Type> types[] = {{"event_count", Type::event_count},
                                                         {"value_count", Type::value_count},
                                                         {"value_sum", Type::value_sum},
                                                         {"value_avg", Type::value_avg},
                                                         {"value_median", Type::value_percentile},
                                                         {"value_percentile", Type::value_percentile},
                                                         {"temporal", Type::temporal},
                                                         {"temporal_ordered", Type::temporal_ordered}};
  std::string hint = "use one of:";
  for (const auto& type : types) {
    if (type.first == word) return type.second;
    hint.append(" ").append(type.first);
  }
  return refusal("the correlation type `{}` is unknown", word, hint);
}

Result<std::string> timespan_text(const std::string& text) {
  if (text.size() > 1 && is_digits(text.substr(0, text.size() - 1)) &&
      text.find_first_of("smhdw") != std::string::npos) {
    const auto span = vpl::duration_value(text);
    if (span && *span > 0 && span <= vpl::duration_value("3650d")) return text;
  }
  return refusal("`{}` is not a timespan", text, "write a whole number and s, m, h, d or w, from 1s to 3650d");
}

Result<void> read_bounds(const Yaml& section, std::size_t rules, Correlation& correlation) {
  const Yaml& condition = section["condition"];
  const bool has_percentile = section["type"].text == "value_percentile";
  const bool has_field = !correlation.is_temporal() && correlation.type != Correlation::Type::event_count;
  if (condition.is_scalar())
    return refusal("the Boolean correlation condition `{}` is not supported", condition.text,
                   "write a count, such as `gte: 2`");
  VARPULIS_CHECK(condition.allow_keys(
      fmt::format("gt gte lt lte eq neq{}{}", has_field ? " field" : "", has_percentile ? " percentile" : "")));
  for (const Yaml& entry : condition.items) {
    if (relation_operator(entry.key).empty()) continue;
    const auto number = canonical_number(entry.text);
    if (!number) return refusal("the bound `{}` is not a number", entry.text, "write a decimal number");
    correlation.has_upper_bound |= entry.key == "lt" || entry.key == "lte" || entry.key == "neq";
    correlation.bounds.push_back(fmt::format("{} {}", relation_operator(entry.key), *number));
  }
  const Strings all_rules{fmt::format(">= {}", rules)};
  if (correlation.is_temporal() &&
      (correlation.bounds.empty() || correlation.bounds == Strings{fmt::format("== {}", rules)}))
    correlation.bounds = all_rules;
  if (correlation.bounds.empty())
    return refusal("the correlation has no bound", "", "add a condition, such as `gte: 10`");
  if (correlation.type == Correlation::Type::temporal_ordered && correlation.bounds != all_rules)
    return refusal("temporal_ordered does not support the condition `{}`", correlation.bounds[0],
                   "remove it to require all rules");
  if (has_percentile) {
    const std::string& text = condition["percentile"].text;
    if (!is_digits(text) || vpl::integer_value(text).value_or(101) > 100)
      return refusal("`{}` is not a percentile", text, "set `percentile` in the condition to an integer from 0 to 100");
    correlation.percentile = text;
  }
  return {};
}

Result<Strings> measured_fields(const Yaml& section, const Correlation& correlation) {
  if (correlation.is_temporal() || correlation.type == Correlation::Type::event_count) return Strings();
  VARPULIS_TRY(Strings fields, section["condition"]["field"].strings());
  if (fields.size() == 1 || (fields.size() > 1 && correlation.type == Correlation::Type::value_count)) return fields;
  return refusal("{} needs one field", section["type"].text, "set `field` in the condition");
}

Result<Strings> without_aliases(Strings fields, const Yaml& aliases, const Document& input) {
  for (std::string& field : fields) {
    const Yaml& alias = aliases[field];
    if (alias.is_null()) continue;
    const Yaml& by_name = alias[input.yaml["name"].text];
    const Yaml& target = by_name.is_null() ? alias[input.metadata.id] : by_name;
    if (!target.is_scalar())
      return refusal("the alias {}", fmt::format("`{}` has no field for `{}`", field, input.metadata.title),
                     "list every rule under it");
    field = target.text;
  }
  return fields;
}

}  // namespace

Result<Correlation> read_correlation(const Document& document) {
  const Yaml& section = document.yaml["correlation"];
  VARPULIS_CHECK(section.allow_keys("type rules group-by timespan condition aliases generate"));
  if (!section["aliases"].is_null() && !section["aliases"].is_map())
    return refusal("`aliases` is not a map", "", "write `alias: {rule: field}`");
  const std::size_t rules = document.inputs.size();
  Correlation correlation;
  VARPULIS_TRY(correlation.type, correlation_type(section["type"].text));
  VARPULIS_TRY(correlation.timespan, timespan_text(section["timespan"].text));
  VARPULIS_TRY(correlation.group_by, section["group-by"].strings());
  VARPULIS_CHECK(read_bounds(section, rules, correlation));
  VARPULIS_TRY(Strings fields, measured_fields(section, correlation));
  fields.insert(fields.begin(), correlation.group_by.begin(), correlation.group_by.end());
  if (std::max(rules, fields.size()) > correlation_parts_max)
    return refusal("the correlation has more than {} rules or fields", std::to_string(correlation_parts_max),
                   "split it");
  if (correlation.type == Correlation::Type::value_percentile && rules > 1)
    return refusal("{} supports only one rule", section["type"].text, "combine the detections in one rule");
  if (correlation.is_temporal() && rules == 1) correlation.type = Correlation::Type::temporal;
  for (const Document* input : document.inputs) {
    VARPULIS_TRY(correlation.input_fields.emplace_back(), without_aliases(fields, section["aliases"], *input));
  }
  return correlation;
}

}  // namespace varpulis::sigma
