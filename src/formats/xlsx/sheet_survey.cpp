#include "formats/xlsx/sheet_survey.h"

#include <cmath>

#include "formats/xlsx/zip_archive.h"

namespace varpulis::formats::xlsx {
namespace {

/// Filling a series of times in Excel adds a rounded step, so each row is a few milliseconds further behind.
struct TimeDrift {
  void add(double days) {
    constexpr double minute_ms = 60'000, step_ms_max = 10;
    const double ms = std::round(days * 24 * 60 * minute_ms), lag = std::ceil(ms / minute_ms) * minute_ms - ms;
    is_series = is_series && lag >= lag_ms && lag <= (has_begun ? lag_ms + step_ms_max : 0);
    has_begun = true;
    lag_ms = lag;
  }

  double lag_ms = 0;
  bool has_begun = false, is_series = true;
};

/// The number cells of a column.
struct StyleCounts {
  std::size_t elapsed = 0, clock = 0, plain = 0;
};

class Surveyor {
 public:
  Surveyor(const codec::RandomAccessPtr& file, const Workbook& book) : file_(file), book_(book) {}

  Result<SheetSurvey> run(const std::string& part, codec::Conversion conversion) {
    VARPULIS_TRY(std::unique_ptr<codec::ByteSource> bytes, open_zip_member(file_, part));
    CellReader cells(std::move(bytes), book_,
                     {.cell = [this](const SheetCell& cell) { add_cell(cell); },
                      .other_tag = [this](const XmlTag& tag) { return add_tag(tag); }});
    while (!cells.at_end()) VARPULIS_CHECK(cells.parse_piece());
    if (conversion == codec::Conversion::legacy) {
      survey_.merged.clear();
      return std::move(survey_);
    }
    survey_.has_placeholders = book_.needs_calculation && zero_results_ > 0 && !has_other_results_;
    if (survey_.has_placeholders) survey_.errors += zero_results_;
    for (const auto& [column, drift] : drifts_) {
      if (drift.is_series && drift.lag_ms > 0) survey_.drifting_columns.insert(column);
    }
    for (const auto& [column, counts] : styles_) {
      if (counts.elapsed == 0 || counts.elapsed + counts.clock < counts.plain) continue;
      survey_.elapsed_columns.insert(column);
      survey_.unformatted_times += counts.plain;
    }
    if (has_tables_) VARPULIS_CHECK(find_totals(part));
    return std::move(survey_);
  }

 private:
  void add_cell(const SheetCell& cell) {
    if (cell.type == SheetCell::Type::error) {
      ++survey_.errors;
      if (cell.value.empty()) return;
    }
    survey_.first_column = std::min(survey_.first_column, cell.column);
    survey_.last_column = std::max(survey_.last_column, cell.column);
    if (cell.has_formula && cell.type == SheetCell::Type::number && cell.value == "0") ++zero_results_;
    else if (cell.has_formula) has_other_results_ = true;
    if (const std::optional<double> days = cell.days()) drifts_[cell.column].add(*days);
    if (cell.type != SheetCell::Type::number) return;
    StyleCounts& counts = styles_[cell.column];
    if (cell.style == CellStyle::elapsed) ++counts.elapsed;
    if (cell.style == CellStyle::time) ++counts.clock;
    if (cell.style == CellStyle::number) ++counts.plain;
  }

  Result<void> add_tag(const XmlTag& tag) {
    constexpr std::size_t merged_max = 1U << 22U;
    has_tables_ = has_tables_ || tag.name == "tablePart";
    if (tag.name != "mergeCell") return {};
    if (const auto range = CellRange::parse(tag["ref"]); range && range->last_row > range->first_row)
      survey_.merged[{range->first_row, range->first_column}] = range->last_row;
    if (survey_.merged.size() <= merged_max) return {};
    return Error(ErrorCode::limit_exceeded,
                 fmt::format("the sheet exceeds the limit of {} merged ranges. Hint: unmerge the cells", merged_max));
  }

  Result<void> find_totals(const std::string& sheet) {
    VARPULIS_TRY(const std::set<std::string> parts, table_parts(file_, sheet));
    const auto add_table = [this](const XmlTag& tag) {
      const std::optional<CellRange> range = CellRange::parse(tag["ref"]);
      if (tag.name == "table" && tag["totalsRowCount"] == "1" && range)
        survey_.totals[{range->last_row, range->first_column}] = range->last_column;
      return Result<void>();
    };
    for (const std::string& part : parts) VARPULIS_CHECK(parse_part(file_, part, {.start = add_table}));
    return {};
  }

  const codec::RandomAccessPtr& file_;
  const Workbook& book_;
  SheetSurvey survey_;
  std::map<std::size_t, TimeDrift> drifts_;    // by column
  std::map<std::size_t, StyleCounts> styles_;  // by column
  std::size_t zero_results_ = 0;
  bool has_other_results_ = false, has_tables_ = false;
};

}  // namespace

Result<SheetSurvey> SheetSurvey::of(const codec::RandomAccessPtr& file, const Workbook& book, const std::string& part,
                                    codec::Conversion conversion) {
  return Surveyor(file, book).run(part, conversion);
}

bool SheetSurvey::is_total(const SheetCell& cell) const {
  const auto after = totals.upper_bound({cell.row, cell.column});
  if (after == totals.begin()) return false;
  const auto& [first, last] = *std::prev(after);
  return first.first == cell.row && cell.column <= last;
}

std::vector<std::string> SheetSurvey::notes() const {
  std::vector<std::string> all;
  const auto add = [&all](std::size_t count, std::string_view text) {
    if (count > 0) all.push_back(fmt::format("{} ({} found)", text, count));
  };
  add(errors, "cells with an error such as #N/A, or with a formula that was never calculated, are read as null");
  add(merged.size(), "merged cells apply to each of their rows, except numbers outside the first column");
  add(totals.size(), "the totals rows of Excel tables are skipped");
  add(drifting_columns.size(), "columns of times that drift by milliseconds are rounded to seconds");
  add(unformatted_times, "numbers without a time format in a column of elapsed times count as days");
  return all;
}

}  // namespace varpulis::formats::xlsx
