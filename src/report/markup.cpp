#include "report/markup.h"

#include <algorithm>
#include <cmath>

#include <fmt/format.h>

#include "base/json_text.h"

namespace varpulis::report {

std::string shortened(std::string_view text, std::size_t characters_max) {
  std::size_t characters = 0, at = 0, cut = 0;
  while (at < text.size()) {
    if (++characters == characters_max) cut = at;
    if (characters > characters_max) return std::string(text.substr(0, cut)) + "…";
    at += std::max<std::size_t>(markup_character_bytes(text.substr(at)), 1);
  }
  return std::string(text);
}

std::string breakable(std::string_view text) {
  std::string out;
  for (std::size_t begin = 0; begin < text.size();) {
    const std::size_t end = std::min(text.find_first_of("/_", begin), text.size() - 1) + 1;
    out += escaped(text.substr(begin, end - begin)) + (end < text.size() ? "<wbr/>" : "");
    begin = end;
  }
  return out;
}

std::string script_text(std::string_view text) {
  std::string clean;
  while (!text.empty()) {
    const std::size_t size = markup_character_bytes(text);
    clean += size == 0 ? markup_replacement : text.substr(0, size);
    text.remove_prefix(std::max<std::size_t>(size, 1));
  }
  std::string out;
  append_json_text(out, clean, {.is_escaped = [](char32_t c) { return c == '<' || c == '>' || c == '&'; }});
  return out;
}

std::string px(double value) {
  std::string text = fmt::format("{:.2f}", value);
  while (text.ends_with('0')) text.pop_back();
  if (text.ends_with('.')) text.pop_back();
  return text == "-0" ? "0" : text;
}

}  // namespace varpulis::report
