#include "report/output_tables.h"

#include <algorithm>
#include <ranges>

#include "report/markup.h"
#include "report/number_text.h"
#include "report/time_markup.h"

namespace varpulis::report {
namespace {

constexpr std::size_t cell_characters_max = 80;

std::string rows_markup(const std::vector<FoundOutput>& rows) {
  std::vector<std::string> names;
  for (const FoundOutput& row : rows) {
    for (const auto& [name, value] : row.fields.entries()) {
      if (std::ranges::find(names, name) == names.end()) names.emplace_back(name);
    }
  }
  std::string out = "<table><thead><tr><th>time</th>";
  for (const std::string& name : names) out += fmt::format("<th>{}</th>", escaped(name));
  out += "</tr></thead><tbody>\n";
  for (const auto& row : std::views::reverse(rows)) {
    out += fmt::format("<tr><td class=\"time\">{}</td>", date_markup(row.time));
    for (const std::string& name : names) {
      const data::Value* const value = row.fields.find(name);
      out += fmt::format("<td>{}</td>", value == nullptr ? std::string() : value_markup(*value, cell_characters_max));
    }
    out += "</tr>\n";
  }
  return out + "</tbody></table>";
}

}  // namespace

OutputTables::Table* OutputTables::count_rows(std::string_view type, std::size_t count) {
  auto table = tables_.find(type);
  if (table == tables_.end()) {
    if (tables_.size() == tables_max) {
      untabled_rows_ += count;
      return nullptr;
    }
    table = tables_.emplace(std::string(type), Table()).first;
  }
  table->second.rows += count;
  return &table->second;
}

void OutputTables::add(const data::Rows& rows, std::size_t begin, std::size_t count) {
  const std::size_t passed_over = !rows.types && count > rows_max ? count - rows_max : 0;
  if (passed_over > 0) count_rows(rows.type_of(begin), passed_over);
  for (std::size_t i = begin + passed_over; i < begin + count; ++i) {
    Table* const table = count_rows(rows.type_of(i), 1);
    if (table == nullptr) continue;
    table->last.push_back({.type = {}, .time = rows.time(i), .fields = data::row_as_map(*rows.batch, rows.row(i))});
    if (table->last.size() > rows_max) table->last.pop_front();
  }
}

std::uint64_t OutputTables::rows() const {
  std::uint64_t all = untabled_rows_;
  for (const auto& [type, table] : tables_) all += table.rows;
  return all;
}

std::string OutputTables::markup(const AddedFields& added) const {
  if (tables_.empty()) return "<p>No outputs.</p>\n";
  std::string out;
  for (const auto& [type, table] : tables_) {
    std::vector<FoundOutput> shown(table.last.begin(), table.last.end());
    for (FoundOutput& row : shown) row.fields = added.shown(type, row.fields);
    out += fmt::format("<h3>{} <span class=\"note\">{}{}</span></h3>\n<div class=\"scroll\" tabindex=\"0\">{}</div>\n",
                       escaped(type), counted(table.rows, "output"),
                       table.rows > shown.size() ? fmt::format(", showing the latest {}", shown.size()) : std::string(),
                       rows_markup(shown));
  }
  if (untabled_rows_ > 0) {
    out += fmt::format("<p class=\"note\">{} from other streams not shown.</p>\n", counted(untabled_rows_, "output"));
  }
  return out;
}

}  // namespace varpulis::report
