#include "sigma/coverage.h"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>

#include "data/fingerprint.h"
#include "sigma/mappings.h"
#include "sigma/pattern.h"
#include "sigma/predicate.h"
#include "vpl/literals.h"

namespace varpulis::sigma {
namespace {

/// An `all` without operands needs nothing.
using Need = Expression;

bool needs_nothing(const Need& need) { return need.logic != Logic::leaf && need.operands.empty(); }

Need counted_field(Requirement& requirement, std::string name, std::string expression) {
  constexpr std::string_view parameters[] = {"log_source", "rule_needs", "for_grouping", "unused_mapping"};
  if (std::ranges::count(parameters, name) > 0) name.insert(0, "field_");
  Need need{.text = string_text(name)};
  requirement.fields.emplace(std::move(name), std::move(expression));
  return need;
}

/// `.coverage` counts an empty string as missing, but this expression has a value for it.
std::string existence_text(const std::string& subject) { return fmt::format("{0} == {0}", subject); }

bool may_match_empty(const Item& item) {
  const auto is_blank = [&](const std::string& variant) {
    if (item.kind == Item::Kind::pattern) return variant.find_first_not_of(any_text) == std::string::npos;
    return item.kind != Item::Kind::cidr && item.kind != Item::Kind::number;
  };
  return std::ranges::any_of(item.values,
                             [&](const ItemValue& value) { return std::ranges::any_of(value.variants, is_blank); });
}

Result<Need> item_need(const Item& item, bool wanted, Requirement& requirement, const FieldAccess& access) {
  Need all{.logic = Logic::all};
  for (const Item::Unknown& unknown : item.unknown)
    all.add(counted_field(requirement, fmt::format("{} (not in {})", item.field, unknown.layout),
                          fmt::format("if {} then null else true", unknown.condition)));
  if (item.field.empty() || item.holds_without_field() == wanted) return all;
  VARPULIS_TRY(const std::string subject, subject_text(item, access));
  if (wanted && !may_match_empty(item)) all.add(counted_field(requirement, item.field, subject));
  else all.add(counted_field(requirement, item.field + " (even empty)", existence_text(subject)));
  return all;
}

/// What the detection needs in order to have the `wanted` value.
Result<Need> detection_need(const Detection& detection, bool wanted, Requirement& requirement,
                            const FieldAccess& access) {
  if (detection.logic == Logic::leaf) return item_need(detection.item, wanted, requirement, access);
  if (detection.logic == Logic::negation) return detection_need(detection.operands[0], !wanted, requirement, access);
  Need need{.logic = (detection.logic == Logic::all) == wanted ? Logic::all : Logic::any};
  for (const Detection& operand : detection.operands) {
    VARPULIS_TRY(Need part, detection_need(operand, wanted, requirement, access));
    if (needs_nothing(part) && need.logic == Logic::any) return part;
    need.add(std::move(part));
  }
  return need;
}

/// Sorted and without repetitions, so that many rules have the same text.
std::string need_text(const Need& need, bool is_outermost) {
  if (need.logic == Logic::leaf) return need.text;
  std::set<std::string> parts;
  for (const Need& operand : need.operands) parts.insert(need_text(operand, false));
  if (!is_outermost && parts.size() == 1 && !parts.begin()->starts_with('[')) return *parts.begin();
  return fmt::format("[{}]", fmt::join(parts, ", "));
}

/// Counters survive a reload as long as the stream selects the same events.
std::string coverage_stream_text(std::string_view label, std::string_view event_type, const std::string& condition,
                                 const Strings& arguments) {
  constexpr std::size_t label_bytes_max = 60;
  std::string name(label.substr(0, label_bytes_max));
  std::ranges::replace_if(name, [](char c) { return !is_ascii_alphanumeric(c); }, '_');
  return fmt::format("stream Coverage_{}_{} = {}\n{}{}\n", name,
                     data::fingerprint(fmt::format("{}\n{}", label, condition)).substr(0, 12), name_text(event_type),
                     condition.empty() ? "" : operator_text("where", {condition}),
                     operator_text("coverage", arguments));
}

/// The requirements on the same events.
class SharedRequirements {
 public:
  void add(const Rule& rule, const Requirement& requirement) {
    fields_.insert(requirement.fields.begin(), requirement.fields.end());
    std::string members = "fields: " + requirement.needed;
    if (rule.requirements.back().input > 1)
      members += fmt::format(", input: {}, inputs_needed: {}", requirement.input, rule.inputs_needed);
    rules_[members].push_back(string_text(rule.stream));
  }

  [[nodiscard]] Strings arguments(const std::string& log_source, bool is_grouping) const {
    Strings entries, all{"log_source: " + string_text(log_source)};
    if (is_grouping) all.emplace_back("for_grouping: true");
    for (const auto& [members, rules] : rules_)
      entries.push_back(list_text(fmt::format("{{{}, rules: [", members), rules, "]}"));
    all.push_back(list_text("rule_needs: [", entries, "]"));
    for (const auto& [name, expression] : fields_) all.push_back(fmt::format("{}: {}", name_text(name), expression));
    return all;
  }

 private:
  std::map<std::string, std::string> fields_;
  std::map<std::string, Strings> rules_;  // by the other members of their entry
};

/// How many of its rules a correlation needs.
std::size_t rules_needed(const Document& document) {
  const Yaml& section = document.yaml["correlation"];
  const Yaml& condition = section["condition"];
  if (!section["type"].text.starts_with("temporal")) return 1;
  if (condition.items.empty()) return document.inputs.size();
  const auto bound = [&](std::string_view key) {
    const std::string& text = condition[key].text;
    return is_digits(text) ? static_cast<std::size_t>(vpl::integer_value(text).value_or(0)) : 0;
  };
  return std::min(document.inputs.size(), std::max({bound("gte"), bound("eq"), bound("gt") + 1}));
}

}  // namespace

Result<void> require_tested_fields(Requirement& requirement, const Detection& detection, const FieldAccess& access) {
  VARPULIS_TRY(Need need, detection_need(detection, true, requirement, access));
  Need all{.logic = Logic::all};
  all.add(std::move(need));
  requirement.needed = need_text(all, true);
  return {};
}

Result<void> require_all_fields(Requirement& requirement, const Strings& fields, const FieldAccess& access) {
  Need all{.logic = Logic::all};
  for (const std::string& field : fields) {
    VARPULIS_TRY(const std::string subject, access.nullable_text(field));
    // An empty string forms a group.
    all.add(counted_field(requirement, field, fmt::format("if {} is null then null else true", subject)));
  }
  requirement.needed = need_text(all, true);
  return {};
}

std::size_t inputs_needed(const Document& document) {
  if (document.kind == Document::Kind::rule) return 1;
  std::vector<std::size_t> counts(document.inputs.size());
  std::ranges::transform(document.inputs, counts.begin(), [](const Document* input) { return inputs_needed(*input); });
  std::ranges::sort(counts);
  counts.resize(rules_needed(document));
  return std::reduce(counts.begin(), counts.end());
}

Result<std::string> mapping_probes(const std::string& event_type) {
  std::string text;
  for (const Mapping& mapping : *built_in_mappings()) {
    if (mapping.signature.is_empty()) continue;
    VARPULIS_TRY(const std::string condition, predicate_text(mapping.signature, {.event_type = event_type}));
    text += coverage_stream_text("mapping " + mapping.name, event_type, condition,
                                 {"unused_mapping: " + string_text(mapping.name)});
  }
  return text;
}

std::string coverage_streams(const Translation& translation, std::string_view event_type) {
  std::map<std::tuple<bool, std::string, std::string>, SharedRequirements> streams;
  for (const Rule& rule : translation.rules)
    for (const Requirement& each : rule.requirements)
      streams[{each.is_grouping, each.log_source, each.condition}].add(rule, each);
  std::string text;
  for (const auto& [key, shared] : streams) {
    const auto& [is_grouping, log_source, condition] = key;
    text += coverage_stream_text(is_grouping ? "matches " + log_source : log_source, event_type, condition,
                                 shared.arguments(log_source, is_grouping));
  }
  return text + translation.mapping_probes;
}

}  // namespace varpulis::sigma
