#include "expr/field_reference.h"

#include "catalog/notice.h"
#include "data/member_paths.h"
#include "expr/arithmetic.h"
#include "expr/event_field.h"
#include "expr/event_text.h"

namespace varpulis::expr {

using data::Value;

void FieldReference::collect_fields(catalog::FieldUse& use) const {
  if (name.starts_with(first_of)) return collect_event_fields(name.substr(first_of.size()), use);
  if (name == all_values) use.everything = true;
  if (name.empty() || name == event_time || name == all_values) return;
  use.fields.insert(global ? catalog::Notice{.kind = catalog::Notice::Kind::hidden, .field = name, .stream = {}}.as_field() : name);
}

Value BoundField::value(std::size_t row) const {
  if (global != nullptr) return *global;
  if (column != nullptr && !column->is_missing(row)) return column->value(row);
  if (first_of != nullptr)
    return event_field_value(std::string_view(*first_of).substr(FieldReference::first_of.size()), *whole, row);
  if (whole != nullptr) return event_text_value(*whole, row);
  return keys != nullptr ? Value::timestamp({keys->time[row]}) : Value();
}

BoundField bind(const FieldReference& reference, const data::Rows& rows, const catalog::EvaluationContext& context) {
  BoundField bound;
  if (reference.name == FieldReference::all_values) {
    bound.whole = rows.batch.get();
  } else if (reference.name.starts_with(FieldReference::first_of)) {
    bound.whole = rows.batch.get();
    bound.first_of = &reference.name;
  } else if (!reference.global) {
    bound.column = rows.batch->find(reference.name);
    if (reference.is_time()) bound.keys = rows.keys.get();
  } else if (context.globals != nullptr && *reference.global < context.globals->entries.size()) {
    bound.global = &context.globals->entries[*reference.global].value;
  }
  return bound;
}

void QualifiedReference::collect_fields(catalog::FieldUse& use) const {
  use.fields.insert(alias + "." + name);
  use.fields.insert(alias + "_" + name);
  use.fields.insert(name);
  use.fields.insert(use.fields.contains(data::member_paths_request) ? data::member_path(alias, name) : alias);
}

Value BoundQualified::value(const data::Rows& rows, std::size_t i, bool& is_of_json) const {
  const std::size_t row = rows.row(i);
  for (const data::Column* column : {dotted, joined}) {
    if (column != nullptr && !column->is_missing(row)) return column->value(row);
  }
  const bool is_event = reference->alias_is_event || rows.type_of(i) == reference->alias;
  if (is_event && own != nullptr && !own->is_missing(row)) return own->value(row);
  const Value object = alias.value(row);
  if (is_event && object.is_missing()) return rows.keys && reference->name == "timestamp" ? Value::timestamp(rows.time(i)) : Value();
  Value found = member(object, reference->name, reference->null_safe);
  is_of_json = object.kind() == data::Kind::text && !found.is_missing();
  return found;
}

BoundQualified bind(const QualifiedReference& reference, const data::Rows& rows, const catalog::EvaluationContext& context) {
  const data::Batch& batch = *rows.batch;
  BoundQualified bound;
  bound.reference = &reference;
  bound.dotted = batch.find(reference.alias + "." + reference.name);
  bound.joined = batch.find(reference.alias + "_" + reference.name);
  bound.own = batch.find(reference.name);
  bound.alias = bind(FieldReference{.name = reference.alias, .global = std::nullopt}, rows, context);
  return bound;
}

}  // namespace varpulis::expr
