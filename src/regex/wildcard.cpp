#include "regex/wildcard.h"

namespace varpulis::regex {
namespace {

constexpr char16_t star_token = 256, question_token = 257;

}  // namespace

Wildcard::Wildcard(std::string_view pattern) {
  for (std::size_t i = 0; i < pattern.size(); ++i) {
    if (pattern[i] == '*' || pattern[i] == '?') {
      tokens_ += pattern[i] == '*' ? star_token : question_token;
      continue;
    }
    if (pattern[i] == '\\' && pattern.substr(i + 1, 1).find_first_of("*?\\") == 0) ++i;
    tokens_ += char16_t{static_cast<unsigned char>(pattern[i])};
  }
}

bool Wildcard::matches(std::string_view text) const {
  std::size_t token = 0;
  std::size_t after_star = 0, star_end = 0;  // only the last star ever has to grow; 0: there was none
  for (std::size_t at = 0; at < text.size();) {
    const bool has_token = token < tokens_.size();
    if (has_token && tokens_[token] == star_token) {
      after_star = ++token;
      star_end = at;
      if (token == tokens_.size()) return true;
    } else if (has_token && tokens_[token] == question_token) {
      ++token;
      ++at;
      while (at < text.size() && (static_cast<unsigned char>(text[at]) & 0xC0U) == 0x80U) ++at;
    } else if (has_token && tokens_[token] == static_cast<unsigned char>(text[at])) {
      ++token;
      ++at;
    } else {
      if (after_star == 0) return false;
      token = after_star;
      at = ++star_end;
    }
  }
  return tokens_.find_first_not_of(star_token, token) == std::u16string::npos;
}

Literals Wildcard::literals() const {
  Literals found;
  for (std::size_t i = 0; i < tokens_.size(); ++i) {
    if (tokens_[i] >= star_token) continue;
    if (i == 0 || tokens_[i - 1] >= star_token) found.push_back({.text = {}, .at_start = i == 0});
    found.back().text += static_cast<char>(tokens_[i]);
    found.back().at_end = i + 1 == tokens_.size();
  }
  if (found.empty()) found.push_back({.text = {}, .at_start = tokens_.empty(), .at_end = tokens_.empty()});
  return found;
}

bool Wildcard::is_literal() const {
  return tokens_.find(question_token) == std::u16string::npos && literals().size() == 1;
}

}  // namespace varpulis::regex
