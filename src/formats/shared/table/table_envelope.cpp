#include "formats/shared/table/table_envelope.h"

#include <algorithm>

#include "data/any_case.h"
#include "data/text.h"
#include "data/time_steps.h"
#include "formats/shared/time/sampled_field.h"
#include "formats/shared/time/time_column.h"
#include "formats/shared/time/time_place.h"
#include "formats/shared/time/time_sample.h"

namespace varpulis::codec {
namespace {

data::Value nested_cell(data::Value value, const std::vector<std::string>& members) {
  for (const std::string& name : members) {
    const data::Value* const member = value.kind() == data::Kind::map ? value.as_map().find(name) : nullptr;
    value = member == nullptr ? data::Value() : data::Value(*member);
  }
  return value;
}

}  // namespace

TableEnvelope::TableEnvelope(const TableInput& input, const DecodeOptions& options, Faults& faults)
    : input_(input), options_(options), faults_(faults), keeper_(options, faults) {
  if (const std::size_t column = input.schema.find("event_type");
      column != data::Schema::npos && !options.ignores_type_members) {
    const ArrowField* field = input.field(column);
    if (field != nullptr && !field->dictionary.empty()) field = field->dictionary.data();
    const bool is_text = field == nullptr ? input.constant(column).kind() == data::Kind::text
                                          : field->type == ArrowType::bytes || field->type == ArrowType::bytes_view;
    if (is_text) type_column_ = columns_.emplace_back(column);
  }
  for (const DeclaredTime& declared : options.declared_times) {
    if (declared.need == TimeNeed::optional && find_parts(declared.field).empty()) continue;
    if (type_column_ || &declared == declared_time_of(options, options.event_type)) add_rule(declared);
  }
  if (type_column_ || rules_.empty())
    add_rule({.event = {}, .field = options.time_field, .spelling = options.time_spelling()});
  std::ranges::sort(columns_);
  columns_.erase(std::unique(columns_.begin(), columns_.end()), columns_.end());

  const Rule& rule = rules_.front();
  if (rules_.size() > 1 || rule.places.empty() || rule.places[0].parts.size() != 1) return;
  const Part& part = rule.places[0].parts[0];
  const ArrowField* const field = input.field(part.column);
  const bool needs_zone = part.is_local && (rule.zone != nullptr || options.time_zone != nullptr);
  if (field != nullptr && field->type == ArrowType::timestamp && part.members.empty() && !needs_zone)
    timestamp_column_ = part.column;
}

void TableEnvelope::add_rule(const DeclaredTime& declared) {
  std::vector<Place> places;
  const bool is_declared = !declared.event.empty();
  if (!declared.field.empty()) places.push_back({declared.field, find_parts(declared.field), true});
  for (const std::string_view name : own_time_fields) {
    if (input_.schema.find(name) == data::Schema::npos || (is_declared && !declared.field.empty())) continue;
    if (declared.need == TimeNeed::none) break;
    places.push_back({std::string(name), find_parts(std::string(name)), is_declared});
  }
  rules_.push_back({.event = event_pattern(declared),
                    .places = std::move(places),
                    .zone = declared.spelling.zone,
                    .reader = TimeReader(declared.spelling, faults_.times),
                    .local_reader = TimeReader({.zone = declared.spelling.zone}, faults_.times)});
}

std::optional<TableEnvelope::Part> TableEnvelope::find_part(const std::string& path) const {
  Part part;
  std::string_view name = path;
  for (part.column = input_.schema.find(name); part.column == data::Schema::npos;
       part.column = input_.schema.find(name)) {
    const std::size_t dot = name.rfind('.');
    if (dot == std::string_view::npos) return std::nullopt;
    part.members.emplace(part.members.begin(), name.substr(dot + 1));
    name = name.substr(0, dot);
  }
  const ArrowField* field = input_.field(part.column);
  for (std::size_t i = 0; i < part.members.size() && field != nullptr; ++i) {
    const auto child = std::ranges::find(field->children, part.members[i], &ArrowField::name);
    field = child == field->children.end() ? nullptr : &*child;
  }
  part.is_local = field != nullptr && field->is_local_timestamp();
  return part;
}

std::vector<TableEnvelope::Part> TableEnvelope::find_parts(const std::string& name) {
  const auto column = data::find_name(input_.schema.names(), name);
  const std::vector<std::string> paths =
      column != input_.schema.names().end() ? std::vector{*column} : TimePlace(name).parts();
  std::vector<Part> parts;
  for (const std::string& path : paths) {
    std::optional<Part> part = find_part(path);
    if (!part) return {};
    columns_.push_back(part->column);
    parts.push_back(std::move(*part));
  }
  return parts;
}

std::string_view TableEnvelope::type_of(const TableBlock& block, std::size_t row) const {
  if (!type_column_) return options_.event_type;
  const data::Column& types = *block.columns[*type_column_];
  return types.kind != data::ColumnKind::text || types.texts[row].size() == 0 ? options_.event_type
                                                                              : types.texts[row].view();
}

std::optional<EventTime> TableEnvelope::read_time(Rule& rule, const Place& place, const TableBlock& block,
                                                  std::size_t row) {
  text_.clear();
  for (const Part& part : place.parts) {
    const data::Value value = nested_cell(block.columns[part.column]->value(row), part.members);
    if (value.is_absent()) continue;
    if (!text_.empty()) text_ += ' ';
    if (value.kind() != data::Kind::timestamp) {
      data::append_display(text_, value);
      continue;
    }
    if (place.parts.size() == 1 && (!part.is_local || rule.zone == nullptr)) return value.as_time();
    // As text, a local time follows the rules for the hour that daylight saving time repeats.
    const bool is_converted = part.is_local && options_.time_zone != nullptr;
    append_time(text_, is_converted ? options_.time_zone->to_local(value.as_time()) : value.as_time());
    text_.pop_back();
    if (place.parts.size() == 1) return rule.local_reader.read(text_);
    text_.resize(text_.rfind('T'));  // the date for a time of day in the next part
  }
  return text_.empty() ? std::nullopt : rule.reader.read(text_);
}

OwnTime TableEnvelope::own_time(const TableBlock& block, std::size_t row) {
  Rule& rule = *std::find_if(rules_.begin(), rules_.end() - 1,
                             [&](const Rule& each) { return data::name_matches(each.event, type_of(block, row)); });
  OwnTime own{.is_declared = !rule.event.empty()};
  for (const Place& place : rule.places) {
    own.time = read_time(rule, place, block, row);
    own.is_asked = place.is_asked && own.time;
    if (options_.is_sql_time)
      check_time_unit({.time = own.time, .field = place.name, .text = text_, .is_declared = own.is_declared}, faults_);
    if (own.time) break;
    if (!own.field.empty()) continue;
    own.field = place.name;
    if (!place.parts.empty()) own.text = unread_text_ = text_;
  }
  return own;
}

void TableEnvelope::judge_spelling(std::uint64_t first_row) {
  TableCursor cursor(input_, options_, columns_, first_row);
  TimeSample sample;
  ReadCounts ignored;
  for (std::size_t left = TimeSample::records_max; left > 0;) {
    const Result<TableBlock> block = cursor.next(left, ignored, {});
    if (!block || block->rows == 0) break;  // the decoder reports an error when it reaches these rows
    for (std::size_t row = 0; row < block->rows; ++row) sample.add(own_time(*block, row));
    left -= block->rows;
  }
  sample.judge(faults_);
}

void TableEnvelope::count_steps(std::span<const std::int64_t> times) {
  const auto [back, forward] = data::count_time_steps(faults_.times.last.ns, times);
  faults_.counts.times_back += back;
  faults_.counts.times_forward += forward;
  faults_.times.last = {times.back()};
}

std::span<const std::int64_t> TableEnvelope::times_of(const TableBlock& block, std::uint64_t first_row) {
  if (block.rows > 0 && timestamp_column_ && block.columns[*timestamp_column_]->complete()) {
    const std::span times(block.columns[*timestamp_column_]->as_integers(), block.rows);
    count_steps(times);
    return times;
  }
  if (rules_.size() == 1 && rules_[0].places.empty() && options_.time_field.empty()) {
    faults_.untimed += block.rows;
    times_.assign(block.rows, 0);
    return times_;
  }
  times_.clear();
  for (std::size_t row = 0; row < block.rows; ++row) {
    EventTime time = keeper_.time_of(own_time(block, row), first_row + row + 1);
    if (faults_.is_halted() && !faults_.stop()) {
      judge_spelling(first_row + row);
      time = keeper_.time_of(own_time(block, row), first_row + row + 1);
    }
    if (faults_.is_halted()) {
      faults_.fail(Error(ErrorCode::invalid_data,
                         fmt::format("{}: cannot infer the format of the timestamp `{}`. Hint: use --time-format with "
                                     "a strptime pattern, such as '%d/%m/%Y %H:%M:%S'",
                                     faults_.source(), excerpt(text_))));
      break;
    }
    times_.push_back(time.ns);
  }
  return times_;
}

std::string obvious_time_column(const TableFile& file) {
  std::string found;
  for (const ArrowField& column : file.columns()) {
    if (std::ranges::count(own_time_fields, column.name) > 0) return {};
    if (time_name(column.name) != TimeName::usual) continue;
    if (!found.empty() || column.type != ArrowType::timestamp) return {};
    found = column.name;
  }
  return found;
}

}  // namespace varpulis::codec
