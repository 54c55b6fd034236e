#include "formats/json/text_decoder.h"

#include "codec/record_faults.h"
#include "codec/utf8.h"
#include "data/text.h"
#include "formats/evt/evt_text.h"
#include "formats/json/scanned_lines.h"
#include "formats/shared/time/time_sample.h"
#include "formats/windows/sigma_record.h"

namespace varpulis::codec {
namespace {

bool is_space(char c) { return c == ' ' || (c >= '\t' && c <= '\r'); }

constexpr std::string_view stream_data = "data:";

}  // namespace

bool is_event_stream_line(std::string_view line) {
  const auto value_of = [line](std::string_view name) -> std::optional<std::string_view> {
    if (!line.starts_with(name)) return std::nullopt;
    return line.substr(std::min(line.find_first_not_of(' ', name.size()), line.size()));
  };
  const auto is_json = [](std::string_view value) { return value.starts_with('{') || value.starts_with('['); };
  if (const auto data = value_of(stream_data)) return is_json(*data);
  for (const std::string_view name : {"event:", "id:", "retry:", ":"}) {
    if (const auto value = value_of(name)) return is_json(*value) || value->find_first_of(",;\t|{(") == std::string_view::npos;
  }
  return false;
}

std::optional<std::string> TextDecoder::context() const {
  if (discards_line_) return std::nullopt;
  return fmt::format("{} {} {}", characters_.context(), is_event_stream_, batch_time_.value_or(EventTime::min()).ns);
}

std::unique_ptr<SplittableDecoder> TextDecoder::fork(Faults& faults) const {
  auto copy = std::make_unique<TextDecoder>(options_, faults, filters_);
  copy->characters_.copy_context(characters_);
  copy->is_event_stream_ = is_event_stream_;
  copy->batch_time_ = batch_time_;
  return copy;
}

void TextDecoder::begin_block() {
  json_.forget_history();
  evt_.forget_history();
}

bool TextDecoder::take_stream_data(Line& line) {
  const std::string_view text(line.begin, static_cast<std::size_t>(line.end - line.begin));
  if (options_.counts_like_0_1 || (!is_event_stream_ && !is_event_stream_line(text))) return true;
  is_event_stream_ = true;
  if (!text.starts_with(stream_data)) return !is_event_stream_line(text);
  line.begin += stream_data.size();
  while (line.begin < line.end && is_space(*line.begin)) ++line.begin;
  return line.begin < line.end;
}

bool TextDecoder::next_line(const Chunk& chunk, std::size_t& used, Line& line) {
  for (;;) {
    const char* const begin = chunk.bytes.data() + used;
    const std::size_t left = chunk.bytes.size() - used;
    if (left == 0) return false;
    const std::size_t line_bytes_max = options_.limits.line_bytes_max;
    const auto* const end = static_cast<const char*>(std::memchr(begin, '\n', left));
    if (end == nullptr && !chunk.is_last && left <= line_bytes_max && !discards_line_) return false;
    const std::size_t size = end == nullptr ? left : static_cast<std::size_t>(end - begin);
    used += size + (end == nullptr ? 0 : 1);
    if (discards_line_) {
      discards_line_ = end == nullptr;
      bytes_consumed_ += size + (end == nullptr ? 0 : 1);
      continue;
    }
    ++line_number_;
    line_offset_ = bytes_consumed_;
    bytes_consumed_ += size + (end == nullptr ? 0 : 1);
    line = {begin, begin + size};
    if (size > line_bytes_max) {
      discards_line_ = end == nullptr;
      bad(record_fault::long_line, {begin, begin + line_bytes_max});
      continue;
    }
    if (line_number_ == 1) {
      line.begin = without_byte_order_mark({begin, size}).data();
      if (line.begin != begin) characters_.set_utf8();
    }
    while (line.begin < line.end && is_space(*line.begin)) ++line.begin;
    while (line.begin < line.end && is_space(line.end[-1])) --line.end;
    return true;
  }
}

TextDecoder::Event TextDecoder::classify(Line& line) {
  line_time_ = batch_time_;
  if (line.begin == line.end) return Event::none;
  const std::string_view text(line.begin, static_cast<std::size_t>(line.end - line.begin));
  switch (*line.begin) {
    case '{': break;
    case '#': return Event::none;
    case '/':
      if (text.starts_with("//")) return Event::none;
      break;
    case '@':
    case 'B':
      if (*line.begin == '@' || text.starts_with("BATCH")) {
        if (timing(line) == Event::none) return Event::none;
      }
      break;
    case 'd':
    case 'e':
    case 'i':
    case 'r':
    case ':':
      if (!take_stream_data(line)) return Event::none;
      break;
    default: break;
  }
  const std::string_view event(line.begin, static_cast<std::size_t>(line.end - line.begin));
  text_ = event;
  static constexpr std::size_t long_line_bytes = 256;  // from here on, validation is as fast as the test for ASCII
  const bool needs_validation = (event.size() >= long_line_bytes && characters_.is_utf8()) || !is_ascii(event);
  if (needs_validation && !characters_.to_utf8(text_, line_number_)) {
    bad("not valid UTF-8", line);
    return Event::none;
  }
  return *line.begin == '{' ? Event::json : Event::evt;
}

/// `BATCH n` (gives none) or `@off event` (gives evt).
TextDecoder::Event TextDecoder::timing(Line& line) {
  const char* at = line.begin;
  if (*at == 'B') {
    while (at < line.end && !is_space(*at)) ++at;
    while (at < line.end && is_space(*at)) ++at;
    if (at == line.end) return Event::none;  // BATCH alone
    std::int64_t ms = 0;
    const auto [end, error] = std::from_chars(at, line.end, ms);
    EventTime time;
    if (!is_digit(*at) || error != std::errc() || (end != line.end && !is_space(*end)) ||
        __builtin_mul_overflow(ms, ns_per_ms, &time.ns)) {
      bad(record_fault::batch_time, line);
      return Event::none;
    }
    batch_time_ = time;
    return Event::none;
  }
  const char* const digits = ++at;
  std::int64_t whole = 0;
  for (; is_digit(*at) && at - digits < 9; ++at) whole = whole * 10 + (*at - '0');
  if (at > digits && *at == ' ' && at + 1 < line.end) {  // milliseconds, as most files have them
    while (is_space(*at)) ++at;
    line.begin = at;
    line_time_ = EventTime{whole * ns_per_ms};
    return Event::evt;
  }
  const auto [whole_end, error] = std::from_chars(digits, line.end, whole);
  at = whole_end;
  const char* fraction = at;
  const char* fraction_end = at;
  if (at < line.end && *at == '.') {
    fraction = ++at;
    while (at < line.end && is_digit(*at)) ++at;
    fraction_end = at;
  }
  std::int64_t unit = ns_per_ms;
  const std::string_view rest(at, static_cast<std::size_t>(line.end - at));
  for (const auto& [name, ns] : offset_units) {
    if (!rest.starts_with(name)) continue;
    unit = ns;
    at += name.size();
    break;
  }
  EventTime time;
  std::int64_t fraction_ns = 0;
  std::int64_t remainder = unit;
  bool fits = error == std::errc() && is_digit(*digits) && !__builtin_mul_overflow(whole, unit, &time.ns);
  for (const char* p = fraction; p < fraction_end; ++p) {
    // One tenth after the other, so that units that are no power of ten (m, h, d) stay exact as far as nanoseconds go.
    fraction_ns += (*p - '0') * (remainder / 10);
    remainder /= 10;
  }
  fits = fits && !__builtin_add_overflow(time.ns, fraction_ns, &time.ns);
  const bool has_fraction = fraction != whole_end;
  if (!fits || (has_fraction && fraction == fraction_end) || at == line.end || !is_space(*at)) {
    bad("invalid offset; expected a time offset such as @5s before the event", line);
    return Event::none;
  }
  while (at < line.end && is_space(*at)) ++at;
  line.begin = at;
  line_time_ = time;
  return Event::evt;
}

TextDecoder::Event TextDecoder::read(Line& line, const std::shared_ptr<const void>* owner,
                                     data::EpochBuilder* builder) {
  const Line whole = line;
  const Event event = classify(line);
  if (event == Event::none) return event;
  if (text_.data() != line.begin) owner = &characters_.owner();
  const char* const begin = text_.data();
  const char* const end = begin + text_.size();
  if (!(event == Event::json ? json_.read(begin, end, owner, builder) : evt_.read(begin, end, owner, builder))) {
    bad(event == Event::json ? json_.error() : evt_.error(), whole);
    return Event::none;
  }
  return event;
}

inline bool TextDecoder::reject_untimed(Event event, Line line) {
  const OwnTime& own = event == Event::json ? json_.time() : evt_.time();
  if (!time_keeper_.rejects(own) || line_time_) [[likely]]
    return false;
  take_back(event);
  bad(time_keeper_.rejection(own), line);
  return true;
}

void TextDecoder::take_back(Event event) {
  if (event == Event::json) json_.take_back();
  else if (evt_.type() != nullptr) evt_.take_back();
}

TextDecoder::Event TextDecoder::read_time(Line& line, const std::shared_ptr<const void>* owner) {
  if (line.begin < line.end && *line.begin == 'd' && !take_stream_data(line)) return Event::none;
  std::optional<EventTime> time;
  const bool is_plain = options_.time_field.empty() && options_.declared_times.empty() && line.begin < line.end;
  // A live message without a time gets that of its arrival, but only if it is well-formed.
  if (is_plain && *line.begin == '{' && !batch_time_ &&
      !formats::windows::SigmaRecord::may_be(options_, {line.begin, line.end}) &&
      json_time_.find(line.begin, line.end, time) && (time || !faults_.times.arrival)) {
    time_ = time ? time_keeper_.keep(*time) : EventTime{0};
    return Event::json;
  }
  // The time of an `.evt` event stands in front of it.
  const bool is_in_front = is_plain && *line.begin != '{';
  const Event event = is_in_front ? classify(line) : read(line, owner, nullptr);
  if (event == Event::none || (!is_in_front && reject_untimed(event, line))) return Event::none;
  time_ = is_in_front ? line_time_.value_or(EventTime{0}) : time_of(event);
  return event;
}

bool TextDecoder::put_back_and_judge(const Chunk& chunk, std::size_t& used) {
  used -= bytes_consumed_ - line_offset_;
  bytes_consumed_ = line_offset_;
  --line_number_;
  return judge(chunk, used);
}

bool TextDecoder::judge(const Chunk& chunk, std::size_t used) {
  TimeSample sample;
  const ReadCounts counts = faults_.counts;
  const char* at = chunk.bytes.data() + used;
  const char* const chunk_end = chunk.bytes.data() + chunk.bytes.size();
  const char* const end_max = at + TimeSample::bytes_max;
  std::size_t records = 0;
  while (at < chunk_end && at < end_max && records < TimeSample::records_max) {
    const auto* const line_end = static_cast<const char*>(std::memchr(at, '\n', static_cast<std::size_t>(chunk_end - at)));
    if (line_end == nullptr && !chunk.is_last) break;
    Line line{at, line_end == nullptr ? chunk_end : line_end};
    at = line_end == nullptr ? chunk_end : line_end + 1;
    while (line.begin < line.end && is_space(*line.begin)) ++line.begin;
    if (line.begin == line.end || *line.begin == '@' || *line.begin == '#') continue;
    if (is_event_stream_ && !take_stream_data(line)) continue;
    const bool is_json = *line.begin == '{';
    if (!(is_json ? json_.read(line.begin, line.end, chunk.owner, nullptr) : evt_.read(line.begin, line.end, chunk.owner, nullptr)))
      continue;
    sample.add(is_json ? json_.time() : evt_.time());
    ++records;
  }
  faults_.counts = counts;
  const bool is_enough = records == TimeSample::records_max || at >= end_max || chunk.is_last || chunk.has_paused;
  if (is_enough) sample.judge(faults_);
  return is_enough;
}

void TextDecoder::decode_alike(const Chunk& chunk, std::size_t& used, data::EpochBuilder& builder, std::size_t positions_max) {
  if (discards_line_ || faults_.stop()) return;
  while (builder.positions() < positions_max && !builder.full() && used < chunk.bytes.size()) {
    const std::string_view text = chunk.bytes.substr(used);
    const bool is_json = text.front() == '{';
    const char* end = nullptr;
    std::optional<EventTime> line_time = batch_time_;
    if (is_json) {
      if (batch_time_ || !json_.has_learnt() || !json_.recognise(text, bytes_consumed_, characters_.is_utf8())) return;
      end = json_.recognised_end();
    } else {
      if (evt_.has_learnt()) end = evt_.recognise(text, characters_.is_utf8());
      if (end == nullptr) return;
      if (evt_.recognised_offset()) line_time = evt_.recognised_offset();
    }
    const OwnTime given{.time = line_time};
    const OwnTime& own = is_json ? json_.time() : given;
    // Whatever there is to say about a time is for the general way.
    const bool is_clear = own.time || options_.time_field.empty();
    const EventTime otherwise = faults_.times.arrival.value_or(EventTime{0});
    if (!is_clear || own.time.value_or(otherwise) > faults_.times.not_after) return;
    const auto size = static_cast<std::size_t>(end - text.data());
    ++line_number_;
    line_offset_ = bytes_consumed_;
    bytes_consumed_ += size;
    used += size;
    const EventTime time = line_time ? time_keeper_.keep(*line_time) : time_keeper_.time_of(own, line_number_);
    if (is_json) json_.read_recognised(chunk.owner, builder);
    else evt_.read_recognised(chunk.owner, builder);
    builder.end_event(is_json ? *json_.type() : *evt_.type(), time);
    ++faults_.counts.events;
    if (!is_json) continue;
    const ScannedRun scanned =
        scanned_ == nullptr ? ScannedRun() : scanned_->from(line_number_ - lines_before_scanned_);
    const std::size_t lines =
        json_.read_run(text.substr(size), positions_max - builder.positions(), time_keeper_, scanned);
    const auto bytes = static_cast<std::size_t>(json_.recognised_end() - end);
    line_number_ += lines;
    faults_.counts.events += lines;
    bytes_consumed_ += bytes;
    used += bytes;
  }
}

std::size_t TextDecoder::decode(const Chunk& chunk, data::EpochBuilder& builder, std::size_t positions_max) {
  std::size_t used = 0;
  if (holds_back() && !judge(chunk, used)) return used;
  Line line{};
  json_.forget_types();
  evt_.forget_types();
  for (;;) {
    decode_alike(chunk, used, builder, positions_max);
    if (builder.positions() >= positions_max || builder.full() || faults_.stop() || !next_line(chunk, used, line)) break;
    const Event event = read(line, chunk.owner, &builder);
    if (event == Event::none) continue;
    if (reject_untimed(event, line)) continue;
    data::TypeBuilder& type = event == Event::json ? *json_.type() : *evt_.type();
    const EventTime time = time_of(event);
    if (faults_.is_halted()) [[unlikely]] {
      if (faults_.stop()) {
        type.abandon_row();
        break;
      }
      take_back(event);
      if (!put_back_and_judge(chunk, used)) break;
      continue;
    }
    if (time > faults_.times.not_after) [[unlikely]] {
      take_back(event);
      const auto limit = static_cast<std::uint64_t>(faults_.times.ahead_max);
      bad(fmt::format("timestamp {} is more than {} ahead; check the sender's clock", format_time(time),
                      faults_.times.ahead_max == ns_per_day ? "a day" : data::format_duration(limit)),
          line);
      continue;
    }
    builder.end_event(type, time);
    ++faults_.counts.events;
    if (options_.is_event_type_explicit && event == Event::evt) faults_.types.add(options_.event_type, type.name(), {});
    const std::size_t size = bytes_consumed_ - line_offset_;
    if (text_.data() != line.begin) continue;
    const std::string_view whole_line(chunk.bytes.data() + used - size, size);
    if (event == Event::evt) evt_.learn(whole_line);
    else if (!line_time_) json_.learn(whole_line);
  }
  return used;
}

std::size_t TextDecoder::decode_scanned(const Chunk& chunk, ScanCursor& cursor, data::EpochBuilder& builder,
                                        std::size_t positions_max) {
  if (chunk.bytes.data() != cursor.text) return decode(chunk, builder, positions_max);
  scanned_ = cursor.scanned.get();
  lines_before_scanned_ = line_number_ - cursor.line;
  const std::size_t used = decode(chunk, builder, positions_max);
  scanned_ = nullptr;
  cursor.line = line_number_ - lines_before_scanned_;
  cursor.text += used;
  return used;
}

std::size_t TextDecoder::scan(const Chunk& chunk, std::vector<Record>& records, std::size_t records_max,
                              bool times_only) {
  const ReadCounts before = faults_.counts;
  std::size_t used = 0;
  if (holds_back() && !judge(chunk, used)) return used;
  Line line{};
  while (records.size() < records_max && !faults_.stop() && next_line(chunk, used, line)) {
    const Event event = times_only ? read_time(line, chunk.owner) : read(line, chunk.owner, nullptr);
    if (event == Event::none) continue;
    const EventTime time = times_only ? time_ : time_of(event);
    if (faults_.is_halted()) [[unlikely]] {
      if (faults_.stop() || !put_back_and_judge(chunk, used)) break;
      continue;
    }
    records.push_back({.time = time,
                       .body = {line.begin, static_cast<std::size_t>(line.end - line.begin)},
                       .line = line_number_,
                       .offset = line_offset_});
  }
  faults_.counts = before.with_scanned(faults_.counts);
  return used;
}

void TextDecoder::decode_record(const Record& record, const std::shared_ptr<const void>& owner,
                                data::EpochBuilder& builder) {
  json_.forget_types();
  std::string_view text = record.body;
  if (characters_.converts() && !is_ascii(text)) static_cast<void>(characters_.to_utf8(text, record.line));
  const std::shared_ptr<const void>& text_owner = text.data() == record.body.data() ? owner : characters_.owner();
  const char* const begin = text.data();
  const char* const end = begin + text.size();
  const bool is_json = *begin == '{';
  if (!(is_json ? json_.read(begin, end, &text_owner, &builder) : evt_.read(begin, end, &text_owner, &builder))) {
    faults_.bad(record.line, record.offset, is_json ? json_.error() : evt_.error(), record.body);
    return;
  }
  if (options_.is_event_type_explicit && !is_json) faults_.types.add(options_.event_type, evt_.type()->name(), {});
  builder.end_event(is_json ? *json_.type() : *evt_.type(), record.time);
  ++faults_.counts.events;
}

}  // namespace varpulis::codec
