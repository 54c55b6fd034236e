#include "formats/avro/decoder.h"

#include "base/time_zone.h"
#include "data/typed_text.h"
#include "formats/shared/schema/logical_types.h"
#include "formats/shared/types/logical_values.h"

namespace varpulis::avro {
namespace {

using schema::Cell, schema::Cursor;

[[gnu::always_inline]] inline std::string_view take_sized(Cursor& from) {
  return from.bytes(static_cast<std::uint64_t>(schema::from_zigzag(from.varint())));
}

double take_float(Cursor& from) {
  const auto number = from.fixed<float>();
  return from.target == schema::Target::identity ? static_cast<double>(number) : codec::widen_float(number);
}

[[gnu::always_inline]] inline void set_finite(double number, Cursor& from, Cell& cell) {
  if (std::isfinite(number) || from.target != schema::Target::columns) [[likely]]
    return cell.set_real(number);
  ++from.not_finite;
  cell.set(Cell::Kind::null, 0);
}

void set_logical_number(const Type& type, std::int64_t number, const TimeZone* zone, Cell& cell) {
  if (type.logical == Logical::promoted) return cell.set_real(static_cast<double>(number));
  if (type.logical == Logical::time && (number < 0 || number >= ns_per_day / type.unit_ns))
    return cell.set_integer(number);
  schema::set_time(cell, number, type.unit_ns);
  if (type.logical == Logical::timestamp || cell.kind == Cell::Kind::integer) return;
  const EventTime local{static_cast<std::int64_t>(cell.bits)};
  const std::string whole = cell.kind == Cell::Kind::time ? format_time(local) : std::string(cell.value.as_text());
  std::string_view text = whole;
  text.remove_suffix(1);  // the zone
  if (type.logical == Logical::date) text = text.substr(0, text.find('T'));
  if (type.logical == Logical::time) text.remove_prefix(text.find('T') + 1);
  if (type.logical != Logical::local_timestamp || cell.kind != Cell::Kind::time)
    return cell.set_value(data::Value::text(text));
  cell.set_value(data::typed_text(text, data::Value::timestamp(zone == nullptr ? local : zone->to_utc(local))));
}

data::Value value_of_bytes(const Type& type, std::string_view bytes, Cursor& from) {
  if (type.logical == Logical::decimal)
    return schema::decimal_value(bytes, static_cast<std::int64_t>(type.scale), from);
  if (type.logical == Logical::duration) {
    Cursor parts(bytes);
    data::Map map;
    for (const char* const name : {"months", "days", "milliseconds"})
      map.set(name, data::Value::integer(parts.fixed<std::uint32_t>()));
    return data::Value::map(std::move(map));
  }
  if (type.logical != Logical::uuid) return codec::bytes_as_base64(bytes);
  std::string text;
  for (std::size_t i = 0; i < bytes.size(); ++i)
    text += fmt::format("{}{:02x}", i >= 4 && i <= 10 && i % 2 == 0 ? "-" : "", static_cast<unsigned char>(bytes[i]));
  return data::Value::text(text);
}

std::string_view take_bytes_of(const Type& type, Cursor& from) {
  if (type.kind == Kind::fixed) return from.bytes(type.size);
  return type.is_unsized ? from.bytes(from.left()) : take_sized(from);
}

void decode_bytes(const Type& type, Cursor& from, Cell& cell) {
  const std::string_view bytes = take_bytes_of(type, from);
  if (type.logical == Logical::promoted) return cell.set_text(from.checked_text(bytes));
  if (type.logical == Logical::decimal && bytes.size() > schema::decimal_bytes_max)
    return from.exceed("a decimal is longer than 64 bytes");
  if (cell.is_wanted) cell.set_value(value_of_bytes(type, bytes, from));
}

void decode_variable_decimal(Cursor& from, Cell& cell) {
  constexpr std::int64_t scale_min = -100, scale_max = 1000;  // the result is always finite
  const std::int64_t scale = take_long(from);
  const std::string_view bytes = take_sized(from);
  if (bytes.size() > schema::decimal_bytes_max || scale < scale_min || scale > scale_max)
    return from.exceed("a decimal is longer than 64 bytes, or its scale is not between -100 and 1000");
  if (cell.is_wanted) cell.set_value(schema::decimal_value(bytes, scale, from));
}

/// The number of items in the next block of an array or map. 0 ends it.
std::uint64_t take_block_count(Cursor& from) {
  const std::int64_t declared = take_long(from);
  auto count = static_cast<std::uint64_t>(declared);
  if (declared < 0) {
    count = 0 - count;
    from.varint();  // the size in bytes
  }
  return from.charge(std::min<std::uint64_t>(count, UINT32_MAX) * schema::scalar_cost) ? count : 0;
}

void decode_collection(const Type& type, Cursor& from, Cell& cell, std::size_t depth) {
  if (!from.enter(depth)) return;
  const bool is_map = type.kind == Kind::map;
  data::Array array;
  data::Map map;
  Cell item{.is_wanted = cell.is_wanted};
  while (std::uint64_t count = take_block_count(from)) {
    for (; count > 0 && from.error == nullptr; --count) {
      const std::string_view key = is_map ? from.checked_text(take_sized(from)) : std::string_view();
      decode_value(*type.children.front(), from, item, depth + 1);
      if (!cell.is_wanted) continue;
      if (is_map) schema::set_entry(map, key, item.to_value());
      else array.push_back(item.to_value());
    }
  }
  if (map.size() > codec::EventLimits().fields_max) from.is_irregular = true;
  if (cell.is_wanted) cell.set_value(is_map ? data::Value::map(std::move(map)) : data::Value::array(std::move(array)));
}

void decode_nested_record(const Type& type, Cursor& from, Cell& cell, std::size_t depth) {
  if (type.logical == Logical::decimal && from.target != schema::Target::identity)
    return decode_variable_decimal(from, cell);
  if (!from.enter(depth) || !from.charge(type.cost)) return;
  data::Map map;
  if (cell.is_wanted) map.reserve(type.children.size());
  for (std::size_t i = 0; i < type.children.size(); ++i) {
    decode_value(*type.children[i], from, cell, depth + 1);
    if (from.error != nullptr) return;  // the cell may still point into an earlier message
    if (cell.is_wanted) schema::set_entry(map, type.labels[i], cell.to_value());
  }
  if (map.size() > codec::EventLimits().fields_max) from.is_irregular = true;
  if (cell.is_wanted) cell.set_value(data::Value::map(std::move(map)));
}

[[gnu::always_inline]] inline void decode_integer(const Type& type, Cursor& from, Cell& cell) {
  const std::int64_t number = schema::from_zigzag(from.varint());
  if (type.logical == Logical::none || !cell.is_wanted) return cell.set_integer(number);
  if (type.logical == Logical::timestamp) return schema::set_time(cell, number, type.unit_ns);
  set_logical_number(type, number, from.zone, cell);
}

[[gnu::always_inline]] inline void decode_inline(const Type* type, Cursor& from, Cell& cell, std::size_t depth) {
  if (type->kind == Kind::choice) type = take_branch(*type, from);
  if (type == nullptr) return;
  // The most common types avoid the indirect jump.
  if (type->kind == Kind::string) return cell.set_text(from.checked_text(take_sized(from)));
  if (type->kind == Kind::int32 || type->kind == Kind::int64) return decode_integer(*type, from, cell);
  switch (type->kind) {
    case Kind::string:
    case Kind::int32:
    case Kind::int64:
    case Kind::choice:  // never a branch
    case Kind::null: return cell.set(Cell::Kind::null, 0);
    case Kind::boolean:
      cell.set(Cell::Kind::boolean, from.fixed<std::uint8_t>());
      if (cell.bits > 1) from.fail("a boolean is neither 0 nor 1");
      return;
    case Kind::float32: return set_finite(take_float(from), from, cell);
    case Kind::float64: return set_finite(from.fixed<double>(), from, cell);
    case Kind::bytes:
    case Kind::fixed: return decode_bytes(*type, from, cell);
    case Kind::enumeration: {
      const auto index = static_cast<std::uint64_t>(take_long(from));
      if (index >= type->labels.size()) return from.fail("an enum index is out of range");
      from.charge(type->labels[index].size());
      return cell.set_text(type->labels[index]);
    }
    case Kind::array:
    case Kind::map: return decode_collection(*type, from, cell, depth);
    case Kind::record: return decode_nested_record(*type, from, cell, depth);
    case Kind::constant: from.charge(type->cost); return cell.set_value(type->value);
  }
}

}  // namespace

data::Kind decoded_kind(const Type& type) {
  if (type.logical == Logical::timestamp || type.logical == Logical::local_timestamp) return data::Kind::timestamp;
  if (type.logical == Logical::decimal) return data::Kind::real;
  if (type.logical != Logical::none) return type.logical == Logical::duration ? data::Kind::map : data::Kind::text;
  switch (type.kind) {
    case Kind::null:
    case Kind::constant: return data::Kind::missing;
    case Kind::boolean: return data::Kind::boolean;
    case Kind::int32:
    case Kind::int64: return data::Kind::integer;
    case Kind::float32:
    case Kind::float64: return data::Kind::real;
    case Kind::array: return data::Kind::array;
    case Kind::map:
    case Kind::record: return data::Kind::map;
    case Kind::choice: break;
    default: return data::Kind::text;
  }
  const auto has_value = [](const Type* branch) { return branch->kind != Kind::null; };
  if (std::ranges::count_if(type.children, has_value) != 1) return data::Kind::missing;
  return decoded_kind(**std::ranges::find_if(type.children, has_value));
}

void decode_value(const Type& type, Cursor& from, Cell& cell, std::size_t depth) {
  decode_inline(&type, from, cell, depth);
}

void Type::decode(Cursor& from, std::span<Cell> cells) const {
  from.charge(cost);
  Cell* cell = cells.data();
  for (const Type* const field : children) decode_inline(field, from, *cell++, 1);
}

}  // namespace varpulis::avro
