#include "formats/json/json_list.h"

#include <algorithm>

#include "codec/utf8.h"
#include "formats/shared/time/time_sample.h"

namespace varpulis::codec {
namespace {

bool is_space(char c) { return c == ' ' || (c >= '\t' && c <= '\r'); }

}  // namespace

const char* BracketSearch::find(const char* begin, const char* end) {
  const char* p = begin + done_;
  while (p < end) {
    const char* const at = p++;
    if (*at == '"') {
      for (p = find_text_end(p); p < end && *p == '\\'; p = find_text_end(p + 2)) {}
      if (p >= end) {
        done_ = static_cast<std::size_t>(at - begin);  // the rest of the text is to come
        return nullptr;
      }
      if (*p == '"') ++p;
    } else if (*at == '{' || *at == '[') {
      ++depth_;
    } else if ((*at == '}' || *at == ']') && --depth_ == 0) {
      *this = {};
      return p;
    }
  }
  done_ = static_cast<std::size_t>(end - begin);
  return nullptr;
}

std::string only_list_of(std::string_view object, bool accepts_not_finite) {
  EventLimits limits;
  ReadCounts counts;
  JsonScanner scanner(limits, counts);
  scanner.accepts_not_finite = accepts_not_finite;
  std::string list;
  scanner.at = object.data() + 1;
  for (scanner.skip_space(); *scanner.at == '"'; scanner.skip_space()) {
    ++scanner.at;
    JsonScanner::Text name;
    if (!scanner.text(name)) return {};
    const std::string key(name.view);
    scanner.skip_space();
    ++scanner.at;  // the colon
    scanner.skip_space();
    const char* const value = scanner.at;
    if (*value == '{') return {};
    if (*value == '[') {
      const char* const first = std::find_if_not(value + 1, object.data() + object.size(), is_space);
      if (*first != '{' || !list.empty()) return {};
      list = key;
    }
    if (!scanner.skip_value()) return {};
    scanner.skip_space();
    if (*scanner.at != ',') break;
    ++scanner.at;
  }
  return list;
}

void JsonListDecoder::take(const Chunk& chunk, std::size_t& used, std::size_t bytes) {
  const char* const from = chunk.bytes.data() + used;
  line_ += static_cast<std::uint64_t>(std::count(from, from + bytes, '\n'));
  offset_ += bytes;
  used += bytes;
}

Record JsonListDecoder::place_of(std::string_view part) const {
  const auto before = static_cast<std::size_t>(part.data() - document_.data());
  return {.time = {},
          .body = part,
          .line = line_ + static_cast<std::uint64_t>(std::ranges::count(source_.substr(0, before), '\n')),
          .offset = offset_ + std::min(before, document_bytes_ - 1)};
}

void JsonListDecoder::add_record(std::string_view object, const std::string& around) {
  records_.push_back({.time = {}, .body = object, .line = 0, .offset = 0});
  if (options_.reads_parent) composed_.append(with_parent(object, around)).push_back('\n');
}

bool JsonListDecoder::add_bad(std::string_view part, std::string_view cause) {
  const Record place = place_of(part);
  faults_.bad(place.line, place.offset, cause, place.body);
  return !faults_.stop();
}

bool JsonListDecoder::next_document(const Chunk& chunk, std::size_t& used) {
  const char* const end = chunk.bytes.data() + chunk.bytes.size();
  const char* p = chunk.bytes.data() + used;
  if (offset_ == 0) p = without_byte_order_mark(chunk.bytes).data();
  while (p < end && (is_space(*p) || *p == ',' || *p == '[' || *p == ']')) ++p;
  take(chunk, used, static_cast<std::size_t>(p - chunk.bytes.data()) - used);
  if (p == end) return false;
  const bool is_object = *p == '{';
  const char* document_end = is_object ? brackets_.find(p, end) : std::find(p, end, '\n');
  if (!is_object && document_end == end) document_end = nullptr;
  if (document_end == nullptr && !chunk.is_last) {
    if (static_cast<std::size_t>(end - p) > document_bytes_max) {
      faults_.fail(Error(ErrorCode::limit_exceeded,
                         fmt::format("{}: the JSON document starting at line {} exceeds {} MB. Hint: convert it to "
                                     "JSON Lines, for example with jq -c '.{}'",
                                     faults_.source(), line_, document_bytes_max >> 20U, lists_.path().text())));
    }
    return false;
  }
  document_bytes_ = static_cast<std::size_t>((document_end == nullptr ? end : document_end) - p);
  const Record whole{.time = {}, .body = {p, document_bytes_}, .line = line_, .offset = offset_};
  std::string_view text = whole.body;
  if (!is_object) faults_.bad(line_, offset_, "not a JSON object", whole.body);
  else if (!is_ascii(text) && !characters_.to_utf8(text, line_)) faults_.bad(line_, offset_, "not valid UTF-8", whole.body);
  else take_apart(text);
  return true;
}

void JsonListDecoder::take_apart(std::string_view text) {
  source_ = text;
  document_ = copier_.copy_as_line({.time = {}, .body = text}).body;
  owners_.push_back(copier_.owner());
  composed_.clear();
  lists_.collect(document_, *this);
  // Records come in the order of the input, so lines are counted once.
  std::size_t counted = 0;
  std::uint64_t line = line_;
  for (Record& record : records_) {
    const auto before = static_cast<std::size_t>(record.body.data() - document_.data());
    line += static_cast<std::uint64_t>(std::ranges::count(source_.substr(counted, before - counted), '\n'));
    counted = before;
    record.line = line;
    record.offset = offset_ + std::min(before, document_bytes_ - 1);  // in UTF-8 it may be longer
  }
  if (!options_.reads_parent) return;
  std::string_view lines = copier_.copy({.time = {}, .body = composed_, .line = 0, .offset = 0}).body;
  owners_.push_back(copier_.owner());
  for (Record& record : records_) {
    record.body = lines.substr(0, lines.find('\n'));
    lines.remove_prefix(record.body.size() + 1);
  }
}

bool JsonListDecoder::next_record(const Chunk& chunk, std::size_t& used) {
  while (next_ == records_.size()) {
    take(chunk, used, std::exchange(document_bytes_, 0));
    records_.clear();
    next_ = 0;
    if (faults_.stop() || !next_document(chunk, used)) return false;
  }
  return true;
}

/// By the rest of the document: it is there.
void JsonListDecoder::judge() {
  TimeSample sample;
  const ReadCounts counts = faults_.counts;
  const std::size_t end = std::min(records_.size(), next_ + TimeSample::records_max);
  for (std::size_t i = next_; i < end; ++i) {
    const std::string_view body = records_[i].body;
    if (json_.read(body.data(), body.data() + body.size(), &owners_.back(), nullptr)) sample.add(json_.time());
  }
  faults_.counts = counts;
  sample.judge(faults_);
}

std::size_t JsonListDecoder::decode(const Chunk& chunk, data::EpochBuilder& builder, std::size_t positions_max) {
  json_.forget_types();
  if (owners_.size() > 1) owners_.erase(owners_.begin(), owners_.end() - 1);
  std::size_t used = 0;
  while (builder.positions() < positions_max && !builder.full() && !faults_.stop() && next_record(chunk, used)) {
    const Record& record = records_[next_];
    const char* const begin = record.body.data();
    if (!json_.read(begin, begin + record.body.size(), &owners_.back(), &builder)) {
      faults_.bad(record.line, record.offset, json_.error(), record.body);
      ++next_;
      continue;
    }
    const EventTime time = time_keeper_.time_of(json_.time(), record.line);
    if (faults_.is_halted()) {
      json_.take_back();
      if (!faults_.stop()) judge();
      continue;
    }
    builder.end_event(*json_.type(), time);
    ++faults_.counts.events;
    ++next_;
  }
  return used;
}

std::size_t JsonListDecoder::scan(const Chunk& chunk, std::vector<Record>& records, std::size_t records_max,
                                  bool /*times_only*/) {
  const ReadCounts before = faults_.counts;
  if (owners_.size() > 1) owners_.erase(owners_.begin(), owners_.end() - 1);
  std::size_t used = 0;
  while (records.size() < records_max && !faults_.stop() && next_record(chunk, used)) {
    Record record = records_[next_];
    const char* const begin = record.body.data();
    if (!json_.read(begin, begin + record.body.size(), &owners_.back(), nullptr)) {
      faults_.bad(record.line, record.offset, json_.error(), record.body);
      ++next_;
      continue;
    }
    record.time = time_keeper_.time_of(json_.time(), record.line);
    if (faults_.is_halted()) {
      if (!faults_.stop()) judge();
      continue;
    }
    records.push_back(record);
    ++next_;
  }
  faults_.counts = before.with_scanned(faults_.counts);
  return used;
}

void JsonListDecoder::decode_record(const Record& record, const std::shared_ptr<const void>& /*owner*/,
                                    data::EpochBuilder& builder) {
  json_.forget_types();
  const Record line = copier_.copy(record);
  if (!json_.read(line.body.data(), line.body.data() + line.body.size(), &copier_.owner(), &builder)) {
    faults_.bad(record.line, record.offset, json_.error(), record.body);
    return;
  }
  builder.end_event(*json_.type(), record.time);
  ++faults_.counts.events;
}

}  // namespace varpulis::codec
