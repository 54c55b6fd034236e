#include "sigma/pattern.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>
#include <charconv>
#include <cstdint>

#include "regex/named_groups.h"
#include "sigma/refusal.h"

namespace varpulis::sigma {
namespace {

bool is_escapable(char c) { return c == '*' || c == '?' || c == '\\'; }
bool is_marker(char c) { return c == any_text || c == any_character || c == placeholder_mark; }

}  // namespace

std::string parse_pattern(std::string_view text, bool has_placeholders) {
  std::string pattern;
  pattern.reserve(text.size() + 2);
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    const char next = i + 1 < text.size() ? text[i + 1] : '\0';
    const std::size_t end =
        has_placeholders && c == '%' && next != '%' ? text.find('%', i + 1) : std::string_view::npos;
    if (end != std::string_view::npos) {
      pattern.append(1, placeholder_mark).append(text.substr(i + 1, end - i - 1)).append(1, placeholder_mark);
      i = end;
    } else if (c == '\\' && (is_escapable(next) || (has_placeholders && next == '%'))) {
      pattern += text[++i];
    } else {
      pattern += c == '*' ? any_text : c == '?' ? any_character : c;
    }
  }
  return pattern;
}

std::string written_pattern(std::string_view pattern) {
  std::string text;
  for (std::size_t i = 0; i < pattern.size(); ++i) {
    const char c = pattern[i];
    const char next = i + 1 < pattern.size() ? pattern[i + 1] : '\0';
    if (c == '*' || c == '?' || (c == '\\' && (is_escapable(next) || is_marker(next)))) text += '\\';
    text += c == any_text ? '*' : c == any_character ? '?' : c == placeholder_mark ? '%' : c;
  }
  return text;
}

bool has_markers(std::string_view pattern) { return std::ranges::any_of(pattern, is_marker); }

void open_ends(std::string& pattern, bool front, bool back) {
  if (front && !pattern.starts_with(any_text)) pattern.insert(pattern.begin(), any_text);
  if (back && !pattern.ends_with(any_text)) pattern += any_text;
}

Result<std::shared_ptr<const re2::RE2>> checked_regex(const std::string& text) {
  auto compiled = regex::compile(text);
  if (compiled->ok()) return compiled;
  return refusal("a regular expression is not supported: {}", fmt::format("{} in `{}`", compiled->error(), text),
                 "use RE2 syntax, which has no lookaround or backreferences");
}

bool is_ascii_alphanumeric(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
}

bool is_digits(std::string_view text) {
  return !text.empty() && text.find_first_not_of("0123456789") == std::string_view::npos;
}

std::string ascii_lower(std::string text) {
  for (char& c : text)
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  return text;
}

std::string ascii_upper(std::string text) {
  for (char& c : text)
    if (c >= 'a' && c <= 'z') c = static_cast<char>(c - 'a' + 'A');
  return text;
}

std::optional<std::string> canonical_number(const std::string& text) {
  const bool is_hexadecimal = text.starts_with("0x");
  const std::size_t prefix = is_hexadecimal ? 2 : text.starts_with('-') || text.starts_with('+') ? 1 : 0;
  std::uint64_t whole = 0;
  const auto parsed = std::from_chars(text.data() + prefix, text.data() + text.size(), whole, is_hexadecimal ? 16 : 10);
  if (parsed.ec != std::errc() || whole > std::uint64_t{INT64_MAX}) return std::nullopt;
  std::string_view fraction(parsed.ptr, text.data() + text.size());
  if (!fraction.empty() && (is_hexadecimal || fraction[0] != '.' || !is_digits(fraction.substr(1))))
    return std::nullopt;
  fraction = fraction.substr(0, fraction.find_last_not_of(".0") + 1);
  return std::string(text.starts_with('-') ? "-" : "").append(std::to_string(whole)).append(fraction);
}

}  // namespace varpulis::sigma
