#include "report/time_markup.h"

#include <algorithm>

#include "data/text.h"
#include "report/markup.h"
#include "report/time_buckets.h"

namespace varpulis::report {
namespace {

constexpr std::size_t date_characters = 10;
constexpr std::string_view time_shape = "0000-00-00T00:00:00";

std::string time_element(EventTime time, std::string_view attributes, bool has_date) {
  const std::string iso = format_time(time);
  std::string text = iso.substr(0, iso.size() - 1);
  text[date_characters] = ' ';
  return fmt::format("<time datetime=\"{}\"{}>{}</time>", iso, attributes,
                     has_date ? text : text.substr(date_characters + 1));
}

/// How many characters at the front of the text are as in the shape, in which 0 stands for a digit.
std::size_t fitting(std::string_view text, std::string_view shape) {
  const auto fits = [](char c, char wanted) { return wanted == '0' ? c >= '0' && c <= '9' : c == wanted; };
  return static_cast<std::size_t>(std::ranges::mismatch(text, shape, fits).in1 - text.begin());
}

/// The characters of a time with its zone at the front of the text; 0: there is none.
std::size_t time_characters(std::string_view text) {
  if (fitting(text, time_shape) < time_shape.size()) return 0;
  const std::string_view zone =
      text.substr(std::min(text.find_first_not_of(".0123456789", time_shape.size()), text.size()));
  const std::size_t before = text.size() - zone.size();
  if (zone.starts_with('Z')) return before + 1;
  constexpr std::string_view offset = "00:00";
  const bool has_offset =
      (zone.starts_with('+') || zone.starts_with('-')) && fitting(zone.substr(1), offset) == offset.size();
  return has_offset ? before + 1 + offset.size() : 0;
}

/// The characters of a time at the front of the text that an ellipsis has cut; 0: there is none.
std::size_t cut_time_characters(std::string_view text) {
  const std::size_t length = fitting(text, "0000-00-00T00:00:00.000000000");
  return length > date_characters && text.substr(length).starts_with("…") ? length : 0;
}

bool ends_word(std::string_view rest) {
  if (rest.starts_with('.') || rest.starts_with(':')) rest.remove_prefix(1);
  return rest.empty() || std::string_view(" \n,;!?)]}").find(rest.front()) != std::string_view::npos;
}

/// The pointer shows how the time was written.
std::string written_time(EventTime time, std::string_view written) {
  return time_element(time, fmt::format(" title=\"{}\"", escaped(written)), true);
}

}  // namespace

std::string date_markup(EventTime time) { return time_element(time, "", true); }

std::string clock_markup(EventTime time) { return time_element(time, " class=\"clock\"", false); }

std::string range_markup(TimeRange range) {
  if (range.to - range.from > 10 * ns_per_s)
    range = {bucket_begin(range.from, ns_per_s), bucket_begin(range.to, ns_per_s)};
  const bool is_one_day = bucket_begin(range.from, ns_per_day) == bucket_begin(range.to, ns_per_day);
  return fmt::format("{} to {}", date_markup({range.from}), time_element({range.to}, " class=\"until\"", !is_one_day));
}

std::string sentence_markup(std::string_view text) {
  std::string out;
  std::size_t done = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char before = at == 0 ? ' ' : text[at - 1];
    if (at < done || std::string_view(" \n([\"").find(before) == std::string_view::npos) continue;
    const std::size_t begin = text[at] == '@' ? at + 1 : at;  // as values of the kind timestamp are displayed
    const std::string_view rest = text.substr(begin);
    // Half a time would tell an hour of another zone than the page's.
    if (const std::size_t cut = cut_time_characters(rest); cut > 0) {
      out += escaped(text.substr(done, at - done));
      done = begin + cut;
      continue;
    }
    const std::size_t length = time_characters(rest);
    if (length == 0 || !(before == '"' ? rest.substr(length).starts_with('"') : ends_word(rest.substr(length))))
      continue;
    const std::optional<EventTime> time = parse_time(rest.substr(0, length));
    if (!time) continue;
    out += escaped(text.substr(done, at - done)) + written_time(*time, rest.substr(0, length));
    done = begin + length;
  }
  return out + escaped(text.substr(done));
}

std::string value_markup(const data::Value& value, std::size_t characters_max) {
  if (value.kind() != data::Kind::text) return sentence_markup(shortened(data::display(value), characters_max));
  const std::string_view text = value.as_text();
  const std::optional<EventTime> time = time_characters(text) == text.size() ? parse_time(text) : std::nullopt;
  return time ? written_time(*time, text) : escaped(shortened(text, characters_max));
}

std::string without_elements(std::string_view markup) {
  std::string text;
  bool is_in_tag = false;
  for (const char c : markup) {
    if (c == '<' || c == '>') is_in_tag = c == '<';
    else if (!is_in_tag) text += c;
  }
  return text;
}

std::string_view zone_markup() { return R"(<p class="note" id="zone">Times are in UTC.</p>)"; }

}  // namespace varpulis::report
