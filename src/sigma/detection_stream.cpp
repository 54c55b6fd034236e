// From a detection rule to a `.where`.
#include <fmt/format.h>

#include <algorithm>

#include "sigma/coverage.h"
#include "sigma/log_sources.h"
#include "sigma/mappings.h"
#include "sigma/predicate.h"
#include "sigma/program.h"

namespace varpulis::sigma {
namespace {

Result<Draft> filtered_draft(const Document& document, const Strings& fields) {
  Draft draft{.document = &document,
              .source = document.source,
              .shown_fields = context_fields(document.source),
              .correlated_fields = fields};
  VARPULIS_TRY(const Strings listed, document.yaml["fields"].strings());
  draft.shown_fields.insert(draft.shown_fields.end(), listed.begin(), listed.end());
  draft.detection.operands.push_back(document.detection);
  for (const Document* filter : document.filters) {
    VARPULIS_CHECK(draft.budget.charge(size_bytes(filter->detection)));
    draft.detection.operands.push_back(filter->detection);
  }
  return draft;
}

Result<Detection> default_source_condition(const Draft& rule, const Detection& detection, bool uses_mappings) {
  VARPULIS_TRY(Detection built_in, built_in_condition(rule.source, detection));
  if (!uses_mappings) return built_in;
  Detection all;
  VARPULIS_TRY(all.operands.emplace_back(), mapped_source_condition(rule, detection, std::move(built_in)));
  all.operands.push_back(registry_condition(rule.source, detection));
  return all;
}

/// Pipelines decide which built-in condition applies, and also rename its fields. They therefore run twice.
Result<void> map_draft(Draft& draft, const Pipeline& pipeline, bool uses_mappings) {
  Draft trial = pipeline.empty() ? Draft{.document = draft.document, .source = draft.source} : draft;
  VARPULIS_CHECK(pipeline.apply(trial));
  if (!trial.is_source_mapped) {
    VARPULIS_TRY(draft.source_condition, default_source_condition(trial, draft.detection, uses_mappings));
  }
  VARPULIS_CHECK(pipeline.apply(draft));
  simplify(draft.source_condition);
  simplify(draft.detection);
  if (draft.detection.is_empty())
    return refusal("a pipeline drops every test of the rule", "", "restrict `drop_detection_item`");
  // The service already fixes the event's own channel, so the rule means the data item, as in event 104.
  return change_leaves(draft.detection, [&](Detection& leaf) {
    leaf.item.prefers_event_data =
        leaf.item.field == "Channel" && draft.source.product == "windows" && !draft.source.service.empty();
    return Result<void>();
  });
}

Result<std::vector<ShownField>> fields_to_show(const Draft& draft, const FieldAccess& access) {
  Strings names = draft.shown_fields;
  for (const Item* item : items_of(draft.detection))
    names.push_back(item->prefers_event_data ? "EventData_" + item->field : item->field);
  std::vector<ShownField> shown;
  std::set<std::string_view> seen;
  for (const std::string& field : names) {
    if (!seen.insert(field).second) continue;
    VARPULIS_TRY(std::string text, field.empty() ? std::string("event_text()") : access.nullable_text(field));
    shown.push_back({.name = field.empty() ? "event_text" : field, .expression = std::move(text)});
  }
  return shown;
}

/// Whether the log source admits events without a channel only because the rule itself tests EventID.
bool relies_on_event_id(const Draft& draft) {
  const auto admits_no_channel = [](const Item* item) {
    return item->field == "Channel" && std::ranges::any_of(item->values, &ItemValue::is_null);
  };
  return draft.source.product == "windows" && draft.source.category.empty() &&
         std::ranges::any_of(items_of(draft.source_condition), admits_no_channel) &&
         std::ranges::count(items_of(draft.detection), std::string_view("EventID"), &Item::field) > 0;
}

/// `selects` is the condition of the log source, and `matches` that of the whole rule.
Result<void> add_requirements(Rule& rule, const Draft& draft, const FieldAccess& access, std::string selects,
                              const std::string& matches) {
  if (relies_on_event_id(draft)) selects = fmt::format("({}) and (coalesce(Channel, EventID) is not null)", selects);
  const std::string source = draft.document->source.text();
  const std::size_t input = rule.requirements.empty() ? 1 : rule.requirements.back().input + 1;
  rule.requirements.push_back({.log_source = source, .condition = std::move(selects), .input = input});
  VARPULIS_CHECK(require_tested_fields(rule.requirements.back(), draft.detection, access));
  if (draft.correlated_fields.empty()) return {};
  rule.requirements.push_back({.log_source = source, .condition = matches, .input = input, .is_grouping = true});
  return require_all_fields(rule.requirements.back(), draft.correlated_fields, access);
}

}  // namespace

Result<StreamText> detection_stream(const Document& document, const Strings& fields, ProgramText& program) {
  const std::string& type = program.options.event_type;
  VARPULIS_TRY(Draft draft, filtered_draft(document, fields));
  VARPULIS_CHECK(map_draft(draft, program.pipeline, program.options.uses_mappings));
  FieldAccess access{.event_type = type};
  if (program.options.uses_mappings) VARPULIS_CHECK(add_mapped_fields(draft, access));

  Expression condition{.logic = Logic::all};
  std::string source_text;
  if (!draft.source_condition.is_empty()) {
    // Layouts are recognized by their own field names.
    VARPULIS_TRY(Expression selects, predicate(draft.source_condition, {.event_type = type}));
    VARPULIS_TRY(source_text, expression_text(selects));
    condition.add(std::move(selects));
  }
  VARPULIS_TRY(Expression detects, predicate(draft.detection, access));
  condition.add(std::move(detects));
  VARPULIS_TRY(const std::string text, expression_text(condition));
  VARPULIS_CHECK(add_requirements(program.rule, draft, access, std::move(source_text), text));

  StreamText stream{.definition = fmt::format("{}\n{}", name_text(type), operator_text("where", {text}))};
  for (const std::string& field : draft.correlated_fields) {
    VARPULIS_TRY(stream.fields.emplace_back(), access.nullable_text(field));
  }
  VARPULIS_TRY(stream.shown, fields_to_show(draft, access));
  return stream;
}

}  // namespace varpulis::sigma
