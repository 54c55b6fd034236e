#include "formats/csv/csv_record.h"

#include <cstring>

#include "codec/utf8.h"

namespace varpulis::codec {

const char* csv_record_end(const char* begin, const char* end, char delimiter, bool& is_open) {
  is_open = false;
  const auto* const line_end =
      static_cast<const char*>(std::memchr(begin, '\n', static_cast<std::size_t>(end - begin)));
  const char* const line_stop = line_end == nullptr ? end : line_end;
  if (std::memchr(begin, '"', static_cast<std::size_t>(line_stop - begin)) == nullptr) return line_end;
  const char* at = begin;
  for (;;) {
    while (at < end && is_csv_blank(*at) && *at != delimiter) ++at;
    if (at < end && *at == '"') {
      // Doubled quotes close the cell and open it again.
      while (at < end && *at == '"') {
        at = static_cast<const char*>(std::memchr(at + 1, '"', static_cast<std::size_t>(end - at - 1)));
        if (at == nullptr) {
          is_open = true;
          return nullptr;
        }
        ++at;
      }
    }
    while (at < end && *at != delimiter && *at != '\n') ++at;
    if (at == end) return nullptr;
    if (*at++ == '\n') return at - 1;
  }
}

namespace {

/// `="007"` keeps spreadsheets from making a number of a text.
void take_formula_off(CsvCell& cell) {
  if (cell.text.size() < 3 || cell.text[1] != '"' || !cell.text.ends_with('"')) return;
  cell.text = cell.text.substr(2, cell.text.size() - 3);
  cell.is_quoted = true;
}

}  // namespace

inline void CsvSplitter::add(CsvCell cell) {
  if (cell.text.size() > cell_bytes_max_) {
    cell.text = utf8_prefix(cell.text, cell_bytes_max_);
    ++texts_cut_;
  }
  cells_.push_back(cell);
}

void CsvSplitter::split_verbatim(std::string_view record) {
  for (std::size_t end = record.find(delimiter_); end != std::string_view::npos; end = record.find(delimiter_)) {
    add({.text = record.substr(0, end)});
    record.remove_prefix(end + 1);
  }
  add({.text = record});
}

bool CsvSplitter::split(std::string_view record) {
  cells_.clear();
  begin_record();
  if (is_verbatim_) {
    split_verbatim(record);
    return true;
  }
  const char* at = record.data();
  const char* const record_end = at + record.size();
  for (;;) {
    while (at < record_end && is_csv_blank(*at) && *at != delimiter_) ++at;
    CsvCell cell;
    if (at < record_end && *at == '"') {
      if (!quoted_cell(at, record_end, cell)) return false;
    } else {
      const auto* const found =
          static_cast<const char*>(std::memchr(at, delimiter_, static_cast<std::size_t>(record_end - at)));
      const char* const next = found == nullptr ? record_end : found;
      const char* end = next;
      while (end > at && is_csv_blank(end[-1])) --end;
      cell.text = {at, static_cast<std::size_t>(end - at)};
      at = next;
    }
    if (cell.text.starts_with('=')) [[unlikely]]
      take_formula_off(cell);
    add(cell);
    if (at == record_end) return true;
    ++at;
  }
}

CsvCell CsvSplitter::unwrapped(std::string_view raw) {
  if (is_verbatim_) return {.text = raw.substr(0, raw.find_last_not_of('\r') + 1)};
  const char* begin = raw.data();
  const char* end = begin + raw.size();
  while (begin < end && is_csv_blank(*begin)) ++begin;
  while (begin < end && is_csv_blank(end[-1])) --end;
  CsvCell cell{.text = {begin, end}};
  if (cell.text.starts_with('"')) quoted_cell(begin, end, cell);
  if (cell.text.starts_with('=')) take_formula_off(cell);
  return cell;
}

bool CsvSplitter::quoted_cell(const char*& at, const char* end, CsvCell& cell) {
  cell.is_quoted = true;
  const char* const begin = ++at;
  std::string* decoded = nullptr;
  const char* piece = begin;
  for (;;) {
    at = static_cast<const char*>(std::memchr(at, '"', static_cast<std::size_t>(end - at)));
    if (at == nullptr) return at = end, false;
    if (at + 1 == end || at[1] != '"') break;
    if (decoded == nullptr) decoded = &decoded_.emplace_back();
    decoded->append(piece, at + 1);
    at += 2;
    piece = at;
  }
  if (decoded != nullptr) {
    cell.text = decoded->append(piece, at);
    cell.in_input = false;
  } else {
    cell.text = {begin, static_cast<std::size_t>(at - begin)};
  }
  ++at;
  while (at < end && is_csv_blank(*at) && *at != delimiter_) ++at;
  return at == end || *at == delimiter_;
}

}  // namespace varpulis::codec
