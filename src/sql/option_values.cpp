#include "sql/option_values.h"

#include <algorithm>

#include "sql/embedded_sql.h"

namespace varpulis::sql {
namespace {

constexpr std::string_view option_blanks = " \t\r\n";

bool is_option_character(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '.' || c == '-' || c == '_';
}

/// Also skips the line prefixes of embedded SQL.
std::size_t after_option_blanks(std::string_view text, std::size_t at) {
  for (;; at += EmbeddedSql::line_prefix.size()) {
    at = std::min(text.find_first_not_of(option_blanks, at), text.size());
    if (!text.substr(at).starts_with(EmbeddedSql::line_prefix)) return at;
  }
}

std::size_t after_option_name(std::string_view text, std::size_t at) {
  while (at < text.size() && is_option_character(text[at])) ++at;
  return at;
}

/// The offset after `=` and its blanks; npos if something else follows.
std::size_t after_equals_sign(std::string_view text, std::size_t at) {
  at = after_option_blanks(text, at);
  return text.substr(at).starts_with('=') ? after_option_blanks(text, at + 1) : std::string_view::npos;
}

/// The closing quote of the SQL string whose content starts at `at`.
std::size_t sql_string_end(std::string_view text, std::size_t at, char quote) {
  for (;; at += 2) {
    at = std::min(text.find(quote, at), text.size());
    if (at + 1 >= text.size() || text[at + 1] != quote) return at;
  }
}

}  // namespace

std::vector<NamedValue> option_values(std::string_view sql) {
  std::vector<NamedValue> values;
  for (std::size_t at = sql.find('\''); at < sql.size(); at = sql.find('\'', at + 1)) {
    const std::size_t name_end = after_option_name(sql, at + 1);
    if (name_end == at + 1 || !sql.substr(name_end).starts_with('\'')) continue;
    std::size_t begin = after_equals_sign(sql, name_end + 1);
    if (begin >= sql.size()) continue;
    // Double quotes and missing quotes are mistakes, whose diagnostics show the line.
    const char quote = sql[begin];
    const bool is_quoted = quote == '\'' || quote == '"';
    const std::size_t end =
        is_quoted ? sql_string_end(sql, ++begin, quote) : std::min(sql.find_first_of(" \t\r\n,);", begin), sql.size());
    values.push_back({.name = sql.substr(at + 1, name_end - at - 1), .begin = begin, .end = end});
    at = end;
  }
  return values;
}

std::vector<NamedValue> login_values(std::string_view configuration) {
  std::vector<NamedValue> values;
  for (std::size_t at = 0; at < configuration.size(); ++at) {
    const std::size_t name_end = after_option_name(configuration, at);
    const std::string_view name = configuration.substr(at, name_end - at);
    at = name_end;
    std::size_t begin = name.empty() ? std::string_view::npos : after_equals_sign(configuration, name_end);
    if (begin >= configuration.size()) continue;
    std::string_view closing;
    for (const std::string_view quote : {"\\\"", "\"", "''", "'"}) {
      if (closing.empty() && configuration.substr(begin).starts_with(quote)) closing = quote;
    }
    begin += closing.size();
    at = closing.empty() ? configuration.find_first_of(" \t\r\n;", begin) : configuration.find(closing, begin);
    at = std::min(at, configuration.size());
    values.push_back({.name = name, .begin = begin, .end = at});
  }
  return values;
}

}  // namespace varpulis::sql
