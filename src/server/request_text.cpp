#include "server/request_text.h"

#include "net/credentials.h"

namespace varpulis::server {
namespace {

/// Takes what stands before the next `separator` off the front, with it.
std::string_view take_part(std::string_view& text, char separator) {
  const std::string_view part = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(text.size(), part.size() + 1));
  return part;
}

std::string_view without_spaces(std::string_view text) {
  while (text.starts_with(' ')) text.remove_prefix(1);
  while (text.ends_with(' ')) text.remove_suffix(1);
  return text;
}

}  // namespace

std::map<std::string, std::string, std::less<>> query_of(std::string_view text) {
  std::map<std::string, std::string, std::less<>> query;
  while (!text.empty()) {
    std::string_view value = take_part(text, '&');
    const std::string_view name = take_part(value, '=');
    query.emplace(net::without_escapes(name), net::without_escapes(value));
  }
  return query;
}

std::vector<std::string_view> words_of(std::string_view list) {
  std::vector<std::string_view> words;
  while (!list.empty()) {
    const std::string_view word = without_spaces(take_part(list, ','));
    if (!word.empty()) words.push_back(word);
  }
  return words;
}

bool takes_gzip(std::string_view header) {
  const std::size_t at = header.find("gzip");
  if (at == std::string_view::npos) return false;
  const std::string_view entry = header.substr(at, header.find(',', at) - at);
  return entry.find("q=") == std::string_view::npos || entry.find_first_of("123456789") != std::string_view::npos;
}

std::string_view cookie_of(std::string_view header, std::string_view name) {
  while (!header.empty()) {
    std::string_view value = without_spaces(take_part(header, ';'));
    if (take_part(value, '=') == name) return value;
  }
  return {};
}

}  // namespace varpulis::server
