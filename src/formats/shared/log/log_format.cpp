#include "formats/shared/log/log_format.h"

#include <algorithm>

#include "data/any_case.h"
#include "data/raw_line.h"
#include "data/text.h"
#include "formats/csv/csv_number.h"

namespace varpulis::codec {
namespace {

void skip_blanks(std::string_view& rest) { rest.remove_prefix(std::min(rest.find_first_not_of(" \t"), rest.size())); }

/// Whether the text is like the pattern, in which 9 stands for a digit, _ for a digit or blank and a for a letter.
bool is_like(std::string_view text, std::string_view pattern) {
  return text.size() >= pattern.size() &&
         std::ranges::equal(text.substr(0, pattern.size()), pattern, [](char c, char p) {
           const bool is_letter = (c | 0x20) >= 'a' && (c | 0x20) <= 'z';
           return p == '9' ? is_digit(c) : p == '_' ? is_digit(c) || c == ' ' : p == 'a' ? is_letter : c == p;
         });
}

}  // namespace

void LogRecord::clear() {
  fields_.clear();
  decoded_.clear();
  type = error = time = {};
  counts = {};
}

void LogRecord::add_json(std::string_view name, std::string_view json, data::Value value) {
  fields_.push_back({.name = name, .kind = data::Kind::map, .text = json, .nested = std::move(value)});
}

void LogRecord::add_raw_line(std::string_view line, const EventLimits& limits) {
  if (line.size() > limits.text_bytes_max || (!fields_.empty() && fields_.front().text == line)) return;
  add_text(data::raw_line_field, line);
}

void LogRecord::remove(std::string_view name) {
  std::erase_if(fields_, [name](const Field& field) { return field.name == name; });
}

void LogRecord::set_first(std::string_view name, std::string_view text) {
  remove(name);
  fields_.insert(fields_.begin(), {.name = name, .text = text});
}

void LogRecord::append_lines(std::string_view lines) {
  auto field = fields_.end();
  for (const std::string_view name : {"line", "message", "msg"}) {
    if (field != fields_.end()) break;
    field = std::ranges::find_if(
        fields_, [name](const Field& each) { return each.name == name && each.kind == data::Kind::text; });
  }
  std::string text(field == fields_.end() ? std::string_view() : field->text);
  for (const char c : lines.substr(field == fields_.end() ? 1 : 0)) {
    if (c == '\n') text.erase(text.find_last_not_of(" \t\r") + 1);
    text += c;
  }
  if (field == fields_.end()) return add_decoded("message", std::move(text));
  field->text = keep(std::move(text));
  field->in_line = false;
}

bool LogFormat::read_lines(std::string_view lines, LogRecord& record) {
  const std::size_t end = lines.find('\n');
  if (end == std::string_view::npos) return read(lines, record);
  const std::string_view first = lines.substr(0, lines.find_last_not_of(" \t\r\n", end) + 1);
  if (first.empty() || !read(first, record)) return false;
  record.append_lines(lines.substr(end));
  return true;
}

std::size_t multiline_bytes_max(const EventLimits& limits) {
  return std::min(limits.line_bytes_max, limits.text_bytes_max);
}

void LogRecord::add_decoded(std::string_view name, std::string text) {
  fields_.push_back({.name = name, .text = decoded_.emplace_back(std::move(text)), .in_line = false});
}

void LogRecord::add_integer(std::string_view name, std::int64_t value) {
  fields_.push_back({.name = name, .kind = data::Kind::integer, .number = Number::integer(value)});
}

void LogRecord::add_map(std::string_view name, data::Map map) {
  fields_.push_back({.name = name, .kind = data::Kind::map, .nested = data::Value::map(std::move(map))});
}

LogRecord::Field LogRecord::inferred(std::string_view name, std::string_view text) {
  Field field{.name = name, .text = text};
  const auto number = plain_cell_number(text);
  if (text == "true" || text == "false") {
    field.kind = data::Kind::boolean;
    field.number = Number::integer(text == "true" ? 1 : 0);
  } else if (number && is_digit(text.back()) && !is_bare_exponent(text)) {  // not `inf`
    field.kind = number->is_integer ? data::Kind::integer : data::Kind::real;
    field.number = *number;
  }
  return field;
}

const LogRecord::Field* LogRecord::find(std::string_view name) const {
  const auto found = data::find_name(fields_, name, &Field::name);
  return found == fields_.end() ? nullptr : &*found;
}

std::string_view LogRecord::text_of(const Field& field) {
  return field.kind == data::Kind::map && field.text.empty() ? keep(data::display(field.nested)) : field.text;
}

std::string_view next_log_line(std::string_view& rest) {
  const std::string_view line = rest.substr(0, rest.find('\n'));
  rest.remove_prefix(std::min(rest.size(), line.size() + 1));
  return line.substr(0, line.find_last_not_of(" \t\r") + 1);
}

std::string_view next_log_word(std::string_view& rest) {
  const std::string_view word = rest.substr(0, rest.find_first_of(" \t"));
  rest.remove_prefix(word.size());
  skip_blanks(rest);
  return word;
}

std::string_view take_log_time(std::string_view& rest) {
  std::size_t size = 0;
  if (is_like(rest, "aaa _9 99:99:99")) {
    size = 15;
  } else if (is_like(rest, "aaa _9 9999 99:99:99")) {
    size = 20;
  } else if (is_like(rest, "9999-99-99T99:99") || is_like(rest, "9999-99-99 99:99") ||
             is_like(rest, "9999/99/99 99:99")) {
    size = std::min(rest.find_first_of(" \t]", 11), rest.size());
  } else {
    return {};
  }
  const std::string_view time = rest.substr(0, size);
  rest.remove_prefix(size);
  skip_blanks(rest);
  return time;
}

}  // namespace varpulis::codec
