#include "formats/shared/schema/event_decoder.h"

#include "codec/annotation.h"
#include "data/any_case.h"
#include "data/text.h"
#include "data/typed_text.h"
#include "formats/shared/schema/document.h"
#include "formats/shared/time/time_column.h"
#include "formats/shared/types/durations.h"

namespace varpulis::schema {
namespace {

bool is_declared_number(const codec::DecodeOptions& options, std::string_view type, std::string_view field) {
  const auto declared = std::ranges::find(options.declared, type, &codec::DeclaredFields::event);
  return declared != options.declared.end() && std::ranges::any_of(declared->fields, [field](const auto& each) {
           return each.first == field && each.second != codec::DeclaredKind::text;
         });
}

/// Null: the type has none, or the record lacks an optional one.
const codec::DeclaredTime* declared_time_in(const RecordType& record, const codec::DecodeOptions& options,
                                            std::string_view type) {
  const codec::DeclaredTime* const declared = codec::declared_time_of(options, type);
  if (declared == nullptr || declared->need != codec::TimeNeed::optional) return declared;
  const std::span<const std::string> names = record.names();
  return data::find_name(names, declared->field) == names.end() ? nullptr : declared;
}

bool holds_text(const Cell& cell) {
  return cell.kind == Cell::Kind::text || (cell.kind == Cell::Kind::value && cell.value.kind() == data::Kind::text);
}

bool starts_within(std::string_view part, std::string_view whole) {
  return reinterpret_cast<std::uintptr_t>(part.data()) - reinterpret_cast<std::uintptr_t>(whole.data()) < whole.size();
}

std::optional<EventTime> nested_time(const Cell& cell, std::string_view members, codec::TimeReader& reader) {
  if (cell.kind != Cell::Kind::value) return std::nullopt;
  const data::Value* value = &cell.value;
  while (!members.empty()) {
    const std::string_view step = members.substr(0, members.find('.', 1));
    value = &member_of(*value, step.substr(1));
    members.remove_prefix(step.size());
  }
  if (value->kind() == data::Kind::text) return reader.read(value->as_text());
  return value->kind() == data::Kind::integer ? reader.read(std::to_string(value->as_integer())) : std::nullopt;
}

}  // namespace

void append_event_line(std::string& json, std::string_view type, const data::Value& time, std::string_view members,
                       const data::Map& fields) {
  data::append_json_text(json += R"({"event_type": )", type);
  if (!time.is_absent()) append_document(json += R"(, "timestamp": )", time, JsonStyle::plain);
  json.append(R"(, "data": {)").append(members);
  if (!members.empty() && !fields.entries().empty()) json += ", ";
  append_members(json, fields, JsonStyle::event);
  json += "}}\n";
}

EventDecoder::EventDecoder(const RecordType& record, const codec::DecodeOptions& options, codec::Faults& faults,
                           std::string_view named_type)
    : record_(record),
      options_(options),
      faults_(faults),
      event_type_(named_type.empty() ? options.event_type : named_type),
      is_envelope_(!named_type.empty()),
      declared_time_(declared_time_in(record, options, event_type_)),
      spelling_(declared_time_ != nullptr ? declared_time_->spelling : options.time_spelling()),
      time_reader_(spelling_, faults.times),
      time_keeper_(options, faults),
      is_time_asked_(declared_time_ != nullptr || !options.time_field.empty()),
      json_bytes_max_(
          std::min({options.limits.line_bytes_max, options.limits.payload_bytes_max, options.limits.text_bytes_max})),
      cells_(record.names().size()),
      time_cells_(cells_.size(), Cell{.is_wanted = false}) {
  const std::span<const std::string> names = record.names();
  const std::string_view asked = declared_time_ != nullptr ? declared_time_->field : options.time_field;
  for (const std::string_view usual : codec::own_time_fields) {
    const auto found = data::find_name(names, asked.empty() ? usual : asked);
    if (!time_field_ && found != names.end()) time_field_ = static_cast<std::size_t>(found - names.begin());
  }
  if (const std::size_t dot = asked.find('.'); !time_field_ && dot < asked.size()) {
    const auto outer = std::ranges::find(names, asked.substr(0, dot));
    if (outer != names.end()) time_field_ = static_cast<std::size_t>(outer - names.begin());
    time_members_ = asked.substr(dot);
  }
  if (declared_time_ != nullptr && declared_time_->need == codec::TimeNeed::none) {
    time_field_.reset();
    is_time_asked_ = false;
  }
  if (!options.fast_paths || names.size() > options.limits.fields_max) json_bytes_max_ = 0;
  if (time_field_) time_cells_[*time_field_].is_wanted = true;
  else if (is_time_asked_) json_bytes_max_ = 0;
  for (std::size_t i = 0; is_envelope_ && i < names.size(); ++i) {
    const std::string_view name = names[i];
    if (name == "data" || name == "_event_type" || name == "_timestamp" ||
        (name == "timestamp" && (time_field_ != i || !time_members_.empty())))
      json_bytes_max_ = 0;
  }
}

void EventDecoder::project(const data::Projection::Type* wanted) {
  const std::span<const std::string> names = record_.names();
  outputs_.clear();
  for (std::size_t i = 0; i < names.size(); ++i) {
    const bool is_read = wanted != nullptr && wanted->wants(names[i]) && !is_envelope_field(names[i]);
    cells_[i].is_wanted = is_read || time_field_ == i;
    if (is_read)
      outputs_.push_back({.field = i, .is_declared_number = is_declared_number(options_, event_type_, names[i])});
  }
}

void EventDecoder::begin_run(data::EpochBuilder& builder) {
  data::TypeBuilder& type = builder.type(event_type_);
  const std::uint64_t epoch = builder.next_position() - builder.positions();
  if (epoch != epoch_ || &type != type_) project(builder.projection().find(event_type_));
  epoch_ = epoch;
  type_ = &type;
  for (Output& output : outputs_) output.column = nullptr;
  checks_outputs_ = true;
}

[[gnu::noinline]] std::optional<EventTime> EventDecoder::parsed_time(const Cell& cell, codec::TimeReader& reader) {
  if (!time_members_.empty()) return nested_time(cell, time_members_, reader);
  if (holds_text(cell)) return reader.read(cell.kind == Cell::Kind::text ? cell.text : cell.value.as_text());
  if (cell.kind != Cell::Kind::integer && cell.kind != Cell::Kind::real) return std::nullopt;
  const codec::Number number{cell.bits, cell.kind == Cell::Kind::integer};
  constexpr std::int64_t date_like_max = 99'999'999;  // the reader needs the digits of these
  const std::int64_t count = number.as_integer();
  if (!number.is_integer || count <= date_like_max || spelling_.format) {
    char digits[data::number_text_bytes_max];
    return reader.read(number, {digits, number.is_integer ? data::write_integer(digits, count)
                                                          : data::write_real(digits, number.as_real())});
  }
  const std::optional<EventTime> time = codec::time_of_number(number, spelling_.unit);
  if (options_.is_sql_time && declared_time_ != nullptr && &reader == &time_reader_)
    codec::check_time_unit(
        {.time = time, .field = declared_time_->field, .text = std::to_string(count), .is_declared = true}, faults_);
  const std::int64_t later = count + std::min(count / 64, INT64_MAX - count);
  const std::optional<EventTime> end = codec::time_of_number(codec::Number::integer(later), spelling_.unit);
  if (time && end && time->ns / count == end->ns / later) counted_times_ = {count, later, time->ns / count};
  return time;
}

[[gnu::always_inline]] inline bool EventDecoder::find_time(std::span<const Cell> cells, codec::TimeReader& reader,
                                                           codec::InputTimes& times, EventTime& time) {
  const Cell* const cell = time_field_ ? &cells[*time_field_] : nullptr;
  const auto count = static_cast<std::int64_t>(cell == nullptr ? 0 : cell->bits);
  bool is_found = true;
  if (cell == nullptr || cell->kind <= Cell::Kind::null) {
    is_found = !is_time_asked_ && times.arrival;
    time = times.arrival.value_or(time);
  } else if (cell->kind == Cell::Kind::time && time_members_.empty()) {
    is_found = !spelling_.format;
    time = {count};
  } else if (cell->kind == Cell::Kind::integer && count >= counted_times_.min && count <= counted_times_.max) {
    time = {count * counted_times_.unit_ns};
  } else {
    const std::optional<EventTime> parsed = parsed_time(*cell, reader);
    is_found = parsed.has_value();
    time = parsed.value_or(time);
  }
  if (is_found && time <= times.not_after && times.doubts.empty()) return true;
  times.doubts.clear();  // the JSON decoder finds them again
  return false;
}

[[gnu::always_inline]] inline bool EventDecoder::take_time(std::span<const Cell> cells, EventTime& time) {
  if (faults_.is_halted()) return false;
  if (find_time(cells, time_reader_, faults_.times, time)) time = time_keeper_.keep(time);
  else if (time_field_ || faults_.times.arrival) return false;
  else time = time_keeper_.time_of({}, 0);  // a file without times
  return true;
}

[[gnu::always_inline]] inline bool EventDecoder::read(Cursor& from, std::span<Cell> cells) const {
  constexpr std::size_t escape_bytes = 6;  // the longest JSON of a byte
  const std::size_t json_bytes = escape_bytes * from.left();
  if (json_bytes >= json_bytes_max_) return false;
  from.zone = options_.time_zone;
  record_.decode(from, cells);
  // NaN is an invalid time, whereas null is no time.
  if (from.not_finite > 0 &&
      (options_.has_legacy_rules || (time_field_ && cells[*time_field_].kind == Cell::Kind::null)))
    return false;
  return from.error == nullptr && from.left() == 0 && !from.is_irregular && from.cost + json_bytes < json_bytes_max_;
}

std::optional<EventTime> EventDecoder::scan(std::string_view bytes) {
  Cursor from(bytes);
  EventTime time;
  return read(from, time_cells_) && take_time(time_cells_, time) ? std::optional(time) : std::nullopt;
}

std::optional<EventTime> EventDecoder::peek_time(std::string_view bytes, codec::InputTimes& times) {
  Cursor from(bytes);
  codec::TimeReader reader(spelling_, times);
  EventTime time;
  return read(from, time_cells_) && find_time(time_cells_, reader, times, time) ? std::optional(time) : std::nullopt;
}

[[gnu::noinline]] void EventDecoder::write_converted(const Cell& cell, const Output& output, std::size_t row) {
  if (cell.kind == Cell::Kind::time) {
    const EventTime time{static_cast<std::int64_t>(cell.bits)};
    time_text_.clear();  // reused, unlike the buffer of to_value()
    append_time(time_text_, time);
    return output.column->value(row, data::typed_text(time_text_, data::Value::timestamp(time)));
  }
  if (cell.kind == Cell::Kind::value) return output.column->value(row, codec::duration_of_interval(cell.value));
  const bool is_duration = cell.kind == Cell::Kind::seconds && output.column->wants_durations();
  output.column->value(row, is_duration ? codec::duration_of_number(cell.to_value()) : cell.to_value());
}

[[gnu::always_inline]] inline void EventDecoder::write(const Cell& cell, const Output& output, const Row& row) {
  data::ColumnBuilder& column = *output.column;
  switch (cell.kind) {
    case Cell::Kind::missing: return;
    case Cell::Kind::null: return column.null(row.number);
    case Cell::Kind::boolean: return column.boolean(row.number, cell.bits != 0);
    case Cell::Kind::integer: return column.integer(row.number, static_cast<std::int64_t>(cell.bits));
    case Cell::Kind::real: return column.real(row.number, std::bit_cast<double>(cell.bits));
    case Cell::Kind::text:
      if (cell.text.size() <= data::TextView::inline_max) return column.text_view(row.number, cell.text);
      // Symbols and defaults point into the schema, which the column may outlive.
      if (!row.owner || !starts_within(cell.text, row.bytes)) return column.text(row.number, cell.text);
      column.text_view(row.number, cell.text);
      return column.keep(row.owner);
    case Cell::Kind::wide:
    case Cell::Kind::time:
    case Cell::Kind::seconds: return write_converted(cell, output, row.number);
    case Cell::Kind::value:
      if (column.wants_durations()) return write_converted(cell, output, row.number);
      return column.value(row.number, cell.value);
  }
}

/// Establishes a layout. Later rows with the same or fewer fields have it too, and need no lookups.
[[gnu::noinline]] void EventDecoder::write_with_lookup(const Row& row) {
  const std::span<const std::string> names = record_.names();
  auto output = outputs_.begin();
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (output == outputs_.end() || output->field != i) {
      // For the hint about a misspelled field.
      if (!is_envelope_field(names[i])) static_cast<void>(type_->field(names[i]));
      continue;
    }
    output->column = cells_[i].kind == Cell::Kind::missing ? nullptr : type_->field(names[i]);
    if (output->column != nullptr) write(cells_[i], *output, row);
    ++output;
  }
  checks_outputs_ = std::ranges::any_of(
      outputs_, [](const Output& each) { return each.column == nullptr || each.is_declared_number; });
}

[[gnu::flatten]] bool EventDecoder::decode(std::string_view bytes, const std::shared_ptr<const void>& owner,
                                           data::EpochBuilder& builder, const EventTime* scanned) {
  Cursor from(bytes);
  if (!read(from, cells_)) return false;
  bool needs_lookup = type_->rows() == 0 && type_->wanted();
  for (const Output& output : std::span(outputs_).first(checks_outputs_ ? outputs_.size() : 0)) {
    const Cell& cell = cells_[output.field];
    if (output.is_declared_number && holds_text(cell)) return false;
    if (output.column == nullptr && cell.kind != Cell::Kind::missing) needs_lookup = true;
  }
  EventTime time;
  if (scanned != nullptr) time = *scanned;
  else if (!take_time(cells_, time)) return false;
  // In an envelope, a `timestamp` that holds no time is a field.
  if (scanned != nullptr && is_envelope_ && time_field_ && cells_[*time_field_].kind != Cell::Kind::time &&
      cells_[*time_field_].kind != Cell::Kind::integer)
    return false;
  const Row row{type_->row(), bytes, owner};
  if (needs_lookup) {
    write_with_lookup(row);
  } else {
    for (const Output& output : outputs_) {
      if (output.column != nullptr) write(cells_[output.field], output, row);
    }
  }
  builder.end_event(*type_, time);
  ++faults_.counts.events;
  faults_.counts.decimals_rounded += from.decimals_rounded;
  if (from.not_finite > 0) faults_.count_not_finite(from.not_finite);
  if (options_.is_event_type_explicit) faults_.types.add(options_.event_type, event_type_, "event_type");
  return true;
}

Result<data::Map> EventDecoder::fields_of(std::string_view bytes) const {
  std::vector<Cell> cells(cells_.size());
  Cursor from(bytes);
  from.target = Target::json;
  from.zone = options_.time_zone;
  record_.decode(from, cells);
  if (from.left() > 0) from.fail("bytes remain after the record");
  if (from.error != nullptr) return Error(ErrorCode::invalid_data, from.error);
  for (Cell& cell : cells) {
    if (cell.kind == Cell::Kind::seconds)
      cell.set_value(codec::Annotation{data::Value::text(codec::Annotation::duration), cell.to_value()}.as_map());
  }
  return map_of(record_.names(), cells);
}

data::Value EventDecoder::own_time_of(const data::Map& fields) const {
  const data::Value* const time = time_field_ && !is_time_asked_ ? fields.find(record_.names()[*time_field_]) : nullptr;
  return time == nullptr ? data::Value() : *time;
}

}  // namespace varpulis::schema
