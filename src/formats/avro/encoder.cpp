#include "formats/avro/encoder.h"

#include <charconv>

#include "data/typed_text.h"
#include "formats/shared/schema/document.h"
#include "formats/shared/schema/logical_types.h"

namespace varpulis::avro {
namespace {

constexpr std::size_t encoder_steps_max = 1'000'000, encoded_bytes_max = 64U << 20U;

std::optional<std::int64_t> number_for(const Type& type, const data::Value& value) {
  if (type.logical == Logical::none || value.is_number()) return schema::integer_in(value);
  std::optional<EventTime> time;
  if (type.logical != Logical::time) time = schema::time_in(value);
  else if (value.kind() == data::Kind::text) time = parse_time(fmt::format("1970-01-01T{}", value.as_text()));
  return time ? std::optional(schema::floor_divide(time->ns, type.unit_ns)) : std::nullopt;
}

std::optional<std::string> bytes_of_code_points(std::string_view text) {
  std::string bytes;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const unsigned first = static_cast<unsigned char>(text[i]);
    if (first > 0xc3) return std::nullopt;
    bytes += static_cast<char>(first < 0x80 ? first : first << 6U | (static_cast<unsigned char>(text[++i]) & 0x3fU));
  }
  return bytes;
}

std::optional<std::string> bytes_of_uuid(std::string digits) {
  std::erase(digits, '-');
  if (digits.size() % 2 != 0) return std::nullopt;
  std::string bytes;
  for (const char* at = digits.data(); at != digits.data() + digits.size(); at += 2) {
    unsigned byte = 0;
    if (std::from_chars(at, at + 2, byte, 16).ptr != at + 2) return std::nullopt;
    bytes += static_cast<char>(byte);
  }
  return bytes;
}

std::optional<std::string> bytes_for(const Type& type, const data::Value& value, bool is_default) {
  if (is_default && value.kind() == data::Kind::text) return bytes_of_code_points(value.as_text());
  if (type.logical == Logical::uuid) return bytes_of_uuid(schema::string_in(value).value_or(""));
  if (type.logical == Logical::decimal) {
    const std::optional<std::string> bytes = schema::decimal_bytes(value, type.scale, type.precision);
    if (!bytes) return std::nullopt;
    const char sign = static_cast<unsigned char>(bytes->front()) >= 0x80 ? '\xff' : '\0';
    return std::string(type.size - std::min(type.size, bytes->size()), sign).append(*bytes);
  }
  if (type.logical != Logical::duration) return schema::bytes_in(value);
  std::string parts;
  for (const char* const name : {"months", "days", "milliseconds"}) {
    const auto part = schema::integer_in(schema::member_of(value, name), 0, UINT32_MAX);
    if (!part) return std::nullopt;
    schema::append_fixed(parts, static_cast<std::uint32_t>(*part));
  }
  return parts;
}

/// Uses the smallest scale that preserves the number.
bool append_variable_decimal(std::string& out, const data::Value& number) {
  constexpr std::size_t digits_max = 150;  // these fit in decimal_bytes_max
  for (std::uint32_t scale = 0; scale <= digits_max; ++scale) {
    const std::optional<std::string> bytes = schema::decimal_bytes(number, scale, digits_max);
    if (!bytes) break;
    schema::Cursor from(*bytes);
    if (schema::double_in(schema::decimal_value(*bytes, scale, from)) != schema::double_in(number)) continue;
    schema::append_zigzag(out, scale);
    append_sized(out, *bytes);
    return true;
  }
  return false;
}

/// Whether the branch holds such a value without a conversion.
bool is_natural_branch(const Type& type, const data::Value& value) {
  if (data::is_wide_integer(value)) return type.logical == Logical::decimal;
  switch (value.kind()) {
    case data::Kind::missing:
    case data::Kind::null: return type.kind == Kind::null;
    case data::Kind::boolean: return type.kind == Kind::boolean;
    case data::Kind::duration:
    case data::Kind::integer:
      return (type.kind == Kind::int32 || type.kind == Kind::int64) && type.logical == Logical::none;
    case data::Kind::real: return type.kind == Kind::float64;
    case data::Kind::text: return type.kind == Kind::string || type.kind == Kind::enumeration;
    case data::Kind::timestamp: return type.logical == Logical::timestamp;
    case data::Kind::array: return type.kind == Kind::array;
    case data::Kind::map: break;
  }
  return type.kind == Kind::record || type.kind == Kind::map;
}

}  // namespace

void append_sized(std::string& out, std::string_view bytes) {
  schema::append_zigzag(out, std::ssize(bytes));
  out += bytes;
}

bool Encoder::write_scalar(const Type& type, const data::Value& value, const Place& place) {
  switch (type.kind) {
    case Kind::null: return value.is_absent();
    case Kind::boolean: out_ += value.is_true() ? '\1' : '\0'; return value.kind() == data::Kind::boolean;
    case Kind::int32:
    case Kind::int64: {
      const std::optional<std::int64_t> number = number_for(type, value);
      schema::append_zigzag(out_, number.value_or(0));
      return number && (type.kind == Kind::int64 || std::in_range<std::int32_t>(*number));
    }
    case Kind::float32: {
      const std::optional<float> number = schema::float_in(value);
      if (number) schema::append_fixed(out_, *number);
      return number.has_value();
    }
    case Kind::float64: {
      const std::optional<double> number = schema::double_in(value);
      if (number) schema::append_fixed(out_, *number);
      return number.has_value();
    }
    case Kind::string:
    case Kind::bytes:
    case Kind::fixed: {
      const auto bytes =
          type.kind == Kind::string ? schema::string_in(value) : bytes_for(type, value, place.is_default);
      if (!bytes) return false;
      if (type.kind == Kind::fixed || type.is_unsized) out_ += *bytes;
      else append_sized(out_, *bytes);
      return type.kind != Kind::fixed || bytes->size() == type.size;
    }
    case Kind::enumeration: {
      if (value.kind() != data::Kind::text) return false;
      const auto symbol = std::ranges::find(type.labels, value.as_text());
      schema::append_zigzag(out_, symbol - type.labels.begin());
      return symbol != type.labels.end();
    }
    case Kind::record: return type.logical == Logical::decimal && append_variable_decimal(out_, value);
    default: return false;
  }
}

Result<void> Encoder::write_union(const Type& type, const data::Value& value, const Place& place) {
  const std::size_t begin = out_.size();
  std::optional<Error> first_error;
  for (const bool natural : {true, false}) {
    for (std::size_t i = 0; i < type.children.size(); ++i) {
      const Type& branch = *type.children[i];
      if (is_natural_branch(branch, value) != natural || (!natural && branch.kind == Kind::null)) continue;
      schema::append_zigzag(out_, static_cast<std::int64_t>(i));
      Result<void> written = write(branch, value, place);
      if (written || written.error().code() == ErrorCode::limit_exceeded) return written;
      if (!first_error) first_error = std::move(written).error();
      out_.resize(begin);
    }
  }
  return first_error ? *first_error : schema::misfit(place.field, value, "null");
}

Result<void> Encoder::write_record(const Type& type, const data::Map& fields, const Place& place) {
  for (const auto& [name, value] : fields.entries()) {
    if (!value.is_absent() && std::ranges::find(type.labels, name) == type.labels.end())
      return schema::unknown_field(type.name, name);
  }
  for (std::size_t i = 0; i < type.children.size(); ++i) {
    const data::Value* const given = fields.find(type.labels[i]);
    const Place inner{
        .field = type.labels[i], .depth = place.depth + 1, .is_default = place.is_default || given == nullptr};
    VARPULIS_CHECK(write(*type.children[i],
                         given != nullptr ? *given : schema::member_of(type.declarations[i], "default"), inner));
  }
  return {};
}

Result<void> Encoder::write_collection(const Type& type, const data::Value& value, Place place) {
  ++place.depth;
  const std::size_t count = type.kind == Kind::map ? value.as_map().size() : value.as_array().size();
  if (count > 0) schema::append_zigzag(out_, static_cast<std::int64_t>(count));
  for (std::size_t i = 0; i < count; ++i) {
    if (type.kind == Kind::map) append_sized(out_, value.as_map().entries()[i].first);
    const data::Value& item = type.kind == Kind::map ? value.as_map().entries()[i].second : value.as_array()[i];
    VARPULIS_CHECK(write(*type.children.front(), item, place));
  }
  out_ += '\0';
  return {};
}

Result<void> Encoder::write(const Type& type, const data::Value& value, const Place& place) {
  if (++steps_ > encoder_steps_max || place.depth > schema::nesting_max || out_.size() > encoded_bytes_max)
    return Error(ErrorCode::limit_exceeded,
                 fmt::format("field `{}` exceeds 100 levels, a million values or 64 MB", place.field));
  const bool is_map = value.kind() == data::Kind::map;
  if (type.kind == Kind::choice) return write_union(type, value, place);
  if (type.kind == Kind::record && is_map) return write_record(type, value.as_map(), place);
  if ((type.kind == Kind::map && is_map) || (type.kind == Kind::array && value.kind() == data::Kind::array))
    return write_collection(type, value, place);
  if (write_scalar(type, value, place)) return {};
  return schema::misfit(place.field, value, fmt::format("the Avro type {}", type.name));
}

}  // namespace varpulis::avro
