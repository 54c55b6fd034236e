// The string and array functions of SQL that VPL lacks. Positions count characters from 1.
#include <re2/re2.h>

#include "functions/integers.h"
#include "functions/utf8.h"
#include "functions/vocabulary.h"
#include "regex/named_groups.h"
#include "regex/wildcard.h"

namespace varpulis::functions {
namespace {

/// Whether the first `strings` arguments are strings, and the others integers.
bool are_strings_then_integers(Arguments x, std::size_t strings) {
  for (std::size_t i = 0; i < x.size(); ++i) {
    if (x[i].kind() != (i < strings ? Kind::text : Kind::integer)) return false;
  }
  return true;
}

Value sql_substring(Arguments x, const CallContext&) {
  if (!are_strings_then_integers(x, 1)) return {};
  std::string_view text = x[0].as_text();
  const std::int64_t from = x[1].as_integer();
  const std::int64_t skipped = from < 0 ? static_cast<std::int64_t>(character_count(text)) + from : from - 1;
  if (skipped < 0) return Value::text("");
  text.remove_prefix(bytes_of_characters(text, skipped));
  return Value::text(x.size() > 2 ? text.substr(0, bytes_of_characters(text, x[2].as_integer())) : text);
}

Value sql_strpos(Arguments x, const CallContext&) {
  if (!are_strings_then_integers(x, 2)) return {};
  const std::size_t at = x[0].as_text().find(x[1].as_text());
  if (at == std::string_view::npos) return Value::integer(0);
  return Value::integer(static_cast<std::int64_t>(character_count(x[0].as_text().substr(0, at)) + 1));
}

template <bool Left, bool Right>
Value sql_trim(Arguments x, const CallContext&) {
  if (!are_strings_then_integers(x, 2)) return {};
  const std::string_view text = x[0].as_text(), removed = x.size() > 1 ? x[1].as_text() : " \t\n\v\f\r";
  std::size_t begin = Left ? text.size() : 0, end = Right ? 0 : text.size();
  for (std::size_t at = 0, next = 0; at < text.size(); at = next) {
    next = next_character(text, at);
    if (removed.find(text.substr(at, next - at)) != std::string_view::npos) continue;
    begin = std::min(begin, at);
    end = std::max(end, next);
  }
  return Value::text(begin < end ? text.substr(begin, end - begin) : "");
}

Value sql_element_at(Arguments x, const CallContext&) {
  if (x[0].kind() == Kind::map && x[1].kind() == Kind::text) {
    const Value* const found = x[0].as_map().find(x[1].as_text());
    return found != nullptr ? *found : Value::null();
  }
  if (x[0].kind() != Kind::array || x[1].kind() != Kind::integer || x[1].as_integer() == 0) return {};
  const std::int64_t position = x[1].as_integer();
  const auto index = element_index(position > 0 ? position - 1 : position, x[0].as_array().size());
  return index ? x[0].as_array()[*index] : Value::null();
}

/// Null if the pattern or its escape character is invalid.
std::shared_ptr<const void> like_pattern(const Value& pattern, const Value* escape) {
  if (pattern.kind() != Kind::text) return nullptr;
  if (escape != nullptr && (escape->kind() != Kind::text || escape->as_text().size() != 1)) return nullptr;
  std::string wildcard;
  bool is_escaped = false;
  for (const char c : pattern.as_text()) {
    const bool is_escape = escape != nullptr && c == escape->as_text()[0], is_wild = c == '%' || c == '_';
    if (is_escaped && !is_escape && !is_wild) return nullptr;
    const bool is_literal = std::exchange(is_escaped, is_escape && !is_escaped) || !is_wild;
    if (is_escaped) continue;
    if (c == '*' || c == '?' || c == '\\') wildcard += '\\';
    if (is_literal) wildcard += c;
    else wildcard += c == '%' ? '*' : '?';
  }
  return is_escaped ? nullptr : std::make_shared<const regex::Wildcard>(wildcard);
}

std::shared_ptr<const void> prepare_like(Constants x) {
  return x[1] != nullptr && x.back() != nullptr ? like_pattern(*x[1], x.size() > 2 ? x[2] : nullptr) : nullptr;
}

std::optional<std::string> check_like(Constants x) {
  if (x[1] == nullptr || x.back() == nullptr || prepare_like(x)) return std::nullopt;
  return "LIKE requires a string pattern, in which the ESCAPE character (one, ASCII) precedes only `%`, `_` or itself";
}

Value sql_like(Arguments x, const CallContext& context) {
  const auto own = context.prepared != nullptr ? nullptr : like_pattern(x[1], x.size() > 2 ? &x[2] : nullptr);
  const auto* const pattern = static_cast<const regex::Wildcard*>(own ? own.get() : context.prepared);
  return pattern != nullptr && x[0].kind() == Kind::text ? Value::boolean(pattern->matches(x[0].as_text())) : Value();
}

Value sql_regexp_extract(Arguments x, const CallContext& context) {
  if (!are_strings_then_integers(x, 2)) return {};
  const auto own = context.prepared != nullptr ? nullptr : regex::compile(x[1].as_text());
  const re2::RE2& pattern = own ? *own : *static_cast<const re2::RE2*>(context.prepared);
  const std::int64_t group = x.size() > 2 ? x[2].as_integer() : 0;
  if (!pattern.ok() || group < 0 || group > pattern.NumberOfCapturingGroups()) return {};
  std::vector<re2::StringPiece> groups(static_cast<std::size_t>(group) + 1);
  const re2::StringPiece text(x[0].as_text().data(), x[0].as_text().size());
  if (!pattern.Match(text, 0, text.size(), re2::RE2::UNANCHORED, groups.data(), static_cast<int>(groups.size())) ||
      groups.back().data() == nullptr)
    return Value::null();
  return Value::text({groups.back().data(), groups.back().size()});
}

}  // namespace

FunctionDescriptor regex_match_function();

FunctionDescriptor sql_substring_function() { return {.name = "sql.substring", .call = &sql_substring}; }
FunctionDescriptor sql_strpos_function() { return {.name = "sql.strpos", .call = &sql_strpos}; }
FunctionDescriptor sql_trim_function() { return {.name = "sql.trim", .call = &sql_trim<true, true>}; }
FunctionDescriptor sql_ltrim_function() { return {.name = "sql.ltrim", .call = &sql_trim<true, false>}; }
FunctionDescriptor sql_rtrim_function() { return {.name = "sql.rtrim", .call = &sql_trim<false, true>}; }
FunctionDescriptor sql_element_at_function() { return {.name = "sql.element_at", .call = &sql_element_at}; }
FunctionDescriptor sql_like_function() {
  return {.name = "sql.like", .call = &sql_like, .prepare = &prepare_like, .check = &check_like};
}
FunctionDescriptor sql_regexp_extract_function() {
  const FunctionDescriptor match = regex_match_function();
  return {.name = "sql.regexp_extract", .call = &sql_regexp_extract, .prepare = match.prepare, .check = match.check};
}

}  // namespace varpulis::functions
