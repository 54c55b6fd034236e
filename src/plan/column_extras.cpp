#include "plan/column_extras.h"

#include "catalog/key_fields.h"

namespace varpulis::plan {
namespace {

/// So many streams with one key gain more than it takes to number its texts; one alone loses a little.
constexpr std::size_t streams_worth_codes = 4;

/// The field of the stage's input that reaches the operator `op` as `field`. Empty: none does.
std::string incoming_field(const Stage& stage, std::size_t op, std::string field) {
  while (op-- > 0 && !field.empty()) {
    const std::optional<catalog::CarriedField> before = stage.operators[op].spec->carried(field);
    field = before ? before->name : std::string();
  }
  return field;
}

/// The field of the incoming events by which the stream keeps them apart; empty: it does not, or computes its key.
std::string key_of(const Stage& stage) {
  for (std::size_t op = 0; op < stage.operators.size(); ++op) {
    const catalog::StateScope scope = stage.operators[op].spec->state_scope();
    if (scope.rows == catalog::StateScope::Rows::none) continue;
    if (!scope.key) return {};
    return incoming_field(stage, op, catalog::field_named_by(*scope.key));
  }
  return {};
}

}  // namespace

void add_extras(data::Projection& projection, const FieldsRead& read, const std::vector<Stage>& stages) {
  for (const auto& [type, use] : read) {
    if (use.passes_everything) projection.add_extras(type, {}, {.number_texts = true});
    for (const std::string& field : use.passed) projection.add_extras(type, field, {.number_texts = true});
    for (const std::string& field : use.searched) projection.add_extras(type, field, {.codes = true});
  }
  std::map<std::pair<std::string, std::string>, std::size_t> streams_by_key;  // by type and field
  for (const Stage& stage : stages) {
    const std::string field = key_of(stage);
    if (field.empty() || field.starts_with(catalog::qualified_mark)) continue;
    for (const Input& input : stage.inputs) {
      if (++streams_by_key[{input.type, field}] == streams_worth_codes) projection.add_extras(input.type, field, {.codes = true});
    }
  }
}

void add_durations(data::Projection& projection, sema::DurationFields fields, const std::vector<Stage>& stages) {
  for (std::size_t i = stages.size(); i-- > 0;) {
    const Stage& stage = stages[i];
    for (const std::string& field : std::set(fields[stage.name])) {  // a copy: a stream may have the name of its input
      const std::string incoming = incoming_field(stage, stage.operators.size(), field);
      if (incoming.empty()) continue;
      for (const Input& input : stage.inputs) fields[input.type].insert(incoming);
    }
  }
  for (const auto& [type, names] : fields) {
    if (projection.find(type) == nullptr) continue;
    for (const std::string& field : names) projection.add_extras(type, field, {.durations = true});
  }
}

}  // namespace varpulis::plan
