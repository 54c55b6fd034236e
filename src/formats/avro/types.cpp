#include "formats/avro/types.h"

#include <set>

#include "codec/bad_record.h"
#include "formats/shared/schema/document.h"
#include "formats/shared/schema/logical_types.h"

namespace varpulis::avro {
namespace {

using schema::items_at, schema::member_of, schema::text_at;

constexpr std::size_t name_bytes_max = 1024, record_fields_max = 4096;
/// In the order of Kind.
constexpr std::string_view primitive_names[] = {"null", "boolean", "int", "long", "float", "double", "bytes", "string"};

struct TimeType {
  std::string_view name;
  Logical logical;
  std::int64_t unit_ns;
};
/// Debezium has its own names, in the attribute `connect.name`.
constexpr TimeType time_types[] = {{"date", Logical::date, ns_per_day},
                                   {"time-millis", Logical::time, ns_per_ms},
                                   {"time-micros", Logical::time, ns_per_us},
                                   {"timestamp-millis", Logical::timestamp, ns_per_ms},
                                   {"timestamp-micros", Logical::timestamp, ns_per_us},
                                   {"timestamp-nanos", Logical::timestamp, 1},
                                   {"local-timestamp-millis", Logical::local_timestamp, ns_per_ms},
                                   {"local-timestamp-micros", Logical::local_timestamp, ns_per_us},
                                   {"local-timestamp-nanos", Logical::local_timestamp, 1},
                                   {"io.debezium.time.Date", Logical::date, ns_per_day},
                                   {"io.debezium.time.Time", Logical::time, ns_per_ms},
                                   {"io.debezium.time.MicroTime", Logical::time, ns_per_us},
                                   {"io.debezium.time.NanoTime", Logical::time, 1},
                                   {"io.debezium.time.Timestamp", Logical::local_timestamp, ns_per_ms},
                                   {"io.debezium.time.MicroTimestamp", Logical::local_timestamp, ns_per_us},
                                   {"io.debezium.time.NanoTimestamp", Logical::local_timestamp, 1}};

/// The specification requires that unknown and invalid logical types are ignored.
void set_logical_type(Type& type, const data::Value& json) {
  constexpr std::int64_t precision_max = 1000;
  std::string_view name = text_at(json, "logicalType");
  if (name.empty()) name = text_at(json, "connect.name");
  for (const TimeType& time : time_types) {
    if (time.name != name || (type.kind != Kind::int32 && type.kind != Kind::int64)) continue;
    type.logical = time.logical;
    type.unit_ns = time.unit_ns;
  }
  if (name == "uuid" && type.size == 16) type.logical = Logical::uuid;
  if (name == "duration" && type.size == 12) type.logical = Logical::duration;
  if (name != "decimal" || (type.kind != Kind::bytes && type.kind != Kind::fixed)) return;
  const std::int64_t precision = schema::integer_in(member_of(json, "precision"), 1, precision_max).value_or(0);
  const std::int64_t scale = schema::integer_in(member_of(json, "scale")).value_or(0);
  if (precision == 0 || scale < 0 || scale > precision) return;
  type.logical = Logical::decimal;
  type.precision = static_cast<std::size_t>(precision);
  type.scale = static_cast<std::size_t>(scale);
}

/// Debezium's form of a NUMERIC column that declares no scale.
bool is_variable_decimal(const Type& record, const data::Value& json) {
  constexpr std::string_view name = "io.debezium.data.VariableScaleDecimal";
  return (record.name == name || text_at(json, "connect.name") == name) && record.children.size() == 2 &&
         record.children[0]->kind == Kind::int32 && record.children[1]->kind == Kind::bytes;
}

std::string full_name(std::string_view name, std::string_view space) {
  if (space.empty() || name.find('.') != std::string_view::npos) return std::string(name);
  return fmt::format("{}.{}", space, name);
}

}  // namespace

Error invalid_schema(std::string_view cause) {
  return {ErrorCode::invalid_data, fmt::format("invalid Avro schema: {}", cause)};
}

void Type::add_field(std::string_view label, Type* type, data::Value declaration) {
  labels.emplace_back(label);
  children.push_back(type);
  declarations.push_back(std::move(declaration));
  cost += label.size() + schema::scalar_cost;
}

Type* Types::add(Kind kind, std::string_view name) {
  Type& type = all_.emplace_back();
  type.kind = kind;
  type.name = name;
  return &type;
}

Result<Type*> Types::parse_name(std::string_view name, std::string_view space) {
  if (const auto* const found = std::ranges::find(primitive_names, name); found != std::end(primitive_names))
    return add(static_cast<Kind>(found - primitive_names), name);
  auto named = named_.find(full_name(name, space));
  if (named == named_.end()) named = named_.find(name);
  if (named == named_.end()) return invalid_schema(fmt::format("unknown type `{}`", codec::excerpt(name)));
  return named->second;
}

Result<Type*> Types::parse_union(const data::Array& branches, std::string_view space) {
  Type* const type = add(Kind::choice, "union");
  for (const data::Value& json : branches) {
    VARPULIS_TRY(Type* const branch, parse(json, space));
    if (branch->kind == Kind::choice) return invalid_schema("a union contains another union");
    type->children.push_back(branch);
  }
  return type;
}

Result<void> Types::parse_fields(Type& record, const data::Value& json) {
  if (member_of(json, "fields").kind() != data::Kind::array || items_at(json, "fields").size() > record_fields_max)
    return invalid_schema(fmt::format("`fields` of {} must be an array of at most {}", record.name, record_fields_max));
  const std::size_t dot = record.name.rfind('.');
  const std::string space = record.name.substr(0, dot == std::string::npos ? 0 : dot);
  std::set<std::string_view> seen;
  for (const data::Value& field : items_at(json, "fields")) {
    const std::string_view name = text_at(field, "name");
    if (name.empty() || !seen.insert(name).second)
      return invalid_schema(fmt::format("{} has the empty or duplicate field name `{}`", record.name, name));
    VARPULIS_TRY(Type* const type, parse(member_of(field, "type"), space));
    record.add_field(name, type, field);
  }
  return {};
}

Result<Type*> Types::parse_named(Kind kind, const data::Value& json, std::string_view space) {
  if (!member_of(json, "namespace").is_absent()) space = text_at(json, "namespace");
  Type* const type = add(kind, full_name(text_at(json, "name"), space));
  if (text_at(json, "name").empty() || type->name.size() > name_bytes_max)
    return invalid_schema(fmt::format("each {} needs a name of 1 to {} bytes", text_at(json, "type"), name_bytes_max));
  named_[type->name] = type;  // references may define the same type more than once
  for (const data::Value& alias : items_at(json, "aliases")) {
    if (alias.kind() == data::Kind::text) type->aliases.emplace_back(alias.as_text());
  }
  if (kind == Kind::record) {
    VARPULIS_CHECK(parse_fields(*type, json));
    if (is_variable_decimal(*type, json)) type->logical = Logical::decimal;
  } else if (kind == Kind::fixed) {
    const auto size = schema::integer_in(member_of(json, "size"), 0, 1 << 20);
    if (!size) return invalid_schema(fmt::format("`size` of {} must be between 0 and 1 MB", type->name));
    type->size = static_cast<std::size_t>(*size);
    set_logical_type(*type, json);
  } else {
    for (const data::Value& symbol : items_at(json, "symbols")) {
      if (symbol.kind() != data::Kind::text)
        return invalid_schema(fmt::format("a symbol of {} is not a string", type->name));
      type->labels.emplace_back(symbol.as_text());
    }
    type->value = member_of(json, "default");
  }
  return type;
}

Result<Type*> Types::parse(const data::Value& json, std::string_view space) {
  if (json.kind() == data::Kind::text) return parse_name(json.as_text(), space);
  if (json.kind() == data::Kind::array) return parse_union(json.as_array(), space);
  if (json.kind() != data::Kind::map) return invalid_schema("a type is missing, or is not a name, object or array");
  const std::string_view name = text_at(json, "type");
  if (name == "record" || name == "error") return parse_named(Kind::record, json, space);
  if (name == "enum") return parse_named(Kind::enumeration, json, space);
  if (name == "fixed") return parse_named(Kind::fixed, json, space);
  if (name == "array" || name == "map") {
    VARPULIS_TRY(Type* const item, parse(member_of(json, name == "map" ? "values" : "items"), space));
    Type* const collection = add(name == "map" ? Kind::map : Kind::array, name);
    collection->children.push_back(item);
    return collection;
  }
  VARPULIS_TRY(Type* const type, parse(member_of(json, "type"), space));
  if (type->kind <= Kind::string) set_logical_type(*type, json);
  return type;
}

}  // namespace varpulis::avro
