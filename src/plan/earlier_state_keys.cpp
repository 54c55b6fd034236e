#include "plan/earlier_state_keys.h"

#include "catalog/carried_key.h"

namespace varpulis::plan {
namespace {

bool mentions(std::string_view text, std::string_view part) { return text.find(part) != std::string_view::npos; }

/// The index after the parenthesis that closes the one at `open`.
std::size_t after_parentheses(std::string_view text, std::size_t open) {
  std::size_t depth = 0;
  bool is_quoted = false;
  for (std::size_t at = open; at < text.size(); ++at) {
    if (is_quoted && text[at] == '\\') ++at;
    else if (text[at] == '"') is_quoted = !is_quoted;
    else if (!is_quoted && text[at] == '(') ++depth;
    else if (!is_quoted && text[at] == ')' && --depth == 0) return at + 1;
  }
  return text.size();
}

}  // namespace

bool has_inherited_key(std::string_view state_key) {
  return mentions(state_key, catalog::pattern_key_mark) || mentions(state_key, catalog::carried_key_mark) ||
         mentions(state_key, catalog::overridden_key_mark);
}

std::optional<std::string> undivided_window_key(std::string_view state_key) {
  if (!has_inherited_key(state_key) || !(state_key.starts_with("window(") || state_key.starts_with("fork(")) ||
      mentions(state_key, ": throttle") || mentions(state_key, ": prev("))
    return std::nullopt;
  std::string key(state_key);
  for (std::size_t at = 0; (at = key.find(catalog::carried_key_mark)) != std::string::npos;)
    key.erase(at, catalog::carried_key_mark.size());
  for (std::size_t at = 0; (at = key.find(catalog::pattern_key_mark)) != std::string::npos;) {
    const std::size_t begin = key.rfind(" by ", at);
    if (begin == std::string::npos) return std::nullopt;
    key.erase(begin, at + catalog::pattern_key_mark.size() - begin);
  }
  return key;
}

std::string without_aggregate_items(std::string_view state_key) {
  constexpr std::string_view aggregate = " aggregate(";
  std::string key(state_key);
  for (std::size_t at = key.find(" in event time"); (at = key.find(aggregate, at)) != std::string::npos;) {
    at += aggregate.size() - 1;
    key.erase(at, after_parentheses(key, at) - at);
  }
  return key;
}

}  // namespace varpulis::plan
