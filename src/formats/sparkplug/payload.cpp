#include "formats/sparkplug/payload.h"

#include <array>

#include <fmt/format.h>

#include "base/base64.h"
#include "formats/shared/compression/block_compression.h"
#include "formats/shared/schema/logical_types.h"
#include "formats/shared/types/logical_values.h"

namespace varpulis::protobuf::sparkplug {
namespace {

using data::Value;

enum DataType : std::uint8_t {
  int8 = 1,
  int16,
  int32,
  int64,
  float32 = 9,
  float64,
  date_time = 13,
  first_array = 22,  // arrays of the types 1 to 13 follow, in that order
  boolean_array = 32,
  string_array,
  last_array,
};

/// Metrics, properties and data set cells list their value fields in this order, from different numbers.
enum Slot : std::uint8_t { int_slot, long_slot, float_slot, double_slot, boolean_slot, string_slot, slot_count };

Value number_value(std::uint64_t type, std::uint64_t bits) {
  schema::Cell cell;
  if (type >= int8 && type <= int64) {
    const std::uint64_t unused = 64 - (std::uint64_t{4} << type);
    cell.set_integer(static_cast<std::int64_t>(bits << unused) >> unused);
  } else if (type == date_time) {
    schema::set_time(cell, static_cast<std::int64_t>(bits), ns_per_ms);
  } else {
    cell.set_unsigned(bits);
  }
  return cell.to_value();
}

/// Null if no scalar field is set.
Value scalar_value(const Fields& fields, std::uint64_t first, std::uint64_t type, schema::Cursor& status) {
  if (const WireField* const found = fields.find(first + int_slot))
    return number_value(type, static_cast<std::uint32_t>(found->bits));
  if (const WireField* const found = fields.find(first + long_slot)) return number_value(type, found->bits);
  if (const WireField* const found = fields.find(first + float_slot)) return Value::real(float_of_bits(found->bits));
  if (const WireField* const found = fields.find(first + double_slot))
    return Value::real(std::bit_cast<double>(found->bits));
  if (const WireField* const found = fields.find(first + boolean_slot)) return Value::boolean(found->bits != 0);
  const WireField* const text = fields.find(first + string_slot);
  return text == nullptr ? Value::null() : Value::text(status.checked_text(text->bytes));
}

Value take_array_item(std::uint64_t array_type, schema::Cursor& from) {
  const std::uint64_t type = array_type - first_array + 1;
  if (array_type == string_array) {
    const std::string_view text = from.checked_text(from.bytes(from.rest().find('\0')));
    from.bytes(1);
    return Value::text(text);
  }
  if (type == float32) return Value::real(codec::widen_float(from.fixed<float>()));
  if (type == float64) return Value::real(from.fixed<double>());
  std::uint64_t bits = 0;
  from.bytes(type == date_time ? sizeof bits : std::size_t{1} << ((type - 1) % 4))
      .copy(reinterpret_cast<char*>(&bits), sizeof bits);
  return number_value(type, bits);
}

Value array_value(std::uint64_t type, std::string_view bytes, schema::Cursor& status) {
  data::Array items;
  schema::Cursor from(bytes);
  if (type == boolean_array) {
    const std::uint64_t count = from.fixed<std::uint32_t>();
    const std::string_view bits = from.bytes((count + 7) / 8);
    for (std::size_t i = 0; i < count && from.error == nullptr && status.charge(schema::scalar_cost); ++i)
      items.push_back(Value::boolean((static_cast<unsigned char>(bits[i / 8]) & (0x80U >> (i % 8))) != 0));
  } else {
    while (from.left() > 0 && status.charge(schema::scalar_cost)) items.push_back(take_array_item(type, from));
  }
  if (from.error != nullptr) status.fail(from.error);
  return Value::array(std::move(items));
}

Value data_set_value(const Fields& set, schema::Cursor& status) {
  constexpr std::uint64_t column_field = 2, type_field = 3, row_field = 4;
  const std::vector<std::string_view> columns = set.repeated(column_field);
  std::vector<std::uint64_t> types;
  for (const WireField& field : set.all()) {
    if (field.number != type_field) continue;
    if (field.wire != Wire::sized) types.push_back(field.bits);
    for (schema::Cursor packed(field.bytes); packed.left() > 0;) types.push_back(packed.varint());
  }
  data::Array rows;
  for (const std::string_view bytes : set.repeated(row_field)) {
    const std::vector<std::string_view> cells = Fields(bytes, status).repeated(1);
    if (cells.size() > std::min(columns.size(), types.size())) status.fail("a data set row has too many cells");
    data::Map row;
    for (std::size_t i = 0; i < cells.size() && status.error == nullptr; ++i) {
      status.charge(columns[i].size() + schema::scalar_cost);
      schema::set_entry(row, status.checked_text(columns[i]),
                        scalar_value(Fields(cells[i], status), 1, types[i], status));
    }
    rows.push_back(Value::map(std::move(row)));
  }
  return Value::array(std::move(rows));
}

Value property_value(const Fields& property, schema::Cursor& status, std::size_t depth) {
  constexpr std::uint64_t type_field = 1, null_field = 2, first_value = 3, set_field = first_value + slot_count;
  if (property.bits(null_field) != 0) return Value::null();
  if (const WireField* const set = property.find(set_field)) return property_map(set->bytes, status, depth + 1);
  const WireField* const list = property.find(set_field + 1);
  if (list == nullptr) return scalar_value(property, first_value, property.bits(type_field), status);
  data::Array sets;
  for (const std::string_view set : Fields(list->bytes, status).repeated(1))
    sets.push_back(property_map(set, status, depth + 1));
  return Value::array(std::move(sets));
}

std::optional<std::string_view> compressed_body(std::string_view payload) {
  schema::Cursor from(payload);
  std::string_view uuid, body;
  for (WireField field; take_field(from, field);) {
    if (field.number == payload_uuid) uuid = field.bytes;
    if (field.number == payload_body) body = field.bytes;
  }
  return from.error == nullptr && uuid == "SPBV1.0_COMPRESSED" ? std::optional(body) : std::nullopt;
}

}  // namespace

Result<std::string_view> uncompressed(std::string_view payload, std::string& buffer) {
  constexpr std::size_t bytes_max = 4U << 20U;
  const std::optional<std::string_view> body = compressed_body(payload);
  if (!body) return payload;
  // This codec recognizes the headers of both algorithms, GZIP and DEFLATE (zlib).
  Result<std::string> inner = codec::decompress_block(codec::BlockCodec::gzip, *body, bytes_max);
  if (!inner && inner.error().code() == ErrorCode::limit_exceeded)
    return Error(
        ErrorCode::limit_exceeded,
        fmt::format("its {} compressed bytes expand to more than {} MB. Hint: publish fewer metrics in each message",
                    body->size(), bytes_max >> 20U));
  if (!inner || compressed_body(*inner))
    return Error(
        ErrorCode::invalid_data,
        fmt::format(
            "cannot decompress its body of {} bytes. Hint: make the node compress it once, with GZIP or DEFLATE",
            body->size()));
  buffer = std::move(*inner);
  return std::string_view(buffer);
}

std::optional<Topic> Topic::parse(std::string_view topic) {
  if (!codec::is_utf8(topic)) return std::nullopt;
  std::array<std::string_view, 5> levels;
  for (std::string_view& level : levels) {
    level = topic.substr(0, topic.find('/'));
    topic.remove_prefix(std::min(topic.size(), level.size() + 1));
  }
  const auto& [space, group, kind, node, device] = levels;
  if (space != "spBv1.0" || kind.empty() || !topic.empty()) return std::nullopt;
  if (group == "STATE" && node.empty()) return Topic{.group = {}, .kind = group, .node = kind, .device = {}};
  const std::string_view verb = kind.substr(1);
  if (node.empty() || kind.front() != (device.empty() ? 'N' : 'D')) return std::nullopt;
  if (verb != "BIRTH" && verb != "DATA" && verb != "DEATH" && verb != "CMD") return std::nullopt;
  return Topic{.group = group, .kind = kind, .node = node, .device = device};
}

Fields::Fields(std::string_view bytes, schema::Cursor& status) {
  schema::Cursor from(bytes);
  for (WireField field; take_field(from, field) && status.charge(sizeof field);) all_.push_back(field);
  if (from.error != nullptr) status.fail(from.error);
}

const WireField* Fields::find(std::uint64_t number) const {
  const auto found = std::ranges::find(all_.rbegin(), all_.rend(), number, &WireField::number);
  return found == all_.rend() ? nullptr : &*found;
}

std::uint64_t Fields::bits(std::uint64_t number) const {
  const WireField* const found = find(number);
  return found == nullptr ? 0 : found->bits;
}

std::string_view Fields::bytes(std::uint64_t number) const {
  const WireField* const found = find(number);
  return found == nullptr ? std::string_view() : found->bytes;
}

std::vector<std::string_view> Fields::repeated(std::uint64_t number) const {
  std::vector<std::string_view> items;
  for (const WireField& field : all_) {
    if (field.number == number) items.push_back(field.bytes);
  }
  return items;
}

bool has_unknown_sign(const Fields& metric, std::size_t depth) {
  if (metric.bits(metric_is_null) != 0 || depth > schema::nesting_max) return false;
  if (const WireField* const instance = metric.find(metric_template)) {
    schema::Cursor status(instance->bytes);  // metric_value() reports corruption
    return std::ranges::any_of(Fields(instance->bytes, status).repeated(template_member), [&](std::string_view member) {
      return has_unknown_sign(Fields(member, status), depth + 1);
    });
  }
  return metric.bits(metric_datatype) == 0 &&
         (metric.bits(metric_first_value) > INT32_MAX || metric.bits(metric_first_value + 1) > INT64_MAX);
}

Value metric_value(const Fields& metric, schema::Cursor& status, std::size_t depth) {
  constexpr std::uint64_t bytes_field = 16, data_set_field = 17;
  const std::uint64_t type = metric.bits(metric_datatype);
  if (metric.bits(metric_is_null) != 0 || !status.enter(depth)) return Value::null();
  if (const WireField* const found = metric.find(bytes_field))
    return type >= first_array && type <= last_array ? array_value(type, found->bytes, status)
                                                     : Value::text(to_base64(found->bytes));
  if (const WireField* const set = metric.find(data_set_field))
    return data_set_value(Fields(set->bytes, status), status);
  const WireField* const instance = metric.find(metric_template);
  if (instance == nullptr) return scalar_value(metric, metric_first_value, type, status);
  data::Map members;
  for (const std::string_view bytes : Fields(instance->bytes, status).repeated(template_member)) {
    const Fields member(bytes, status);
    if (member.bytes(metric_name).empty()) status.fail("a template member has no name");
    schema::set_entry(members, status.checked_text(member.bytes(metric_name)), metric_value(member, status, depth + 1));
  }
  return Value::map(std::move(members));
}

Value property_map(std::string_view bytes, schema::Cursor& status, std::size_t depth) {
  const Fields set(bytes, status);
  const std::vector<std::string_view> keys = set.repeated(1), values = set.repeated(2);
  if (keys.size() != values.size()) status.fail("a property set has different numbers of keys and values");
  data::Map map;
  for (std::size_t i = 0; i < keys.size() && status.enter(depth); ++i)
    schema::set_entry(map, status.checked_text(keys[i]), property_value(Fields(values[i], status), status, depth));
  return Value::map(std::move(map));
}

}  // namespace varpulis::protobuf::sparkplug
