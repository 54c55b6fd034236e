#include "formats/avro/derivation.h"

#include "base/json_writer.h"

namespace varpulis::avro {
namespace {

using schema::RowType;

std::string record_schema(const RowType& type, const std::string& name);

/// `name` is that of a record at this place. It is the path, and so is the same in every version.
std::string nullable_schema(const RowType& type, const std::string& name) {
  std::string text;
  switch (type.kind) {
    case RowType::Kind::null: return R"("null")";
    case RowType::Kind::boolean: text = R"("boolean")"; break;
    case RowType::Kind::integer: text = R"("long")"; break;
    case RowType::Kind::real: text = R"("double")"; break;
    case RowType::Kind::text: text = R"("string")"; break;
    case RowType::Kind::time: text = R"({"type":"long","logicalType":"timestamp-micros"})"; break;
    case RowType::Kind::list:
      text = JsonObject().set("type", "array").set_json("items", nullable_schema(type.children.front(), name)).text();
      break;
    case RowType::Kind::map:
      text = JsonObject().set("type", "map").set_json("values", nullable_schema(type.children.front(), name)).text();
      break;
    case RowType::Kind::record: text = record_schema(type, name); break;
  }
  return fmt::format(R"(["null",{}])", text);
}

std::string record_schema(const RowType& type, const std::string& name) {
  JsonList fields;
  for (const RowType& field : type.children) {
    const std::string nullable = nullable_schema(field, fmt::format("{}_fields.{}_record", name, field.name));
    fields.add(JsonObject().set("name", field.name).set_json("type", nullable).set("default", nullptr));
  }
  return JsonObject().set("type", "record").set("name", name).set("fields", fields).text();
}

bool recover_row_type(const Type& declared, RowType& row, std::size_t depth, std::size_t& nodes) {
  if (depth > schema::nesting_max || ++nodes > schema::derived_nodes_max) return false;
  const Type& type = declared.kind == Kind::choice && declared.children.size() == 2 ? *declared.children[1] : declared;
  switch (type.kind) {
    case Kind::null: break;
    case Kind::boolean: row.kind = RowType::Kind::boolean; break;
    case Kind::int64: row.kind = type.logical == Logical::none ? RowType::Kind::integer : RowType::Kind::time; break;
    case Kind::float64: row.kind = RowType::Kind::real; break;
    case Kind::string: row.kind = RowType::Kind::text; break;
    case Kind::array: row.kind = RowType::Kind::list; break;
    case Kind::map: row.kind = RowType::Kind::map; break;
    case Kind::record: row.kind = RowType::Kind::record; break;
    default: return false;
  }
  for (std::size_t i = 0; i < type.children.size(); ++i) {
    row.children.push_back({.name = type.kind == Kind::record ? type.labels[i] : row.name});
    if (!recover_row_type(*type.children[i], row.children.back(), depth + 1, nodes)) return false;
  }
  return schema::is_identifier(row.name);
}

}  // namespace

std::string derive_schema(const RowType& type) {
  return record_schema(type, fmt::format("{}.{}", schema::derived_namespace, type.name));
}

std::optional<RowType> row_type_of(const Type& record) {
  const std::string prefix = fmt::format("{}.", schema::derived_namespace);
  if (!record.name.starts_with(prefix)) return std::nullopt;
  RowType row{.name = record.name.substr(prefix.size())};
  std::size_t nodes = 0;
  return recover_row_type(record, row, 0, nodes) ? std::optional(std::move(row)) : std::nullopt;
}

}  // namespace varpulis::avro
