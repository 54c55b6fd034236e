#include "formats/shared/table/table_schema.h"

namespace varpulis::codec {
namespace {

ExportedType exported_type_of(const data::Value& value) {
  switch (value.kind()) {
    case data::Kind::boolean: return ExportedType::boolean;
    case data::Kind::integer: return ExportedType::integer;
    case data::Kind::real: return ExportedType::real;
    case data::Kind::text: return ExportedType::text;
    case data::Kind::timestamp: return ExportedType::timestamp;
    case data::Kind::duration: return value.as_integer() < 0 ? ExportedType::json : ExportedType::duration;
    case data::Kind::array: return ExportedType::list;
    case data::Kind::map: return ExportedType::record;
    default: return ExportedType::null;
  }
}

ExportedType common_exported_type(ExportedType a, ExportedType b) {
  const auto is_number = [](ExportedType type) { return type == ExportedType::integer || type == ExportedType::real; };
  if (a == b || a == ExportedType::null) return b;
  return is_number(a) && is_number(b) ? ExportedType::real : ExportedType::json;
}

/// Parquet has no empty groups, and a double would round large ints.
void resolve_json_fields(TableField& field) {
  const bool is_empty = field.type == ExportedType::record && field.children.empty();
  if (is_empty || (field.type == ExportedType::real && field.has_large_integers)) field.type = ExportedType::json;
  if (field.type == ExportedType::json) field = {.name = field.name, .type = ExportedType::json};
  for (TableField& child : field.children) resolve_json_fields(child);
}

}  // namespace

std::size_t TableField::find(std::string_view child, std::size_t guess) const {
  if (guess < child_index.size() && children[guess].name == child) return guess;
  const auto found = child_index.find(child);
  return found == child_index.end() ? children.size() : found->second;
}

void TableSchema::add(const data::Map& record) {
  if (!widen_members(root_, record, 0)) overflows_ = true;
}

/// False: a member has no field.
bool TableSchema::widen_members(TableField& record, const data::Map& members, std::size_t depth) {
  bool fits = true;
  std::size_t index = 0;
  for (const auto& [name, value] : members.entries()) {
    index = record.find(name, index);
    if (index == record.children.size()) {
      const bool is_allowed = depth == 0 ? name != overflow_column : index < members_max;
      // Arrow names are C strings.
      if (!is_allowed || fields_ >= fields_max || name.find('\0') != std::string::npos) {
        fits = false;
        continue;
      }
      ++fields_;
      record.children.push_back({.name = name});
      record.child_index.emplace(name, index);
    }
    widen(record.children[index++], value, depth + 1);
  }
  return fits;
}

void TableSchema::widen(TableField& field, const data::Value& value, std::size_t depth) {
  constexpr std::int64_t exact_max = std::int64_t{1} << 53U;
  if (value.is_absent()) return;
  field.type = depth > depth_max ? ExportedType::json : common_exported_type(field.type, exported_type_of(value));
  if (value.kind() == data::Kind::integer && (value.as_integer() > exact_max || value.as_integer() < -exact_max))
    field.has_large_integers = true;
  if (field.type == ExportedType::list) {
    if (field.children.empty()) field.children.push_back({.name = "element"});
    for (const data::Value& element : value.as_array()) widen(field.children.front(), element, depth + 1);
  } else if (field.type == ExportedType::record && !widen_members(field, value.as_map(), depth)) {
    field.type = ExportedType::json;
  }
}

TableField TableSchema::finish() && {
  if (overflows_) root_.children.push_back({.name = std::string(overflow_column), .type = ExportedType::json});
  if (root_.children.empty()) {
    add([] {
      data::Map envelope;
      envelope.set("event_type", data::Value::text(""));
      envelope.set("timestamp", data::Value::timestamp({}));
      return envelope;
    }());
  }
  resolve_json_fields(root_);
  return std::move(root_);
}

}  // namespace varpulis::codec
