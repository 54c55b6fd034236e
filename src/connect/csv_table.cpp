#include "connect/csv_table.h"

#include "codec/writer.h"
#include "formats/csv/csv_format.h"

#include <algorithm>
#include <charconv>

namespace varpulis::connect {
namespace {

/// Behind the string that begins at `at`.
std::size_t behind_text(std::string_view json, std::size_t at) {
  for (++at; json[at] != '"'; ++at) {
    if (json[at] == '\\') ++at;
  }
  return at + 1;
}

/// Behind the value that begins at `at`, in an object.
std::size_t behind_value(std::string_view json, std::size_t at) {
  for (int depth = 0;; ++at) {
    if (json[at] == '"') at = behind_text(json, at) - 1;
    else if (json[at] == '{' || json[at] == '[') ++depth;
    else if (depth > 0 && (json[at] == '}' || json[at] == ']')) --depth;
    else if (depth == 0 && (json[at] == ',' || json[at] == '}')) return at;
  }
}

/// Calls use(name, value), both in JSON, for the members of an object.
template <typename Use>
void for_each_member(std::string_view object, Use use) {
  for (std::size_t at = 1; object[at] != '}';) {
    const std::size_t name_end = behind_text(object, at), value = name_end + std::string_view(": ").size(), end = behind_value(object, value);
    use(object.substr(at, name_end - at), object.substr(value, end - value));
    at = object[end] == ',' ? end + 2 : end;
  }
}

/// What a string in JSON says.
std::string plain(std::string_view json) {
  std::string text;
  for (std::size_t i = 1; i + 1 < json.size(); ++i) {
    if (json[i] != '\\') {
      text += json[i];
      continue;
    }
    const char next = json[++i];
    unsigned code = 0;
    if (next == 'u') {  // a control character
      std::from_chars(json.data() + i + 1, json.data() + i + 5, code, 16);
      i += 4;
    }
    text += next == 'n' ? '\n' : next == 't' ? '\t' : next == 'r' ? '\r' : next == 'u' ? static_cast<char>(code) : next;
  }
  return text;
}

}  // namespace

void CsvTable::begin_with(std::string_view row) {
  columns_.clear();
  for_each_member(row, [&](std::string_view name, std::string_view) {
    if (std::string text = plain(name); text != more) columns_.push_back(std::move(text));
  });
  columns_.emplace_back(more);
}

bool CsvTable::go_on_with(std::string_view file) {
  CsvRows rows;
  if (!rows.next(file) || rows.cells().back() != more) return false;
  columns_ = rows.cells();
  return true;
}

void CsvTable::append_header(std::string& out) const {
  for (std::size_t i = 0; i < columns_.size(); ++i) {
    if (i > 0) out += ',';
    codec::append_csv_cell(out, columns_[i]);
  }
  out += '\n';
}

void CsvTable::append(std::string_view row, std::string& out) {
  cells_.assign(columns_.size(), {});
  std::string others;
  std::size_t expected = 0;  // rows of one kind have their fields in one order
  for_each_member(row, [&](std::string_view name, std::string_view value) {
    const std::string text = plain(name);
    const auto is_it = [&](std::size_t column) { return column + 1 < columns_.size() && columns_[column] == text; };
    if (!is_it(expected)) expected = static_cast<std::size_t>(std::ranges::find(columns_, text) - columns_.begin());
    if (is_it(expected)) cells_[expected++] = value;
    else others += fmt::format("{}{}: {}", others.empty() ? "{" : ", ", name, value);
  });
  if (!others.empty()) others += '}';
  for (std::size_t i = 0; i + 1 < columns_.size(); ++i) {
    if (cells_[i].starts_with('"')) codec::append_csv_cell(out, plain(cells_[i]));
    else if (!cells_[i].empty() && cells_[i] != "null") codec::append_csv_cell(out, cells_[i]);
    out += ',';
  }
  if (!others.empty()) codec::append_csv_cell(out, others);
  out += '\n';
}

bool CsvRows::next(std::string_view& text) {
  if (std::exchange(has_ended_, false)) cells_.assign(1, {});
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    const bool was_quote = std::exchange(was_quote_, false);
    if (c == '"') {
      // Two of them within quotes are one that belongs to the cell.
      if (!is_quoted_ && was_quote) cells_.back() += c;
      was_quote_ = is_quoted_;
      is_quoted_ = !is_quoted_;
    } else if (is_quoted_ || (c != ',' && c != '\n')) {
      cells_.back() += c;
    } else if (c == ',') {
      cells_.emplace_back();
    } else {
      text.remove_prefix(i + 1);
      has_ended_ = true;
      return true;
    }
  }
  text = {};
  return false;
}

}  // namespace varpulis::connect
