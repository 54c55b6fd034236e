#include "formats/xlsx/sheet.h"

#include <algorithm>
#include <cmath>

#include "formats/csv/csv_format.h"
#include "formats/csv/sheet_cells.h"
#include "formats/xlsx/sheet_survey.h"
#include "formats/xlsx/zip_archive.h"

namespace varpulis::formats::xlsx {
namespace {

/// Excel writes 1E-3, which CSV takes for a name.
std::string with_point(std::string_view number) {
  std::string text(number);
  const std::size_t exponent = text.find_first_of("eE.");
  if (exponent != std::string::npos && text[exponent] != '.') text.insert(exponent, ".0");
  return text;
}

/// The second pass over a sheet, which writes its cells.
class SheetSource final : public codec::SheetText {
 public:
  SheetSource(std::unique_ptr<codec::ByteSource> xml, Workbook book, SheetSurvey survey, codec::Conversion conversion)
      : book_(std::move(book)),
        survey_(std::move(survey)),
        conversion_(conversion),
        cells_(std::move(xml), book_, {.cell = [this](const SheetCell& cell) { add_cell(cell); }}),
        written_column_(survey_.first_column) {}

  Result<std::size_t> read(char* to, std::size_t size) override {
    while (done_ == text_.size() && !cells_.at_end()) {
      text_.clear();
      done_ = 0;
      VARPULIS_CHECK(cells_.parse_piece());
      if (cells_.at_end() && survey_.last_column > 0) move_to_row(written_row_ + 1);
      if (error_) return *error_;
    }
    const std::size_t count = text_.copy(to, size, done_);
    done_ += count;
    return count;
  }
  bool ready(int /*wait_ms*/) override { return true; }
  [[nodiscard]] std::set<std::size_t> elapsed_columns() const override {
    std::set<std::size_t> columns;
    for (const std::size_t column : survey_.elapsed_columns) columns.insert(column - survey_.first_column);
    return columns;
  }

 private:
  struct Merged {
    std::string text;
    std::size_t last_row = 0, written_row = 0;
  };

  void add_cell(const SheetCell& cell) {
    if (cell.column < survey_.first_column || cell.column > survey_.last_column) return;
    if (cell.type == SheetCell::Type::error || survey_.is_total(cell)) return;
    if (cell.has_formula && survey_.has_placeholders) return;
    if (cell.row > written_row_) move_to_row(cell.row);
    repeat_merged(cell.column - 1);
    move_to_column(cell.column);
    const std::size_t begin = text_.size();
    append_cell(cell);
    // A merged amount must count once in a sum, whereas a key or a date describes each row.
    const auto range = survey_.merged.find({cell.row, cell.column});
    if (range != survey_.merged.end() &&
        (cell.type != SheetCell::Type::number || cell.days() || cell.column == survey_.first_column))
      merged_[cell.column] = {.text = text_.substr(begin), .last_row = range->second, .written_row = cell.row};
    else merged_.erase(cell.column);
  }

  /// Writes the merged cells of earlier rows that cover this row, up to a column.
  void repeat_merged(std::size_t last_column) {
    constexpr std::size_t piece_bytes_max = 256U << 20U;
    for (auto each = merged_.lower_bound(written_column_);
         each != merged_.end() && each->first <= last_column && !error_; ++each) {
      if (std::exchange(each->second.written_row, written_row_) == written_row_) continue;
      move_to_column(each->first);
      text_ += each->second.text;
      if (text_.size() > piece_bytes_max)
        error_ = Error(ErrorCode::limit_exceeded,
                       fmt::format("the merged cells near row {} exceed the limit of {} MB. Hint: unmerge the cells",
                                   written_row_, piece_bytes_max >> 20U));
    }
  }

  void move_to_column(std::size_t column) { text_.append(column - std::exchange(written_column_, column), ','); }

  void move_to_row(std::size_t row) {
    repeat_merged(survey_.last_column);
    move_to_column(survey_.last_column);
    written_column_ = survey_.first_column;
    text_.append(row - std::exchange(written_row_, row), '\n');
    std::erase_if(merged_, [row](const auto& each) { return each.second.last_row < row; });
  }

  void append_cell(const SheetCell& cell) {
    const std::string text = cell_text(cell);
    // Unquoted, a title that begins with # would pass for a commented header.
    if (text.starts_with('#') && text.find('"') == std::string::npos) text_ += fmt::format(R"("{}")", text);
    else if (cell.type == SheetCell::Type::text && conversion_ == codec::Conversion::typed)
      codec::append_sheet_text(text_, text);
    else if (!text.empty()) codec::append_csv_cell(text_, text);
  }

  [[nodiscard]] std::string cell_text(const SheetCell& cell) const {
    constexpr double day_seconds = 86'400;
    if (cell.type == SheetCell::Type::boolean) return cell.value == "0" || cell.value == "false" ? "false" : "true";
    if (cell.type != SheetCell::Type::number) return std::string(cell.value);
    std::optional<double> days = cell.days();
    if (!days) return with_point(cell.value);
    if (survey_.drifting_columns.contains(cell.column)) days = std::round(*days * day_seconds) / day_seconds;
    return serial_date_text(*days, cell.style, book_.counts_from_1904).value_or(with_point(cell.value));
  }

  Workbook book_;
  SheetSurvey survey_;
  codec::Conversion conversion_;
  CellReader cells_;
  std::map<std::size_t, Merged> merged_;  // that cover the current row, by column
  std::size_t written_row_ = 1, written_column_, done_ = 0;
  std::string text_;
  std::optional<Error> error_;
};

Result<std::string> choose_sheet(const std::vector<Workbook::Sheet>& sheets, std::string_view wanted,
                                 std::string& note) {
  std::string names;
  for (const Workbook::Sheet& sheet : sheets) names += fmt::format("{}`{}`", names.empty() ? "" : ", ", sheet.name);
  const auto found = wanted.empty() ? std::ranges::find(sheets, false, &Workbook::Sheet::is_hidden)
                                    : std::ranges::find(sheets, wanted, &Workbook::Sheet::name);
  if (found != sheets.end()) {
    if (wanted.empty() && sheets.size() > 1)
      note = fmt::format("reading the sheet `{}` of {}. Use --sheet to select another", found->name, names);
    return found->part;
  }
  if (const std::size_t number = index_of(wanted); std::to_string(number) == wanted && number - 1 < sheets.size())
    return sheets[number - 1].part;
  if (sheets.empty()) return codec::corrupt_file("the workbook has no sheets");
  if (wanted.empty())
    return Error(ErrorCode::invalid_argument,
                 fmt::format("all sheets of the workbook are hidden. Hint: select one of {} with --sheet", names));
  return Error(ErrorCode::invalid_argument,
               fmt::format("the workbook has no sheet `{}`. Hint: select one of {}", wanted, names));
}

}  // namespace

Result<std::unique_ptr<codec::ByteSource>> sheet_as_csv(const codec::RandomAccessPtr& file, std::string_view sheet,
                                                        codec::Conversion conversion, std::string& note) {
  VARPULIS_TRY(Workbook book, read_workbook(file));
  VARPULIS_TRY(const std::string part, choose_sheet(book.sheets, sheet, note));
  VARPULIS_TRY(SheetSurvey survey, SheetSurvey::of(file, book, part, conversion));
  std::vector<std::string> notes = survey.notes();
  if (!note.empty()) notes.push_back(note);
  note = fmt::format("{}", fmt::join(notes, "; "));
  VARPULIS_TRY(std::unique_ptr<codec::ByteSource> xml, open_zip_member(file, part));
  return std::unique_ptr<codec::ByteSource>(
      std::make_unique<SheetSource>(std::move(xml), std::move(book), std::move(survey), conversion));
}

Result<std::vector<std::string>> visible_sheets(const codec::RandomAccessPtr& file) {
  VARPULIS_TRY(const Workbook book, read_workbook(file));
  std::vector<std::string> names;
  for (const Workbook::Sheet& sheet : book.sheets) {
    if (!sheet.is_hidden) names.push_back(sheet.name);
  }
  return names;
}

}  // namespace varpulis::formats::xlsx
