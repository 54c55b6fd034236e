#include "connect/http_events.h"

#include <algorithm>

#include "codec/input.h"
#include "codec/json_scanner.h"
#include "codec/utf8.h"

namespace varpulis::connect {
namespace {

constexpr std::string_view blank_characters = " \t\r\n";

std::vector<std::string_view> lines_of(std::string_view text) {
  std::vector<std::string_view> lines;
  while (!text.empty()) {
    const std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(text.size(), line.size() + 1));
    if (line.find_first_not_of(blank_characters) != std::string_view::npos) lines.push_back(line);
  }
  return lines;
}

/// Reads objects until the text ends.
class ObjectReader {
 public:
  explicit ObjectReader(const char* begin) : scanner_(limits_, counts_) {
    scanner_.at = begin;
    scanner_.accepts_not_finite = true;  // the decoder of events counts them
  }

  Result<std::vector<std::string_view>> read(const char* end) {
    for (scanner_.skip_space(); scanner_.at < end; scanner_.skip_space()) {
      if (*scanner_.at == '[') VARPULIS_CHECK(list());
      else VARPULIS_CHECK(object());
    }
    return std::move(events_);
  }

 private:
  [[nodiscard]] Error wrong(std::string_view why) const { return Error(ErrorCode::invalid_data, fmt::format("event {}: {}", events_.size() + 1, why)); }
  Result<void> object() {
    const char* const begin = scanner_.at;
    if (*begin != '{') return wrong("not a JSON object");
    if (!scanner_.skip_value()) return wrong(scanner_.error());
    const std::string_view event(begin, static_cast<std::size_t>(scanner_.at - begin));
    if (event.size() >= limits_.line_bytes_max)
      return wrong(
          fmt::format("exceeds the size limit of {} KiB. Hint: send smaller events", limits_.line_bytes_max >> 10U));
    events_.push_back(event);
    return {};
  }
  Result<void> list() {
    ++scanner_.at;
    scanner_.skip_space();
    if (*scanner_.at == ']') return ++scanner_.at, Result<void>();
    for (;;) {
      scanner_.skip_space();
      VARPULIS_CHECK(object());
      scanner_.skip_space();
      const char next = *scanner_.at;
      if (next != ']' && next != ',') return wrong("expected `,` or `]` before this event");
      ++scanner_.at;
      if (next == ']') return {};
    }
  }

  codec::EventLimits limits_;
  codec::ReadCounts counts_;
  codec::JsonScanner scanner_;
  std::vector<std::string_view> events_;
};

}  // namespace

Result<std::vector<std::string_view>> events_of_body(std::string& body, bool is_text) {
  if (!codec::is_utf8(body))
    return Error(ErrorCode::invalid_data, "the request body is not valid UTF-8. Hint: encode it as UTF-8");
  const std::size_t mark = body.size() - codec::without_byte_order_mark(body).size();
  const std::size_t begin = body.find_first_not_of(blank_characters, mark);
  if (begin == std::string::npos)
    return Error(ErrorCode::invalid_data, "the request body is empty. Hint: send at least one event");
  if (body[begin] != '{' && body[begin] != '[') {
    if (!is_text)
      return Error(ErrorCode::invalid_data,
                   "the request body is not a JSON object or an array of objects. Hint: send each event as a "
                   "JSON object");
    return lines_of(std::string_view(body).substr(begin));
  }
  // Between the tokens of JSON a blank is as good as a line end.
  std::ranges::replace(body, '\n', ' ');
  const std::size_t size = body.size();
  body.append(codec::Input::padding, '\0');
  return ObjectReader(body.data() + begin).read(body.data() + size);
}

}  // namespace varpulis::connect
