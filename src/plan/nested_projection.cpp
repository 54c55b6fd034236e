// Here a plain name in a FieldUse means that the whole value is needed. Code that ignores the request for paths
// reports plain names, which is always safe.
#include "plan/nested_projection.h"

#include "catalog/input_columns.h"
#include "data/member_paths.h"
#include "plan/column_extras.h"

namespace varpulis::plan {
namespace {

void merge_path_use(catalog::FieldUse& into, const catalog::FieldUse& from) {
  into.everything = into.everything || from.everything;
  into.fields.insert(from.fields.begin(), from.fields.end());
}

catalog::FieldUse with_whole_fields(const catalog::FieldUse& use) {
  catalog::FieldUse whole;
  whole.everything = use.everything;
  for (const std::string_view name : use.fields) {
    if (name != data::member_paths_request)
      whole.fields.emplace(data::is_member_path(name) ? data::field_of_member_path(name) : name);
  }
  return whole;
}

/// Whether the operator's output is computed by its expressions alone, so that no input field passes through.
bool computes_all_output(const catalog::OperatorSpec& spec) {
  catalog::FieldUse all;
  all.everything = true;
  return !spec.passes_event() && spec.pattern() == nullptr && !spec.fields_read(std::move(all)).everything;
}

catalog::FieldUse paths_read_by_operator(const catalog::OperatorSpec& spec, catalog::FieldUse of_output) {
  const bool is_stateless = spec.state_scope().rows == catalog::StateScope::Rows::none && !spec.holds_rows();
  if (is_stateless && spec.passes_event()) {
    of_output.fields.emplace(data::member_paths_request);
    return spec.fields_read(std::move(of_output));
  }
  catalog::FieldUse use = spec.fields_read(with_whole_fields(of_output));
  // A window keeps whole rows, including the fields that only other streams read.
  use.everything = use.everything || spec.passes_event();
  if (!computes_all_output(spec)) return use;
  catalog::FieldUse own;
  spec.collect_fields(own);
  for (const std::string& name : own.fields) use.fields.erase(name);
  use.fields.emplace(data::member_paths_request);
  spec.collect_fields(use);
  return use;
}

catalog::FieldUse paths_read_by_stage(const Stage& stage, FieldsRead& read) {
  catalog::FieldUse use = read[stage.name];
  for (const std::string& route : stage.routes) merge_path_use(use, read[route]);
  use.everything = use.everything || stage.outputs_final;
  for (std::size_t i = stage.operators.size(); i-- > 0;)
    use = paths_read_by_operator(*stage.operators[i].spec, std::move(use));
  // Whole rows wait for the watermark, and warnings show the late ones.
  use.everything = use.everything || stage.settings.event_time.has_value();
  // Paths have exact names, which SQL does not know.
  use.everything |= std::ranges::count(stage.operators, catalog::input_columns_name, &catalog::BoundOperator::name) > 0;
  return use;
}

}  // namespace

void add_member_paths(data::Projection& projection, const std::vector<Stage>& stages) {
  FieldsRead read;
  for (std::size_t i = stages.size(); i-- > 0;) {
    catalog::FieldUse use = paths_read_by_stage(stages[i], read);
    use.fields.emplace(data::member_paths_request);
    for (const Input& input : stages[i].inputs) {
      merge_path_use(read[input.type], use);
      if (input.filter) input.filter->collect_fields(read[input.type]);
    }
  }
  for (const auto& [type, use] : read) {
    if (use.everything) continue;
    for (const std::string& name : use.fields) {
      if (data::is_member_path(name) && !use.fields.contains(data::field_of_member_path(name)))
        projection.add_field(type, name);
    }
  }
}

}  // namespace varpulis::plan
