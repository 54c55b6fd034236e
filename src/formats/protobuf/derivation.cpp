#include "formats/protobuf/derivation.h"

namespace varpulis::protobuf {
namespace {

using schema::RowType;

bool is_collection(const RowType& type) { return type.kind == RowType::Kind::list || type.kind == RowType::Kind::map; }

std::string item_type_name(const RowType& item) {
  switch (item.kind) {
    case RowType::Kind::boolean: return "bool";
    case RowType::Kind::integer: return "int64";
    case RowType::Kind::real: return "double";
    case RowType::Kind::text: return "string";
    case RowType::Kind::time: return ".google.protobuf.Timestamp";
    default: return "Record_" + item.name;
  }
}

Result<void> append_declaration(std::string& out, const RowType& record, std::string_view name, std::size_t indent) {
  out.append(indent, ' ') += fmt::format("message {} {{\n", name);
  std::uint32_t last = 0;
  for (const RowType& field : record.children) last = std::max(last, field.number);
  for (const RowType& field : record.children) {
    const RowType& item = is_collection(field) ? field.children.front() : field;
    if (item.kind == RowType::Kind::null) continue;
    if (is_collection(item))
      return Error(ErrorCode::invalid_data,
                   fmt::format("field `{}` nests arrays or maps directly, which Protobuf does not allow", field.name));
    std::string type = item_type_name(item);
    if (item.kind == RowType::Kind::record) VARPULIS_CHECK(append_declaration(out, item, type, indent + 2));
    if (field.kind == RowType::Kind::map) type = fmt::format("map<string, {}>", type);
    else type = fmt::format("{} {}", field.kind == RowType::Kind::list ? "repeated" : "optional", type);
    const std::uint32_t number = field.number == 0 || item.is_widened ? ++last : field.number;
    out.append(indent + 2, ' ') += fmt::format("{} {} = {};\n", type, field.name, number);
  }
  out.append(indent, ' ') += "}\n";
  return {};
}

std::optional<RowType::Kind> row_kind_of(const Field& field) {
  switch (field.type) {
    case FieldType::boolean: return RowType::Kind::boolean;
    case FieldType::int64: return RowType::Kind::integer;
    case FieldType::float64: return RowType::Kind::real;
    case FieldType::string: return RowType::Kind::text;
    case FieldType::message:
      return field.message->well_known == WellKnown::timestamp ? RowType::Kind::time : RowType::Kind::record;
    default: return std::nullopt;
  }
}

bool recover_fields(const Message& message, RowType& record, std::size_t depth, std::size_t& nodes) {
  for (const Field& field : message.fields) {
    const Field& item = field.is_map ? field.message->fields[1] : field;
    const std::optional<RowType::Kind> kind = row_kind_of(item);
    if (!kind || depth > schema::nesting_max || ++nodes > schema::derived_nodes_max) return false;
    RowType type{.kind = *kind, .name = message.labels[field.index], .number = field.number};
    if (kind == RowType::Kind::record && !recover_fields(*item.message, type, depth + 1, nodes)) return false;
    RowType& added = record.children.emplace_back(type);
    if (!field.is_repeated) continue;
    added.kind = field.is_map ? RowType::Kind::map : RowType::Kind::list;
    added.children.assign(1, type);
  }
  return true;
}

}  // namespace

Result<std::string> derive_schema(const RowType& type) {
  // In proto2 every reader distinguishes null from zero, and names that differ only in underscores do not collide.
  std::string text = fmt::format("syntax = \"proto2\";\npackage {};\n\nimport \"google/protobuf/timestamp.proto\";\n\n",
                                 schema::derived_namespace);
  VARPULIS_CHECK(append_declaration(text, type, type.name, 0));
  return text;
}

std::optional<RowType> row_type_of(const Message& message) {
  const std::string prefix = fmt::format("{}.", schema::derived_namespace);
  if (!message.name.starts_with(prefix)) return std::nullopt;
  RowType row{.kind = RowType::Kind::record, .name = message.name.substr(prefix.size())};
  std::size_t nodes = 0;
  return recover_fields(message, row, 0, nodes) ? std::optional(std::move(row)) : std::nullopt;
}

}  // namespace varpulis::protobuf
