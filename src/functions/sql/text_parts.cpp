// The functions of SQL that cut, pad and split strings.
#include <fmt/format.h>

#include "data/value_limits.h"
#include "functions/case_mapping.h"
#include "functions/integers.h"
#include "functions/utf8.h"
#include "functions/vocabulary.h"

namespace varpulis::functions {

FunctionDescriptor sql_concat_function();

namespace {

bool is_length(const Value& value) { return value.kind() == Kind::integer && value.as_integer() >= 0; }

std::string_view first_characters(std::string_view text, std::uint64_t count) {
  return text.substr(0, bytes_of_characters(text, static_cast<std::int64_t>(count)));
}

Value sql_left(Arguments x, const CallContext&) {
  if (x[0].kind() != Kind::text || !is_length(x[1])) return {};
  return Value::text(first_characters(x[0].as_text(), x[1].bits()));
}

Value sql_right(Arguments x, const CallContext&) {
  if (x[0].kind() != Kind::text || !is_length(x[1])) return {};
  const std::string_view text = x[0].as_text();
  return Value::text(
      text.substr(bytes_of_characters(text, static_cast<std::int64_t>(character_count(text)) - x[1].as_integer())));
}

/// (value, length[, padding])
template <bool AtStart>
Value sql_pad(Arguments x, const CallContext& context) {
  static const auto as_text = sql_concat_function().call;
  const Value value = as_text(x.first(1), context);
  if (value.is_missing() || !is_length(x[1]) || (x.size() > 2 && x[2].kind() != Kind::text)) return {};
  const std::string_view text = first_characters(value.as_text(), x[1].bits());
  const std::string_view padding = x.size() > 2 ? x[2].as_text() : " ";
  if (padding.empty()) return {};
  if (x[1].bits() > data::computed_text_bytes_max) return data::exceeding(data::ValueLimit::text_bytes);
  const std::uint64_t lacking = x[1].bits() - character_count(text), step = character_count(padding);
  data::LimitedText out;
  if (!AtStart) out.append(text);
  for (std::uint64_t i = 0; i < lacking / step; ++i) out.append(padding);
  out.append(first_characters(padding, lacking % step));
  if (AtStart) out.append(text);
  return out.finish();
}

/// A word consists of letters, digits and characters outside ASCII.
Value sql_initcap(Arguments x, const CallContext&) {
  if (x[0].kind() != Kind::text) return {};
  const std::string_view text = x[0].as_text();
  std::string out;
  bool is_in_word = false;
  for (std::size_t at = 0, next = 0; at < text.size(); at = next) {
    next = next_character(text, at);
    (is_in_word ? append_lower : append_upper)(out, text.substr(at, next - at));
    const auto first = static_cast<unsigned char>(text[at]);
    is_in_word = first >= 0x80 || std::isalnum(first) != 0;
  }
  return Value::text(out);
}

/// An empty separator does not split.
std::vector<std::string_view> parts_between(std::string_view text, std::string_view separator) {
  std::vector<std::string_view> parts;
  for (std::size_t end = 0; !separator.empty() && (end = text.find(separator)) != std::string_view::npos;) {
    parts.push_back(text.substr(0, end));
    text.remove_prefix(end + separator.size());
  }
  parts.push_back(text);
  return parts;
}

/// (text, separator, position). SPLIT_INDEX counts from 0; SPLIT_PART counts from 1, or from the end.
template <bool FromOne>
Value sql_split_part(Arguments x, const CallContext&) {
  if (x[0].kind() != Kind::text || x[1].kind() != Kind::text || x[2].kind() != Kind::integer) return {};
  const std::int64_t position = x[2].as_integer();
  if (FromOne && position == 0) return {};
  if (!FromOne && position < 0) return Value::null();
  const std::vector<std::string_view> parts = parts_between(x[0].as_text(), x[1].as_text());
  const auto index = element_index(FromOne && position > 0 ? position - 1 : position, parts.size());
  return index ? Value::text(parts[*index]) : Value::null();
}

/// (text[, separator of pairs[, separator of key and value]])
Value sql_str_to_map(Arguments x, const CallContext&) {
  constexpr std::size_t pairs_max = 10'000;
  if (std::ranges::any_of(x, [](const Value& each) { return each.kind() != Kind::text; })) return {};
  const std::string_view separator = x.size() > 2 ? x[2].as_text() : "=";
  const std::vector<std::string_view> pairs = parts_between(x[0].as_text(), x.size() > 1 ? x[1].as_text() : ",");
  if (pairs.size() > pairs_max) return {};
  Map map;
  for (const std::string_view pair : pairs) {
    if (pair.empty()) continue;
    const std::size_t end = pair.find(separator);
    map.set(pair.substr(0, end),
            end == std::string_view::npos ? Value::null() : Value::text(pair.substr(end + separator.size())));
  }
  return data::if_within_limits(Value::map(std::move(map)));
}

/// Flink reads the separators as regular expressions.
std::optional<std::string> check_separators(Constants x) {
  for (const Value* const separator : x.subspan(1)) {
    if (separator == nullptr || separator->kind() != Kind::text) continue;
    if (separator->as_text().size() > 1 && separator->as_text().find_first_of("\\[*+?") != std::string_view::npos)
      return fmt::format("the separator '{:.40}' must be plain text, not a regular expression", separator->as_text());
  }
  return std::nullopt;
}

}  // namespace

FunctionDescriptor sql_left_function() { return {.name = "sql.left", .call = &sql_left}; }
FunctionDescriptor sql_right_function() { return {.name = "sql.right", .call = &sql_right}; }
FunctionDescriptor sql_lpad_function() { return {.name = "sql.lpad", .call = &sql_pad<true>}; }
FunctionDescriptor sql_rpad_function() { return {.name = "sql.rpad", .call = &sql_pad<false>}; }
FunctionDescriptor sql_initcap_function() { return {.name = "sql.initcap", .call = &sql_initcap}; }
FunctionDescriptor sql_split_index_function() { return {.name = "sql.split_index", .call = &sql_split_part<false>}; }
FunctionDescriptor sql_split_part_function() { return {.name = "sql.split_part", .call = &sql_split_part<true>}; }
FunctionDescriptor sql_str_to_map_function() {
  return {.name = "sql.str_to_map", .call = &sql_str_to_map, .check = &check_separators};
}

}  // namespace varpulis::functions
