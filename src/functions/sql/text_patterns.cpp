// SIMILAR TO, REGEXP_REPLACE and JSON_VALUE.
#include <charconv>

#include <fmt/format.h>
#include <re2/re2.h>

#include "codec/json_value.h"
#include "data/amount.h"
#include "data/value_limits.h"
#include "functions/sql/prepared_pattern.h"
#include "functions/utf8.h"
#include "regex/named_groups.h"

namespace varpulis::functions {

FunctionDescriptor regex_match_function();
FunctionDescriptor sql_concat_function();

namespace {

/// In a pattern of SIMILAR TO, `%` and `_` are wildcards, and `.`, `^`, `$` and `\` are ordinary characters.
std::string similar_as_regex(std::string_view pattern, std::string_view escape) {
  std::string regex = "(?s)^(?:";
  bool is_in_class = false;
  for (std::size_t i = 0; i < pattern.size(); ++i) {
    const char c = pattern[i];
    if (!escape.empty() && c == escape[0]) {
      regex += ++i < pattern.size() ? re2::RE2::QuoteMeta(std::string(1, pattern[i])) : "(";
    } else if (const std::size_t end = pattern.find(":]", i);
               is_in_class && pattern.substr(i).starts_with("[:") && end != std::string_view::npos) {
      for (; i <= end; ++i) regex += static_cast<char>(std::tolower(static_cast<unsigned char>(pattern[i])));
      regex += ']';
    } else if (!is_in_class && (c == '%' || c == '_')) {
      regex += c == '%' ? ".*" : ".";
    } else {
      if (c == '\\' || (!is_in_class && (c == '.' || c == '^' || c == '$'))) regex += '\\';
      regex += c;
      is_in_class = c == '[' || (is_in_class && c != ']');
    }
  }
  return regex + ")$";
}

/// Null if the pattern or its escape character is invalid.
std::shared_ptr<const re2::RE2> similar_pattern(const Value& pattern, const Value* escape) {
  if (pattern.kind() != Kind::text) return nullptr;
  if (escape != nullptr && (escape->kind() != Kind::text || escape->as_text().size() != 1)) return nullptr;
  auto compiled = regex::compile(similar_as_regex(pattern.as_text(), escape != nullptr ? escape->as_text() : ""));
  return compiled->ok() ? compiled : nullptr;
}

std::shared_ptr<const void> prepare_similar(Constants x) {
  return x[1] != nullptr && x.back() != nullptr ? similar_pattern(*x[1], x.size() > 2 ? x[2] : nullptr) : nullptr;
}

std::optional<std::string> check_similar(Constants x) {
  if (x[1] == nullptr || x.back() == nullptr || prepare_similar(x)) return std::nullopt;
  return fmt::format("the pattern '{:.80}' of SIMILAR TO is invalid, or ESCAPE is not one ASCII character",
                     data::display(*x[1]));
}

Value sql_similar_to(Arguments x, const CallContext& context) {
  const auto own = context.prepared != nullptr ? nullptr : similar_pattern(x[1], x.size() > 2 ? &x[2] : nullptr);
  const auto* const pattern = own ? own.get() : static_cast<const re2::RE2*>(context.prepared);
  if (pattern == nullptr || x[0].kind() != Kind::text) return {};
  return Value::boolean(re2::RE2::PartialMatch({x[0].as_text().data(), x[0].as_text().size()}, *pattern));
}

/// `$1` and `\1` are groups, and a backslash quotes any other character. False if a group does not exist.
bool append_replacement(data::LimitedText& out, std::string_view text, std::span<const re2::StringPiece> groups) {
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char next = i + 1 < text.size() ? text[i + 1] : '\0';
    if ((text[i] == '$' || text[i] == '\\') && next >= '0' && next <= '9') {
      const auto group = static_cast<std::size_t>(text[++i] - '0');
      if (group >= groups.size() || !out.append({groups[group].data(), groups[group].size()})) return false;
    } else if (!out.append(text.substr(text[i] == '\\' && next != '\0' ? ++i : i, 1))) {
      return false;
    }
  }
  return true;
}

Value sql_regexp_replace(Arguments x, const CallContext& context) {
  if (std::ranges::any_of(x, [](const Value& each) { return each.kind() != Kind::text; })) return {};
  const auto own = context.prepared != nullptr ? nullptr : regex::compile(x[1].as_text());
  const re2::RE2& pattern = own ? *own : *static_cast<const re2::RE2*>(context.prepared);
  if (!pattern.ok()) return {};
  const std::string_view text = x[0].as_text();
  const int count = std::min(pattern.NumberOfCapturingGroups(), 9) + 1;
  std::vector<re2::StringPiece> groups(static_cast<std::size_t>(count));
  data::LimitedText out;
  std::size_t copied = 0;
  for (std::size_t from = 0; from <= text.size() && pattern.Match({text.data(), text.size()}, from, text.size(),
                                                                  re2::RE2::UNANCHORED, groups.data(), count);) {
    const auto begin = static_cast<std::size_t>(groups[0].data() - text.data());
    out.append(text.substr(copied, begin - copied));
    if (x.size() > 2 && !append_replacement(out, x[2].as_text(), groups))
      return out.append("") ? Value() : out.finish();
    from = copied = begin + groups[0].size();
    if (groups[0].empty()) from = from < text.size() ? next_character(text, from) : from + 1;
  }
  out.append(text.substr(copied));
  return out.finish();
}

/// Removes `.name`, `."name"`, `['name']` or `[0]` from a path. Missing if there is none.
Value take_json_step(std::string_view& path) {
  for (const auto& [opening, closing] : std::to_array<std::pair<std::string_view, std::string_view>>(
           {{".\"", "\""}, {"['", "']"}, {"[\"", "\"]"}, {"[", "]"}})) {
    if (!path.starts_with(opening)) continue;
    const std::size_t end = path.find(closing, opening.size());
    if (end == std::string_view::npos) return {};
    const std::string inner(path.substr(opening.size(), end - opening.size()));
    path.remove_prefix(end + closing.size());
    if (opening != "[") return Value::text(inner);
    std::uint32_t index = 0;
    const auto [stop, error] = std::from_chars(inner.c_str(), inner.c_str() + inner.size(), index);
    return error == std::errc() && *stop == '\0' ? Value::integer(index) : Value();
  }
  if (!path.starts_with('.')) return {};
  const std::string_view name = path.substr(1, std::min(path.find_first_of(".[", 1), path.size()) - 1);
  path.remove_prefix(name.size() + 1);
  return name.empty() || name.find_first_of("*?( ") != std::string_view::npos ? Value() : Value::text(name);
}

Result<Array> json_path(std::string_view whole) {
  std::string_view path = whole;
  if (path.starts_with("lax ") || path.starts_with("strict ")) path.remove_prefix(path.find(' ') + 1);
  Array steps;
  bool is_valid = path.starts_with('$');
  for (path.remove_prefix(is_valid ? 1 : 0); is_valid && !path.empty();)
    is_valid = !steps.emplace_back(take_json_step(path)).is_missing();
  if (is_valid) return steps;
  return Error(
      ErrorCode::invalid_argument,
      fmt::format("the JSON path '{:.80}' is not supported; write members and indexes, as in '$.a[0].b'", whole));
}

/// The scalar at the path, as text. The document is a string, or what the input has parsed already.
Value sql_json_value(Arguments x, const Array& path) {
  static const auto as_text = sql_concat_function().call;
  const Value& bytes = data::for_calculation(x[0]);
  const Value document = bytes.kind() == Kind::text ? codec::parse_json(bytes.as_text()) : bytes;
  const Value* at = &document;
  for (const Value& step : path) {
    if (step.kind() == Kind::text) at = at->kind() == Kind::map ? at->as_map().find(step.as_text()) : nullptr;
    else at = at->kind() == Kind::array && step.bits() < at->as_array().size() ? &at->as_array()[step.bits()] : nullptr;
    if (at == nullptr) return Value::null();
  }
  return at->is_absent() || at->kind() >= Kind::array ? Value::null() : as_text({at, 1}, {});
}

}  // namespace

FunctionDescriptor sql_similar_to_function() {
  return {.name = "sql.similar_to", .call = &sql_similar_to, .prepare = &prepare_similar, .check = &check_similar};
}
FunctionDescriptor sql_regexp_replace_function() {
  const FunctionDescriptor match = regex_match_function();
  return {.name = "sql.regexp_replace", .call = &sql_regexp_replace, .prepare = match.prepare, .check = match.check};
}
FunctionDescriptor sql_json_value_function() { return with_pattern<&json_path, &sql_json_value>("sql.json_value"); }

}  // namespace varpulis::functions
