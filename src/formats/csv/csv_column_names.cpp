#include "formats/csv/csv_column_names.h"

#include <algorithm>

#include "formats/csv/csv_record.h"

namespace varpulis::codec {
namespace {

std::vector<std::string> known_column_names(const CsvOptions& csv, const std::string& event_type) {
  if (!csv.column_names.empty()) return csv.column_names;
  std::vector<std::string> names;
  const auto declared = std::ranges::find(csv.declared, event_type, &CsvOptions::DeclaredEvent::name);
  if (declared == csv.declared.end()) return names;
  for (const auto& field : declared->fields) names.push_back(field.first);
  return names;
}

}  // namespace

std::vector<std::string> csv_column_names(const CsvOptions& csv, const std::string& event_type, std::size_t columns) {
  std::vector<std::string> names = known_column_names(csv, event_type);
  names.resize(columns);
  for (std::size_t i = 0; i < columns; ++i) {
    if (names[i].empty()) names[i] = fmt::format("column{}", i + 1);
  }
  return names;
}

void report_csv_column_names(const CsvOptions& csv, const std::string& event_type, std::size_t columns, bool has_header,
                             Faults& faults) {
  static constexpr std::string_view topic = "column-names";
  if (!faults.wants(topic)) return;
  const auto report = [&faults](const std::string& text, Severity severity) {
    faults.tell(topic, fmt::format("{}: {}", faults.source(), text), severity);
  };
  const std::size_t names = known_column_names(csv, event_type).size();
  if (!csv.column_names.empty()) {
    if (names != columns)
      report(fmt::format("the CSV has {} columns, but --column-names lists {}; the names are assigned from the left",
                         columns, names),
             Severity::warning);
    else if (has_header) report("--column-names replaces the names in the CSV header", Severity::note);
    return;
  }
  static constexpr std::string_view hint =
      "Use --column-names a,b,c to name them, or --header-line N if the file has a header";
  if (names == 0) {
    report(fmt::format("the CSV has no header, so its columns are named column1{}. {}",
                       columns > 1 ? fmt::format(" to column{}", columns) : "", hint),
           Severity::note);
  } else if (names == columns) {
    report(fmt::format("the CSV has no header, so its columns are the fields of event {}, in the declared order",
                       event_type),
           Severity::note);
  } else {
    report(fmt::format("the CSV has no header and {} columns, but event {} declares {} fields; they are assigned from "
                       "the left. {}",
                       columns, event_type, names, hint),
           Severity::warning);
  }
}

std::vector<std::string> split_column_names(std::string_view list) {
  std::vector<std::string> names;
  CsvSplitter splitter;
  if (list.empty()) return names;
  if (!splitter.split(list)) return {std::string(list)};
  for (const CsvCell& cell : splitter.cells()) names.emplace_back(cell.text);
  return names;
}

}  // namespace varpulis::codec
