#include "plan/field_origins.h"

#include <algorithm>

#include "catalog/key_fields.h"
#include "data/any_case.h"

namespace varpulis::plan {
namespace {

constexpr std::size_t field_origins_max = 64;  // bounds the work in long chains and nested merges

bool is_supplied_by_engine(std::string_view field) {
  return data::name_matches(field, "timestamp") || field.starts_with('#') || field.starts_with(catalog::qualified_mark);
}

bool may_compute_field(const catalog::OperatorSpec& spec, const std::string& field) {
  if (spec.lineage().begins || spec.pattern()) return true;
  if ((field == "window_start" || field == "window_end") && spec.describe().find("window") != std::string::npos)
    return true;
  return std::ranges::count(spec.fields_added(), field) > 0;
}

}  // namespace

FieldOrigins::FieldOrigins(const Plan& plan) {
  for (const Stage& stage : plan.stages) {
    streams_.emplace(stage.name, &stage);
    for (const std::string& route : stage.routes) generated_.emplace(route);
    if (stage.settings.event_time) generated_.emplace(stage.settings.event_time->late_to);
  }
  for (const Timer& timer : plan.timers) generated_.emplace(timer.type);
}

std::vector<InputField> FieldOrigins::of(const RowsAt& rows, const std::vector<std::string>& fields) const {
  std::vector<InputField> found;
  for (const std::string& field : fields) {
    if (!trace(rows, field, found)) return {};
  }
  return found;
}

bool FieldOrigins::trace(const RowsAt& rows, std::string field, std::vector<InputField>& found) const {
  if (rows.type.empty()) {
    for (std::size_t op = rows.op; op-- > 0;) {
      const catalog::OperatorSpec& spec = *rows.stage->operators[op].spec;
      std::optional<catalog::CarriedField> carried = spec.carried(field);
      if (!carried || carried->name.empty() || may_compute_field(spec, field)) return false;
      field = std::move(carried->name);
    }
    return std::ranges::all_of(rows.stage->inputs, [&](const Input& input) {
      return !input.type.empty() && trace({.stage = rows.stage, .type = input.type}, field, found);
    });
  }
  if (is_supplied_by_engine(field) || generated_.contains(rows.type) || found.size() == field_origins_max) return false;
  const auto stream = streams_.find(rows.type);
  const bool is_stream = stream != streams_.end() && stream->second != rows.stage;
  found.push_back({.type = rows.type, .field = field, .is_stream = is_stream});
  return !is_stream ||
         trace({.stage = stream->second, .op = stream->second->operators.size()}, std::move(field), found);
}

}  // namespace varpulis::plan
