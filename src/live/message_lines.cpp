#include "live/message_lines.h"

#include <algorithm>
#include <optional>
#include <vector>

#include "codec/json_special.h"
#include "data/text.h"

namespace varpulis::live {
namespace {

bool is_blank(char c) { return c == ' ' || c == '\t' || c == '\r' || c == '\n'; }

std::string_view trimmed(std::string_view text) {
  while (!text.empty() && is_blank(text.front())) text.remove_prefix(1);
  while (!text.empty() && is_blank(text.back())) text.remove_suffix(1);
  return text;
}

bool is_digit(char c) { return c >= '0' && c <= '9'; }

/// As JSON writes numbers: 007 is a text.
bool is_number(std::string_view text) {
  std::size_t at = text.starts_with('-') ? 1 : 0;
  const auto digits = [&] {
    const std::size_t begin = at;
    while (at < text.size() && is_digit(text[at])) ++at;
    return at - begin;
  };
  const bool begins_with_zero = at < text.size() && text[at] == '0';
  const std::size_t whole = digits();
  if (whole == 0 || (begins_with_zero && whole > 1)) return false;
  if (at < text.size() && text[at] == '.') {
    ++at;
    if (digits() == 0) return false;
  }
  if (at < text.size() && (text[at] == 'e' || text[at] == 'E')) {
    ++at;
    if (at < text.size() && (text[at] == '+' || text[at] == '-')) ++at;
    if (digits() == 0) return false;
  }
  return at == text.size();
}

/// A value that stands in JSON as it is: what is a text with an error inside is found by the decoder.
bool is_json_value(std::string_view text) {
  if (text == "true" || text == "false" || text == "null" || text.starts_with('[')) return true;
  return is_number(text) || (text.size() >= 2 && text.starts_with('"') && text.ends_with('"'));
}

/// On one line: between the tokens of JSON a blank is as good as a line end.
void append_on_one_line(std::string& lines, std::string_view json) {
  const std::size_t begin = lines.size();
  lines += json;
  if (json.find('\n') == std::string_view::npos && json.find('\r') == std::string_view::npos) return;
  std::replace_if(lines.begin() + static_cast<std::ptrdiff_t>(begin), lines.end(), [](char c) { return c == '\n' || c == '\r'; }, ' ');
}

void append_object(std::string& lines, std::string_view object, std::string_view members) {
  if (!members.empty()) {
    lines += '{';
    lines += members;
    object.remove_prefix(1);
    if (!trimmed(object).starts_with('}')) lines += ", ";
  }
  append_on_one_line(lines, object);
  lines += '\n';
}

/// The closing quote of the text that begins here, or the end.
std::size_t end_of_text(std::string_view text, std::size_t at) {
  for (++at; at < text.size() && text[at] != '"'; ++at) at += text[at] == '\\' ? 1U : 0U;
  return std::min(at, text.size());
}

/// The end of the value that begins here, or of the text.
std::size_t end_of_value(std::string_view text, std::size_t at) {
  std::size_t depth = 0;
  for (; at < text.size(); ++at) {
    switch (text[at]) {
      case '"': at = end_of_text(text, at); break;
      case '{':
      case '[': ++depth; break;
      case '}':
      case ']':
        if (depth == 0) return at;
        --depth;
        break;
      case ',':
        if (depth == 0) return at;
        break;
      default: break;
    }
  }
  return text.size();
}

/// `append` writes an object. False: it is no list of objects.
template <typename Append>
bool append_list(std::string& lines, std::string_view list, const Append& append) {
  const std::size_t begin = lines.size();
  std::size_t at = 1;
  for (;;) {
    const std::size_t end = end_of_value(list, at);
    const std::string_view element = trimmed(list.substr(at, end - at));
    if (end == list.size() || !element.starts_with('{')) {
      lines.resize(begin);
      return false;
    }
    append(element);
    if (list[end] == ']') return end + 1 == list.size() || (lines.resize(begin), false);
    at = end + 1;
  }
}

struct Member {
  std::string_view name, value;  // as they are written
};

/// No result: it is no object, or no JSON, as far as that is looked at.
std::optional<std::vector<Member>> members_in(std::string_view object) {
  std::vector<Member> members;
  std::string_view rest = trimmed(object.substr(1));
  if (rest == "}") return members;
  for (;;) {
    const std::size_t colon = rest.starts_with('"') ? rest.find(':', end_of_text(rest, 0)) : std::string_view::npos;
    if (colon == std::string_view::npos) return std::nullopt;
    const std::size_t end = end_of_value(rest, colon + 1);
    if (end == rest.size() || rest[end] == ']') return std::nullopt;
    members.push_back({.name = trimmed(rest.substr(0, colon)), .value = trimmed(rest.substr(colon + 1, end - colon - 1))});
    const bool is_last = rest[end] == '}';
    rest = trimmed(rest.substr(end + 1));
    if (is_last) return rest.empty() ? std::optional(std::move(members)) : std::nullopt;
  }
}

void append_nested_object(std::string& lines, std::string_view object, std::string_view type, std::string_view members) {
  const std::optional<std::vector<Member>> found = members_in(object);
  const auto value_of = [&](std::string_view name, char first) {
    const auto member = found ? std::ranges::find(*found, name, &Member::name) : std::vector<Member>::const_iterator();
    return found && member != found->end() && member->value.starts_with(first) ? member->value : std::string_view();
  };
  const std::string_view data = value_of("\"data\"", '{');
  if (data.empty()) return append_object(lines, object, members);
  lines += R"({"event_type": )";
  std::string_view named;
  for (const std::string_view name : {"\"_event_type\"", "\"event_type\"", "\"type\""}) {
    if (named.empty()) named = value_of(name, '"');
  }
  if (named.empty()) data::append_json_text(lines, type);
  else append_on_one_line(lines, named);
  for (const Member& each : *found) {
    if (each.name == "\"data\"" || each.name == "\"event_type\"" || each.name == "\"_event_type\"" || each.name == "\"type\"") continue;
    lines += ", ";
    append_on_one_line(lines, each.name);
    lines += ": ";
    append_on_one_line(lines, each.value);
  }
  lines += ", \"data\": ";
  append_object(lines, data, members);
  lines.back() = '}';
  lines += '\n';
}

void append_typed_object(std::string& lines, std::string_view object, std::string_view type, std::string_view members,
                         bool is_nested) {
  const std::optional<std::vector<Member>> found = members_in(object);
  if (!found) return append_object(lines, object, members);  // the decoder reports it
  const auto data = std::ranges::find(*found, "\"data\"", &Member::name);
  const bool has_data = is_nested && data != found->end() && data->value.starts_with('{');
  data::append_json_text(lines += R"({"event_type": )", type);
  for (const Member& each : *found) {
    const codec::Special special = codec::classify(each.name.substr(1, each.name.size() - 2));
    if (codec::rank_of(special) < 0 && (!has_data || codec::is_envelope_member(special))) continue;
    append_on_one_line(lines += ", ", each.name);
    append_on_one_line(lines += ": ", each.value);
  }
  append_object(lines += R"(, "data": )", has_data ? data->value : object, members);
  lines.insert(lines.size() - 1, 1, '}');
}

}  // namespace

bool has_plain_type_member(std::string_view payload, bool counts_type) {
  std::string_view rest = trimmed(payload);
  if (!rest.starts_with('{')) return false;
  while (!rest.empty() && rest.front() != '}') {
    rest = trimmed(rest.substr(1));
    if (!rest.starts_with('"')) return false;
    const std::string_view name = rest.substr(1, end_of_text(rest, 0) - 1);
    if (name == "event_type" || name == "_event_type" || (counts_type && name == "type")) return true;
    rest.remove_prefix(end_of_value(rest, 0));
  }
  return false;
}

void append_typed_message(std::string& lines, std::string_view payload, std::string_view type, std::string_view members,
                          bool is_nested) {
  const std::string_view text = trimmed(payload);
  const auto append = [&](std::string_view object) { append_typed_object(lines, object, type, members, is_nested); };
  if (text.starts_with('{')) return append(text);
  if (!text.starts_with('[') || !append_list(lines, text, append)) append_message(lines, payload, members);
}

void append_nested_message(std::string& lines, std::string_view payload, std::string_view type, std::string_view members) {
  const std::string_view text = trimmed(payload);
  if (text.starts_with('{')) return append_nested_object(lines, text, type, members);
  const auto append = [&](std::string_view object) { append_nested_object(lines, object, type, members); };
  if (!text.starts_with('[') || !append_list(lines, text, append)) append_message(lines, payload, members);
}

void append_message(std::string& lines, std::string_view payload, std::string_view members) {
  payload = trimmed(payload);
  if (payload.starts_with('{')) return append_object(lines, payload, members);
  if (payload.starts_with('[') && append_list(lines, payload, [&](std::string_view object) { append_object(lines, object, members); })) return;
  lines += '{';
  if (!members.empty()) {
    lines += members;
    lines += ", ";
  }
  lines += "\"value\": ";
  if (is_json_value(payload)) append_on_one_line(lines, payload);
  else data::append_json_text(lines, payload);
  lines += "}\n";
}

}  // namespace varpulis::live
