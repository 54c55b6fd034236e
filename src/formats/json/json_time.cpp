#include "formats/json/json_time.h"

#include <cstring>

#include "codec/byte_block.h"
#include "codec/json_scanner.h"
#include "formats/shared/time/own_time.h"

namespace varpulis::codec {
namespace {

/// The first place at or after `p` with a backslash, or with a quote behind the last two letters of a time name; or `end`.
/// Looks at the two bytes before `p`.
const char* find_candidate(const char* p, const char* end) {
#if VARPULIS_HAS_BLOCKS
  using block::Bytes, block::is;
  for (; p < end; p += block::size) {
    const Bytes bytes = block::load(p), last = block::load(p - 1), last_but_one = block::load(p - 2);
    const Bytes ends_in_m = is(last_but_one, 'm') & (is(last, 'p') | is(last, 'e'));
    const Bytes ends_in_ed = is(last_but_one, 'e') & is(last, 'd');
    const block::Places found = block::places((is(bytes, '"') & (ends_in_m | ends_in_ed)) | is(bytes, '\\'));
    if (found != 0) return std::min(end, p + block::first(found));
  }
  return end;
#else
  const auto closes = [](const char* q) {
    return *q == '"' && ((q[-2] == 'm' && (q[-1] == 'p' || q[-1] == 'e')) || (q[-2] == 'e' && q[-1] == 'd'));
  };
  while (p < end && *p != '\\' && !closes(p)) ++p;
  return p;
#endif
}

/// Whether the text that the quote at `p` closes is a time name. Nothing before `begin` is looked at.
bool closes_time_name(const char* begin, const char* p) {
  for (const std::string_view name : own_time_fields) {
    if (static_cast<std::size_t>(p - begin) <= name.size()) continue;
    const char* const name_begin = p - name.size();
    if (name_begin[-1] == '"' && std::memcmp(name_begin, name.data(), name.size()) == 0) return true;
  }
  return false;
}

}  // namespace

bool JsonTimeFinder::find(const char* begin, const char* end, std::optional<EventTime>& time) {
  time.reset();
  const char* value = nullptr;
  for (const char* p = begin + 2; (p = find_candidate(p, end)) < end; ++p) {
    if (*p == '\\') return false;
    if (!closes_time_name(begin, p)) continue;
    const char* after = p + 1;
    while (*after == ' ' || *after == '\t') ++after;
    if (*after != ':') continue;  // a value
    const auto before = static_cast<std::size_t>(p - begin - 1);
    const bool is_nested =
        std::memchr(begin + 1, '{', before) != nullptr || std::memchr(begin + 1, '[', before) != nullptr;
    if (value != nullptr || is_nested) return false;
    ++after;
    while (*after == ' ' || *after == '\t') ++after;
    value = after;
  }
  if (value == nullptr) return true;
  // A value that is no time is for the parser to report.
  if (*value == '"') {
    const char* const text_end = find_text_end(value + 1);
    if (*text_end != '"') return false;
    time = time_reader_.read({value + 1, static_cast<std::size_t>(text_end - value - 1)});
  } else if (*value == '-' || is_digit(*value)) {
    Number number;
    const char* const number_end = read_number(value, number);
    if (number_end == nullptr) return false;
    time = time_reader_.read(number, {value, static_cast<std::size_t>(number_end - value)});
  }
  return time.has_value();
}

}  // namespace varpulis::codec
