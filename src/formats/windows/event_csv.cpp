#include "formats/windows/event_csv.h"

#include <algorithm>

#include "codec/record_faults.h"
#include "codec/utf8.h"

namespace varpulis::formats::windows {
namespace {

using ExportColumns = std::vector<std::string>;

/// Null: the line is not the header of an export.
std::shared_ptr<const ExportColumns> export_columns(std::string_view line) {
  codec::CsvSplitter splitter;
  if (!codec::is_utf8(line) || !splitter.split(line)) return nullptr;
  const auto has = [&](std::string_view name) {
    return std::ranges::count(splitter.cells(), name, &codec::CsvCell::text) > 0;
  };
  if (!has("_raw") && !(has("_time") && has("EventCode")) && !(has("EventId") && has("Payload"))) return nullptr;
  auto columns = std::make_shared<ExportColumns>();
  for (const codec::CsvCell& cell : splitter.cells()) columns->emplace_back(cell.text);
  return columns;
}

codec::Frame next_row_frame(std::string_view window, bool is_last, bool is_full) {
  bool is_open = false;
  if (const char* const end = codec::csv_record_end(window.data(), window.data() + window.size(), ',', is_open))
    window = window.substr(0, static_cast<std::size_t>(end + 1 - window.data()));
  else if (is_full) return {.bytes = window.size(), .is_record = false, .fault = codec::record_fault::long_record};
  else if (!is_last) return {};
  if (is_open) return {.bytes = window.size(), .is_record = false, .fault = codec::record_fault::open_quote};
  return {.bytes = window.size(), .is_record = window.find_first_not_of(" \t\r\n") != std::string_view::npos};
}

}  // namespace

std::optional<codec::Frame> next_table_frame(std::string_view bytes, bool is_last, std::size_t bytes_max,
                                             codec::ParserState& state) {
  if (bytes.empty()) return std::nullopt;
  const std::string_view window = bytes.substr(0, bytes_max);
  if (state.header) return next_row_frame(window, is_last, window.size() < bytes.size());
  const auto letter = static_cast<unsigned char>((window[0] | 0x20) - 'a');
  if (letter >= 26 && window[0] != '"' && window[0] != '_') return std::nullopt;
  // Stray text in an XML export ends at the next tag.
  const std::size_t end = window.find_first_of("\n<");
  if (end == std::string_view::npos || window[end] != '\n') return std::nullopt;
  state.header = export_columns(window.substr(0, end));
  if (!state.header) return std::nullopt;
  return codec::Frame{.bytes = end + 1, .is_record = false};
}

std::string_view read_event_row(std::string_view row, const void* header, codec::CsvSplitter& cells, FlatEvent& event) {
  const auto& columns = *static_cast<const ExportColumns*>(header);
  if (!cells.split(row.substr(0, row.find_last_not_of("\r\n") + 1))) return "unexpected text after a closing quote";
  if (cells.cells().size() != columns.size())
    return "the record does not have one cell for each column. Hint: check that the export is complete";
  for (std::size_t i = 0; i < columns.size(); ++i) {
    std::string_view text = cells.cells()[i].text;
    // pandas writes the integers of a column with gaps as floats.
    if (columns[i].starts_with("Event") && text.ends_with(".0")) text.remove_suffix(2);
    if (!text.empty()) event.add_member(columns[i], text);
  }
  return {};
}

}  // namespace varpulis::formats::windows
