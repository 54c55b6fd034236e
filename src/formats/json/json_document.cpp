#include "formats/json/json_document.h"

#include <algorithm>

#include "codec/utf8.h"
#include "formats/shared/time/time_sample.h"

namespace varpulis::codec {
namespace {

bool is_space(char c) { return c == ' ' || (c >= '\t' && c <= '\r'); }

/// Behind the bracket that closes the one at `begin`, or null when that is not there. A text that its line end cuts off ends the value, so
/// that a missing quote does not take the values behind it along. Needs the padding of a chunk.
const char* value_end(const char* begin, const char* end) {
  std::size_t depth = 0;
  for (const char* p = begin; p < end; ++p) {
    switch (*p) {
      case '"':
        for (p = find_text_end(p + 1); *p == '\\'; p = find_text_end(p + 2)) {}
        if (*p != '"' && p < end) return p;
        break;
      case '{':
      case '[': ++depth; break;
      case '}':
      case ']':
        if (--depth == 0) return p + 1;
        break;
      default: break;
    }
  }
  return nullptr;
}

}  // namespace

bool JsonDocumentDecoder::is_document(std::string_view beginning) {
  beginning = without_byte_order_mark(beginning);
  const char* p = std::ranges::find_if_not(beginning, is_space);
  const char* const end = beginning.data() + beginning.size();
  if (p == end || *p == '[') return p != end;
  if (*p != '{') return false;
  while (++p < end && *p != '\n') {
    if (!is_space(*p)) return false;
  }
  return p < end;
}

void JsonDocumentDecoder::take(const Chunk& chunk, std::size_t& used, const char* to) {
  const char* const from = chunk.bytes.data() + used;
  line_ += static_cast<std::uint64_t>(std::count(from, to, '\n'));
  offset_ += static_cast<std::uint64_t>(to - from);
  used += static_cast<std::size_t>(to - from);
}

bool JsonDocumentDecoder::next_object(const Chunk& chunk, std::size_t& used, Record& object) {
  const char* const end = chunk.bytes.data() + chunk.bytes.size();
  for (;;) {
    const char* p = chunk.bytes.data() + used;
    if (offset_ == 0) p = without_byte_order_mark(chunk.bytes).data();
    while (p < end && (is_space(*p) || *p == ',' || *p == '}')) ++p;  // a brace here is what is left of a bad object
    take(chunk, used, p);
    if (p == end) {
      if (chunk.is_last && std::exchange(is_in_array_, false))
        report({.time = {}, .body = {}, .line = line_, .offset = offset_},
               "the event array is missing its closing ']'");
      return false;
    }
    if (*p == ']' || (*p == '[' && !is_in_array_)) {
      is_in_array_ = *p == '[';
      take(chunk, used, p + 1);
      continue;
    }
    const bool is_object = *p == '{';
    const char* next = is_object || *p == '['
                           ? value_end(p, end)
                           : std::find_if(p, end, [](char c) { return c == ',' || c == ']' || c == '\n'; });
    const std::size_t size_max = options_.limits.payload_bytes_max;
    if (next == nullptr || next == end) {
      if (static_cast<std::size_t>(end - p) > size_max) {
        if (is_sampling_) return false;
        faults_.fail(Error(ErrorCode::limit_exceeded,
                           fmt::format("{}: the JSON value starting at line {} exceeds {} bytes or has unbalanced "
                                       "brackets. Hint: check the brackets, or convert "
                                       "the input to JSON Lines",
                                       faults_.source(), line_, size_max)));
        return false;
      }
      if (!chunk.is_last) return false;
    }
    object = {.time = {},
              .body = {p, static_cast<std::size_t>((next == nullptr ? end : next) - p)},
              .line = line_,
              .offset = offset_};
    take(chunk, used, next == nullptr ? end : next);
    if (is_object && next != nullptr) return true;
    report(object, is_object ? "the object is missing its closing '}'" : "not a JSON object");
    if (faults_.stop()) return false;
  }
}

bool JsonDocumentDecoder::read(const Record& object, data::EpochBuilder* builder) {
  const Record line = copier_.copy_as_line(object);
  std::string_view text = line.body;
  if (!is_ascii(text) && !characters_.to_utf8(text, object.line)) {
    report(object, "not valid UTF-8");
    return false;
  }
  const std::shared_ptr<const void>& owner = text.data() == line.body.data() ? copier_.owner() : characters_.owner();
  if (json_.read(text.data(), text.data() + text.size(), &owner, builder)) return true;
  report(object, json_.error());
  return false;
}

void JsonDocumentDecoder::report(const Record& record, std::string_view cause) {
  if (!is_sampling_) faults_.bad(record.line, record.offset, cause, record.body);
}

/// Judges the input by the object, which is put back, and what follows. False: that takes more input.
bool JsonDocumentDecoder::put_back_and_judge(const Chunk& chunk, std::size_t& used, const Record& object) {
  used -= offset_ - object.offset;
  line_ = object.line;
  offset_ = object.offset;
  return judge(chunk, used);
}

bool JsonDocumentDecoder::judge(const Chunk& chunk, std::size_t used) {
  const std::uint64_t line = line_, offset = offset_;
  const bool is_in_array = is_in_array_;
  const ReadCounts counts = faults_.counts;
  const std::size_t begin = used;
  TimeSample sample;
  std::size_t records = 0;
  Record object;
  is_sampling_ = true;
  while (records < TimeSample::records_max && used - begin < TimeSample::bytes_max && next_object(chunk, used, object)) {
    if (!read(object, nullptr)) continue;
    sample.add(json_.time());
    ++records;
  }
  is_sampling_ = false;
  line_ = line;
  offset_ = offset;
  is_in_array_ = is_in_array;
  faults_.counts = counts;
  const bool is_enough =
      records == TimeSample::records_max || used - begin >= TimeSample::bytes_max || chunk.is_last || chunk.has_paused;
  if (is_enough) sample.judge(faults_);
  return is_enough;
}

std::size_t JsonDocumentDecoder::decode(const Chunk& chunk, data::EpochBuilder& builder, std::size_t positions_max) {
  json_.forget_types();
  std::size_t used = 0;
  if (holds_back() && !judge(chunk, used)) return used;
  Record object;
  while (builder.positions() < positions_max && !builder.full() && !faults_.stop() &&
         next_object(chunk, used, object)) {
    if (!read(object, &builder)) continue;
    const EventTime time = time_keeper_.time_of(json_.time(), object.line);
    if (faults_.stop()) {
      json_.type()->abandon_row();
      break;
    }
    if (faults_.is_halted()) {
      json_.take_back();
      if (!put_back_and_judge(chunk, used, object)) break;
      continue;
    }
    builder.end_event(*json_.type(), time);
    ++faults_.counts.events;
  }
  return used;
}

std::size_t JsonDocumentDecoder::scan(const Chunk& chunk, std::vector<Record>& records, std::size_t records_max,
                                      bool /*times_only*/) {
  const ReadCounts before = faults_.counts;
  std::size_t used = 0;
  if (holds_back() && !judge(chunk, used)) return used;
  Record object;
  while (records.size() < records_max && !faults_.stop() && next_object(chunk, used, object)) {
    if (!read(object, nullptr)) continue;
    object.time = time_keeper_.time_of(json_.time(), object.line);
    if (faults_.stop()) break;
    if (!faults_.is_halted()) records.push_back(object);
    else if (!put_back_and_judge(chunk, used, object)) break;
  }
  faults_.counts = before.with_scanned(faults_.counts);
  return used;
}

void JsonDocumentDecoder::decode_record(const Record& record, const std::shared_ptr<const void>& /*owner*/,
                                        data::EpochBuilder& builder) {
  json_.forget_types();
  if (!read(record, &builder)) return;
  builder.end_event(*json_.type(), record.time);
  ++faults_.counts.events;
}

}  // namespace varpulis::codec
