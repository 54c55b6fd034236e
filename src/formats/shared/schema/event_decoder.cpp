#include "formats/shared/schema/event_decoder.h"

#include "data/text.h"
#include "formats/shared/schema/document.h"

namespace varpulis::schema {
namespace {

const codec::DeclaredTime* declared_time_of(const codec::DecodeOptions& options) {
  const auto found = std::ranges::find(options.declared_times, options.event_type, &codec::DeclaredTime::event);
  return found == options.declared_times.end() ? nullptr : &*found;
}

bool is_declared_number(const codec::DecodeOptions& options, std::string_view field) {
  const auto declared = std::ranges::find(options.declared, options.event_type, &codec::DeclaredFields::event);
  return declared != options.declared.end() && std::ranges::any_of(declared->fields, [field](const auto& each) {
           return each.first == field && each.second != codec::DeclaredKind::text;
         });
}

bool holds_text(const Cell& cell) {
  return cell.kind == Cell::Kind::text || (cell.kind == Cell::Kind::value && cell.value.kind() == data::Kind::text);
}

bool starts_within(std::string_view part, std::string_view whole) {
  return reinterpret_cast<std::uintptr_t>(part.data()) - reinterpret_cast<std::uintptr_t>(whole.data()) < whole.size();
}

}  // namespace

void append_event_line(std::string& json, std::string_view type, const data::Value& time, std::string_view members,
                       const data::Map& fields) {
  data::append_json_text(json += R"({"event_type": )", type);
  if (!time.is_absent()) append_document(json += R"(, "timestamp": )", time, JsonStyle::event);
  json.append(R"(, "data": {)").append(members);
  if (!members.empty() && !fields.entries().empty()) json += ", ";
  append_members(json, fields, JsonStyle::event);
  json += "}}\n";
}

EventDecoder::EventDecoder(const RecordType& record, const codec::DecodeOptions& options, codec::Faults& faults)
    : record_(record),
      options_(options),
      faults_(faults),
      declared_time_(declared_time_of(options)),
      spelling_(declared_time_ != nullptr ? declared_time_->spelling : options.time_spelling()),
      time_reader_(spelling_, faults.times),
      time_keeper_(options, faults),
      is_time_asked_(declared_time_ != nullptr || !options.time_field.empty()),
      json_bytes_max_(
          std::min({options.limits.line_bytes_max, options.limits.payload_bytes_max, options.limits.text_bytes_max})),
      cells_(record.names().size()) {
  const std::span<const std::string> names = record.names();
  const std::string_view asked = declared_time_ != nullptr ? declared_time_->field : options.time_field;
  for (const std::string_view usual : codec::own_time_fields) {
    const auto found = std::ranges::find(names, asked.empty() ? usual : asked);
    if (!time_field_ && found != names.end()) time_field_ = static_cast<std::size_t>(found - names.begin());
  }
  if (!options.fast_paths || names.size() > options.limits.fields_max) json_bytes_max_ = 0;
}

void EventDecoder::project(const data::Projection::Type* wanted) {
  const std::span<const std::string> names = record_.names();
  outputs_.clear();
  for (std::size_t i = 0; i < names.size(); ++i) {
    const bool is_read = wanted != nullptr && wanted->wants(names[i]);
    cells_[i].is_wanted = is_read || time_field_ == i;
    if (is_read) outputs_.push_back({.field = i, .is_declared_number = is_declared_number(options_, names[i])});
  }
}

void EventDecoder::begin_run(data::EpochBuilder& builder) {
  data::TypeBuilder& type = builder.type(options_.event_type);
  const std::uint64_t epoch = builder.next_position() - builder.positions();
  if (epoch != epoch_ || &type != type_) project(builder.projection().find(options_.event_type));
  epoch_ = epoch;
  type_ = &type;
  for (Output& output : outputs_) output.column = nullptr;
}

[[gnu::always_inline]] inline bool EventDecoder::find_time(codec::TimeReader& reader, codec::InputTimes& times,
                                                           EventTime& time) {
  const Cell* const cell = time_field_ ? &cells_[*time_field_] : nullptr;
  std::optional<EventTime> found;
  if (cell == nullptr || cell->kind <= Cell::Kind::null) {
    if (!is_time_asked_) found = times.arrival;
  } else if (cell->kind == Cell::Kind::time) {
    if (!spelling_.format) found = EventTime{static_cast<std::int64_t>(cell->bits)};
  } else if (cell->kind == Cell::Kind::text) {
    found = reader.read(cell->text);
  } else if (cell->kind == Cell::Kind::integer) {
    const auto number = codec::Number::integer(static_cast<std::int64_t>(cell->bits));
    constexpr std::int64_t date_like_max = 99'999'999;  // the reader needs the digits of these
    if (number.as_integer() > date_like_max && !spelling_.format) found = codec::time_of_number(number, spelling_.unit);
    else found = reader.read(number, std::to_string(number.as_integer()));
  }
  const bool is_plain = found && *found <= times.not_after && times.doubts.empty();
  if (is_plain) time = *found;
  else times.doubts.clear();  // the JSON decoder finds them again
  return is_plain;
}

std::optional<EventTime> EventDecoder::peek_time(std::string_view bytes, codec::InputTimes& times) {
  Cursor from(bytes);
  record_.decode(from, cells_);
  codec::TimeReader reader(spelling_, times);
  EventTime time;
  if (from.error != nullptr || from.left() > 0 || from.is_irregular || !find_time(reader, times, time))
    return std::nullopt;
  return time;
}

[[gnu::always_inline]] inline void EventDecoder::write(const Cell& cell, data::ColumnBuilder& column, const Row& row) {
  switch (cell.kind) {
    case Cell::Kind::missing: return;
    case Cell::Kind::null: return column.null(row.number);
    case Cell::Kind::boolean: return column.boolean(row.number, cell.bits != 0);
    case Cell::Kind::integer: return column.integer(row.number, static_cast<std::int64_t>(cell.bits));
    case Cell::Kind::real: return column.real(row.number, std::bit_cast<double>(cell.bits));
    case Cell::Kind::text:
      if (cell.text.size() <= data::TextView::inline_max) return column.text_view(row.number, cell.text);
      // Symbols and defaults point into the schema, which the column may outlive.
      if (!starts_within(cell.text, row.bytes)) return column.text(row.number, cell.text);
      column.text_view(row.number, cell.text);
      return column.keep(row.owner);
    case Cell::Kind::time:
      time_text_.clear();
      append_time(time_text_, {static_cast<std::int64_t>(cell.bits)});
      return column.text(row.number, time_text_);
    case Cell::Kind::value: return column.value(row.number, cell.value);
  }
}

/// Establishes a layout. Later rows with the same or fewer fields have it too, and need no lookups.
void EventDecoder::write_with_lookup(const Row& row) {
  const std::span<const std::string> names = record_.names();
  auto output = outputs_.begin();
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (output == outputs_.end() || output->field != i) {
      static_cast<void>(type_->field(names[i]));  // for the hint about a misspelled field
      continue;
    }
    output->column = cells_[i].kind == Cell::Kind::missing ? nullptr : type_->field(names[i]);
    if (output->column != nullptr) write(cells_[i], *output->column, row);
    ++output;
  }
}

bool EventDecoder::decode(std::string_view bytes, const std::shared_ptr<const void>& owner,
                          data::EpochBuilder& builder) {
  constexpr std::size_t escape_bytes = 6;  // the longest JSON of a byte
  Cursor from(bytes);
  record_.decode(from, cells_);
  if (from.error != nullptr || from.left() > 0 || from.is_irregular) return false;
  if (from.cost + escape_bytes * bytes.size() >= json_bytes_max_ || faults_.is_halted()) return false;
  bool needs_lookup = type_->rows() == 0 && type_->wanted();
  for (const Output& output : outputs_) {
    const Cell& cell = cells_[output.field];
    if (output.is_declared_number && holds_text(cell)) return false;
    if (output.column == nullptr && cell.kind != Cell::Kind::missing) needs_lookup = true;
  }
  EventTime time;
  if (!find_time(time_reader_, faults_.times, time)) return false;
  const Row row{type_->row(), bytes, owner};
  if (needs_lookup) {
    write_with_lookup(row);
  } else {
    for (const Output& output : outputs_) {
      if (output.column != nullptr) write(cells_[output.field], *output.column, row);
    }
  }
  builder.end_event(*type_, time_keeper_.keep(time));
  ++faults_.counts.events;
  return true;
}

Result<data::Map> EventDecoder::fields_of(std::string_view bytes) const {
  std::vector<Cell> cells(cells_.size());
  Cursor from(bytes);
  record_.decode(from, cells);
  if (from.left() > 0) from.fail("bytes remain after the record");
  if (from.error != nullptr) return Error(ErrorCode::invalid_data, from.error);
  return map_of(record_.names(), cells);
}

data::Value EventDecoder::own_time_of(const data::Map& fields) const {
  const data::Value* const time = time_field_ && !is_time_asked_ ? fields.find(record_.names()[*time_field_]) : nullptr;
  return time == nullptr ? data::Value() : *time;
}

}  // namespace varpulis::schema
