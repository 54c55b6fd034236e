#include "apps/c_api/field_usage.h"

#include "apps/c_api/sensitive_uses.h"
#include "base/json_writer.h"
#include "catalog/aligned_windows.h"
#include "catalog/notice.h"
#include "catalog/pattern.h"
#include "data/any_case.h"
#include "data/member_paths.h"
#include "live/input_declarations.h"

namespace varpulis::c_api {
namespace {

void add_utc_window(const catalog::OperatorSpec& spec, std::set<SensitiveUse>& uses) {
  const catalog::AlignedWindows* windows = spec.aligned_windows();
  const catalog::PatternPtr pattern = spec.pattern();
  if (pattern && pattern->trends && pattern->trends->window && pattern->trends->window->aligned)
    windows = &*pattern->trends->window->aligned;
  if (windows == nullptr || windows->grid.zone != nullptr) return;
  uses.insert(
      {.operation = ".window", .field = {}, .period_ns = windows->grid.in_months ? ns_per_day : windows->grid.slide});
}

JsonObject projected_fields(const data::Projection& projection) {
  const auto is_field = [](const std::string& name) {
    return !data::is_member_path(name) && !data::is_any_case(name) && !catalog::Notice::is_notice(name) &&
           name != catalog::FieldUse::times_of_elements;
  };
  JsonObject types;
  for (const std::string& name : projection.types()) {
    const data::Projection::Type& type = *projection.find(name);
    std::vector<std::string> fields;
    std::ranges::copy_if(type.fields, std::back_inserter(fields), is_field);
    types.set_json(name, type.everything ? "null" : JsonList::of(fields).text());
  }
  return types;
}

}  // namespace

std::string field_usage_json(const engine::Compilation& compilation) {
  const plan::Plan& plan = *compilation.plan;
  codec::ReaderOptions reading;
  live::use_declarations(reading, plan);
  JsonObject time_fields;
  for (const codec::TimeWords& time : reading.times) {
    if (!time.field.empty()) time_fields.set(time.event, data::unmarked(time.field));
  }
  std::set<SensitiveUse> uses = sensitive_uses(compilation.program);
  for (const plan::Stage& stage : plan.stages) {
    for (const catalog::BoundOperator& bound : stage.operators) add_utc_window(*bound.spec, uses);
  }
  JsonList ordered, in_utc;
  for (const SensitiveUse& use : uses) {
    JsonObject entry;
    entry.set("operation", use.operation).set("field", use.field);
    if (use.period_ns == 0) ordered.add(entry);
    else in_utc.add(entry.set("period_ns", use.period_ns));
  }
  return JsonObject()
      .set("fields", projected_fields(plan.projection))
      .set("time_fields", time_fields)
      .set("any_case", !plan.sql.tables.empty())
      .set("only_table", reading.only_table)
      .set("ordered", ordered)
      .set("in_utc", in_utc)
      .text();
}

}  // namespace varpulis::c_api
