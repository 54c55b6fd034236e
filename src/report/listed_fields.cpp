#include "report/listed_fields.h"

#include <charconv>

#include "report/term_length.h"

namespace varpulis::report {
namespace {

/// Escapes of control characters stay: a page would not show these.
std::string unquoted(std::string_view quoted) {
  std::string text;
  for (std::size_t at = 1; at + 1 < quoted.size(); ++at) {
    if (quoted[at] == '\\' && (quoted[at + 1] == '"' || quoted[at + 1] == '\\')) ++at;
    text += quoted[at];
  }
  return text;
}

template <typename Number>
Number number_in(std::string_view digits) {
  Number number = 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), number);
  return number;
}

std::optional<data::Value> listed_value(std::string_view text) {
  if (text == "Null") return data::Value::text("null");
  if (text.starts_with('[') || text.starts_with('{')) return data::Value::text(text);
  const std::size_t open = text.find('(');
  if (open == std::string_view::npos || !text.ends_with(')')) return std::nullopt;
  const std::string_view kind = text.substr(0, open), inner = text.substr(open + 1, text.size() - open - 2);
  if (kind == "Str") return data::Value::text(unquoted(inner));
  if (kind == "Timestamp") return data::Value::timestamp({number_in<std::int64_t>(inner)});
  if (kind == "Duration") return data::Value::duration(number_in<std::uint64_t>(inner));
  if (kind == "Int" || kind == "Float" || kind == "Bool") return data::Value::text(inner);
  return std::nullopt;
}

}  // namespace

std::optional<data::Map> listed_fields(std::string_view message) {
  if (!message.starts_with("{\"")) return std::nullopt;
  data::Map fields;
  bool names_kinds = false;  // a message that is JSON does not
  for (message.remove_prefix(1);; message.remove_prefix(2)) {
    const std::string_view entry = message.substr(0, term_length(message));
    const std::size_t name_end = entry.find("\": ");
    if (name_end == std::string_view::npos) return std::nullopt;
    std::optional<data::Value> value = listed_value(entry.substr(name_end + 3));
    if (!value) return std::nullopt;
    names_kinds = names_kinds || entry.ends_with(')');
    fields.set(unquoted(entry.substr(0, name_end + 1)), std::move(*value));
    message.remove_prefix(entry.size());
    if (message == "}") return names_kinds ? std::optional(fields) : std::nullopt;
    if (!message.starts_with(", ")) return std::nullopt;
  }
}

}  // namespace varpulis::report
