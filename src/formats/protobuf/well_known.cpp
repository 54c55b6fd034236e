#include "formats/protobuf/well_known.h"

#include <charconv>

#include "base/base64.h"
#include "data/typed_text.h"
#include "formats/shared/schema/logical_types.h"

namespace varpulis::protobuf {
namespace {

/// The member of google.protobuf.Value for a kind.
std::size_t json_member_of(const data::Value& value) {
  switch (data::is_wide_integer(value) ? data::Kind::real : value.kind()) {
    case data::Kind::missing:
    case data::Kind::null: return 0;
    case data::Kind::text:
    case data::Kind::timestamp: return 2;
    case data::Kind::boolean: return 3;
    case data::Kind::map: return 4;
    case data::Kind::array: return 5;
    default: return 1;
  }
}

/// The fewest decimals that preserve the number.
std::size_t scale_of(const data::Value& number) {
  if (number.kind() != data::Kind::real) return 0;
  char buffer[400];
  const std::string_view text(buffer,
                              std::to_chars(buffer, std::end(buffer), number.as_real(), std::chars_format::fixed).ptr);
  return text.size() - 1 - std::min(text.find('.'), text.size() - 1);
}

}  // namespace

WellKnown well_known_kind(const Message& message) {
  using FieldType::bytes, FieldType::int32, FieldType::int64, FieldType::uint32;
  const std::string_view name = message.name;
  const auto has = [&fields = message.fields](std::initializer_list<FieldType> types) {
    return std::ranges::equal(
        fields, types, [](const Field& field, FieldType type) { return field.type == type && !field.is_repeated; });
  };
  if (name == "google.protobuf.Timestamp" && has({int64, int32})) return WellKnown::timestamp;
  if (name == "google.protobuf.Duration" && has({int64, int32})) return WellKnown::duration;
  if (name == "confluent.type.Decimal" && has({bytes, uint32, int32})) return WellKnown::decimal;
  if (name == "google.protobuf.Value" && message.fields.size() == 6) return WellKnown::json_value;
  const bool wraps = name.starts_with("google.protobuf.") && (name.ends_with("Value") || name.ends_with(".Struct"));
  return wraps && message.fields.size() == 1 ? WellKnown::wrapper : WellKnown::none;
}

void set_message(const Message& message, std::span<const schema::Cell> fields, schema::Cursor& from,
                 schema::Cell& cell) {
  const auto number = [fields](std::size_t i) { return static_cast<std::int64_t>(fields[i].bits); };
  switch (message.well_known) {
    case WellKnown::none: break;
    case WellKnown::timestamp:
      if (number(1) < 0 || number(1) >= ns_per_s) break;
      return schema::set_time(cell, number(0), ns_per_s, number(1));
    case WellKnown::duration:
      return cell.set(schema::Cell::Kind::seconds, std::bit_cast<std::uint64_t>(static_cast<double>(number(0)) +
                                                                                static_cast<double>(number(1)) / 1e9));
    case WellKnown::wrapper: return cell.set_value(fields.front().to_value());
    case WellKnown::json_value:
      for (const schema::Cell& member : fields.subspan(1)) {
        if (member.kind != schema::Cell::Kind::missing) return cell.set_value(member.to_value());
      }
      return cell.set(schema::Cell::Kind::null, 0);
    case WellKnown::decimal: {
      constexpr std::int64_t scale_min = -100;  // keeps the result finite
      const std::optional<std::string> unscaled = schema::bytes_in(fields.front().to_value());
      if (!unscaled || unscaled->size() > schema::decimal_bytes_max || number(2) < scale_min) break;
      return cell.set_value(schema::decimal_value(*unscaled, number(2), from));
    }
  }
  cell.set_value(data::Value::map(schema::map_of(message.labels, fields)));
}

data::Value fields_for(const Message& message, const data::Value& value) {
  constexpr double duration_seconds_max = 9e9;
  data::Map fields;
  const auto set_number = [&](std::size_t i, std::int64_t number) {
    fields.set(message.labels[i], data::Value::integer(number));
  };
  const WellKnown kind = message.well_known;
  if (kind == WellKnown::wrapper && !value.is_absent()) {
    fields.set(message.labels.front(), value);
  } else if (kind == WellKnown::json_value) {
    fields.set(message.labels[json_member_of(value)], value.is_absent() ? data::Value::integer(0) : value);
  } else if (const auto time = kind == WellKnown::timestamp ? schema::time_in(value) : std::nullopt) {
    set_number(0, schema::floor_divide(time->ns, ns_per_s));
    set_number(1, schema::floor_remainder(time->ns, ns_per_s));
  } else if (kind == WellKnown::duration && value.kind() == data::Kind::duration) {
    set_number(0, value.as_integer() / ns_per_s);
    set_number(1, value.as_integer() % ns_per_s);
  } else if (kind == WellKnown::duration && value.is_number() && std::abs(value.as_double()) < duration_seconds_max) {
    return fields_for(message,
                      data::Value::duration(static_cast<std::uint64_t>(std::llround(value.as_double() * 1e9))));
  } else if (const auto unscaled = kind == WellKnown::decimal
                                       ? schema::decimal_bytes(value, scale_of(value), 2 * schema::decimal_bytes_max)
                                       : std::nullopt) {
    fields.set(message.labels.front(), data::Value::text(to_base64(*unscaled)));
    set_number(2, static_cast<std::int64_t>(scale_of(value)));
  } else {
    return value;
  }
  return data::Value::map(std::move(fields));
}

}  // namespace varpulis::protobuf
