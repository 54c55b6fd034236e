#include "codec/log_decoder.h"

#include "codec/time_sample.h"
#include "codec/utf8.h"

namespace varpulis::codec {

bool LogDecoder::next_line(const Chunk& chunk, std::size_t& used, std::string_view& line) {
  for (;;) {
    const std::string_view rest = chunk.bytes.substr(used);
    if (rest.empty()) return false;
    const std::size_t size_max = options_.limits.line_bytes_max;
    const std::size_t end = rest.find('\n');
    const bool is_whole = end != std::string_view::npos;
    if (!is_whole && !chunk.is_last && rest.size() <= size_max && !discards_line_) return false;
    const std::size_t size = is_whole ? end + 1 : rest.size();
    used += size;
    const std::uint64_t offset = std::exchange(next_offset_, next_offset_ + size);
    if (discards_line_) {
      discards_line_ = !is_whole;
      continue;
    }
    ++line_;
    offset_ = offset;
    line = rest.substr(0, end);
    if (line.size() > size_max) {
      discards_line_ = !is_whole;
      faults_.bad(line_, offset_, "line is too long", line.substr(0, size_max));
      if (faults_.stop()) return false;
      continue;
    }
    if (line_ == 1) {
      const std::string_view unmarked = without_byte_order_mark(line);
      if (unmarked.size() < line.size()) characters_.set_utf8();
      line = unmarked;
    }
    line = line.substr(0, line.find_last_not_of(" \t\r") + 1);
    if (!line.empty()) return true;
  }
}

bool LogDecoder::read(std::string_view line, std::uint64_t number, std::uint64_t offset) {
  text_ = line;
  std::string_view cause;
  if (!is_ascii(text_) && !characters_.to_utf8(text_, number)) cause = "not valid UTF-8";
  else if (!take_apart(text_)) cause = "not a line of this format";
  if (cause.empty()) return true;
  faults_.bad(number, offset, cause, line);
  return false;
}

bool LogDecoder::take_apart(std::string_view line) {
  record_.clear();
  if (!format_->read(line, record_)) return false;
  if (options_.time_in_line) record_.time = time_in_line(line, *options_.time_in_line, options_.time_format.get());
  return true;
}

std::optional<EventTime> LogDecoder::read_time(std::string_view text) {
  if (!options_.time_in_line || options_.time_in_line->kind != LogTimeForm::Kind::time_of_day) return time_reader_.read(text);
  dated_.assign("1970-01-01 ").append(text);
  std::optional<EventTime> time = time_reader_.read(dated_);
  const EventTime last = faults_.times.last;
  if (!time || last == EventTime::min()) return time;
  // Threads write their lines a little out of order; a time that is more than an hour back is of the next day.
  const std::int64_t earliest = last.ns - ns_per_hour;
  time->ns = earliest + ((time->ns - earliest) % ns_per_day + ns_per_day) % ns_per_day;
  return time;
}

OwnTime LogDecoder::own_time() {
  OwnTime own;
  const bool is_asked = !options_.time_field.empty();
  if (const LogRecord::Field* const asked = is_asked ? record_.find(options_.time_field) : nullptr) {
    own.time = time_reader_.read(asked->text);
    own.is_asked = own.time.has_value();
    if (!own.time) {
      own.field = options_.time_field;
      own.text = asked->text;
    }
  }
  if (!own.time && !record_.time.empty()) {
    own.time = read_time(record_.time);
    if (!own.time && !is_asked) {
      own.field = "time";
      own.text = record_.time;
    }
  }
  if (!asked_times_.empty()) {
    const auto append_text = [this](std::string_view field, std::string& text) {
      const LogRecord::Field* const found = record_.find(field);
      if (found != nullptr) text += found->text;
      return found != nullptr;
    };
    asked_times_.find(name(), append_text, own);
  }
  return own;
}

EventTime LogDecoder::time() {
  const OwnTime own = own_time();
  const bool is_settled = options_.time_in_line && options_.time_in_line->kind != LogTimeForm::Kind::unknown;
  return is_settled ? time_keeper_.time_of_line(own, line_) : time_keeper_.time_of(own, line_);
}

bool LogDecoder::put_back_and_judge(const Chunk& chunk, std::size_t& used) {
  used -= next_offset_ - offset_;
  next_offset_ = offset_;
  --line_;
  return judge(chunk, used);
}

bool LogDecoder::judge(const Chunk& chunk, std::size_t used) {
  TimeSample sample;
  std::string_view rest = chunk.bytes.substr(used);
  const std::size_t size = rest.size();
  std::size_t records = 0;
  while (!rest.empty() && records < TimeSample::records_max && size - rest.size() < TimeSample::bytes_max) {
    const std::size_t end = rest.find('\n');
    if (end == std::string_view::npos && !chunk.is_last) break;
    std::string_view line = rest.substr(0, end);
    rest.remove_prefix(std::min(rest.size(), line.size() + 1));
    line = line.substr(0, line.find_last_not_of(" \t\r") + 1);
    if (line.empty() || !take_apart(line)) continue;
    sample.add(own_time());
    ++records;
  }
  const bool is_enough = records == TimeSample::records_max || size - rest.size() >= TimeSample::bytes_max || chunk.is_last ||
                         chunk.has_paused;
  if (is_enough) sample.judge(faults_);
  return is_enough;
}

void LogDecoder::write(std::string_view line, const std::shared_ptr<const void>& owner, data::EpochBuilder& builder,
                       EventTime time) {
  data::TypeBuilder& type = builder.type(name());
  const std::shared_ptr<const void>& text_owner = text_.data() == line.data() ? owner : characters_.owner();
  std::size_t fields = 0;
  for (const LogRecord::Field& field : record_.fields()) {
    if (!type.wanted()) break;
    if (++fields > options_.limits.fields_max) {
      faults_.counts.fields_dropped += record_.fields().size() - options_.limits.fields_max;
      break;
    }
    data::ColumnBuilder* const column = type.field(field.name);
    if (column == nullptr) continue;
    const std::size_t row = type.row();
    switch (field.kind) {
      case data::Kind::integer: column->integer(row, field.number.as_integer()); break;
      case data::Kind::real: column->real(row, field.number.as_real()); break;
      case data::Kind::boolean: column->boolean(row, field.number.as_integer() != 0); break;
      case data::Kind::map: column->value(row, field.nested); break;
      default: {
        const std::string_view text = utf8_prefix(field.text, options_.limits.text_bytes_max);
        if (text.size() < field.text.size()) ++faults_.counts.texts_cut;
        if (!field.in_line) {
          column->text(row, text);
          break;
        }
        column->text_view(row, text);
        if (text.size() > data::TextView::inline_max) column->keep(text_owner);
      }
    }
  }
  builder.end_event(type, time);
  ++faults_.counts.events;
}

std::size_t LogDecoder::decode(const Chunk& chunk, data::EpochBuilder& builder, std::size_t positions_max) {
  std::size_t used = 0;
  if (holds_back() && !judge(chunk, used)) return used;
  std::string_view line;
  while (builder.positions() < positions_max && !builder.full() && !faults_.stop() && next_line(chunk, used, line)) {
    if (!read(line, line_, offset_)) continue;
    const EventTime event_time = time();
    if (faults_.is_halted()) [[unlikely]] {
      if (faults_.stop() || !put_back_and_judge(chunk, used)) break;
      continue;
    }
    write(line, *chunk.owner, builder, event_time);
  }
  return used;
}

std::size_t LogDecoder::scan(const Chunk& chunk, std::vector<Record>& records, std::size_t records_max,
                             bool /*times_only*/) {
  std::size_t used = 0;
  if (holds_back() && !judge(chunk, used)) return used;
  std::string_view line;
  while (records.size() < records_max && !faults_.stop() && next_line(chunk, used, line)) {
    if (!read(line, line_, offset_)) continue;
    const EventTime event_time = time();
    if (faults_.is_halted()) [[unlikely]] {
      if (faults_.stop() || !put_back_and_judge(chunk, used)) break;
      continue;
    }
    records.push_back({.time = event_time, .body = line, .line = line_, .offset = offset_});
  }
  return used;
}

void LogDecoder::decode_record(const Record& record, const std::shared_ptr<const void>& owner,
                               data::EpochBuilder& builder) {
  if (read(record.body, record.line, record.offset)) write(record.body, owner, builder, record.time);
}

}  // namespace varpulis::codec
