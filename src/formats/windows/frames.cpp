#include "formats/windows/frames.h"

#include <algorithm>

#include "codec/record_faults.h"
#include "codec/utf8.h"

namespace varpulis::formats::windows {
namespace {

constexpr std::size_t frame_open = std::string_view::npos;  // the end is not in the window
constexpr std::uint64_t objects_share_lines = 1;            // ParserState::word

bool begins_event_element(std::string_view text) {
  return text.size() > 6 && text.starts_with("<Event") &&
         (text[6] == '>' || static_cast<unsigned char>(text[6]) <= ' ');
}

std::size_t event_element_size(std::string_view text) {
  for (std::size_t at = text.find('<', 1); at != frame_open; at = text.find('<', at + 1)) {
    const std::string_view rest = text.substr(at);
    if (rest.starts_with("</Event>")) return at + 8;
    if (begins_event_element(rest)) return at;
    if (rest.starts_with("<![CDATA[")) at = text.find("]]>", at);
    if (at == frame_open) break;
  }
  return frame_open;
}

std::size_t balanced_object_size(std::string_view text) {
  std::size_t depth = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '"') {
      for (++i; i < text.size() && text[i] != '"'; ++i) {
        if (text[i] == '\\' && i + 1 < text.size()) ++i;
        if (text[i] == '\n') return i;
      }
    } else if (text[i] == '{') {
      if (depth++ > 0 && text[i - 1] == '\n') return i;
    } else if (text[i] == '}' && --depth == 0) {
      return i + 1;
    }
  }
  return frame_open;
}

std::size_t event_object_size(std::string_view text, bool is_final, codec::ParserState& state) {
  if (state.word != objects_share_lines) {
    const std::size_t end = text.find('\n');
    if (end == frame_open && !is_final) return frame_open;
    if (end == frame_open) state.word = objects_share_lines;
    else if (text[end - (text[end - 1] == '\r' ? 2 : 1)] == '}') return end + 1;
  }
  return balanced_object_size(text);
}

/// Up to the end of the line, or to the next event on it.
std::size_t stray_text_size(std::string_view text) {
  for (std::size_t i = 1; i < text.size(); ++i) {
    if (text[i] == '\n' || begins_event_element(text.substr(i))) return i;
  }
  return frame_open;
}

/// The lines `Record 7` of evtx_dump, the declaration, and the tags of a root element.
bool is_between_events(std::string_view text) {
  if (text.starts_with("Record ")) return text.find_first_not_of("0123456789 \r", 7) == std::string_view::npos;
  while (text.starts_with('<') && text.find('>') != std::string_view::npos && !text.starts_with("</Event>"))
    text.remove_prefix(std::min(text.find_first_not_of(" \t\r", text.find('>') + 1), text.size()));
  return text.empty();
}

}  // namespace

codec::Frame next_event_frame(std::string_view bytes, bool is_last, std::size_t bytes_max, codec::ParserState& state) {
  if (bytes.empty()) return {};
  const std::string_view window = bytes.substr(0, bytes_max);
  const std::size_t mark = window.size() - codec::without_byte_order_mark(window).size();
  if (const std::string_view gap = window.substr(0, window.find_first_not_of(" \t\r\n,[]", mark)); !gap.empty()) {
    if (gap.find('[') != std::string_view::npos) state.word = objects_share_lines;
    return {.bytes = gap.size(), .is_record = false};
  }
  const bool is_full = window.size() < bytes.size();
  const bool is_object = window.starts_with('{'), is_element = begins_event_element(window);
  std::size_t size = is_object    ? event_object_size(window, is_last || is_full, state)
                     : is_element ? event_element_size(window)
                                  : stray_text_size(window);
  if (size == frame_open) {
    if (is_full) return {.bytes = window.size(), .is_record = false, .fault = codec::record_fault::long_record};
    if (!is_last) return {};
    size = window.size();
  }
  if (is_object || is_element) return {.bytes = size};
  return {.bytes = size,
          .is_record = false,
          .fault = is_between_events(window.substr(0, size)) ? "" : "expected a JSON object or an Event element"};
}

}  // namespace varpulis::formats::windows
