#include "formats/shared/message/parsed_message.h"

#include <algorithm>
#include <cstring>

#include "data/number_text.h"
#include "data/text.h"
#include "formats/shared/text/value_span.h"

namespace varpulis::codec {
namespace {

/// Name and text follow it.
struct ParsedHeader {
  std::uint64_t bits;
  std::uint32_t name_bytes, text_bytes;
  ParsedField::Kind kind;
  bool is_integer;
};

}  // namespace

void ParsedField::append_to(std::string& packed) const {
  const ParsedHeader header{number.bits, static_cast<std::uint32_t>(name.size()),
                            static_cast<std::uint32_t>(text.size()), kind, number.is_integer};
  packed.append(reinterpret_cast<const char*>(&header), sizeof header).append(name).append(text);
}

ParsedField ParsedField::take(std::string_view& packed) {
  ParsedHeader header{};
  std::memcpy(&header, packed.data(), sizeof header);
  ParsedField field{.kind = header.kind,
                    .name = packed.substr(sizeof header, header.name_bytes),
                    .text = packed.substr(sizeof header + header.name_bytes, header.text_bytes)};
  field.number.bits = header.bits;
  field.number.is_integer = header.is_integer;
  packed.remove_prefix(sizeof header + header.name_bytes + header.text_bytes);
  return field;
}

void append_parsed_members(std::string& json, std::string_view fields) {
  while (!fields.empty()) {
    const ParsedField field = ParsedField::take(fields);
    data::append_json_text(json, field.name);
    json += ": ";
    char digits[data::number_text_bytes_max];
    if (field.kind == ParsedField::Kind::text) data::append_json_text(json, field.text);
    else if (field.kind == ParsedField::Kind::json) json += field.text;
    else if (field.number.is_integer)
      json += std::string_view(digits, data::write_integer(digits, field.number.as_integer()));
    else json += std::string_view(digits, data::write_real(digits, field.number.as_real()));
    if (!fields.empty()) json += ", ";
  }
}

void append_parsed_line(std::string& json, std::string_view packed, std::string_view members) {
  const ParsedField head = ParsedField::take(packed);
  json += R"({"event_type": )";
  data::append_json_text(json, head.name);
  if (!head.text.empty()) data::append_json_text(json += R"(, "timestamp": )", head.text);
  json.append(R"(, "data": {)").append(members);
  if (!members.empty() && head.number.bits > 0) json += ", ";
  append_parsed_members(json, packed.substr(0, head.number.bits));
  json += "}}\n";
}

ParsedDecoder::ParsedDecoder(const DecodeOptions& options, Faults& faults)
    : options_(options),
      faults_(faults),
      time_reader_(options.time_spelling(), faults.times),
      time_keeper_(options, faults),
      is_enabled_(options.fast_paths && AskedTimes(options, faults).empty()) {}

/// False: a field is nested, or is a text that its declaration may turn into a number.
bool ParsedDecoder::take_fields(std::string_view type, std::string_view packed) {
  const auto declared = std::ranges::find(options_.declared, type, &DeclaredFields::event);
  for (fields_.clear(); !packed.empty();) {
    const ParsedField& field = fields_.emplace_back(ParsedField::take(packed));
    if (field.kind == ParsedField::Kind::json && field.text != "true" && field.text != "false" && field.text != "null")
      return false;
    if (field.kind != ParsedField::Kind::text || declared == options_.declared.end()) continue;
    for (const auto& [name, kind] : declared->fields) {
      if (kind != DeclaredKind::text && name == field.name) return false;
    }
  }
  return fields_.size() <= options_.limits.fields_max;
}

std::optional<EventTime> ParsedDecoder::find_time(std::string_view text) {
  std::optional<EventTime> time = text.empty() ? faults_.times.arrival : time_reader_.read(text);
  if (options_.time_field.empty()) return time;
  time.reset();
  for (const ParsedField& field : fields_) {
    if (field.name != options_.time_field) continue;
    if (field.kind == ParsedField::Kind::text) time = time_reader_.read(field.text);
    else if (field.kind == ParsedField::Kind::json || !field.number.is_integer) return std::nullopt;
    else time = time_reader_.read(field.number, std::to_string(field.number.as_integer()));
  }
  return time;
}

std::optional<EventTime> ParsedDecoder::peek_time(std::string_view packed) {
  const ParsedField head = ParsedField::take(packed);
  if (!is_enabled_ || !take_fields(head.name, packed.substr(0, head.number.bits))) return std::nullopt;
  return find_time(head.text);
}

bool ParsedDecoder::decode(std::string_view packed, data::EpochBuilder& builder) {
  static constexpr std::size_t escape_bytes = 6;  // the longest JSON of a byte
  const ParsedField head = ParsedField::take(packed);
  const EventLimits& limits = options_.limits;
  const std::size_t json_bytes =
      escape_bytes * (sizeof(ParsedHeader) + head.name.size() + head.text.size() + head.number.bits);
  if (json_bytes > std::min({limits.line_bytes_max, limits.payload_bytes_max, limits.text_bytes_max})) return false;
  if (!is_enabled_ || faults_.is_halted() || !take_fields(head.name, packed.substr(0, head.number.bits))) return false;
  if (!faults_.times.doubts.empty()) return false;
  const std::optional<EventTime> time = find_time(head.text);
  if (!time || *time > faults_.times.not_after || !faults_.times.doubts.empty()) {
    faults_.times.doubts.clear();  // TextDecoder finds them again
    return false;
  }
  data::TypeBuilder& type = builder.type(head.name);
  for (const ParsedField& field : fields_) {
    data::ColumnBuilder* const column = type.field(field.name);
    if (column == nullptr) continue;
    if (field.kind == ParsedField::Kind::text) column->text(type.row(), field.text);
    else if (field.kind == ParsedField::Kind::number) write_number(*column, type.row(), field.number);
    else if (field.text == "null") column->null(type.row());
    else column->boolean(type.row(), field.text == "true");
  }
  builder.end_event(type, time_keeper_.keep(*time));
  ++faults_.counts.events;
  return true;
}

}  // namespace varpulis::codec
