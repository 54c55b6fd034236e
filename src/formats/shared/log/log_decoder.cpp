#include "formats/shared/log/log_decoder.h"

#include "codec/record_faults.h"
#include "codec/same_bytes.h"
#include "codec/utf8.h"
#include "codec/zone_name.h"
#include "data/text.h"
#include "formats/shared/time/time_column.h"
#include "formats/shared/time/time_sample.h"

namespace varpulis::codec {
namespace {

std::string_view without_trailing_blanks(std::string_view text) {
  return text.substr(0, text.find_last_not_of(" \t\r\n") + 1);
}

/// For long lines, searching is several times faster than std::count.
int count_line_feeds(std::string_view text) {
  int count = 0;
  for (std::size_t at = text.find('\n'); at != std::string_view::npos; at = text.find('\n', at + 1)) ++count;
  return count;
}

data::ColumnBuilder* column_of_field(data::TypeBuilder& type, std::string_view name) {
  const std::string_view predicted = type.predicted();
  const bool is_predicted = !name.empty() && predicted.size() == name.size() && same_bytes(&predicted.front(), name);
  return is_predicted ? type.predicted_field() : type.field(name);
}

/// Appends the value at a path such as `payload.ts`. False: there is none.
bool append_nested_text(const LogRecord& record, std::string_view path, std::string& text) {
  const LogRecord::Field* const field = record.find(path.substr(0, path.find('.')));
  const data::Value* value = field == nullptr ? nullptr : &field->nested;
  while (value != nullptr && path.find('.') != std::string_view::npos) {
    path.remove_prefix(path.find('.') + 1);
    value = value->kind() == data::Kind::map ? value->as_map().find(path.substr(0, path.find('.'))) : nullptr;
  }
  if (value != nullptr) text += data::display(*value);
  return value != nullptr;
}

}  // namespace

bool LogDecoder::is_splittable() const {
  return descriptor_ != nullptr && framing_ == LogFormat::Framing::lines && !partial_lines_ && !options_.is_multiline;
}

std::optional<std::string> LogDecoder::context() const {
  if (discards_line_) return std::nullopt;
  // The address identifies the header, because move_to() keeps it alive in a fork.
  const ParserState& state = next_frame_place_.state;
  return fmt::format("{} {} {} {}", characters_.context(), state.word, state.header.get(), state.text);
}

std::unique_ptr<SplittableDecoder> LogDecoder::fork(Faults& faults) const {
  auto copy = std::make_unique<LogDecoder>(*descriptor_, options_, faults);
  copy->copy_context(*this);
  return copy;
}

void LogDecoder::copy_context(const LogDecoder& original) {
  characters_.copy_context(original.characters_);
  frame_place_ = next_frame_place_ = original.next_frame_place_;
  headers_ = original.headers_;
  next_offset_ = original.next_offset_;
}

std::uint64_t LogDecoder::lines() const {
  return framing_ == LogFormat::Framing::lines ? line_ : next_frame_place_.line - 1;
}

void LogDecoder::move_to(std::uint64_t lines, std::uint64_t bytes) {
  const std::shared_ptr<const void>& header = next_frame_place_.state.header;
  if (header != headers_.rbegin()->second) headers_[next_offset_] = header;
  line_ = lines;
  next_frame_place_.line = lines + 1;
  next_offset_ = bytes;
}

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
      faults_.bad(line_, offset_, record_fault::long_line, line.substr(0, size_max));
      if (faults_.stop()) return false;
      continue;
    }
    if (line_ == 1) {
      const std::string_view unmarked = without_byte_order_mark(line);
      if (unmarked.size() < line.size()) characters_.set_utf8();
      line = unmarked;
    }
    if (line.ends_with('\r')) line.remove_suffix(1);
    if (line.starts_with('#') && format_->read_directive(line, next_frame_place_.state)) {
      frame_place_ = next_frame_place_;  // put_back() does not undo it
      continue;
    }
    if (!without_trailing_blanks(line).empty()) return true;
  }
}

Frame LogDecoder::take_frame(const Chunk& chunk, std::size_t used, FramePlace& place) {
  const std::string_view rest = chunk.bytes.substr(used);
  ParserState state = place.state;
  Frame frame = format_->frame(rest, chunk.is_last, state);
  if (!frame.error.empty()) return {.error = frame.error};
  if (frame.is_record && (frame.bytes > 0 ? frame.bytes : rest.size()) > options_.limits.payload_bytes_max)
    return {.error =
                "the record is too long or unterminated. Hint: check that the input is complete and matches --format"};
  if (frame.bytes == 0 && chunk.is_last && !rest.empty()) frame = {.bytes = rest.size()};
  if (frame.bytes == 0 && frame.fault.empty()) return frame;
  const auto lines = framing_ == LogFormat::Framing::binary ? (frame.is_record ? 1 : 0)
                                                            : count_line_feeds(rest.substr(0, frame.bytes));
  place = {.state = std::move(state), .line = place.line + static_cast<std::uint64_t>(lines)};
  return frame;
}

bool LogDecoder::next_framed_record(const Chunk& chunk, std::size_t& used, std::string_view& record) {
  while (!faults_.stop()) {
    frame_place_ = next_frame_place_;
    const Frame frame = take_frame(chunk, used, next_frame_place_);
    if (!frame.error.empty())
      faults_.fail(
          Error(ErrorCode::invalid_data,
                fmt::format("{}, offset {}: {}. Hint: check that the file is complete, and that --format matches it",
                            faults_.source(), next_offset_, frame.error)));
    if (frame.bytes == 0 && frame.fault.empty()) break;
    record = chunk.bytes.substr(used, frame.bytes);
    used += frame.bytes;
    line_ = frame_place_.line;
    offset_ = std::exchange(next_offset_, next_offset_ + frame.bytes);
    if (frame.is_record) return true;
    if (!frame.fault.empty()) faults_.bad(line_, offset_, frame.fault, record);
    if (!frame.note.empty())
      faults_.tell("frames", fmt::format("{}: {}", faults_.source(), frame.note), Severity::note);
  }
  return false;
}

bool LogDecoder::next_record(const Chunk& chunk, std::size_t& used, std::string_view& record) {
  if (framing_ != LogFormat::Framing::lines) return next_framed_record(chunk, used, record);
  line_ += std::exchange(continuations_, 0);
  is_joined_ = false;
  while (!faults_.stop() && next_line(chunk, used, record)) {
    if (partial_lines_) {
      const std::optional<std::string_view> whole = partial_lines_->add(record, line_, offset_);
      if (!whole) continue;
      is_joined_ = whole->data() != record.data();
      if (is_joined_) record = copier_.copy({.time = {}, .body = *whole}).body;
    } else if (options_.is_multiline && !extend(chunk, used, record)) {
      put_back(used);
      return false;
    }
    record = without_trailing_blanks(record);
    return true;
  }
  if (partial_lines_ && chunk.is_last && !faults_.stop()) partial_lines_->finish();
  return false;
}

bool LogDecoder::has_time(std::string_view line) {
  line = without_trailing_blanks(line);
  if (line.empty() || !take_apart(line)) return false;
  if (!options_.time_field.empty() && record_.find(options_.time_field) != nullptr) return true;
  if (record_.time.empty() || !options_.time_in_line) return !record_.time.empty();
  // `at main (app.js:10:15)` has something like a time of day where other lines have their time.
  return options_.time_in_line->kind != LogTimeForm::Kind::moment || read_with_zone_name(record_.time).has_value();
}

bool LogDecoder::extend(const Chunk& chunk, std::size_t& used, std::string_view& record) {
  if (!open_ && !has_time(record)) return true;
  const auto begin = static_cast<std::size_t>(record.data() - chunk.bytes.data());
  Extent extent = std::exchange(open_, std::nullopt).value_or(Extent{.bytes = used - begin, .continuations = 0});
  for (;;) {
    const std::string_view rest = chunk.bytes.substr(begin + extent.bytes);
    const std::size_t end = rest.find('\n');
    const std::string_view line = rest.substr(0, end);
    if (end == std::string_view::npos && !chunk.is_last && line.size() <= options_.limits.line_bytes_max) {
      if (chunk.ends_record) break;
      open_ = extent;
      return false;
    }
    if (rest.empty() || line.size() > options_.limits.line_bytes_max || has_time(line)) break;
    if (extent.bytes + line.size() > multiline_bytes_max(options_.limits)) {
      static constexpr std::string_view topic = "multiline-limit";
      if (!faults_.wants(topic)) break;
      faults_.tell(
          topic,
          fmt::format("{}, line {}: the multiline record exceeds {} bytes; its remaining lines are separate events",
                      faults_.source(), line_, multiline_bytes_max(options_.limits)));
      break;
    }
    extent = {.bytes = extent.bytes + std::min(line.size() + 1, rest.size()),
              .continuations = extent.continuations + 1};
  }
  next_offset_ += begin + extent.bytes - used;
  used = begin + extent.bytes;
  continuations_ = extent.continuations;
  record = chunk.bytes.substr(begin, extent.bytes);
  return true;
}

void LogDecoder::put_back(std::size_t& used) {
  used -= next_offset_ - offset_;
  next_offset_ = offset_;
  next_frame_place_ = frame_place_;
  --line_;
  continuations_ = 0;
  if (partial_lines_) partial_lines_->put_back();
}

bool LogDecoder::read(std::string_view line, std::uint64_t number, std::uint64_t offset) {
  text_ = line;
  std::string_view cause;
  if (framing_ == LogFormat::Framing::lines && !is_ascii(text_) && !characters_.to_utf8(text_, number))
    cause = "not valid UTF-8";
  else if (!take_apart(text_))
    cause = record_.error.empty() ? "the line does not match the input format" : record_.error;
  if (cause.empty()) return true;
  faults_.bad(number, offset, cause, line);
  return false;
}

bool LogDecoder::take_apart(std::string_view line) {
  record_.clear();
  if (!(options_.is_multiline ? format_->read_lines(line, record_) : format_->read(line, record_))) return false;
  if (options_.is_multiline) line = without_trailing_blanks(line.substr(0, line.find('\n')));
  if (options_.time_in_line) record_.time = time_in_line(line, *options_.time_in_line, options_.time_format.get());
  return true;
}

std::optional<EventTime> LogDecoder::read_time(std::string_view text) {
  if (!options_.time_in_line || options_.time_in_line->kind != LogTimeForm::Kind::time_of_day)
    return time_reader_.read(text);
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
    const std::string_view text = record_.text_of(*asked);
    own.time = time_reader_.read(text);
    own.is_asked = own.time.has_value();
    if (!own.time) {
      own.field = options_.time_field;
      own.text = text;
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
      if (found != nullptr) text += record_.text_of(*found);
      return found != nullptr || (framing_ != LogFormat::Framing::lines && append_nested_text(record_, field, text));
    };
    asked_times_.find(name(), append_text, own);
    if (options_.is_sql_time) check_time_unit(own, faults_);
  }
  return own;
}

EventTime LogDecoder::time() {
  const OwnTime own = own_time();
  const bool is_settled = options_.time_in_line && options_.time_in_line->kind != LogTimeForm::Kind::unknown;
  return is_settled ? time_keeper_.time_of_line(own, line_) : time_keeper_.time_of(own, line_);
}

bool LogDecoder::put_back_and_judge(const Chunk& chunk, std::size_t& used) {
  put_back(used);
  return judge(chunk, used);
}

bool LogDecoder::judge(const Chunk& chunk, std::size_t used) {
  TimeSample sample;
  std::string_view rest = chunk.bytes.substr(used);
  const std::size_t size = rest.size();
  std::size_t records = 0;
  FramePlace place = next_frame_place_;
  bool is_damaged = false;
  while (!rest.empty() && records < TimeSample::records_max && size - rest.size() < TimeSample::bytes_max) {
    std::string_view line;
    if (framing_ == LogFormat::Framing::lines) {
      if (rest.find('\n') == std::string_view::npos && !chunk.is_last) break;
      line = next_log_line(rest);
      if (line.starts_with('#') && format_->read_directive(line, place.state)) continue;
    } else {
      const Frame frame = take_frame(chunk, chunk.bytes.size() - rest.size(), place);
      is_damaged = !frame.error.empty();
      if (frame.bytes == 0) break;
      if (frame.is_record) line = rest.substr(0, frame.bytes);
      rest.remove_prefix(frame.bytes);
    }
    record_.header = place.state.header.get();
    if (line.empty() || !take_apart(line)) continue;
    sample.add(own_time());
    ++records;
  }
  const bool is_enough = records == TimeSample::records_max || size - rest.size() >= TimeSample::bytes_max ||
                         chunk.is_last || chunk.has_paused || is_damaged;
  if (is_enough) sample.judge(faults_);
  return is_enough;
}

void LogDecoder::write(std::string_view line, const std::shared_ptr<const void>& owner, data::EpochBuilder& builder,
                       EventTime time) {
  data::TypeBuilder& type = builder.type(name());
  const std::shared_ptr<const void>& text_owner = text_.data() == line.data() ? owner : characters_.owner();
  if (options_.detects_layouts && framing_ == LogFormat::Framing::lines) record_.add_raw_line(text_, options_.limits);
  std::size_t fields = 0;
  for (const LogRecord::Field& field : record_.fields()) {
    if (!type.wanted()) break;
    if (++fields > options_.limits.fields_max) {
      faults_.counts.fields_dropped += record_.fields().size() - options_.limits.fields_max;
      break;
    }
    data::ColumnBuilder* const column = column_of_field(type, field.name);
    if (column == nullptr) continue;
    const std::size_t row = type.row();
    switch (field.kind) {
      case data::Kind::integer: column->integer(row, field.number.as_integer()); break;
      case data::Kind::real: column->real(row, field.number.as_real()); break;
      case data::Kind::boolean: column->boolean(row, field.number.as_integer() != 0); break;
      case data::Kind::map: column->value(row, field.nested); break;
      default: {
        std::string_view text = field.text;
        if (text.size() > options_.limits.text_bytes_max) {
          text = utf8_prefix(text, options_.limits.text_bytes_max);
          ++faults_.counts.texts_cut;
        }
        if (!field.in_line) {
          column->text(row, text);
          break;
        }
        column->text_view(row, text);
        if (text.size() > data::TextView::inline_max) column->keep(text_owner);
      }
    }
  }
  if (!record_.type.empty() && options_.is_event_type_explicit)
    faults_.types.add(options_.event_type, type.name(), TypeOverrides::any_member);
  if (partial_lines_ || framing_ != LogFormat::Framing::lines) {
    faults_.count_not_finite(std::exchange(record_.counts.values_not_finite, 0));
    faults_.counts += record_.counts;
  }
  builder.end_event(type, time);
  ++faults_.counts.events;
}

std::size_t LogDecoder::decode(const Chunk& chunk, data::EpochBuilder& builder, std::size_t positions_max) {
  std::size_t used = 0;
  if (holds_back() && !judge(chunk, used)) return used;
  std::string_view line;
  while (builder.positions() < positions_max && !builder.full() && next_record(chunk, used, line)) {
    record_.header = next_frame_place_.state.header.get();
    if (!read(line, line_, offset_)) continue;
    const EventTime event_time = time();
    if (faults_.is_halted()) [[unlikely]] {
      if (faults_.stop() || !put_back_and_judge(chunk, used)) break;
      continue;
    }
    write(line, is_joined_ ? copier_.owner() : *chunk.owner, builder, event_time);
  }
  return used;
}

std::size_t LogDecoder::scan(const Chunk& chunk, std::vector<Record>& records, std::size_t records_max,
                             bool /*times_only*/) {
  std::size_t used = 0;
  if (holds_back() && !judge(chunk, used)) return used;
  owners_.clear();
  std::string_view line;
  while (records.size() < records_max && next_record(chunk, used, line)) {
    record_.header = next_frame_place_.state.header.get();
    if (record_.header != headers_.rbegin()->second.get()) headers_[offset_] = next_frame_place_.state.header;
    if (!read(line, line_, offset_)) continue;
    const EventTime event_time = time();
    if (faults_.is_halted()) [[unlikely]] {
      if (faults_.stop() || !put_back_and_judge(chunk, used)) break;
      continue;
    }
    if (is_joined_) owners_.push_back(copier_.owner());
    records.push_back({.time = event_time, .body = line, .line = line_, .offset = offset_});
  }
  return used;
}

void LogDecoder::decode_record(const Record& record, const std::shared_ptr<const void>& owner,
                               data::EpochBuilder& builder) {
  // `owner` does not keep a joined line.
  const std::string_view body = partial_lines_ ? copier_.copy(record).body : record.body;
  record_.header = std::prev(headers_.upper_bound(record.offset))->second.get();
  if (read(body, record.line, record.offset))
    write(body, partial_lines_ ? copier_.owner() : owner, builder, record.time);
}

}  // namespace varpulis::codec
