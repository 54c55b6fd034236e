#include "formats/xlsx/sheet.h"

#include <algorithm>

#include "codec/number.h"
#include "codec/writer.h"
#include "formats/csv/csv_format.h"
#include "formats/xlsx/workbook.h"
#include "formats/xlsx/xml_part.h"
#include "formats/xlsx/zip_archive.h"

namespace varpulis::formats::xlsx {
namespace {

constexpr std::size_t sheet_rows_max = 1U << 20U, sheet_columns_max = 1U << 14U;  // Excel's own limits

/// Of a reference such as `AB7`, from 1.
std::size_t column_of(std::string_view reference) {
  std::size_t column = 0;
  for (const char c : reference.substr(0, 4)) {
    if (c >= 'A' && c <= 'Z') column = 26 * column + static_cast<std::size_t>(c - 'A' + 1);
  }
  return column;
}

/// Excel writes 1E-3, which CSV takes for a name.
std::string with_point(std::string_view number) {
  std::string text(number);
  const std::size_t exponent = text.find_first_of("eE.");
  if (exponent != std::string::npos && text[exponent] != '.') text.insert(exponent, ".0");
  return text;
}

/// Reads the sheet twice. Rows omit their empty cells and the declared dimension is often wrong, so the first pass
/// finds the columns that have values. It also finds any damage before the first event.
class SheetSource final : public codec::ByteSource {
 public:
  SheetSource(codec::RandomAccessPtr file, Workbook book) : file_(std::move(file)), book_(std::move(book)) {}

  Result<void> open(const std::string& part) {
    VARPULIS_CHECK(begin_pass(part, &SheetSource::measure_cell));
    while (!part_->at_end()) VARPULIS_CHECK(part_->parse_piece());
    written_column_ = first_column_;
    return begin_pass(part, &SheetSource::write_cell);
  }
  [[nodiscard]] std::size_t errors() const { return errors_; }

  Result<std::size_t> read(char* to, std::size_t size) override {
    while (done_ == text_.size() && !part_->at_end()) {
      text_.clear();
      done_ = 0;
      VARPULIS_CHECK(part_->parse_piece());
      if (part_->at_end() && last_column_ > 0) move_to_row(written_row_ + 1);
    }
    const std::size_t count = text_.copy(to, size, done_);
    done_ += count;
    return count;
  }
  bool ready(int /*wait_ms*/) override { return true; }

 private:
  Result<void> begin_pass(const std::string& part, Result<void> (SheetSource::*take)(std::string_view)) {
    VARPULIS_TRY(std::unique_ptr<codec::ByteSource> bytes, open_zip_member(file_, part));
    row_ = column_ = 0;
    part_.emplace(std::move(bytes),
                  XmlPart::Handlers{.start = [this](const XmlTag& tag) { return start(tag); },
                                    .value = [this, take](std::string_view text) { return (this->*take)(text); }});
    return {};
  }

  Result<void> start(const XmlTag& tag) {
    has_formula_ = tag.name == "f" || (has_formula_ && tag.name != "c");
    if (tag.name != "row" && tag.name != "c") return {};
    const std::pair before(row_, column_);
    const std::string_view reference = tag["r"];
    if (tag.name == "row") {
      row_ = reference.empty() ? row_ + 1 : index_of(reference);
      column_ = 0;
    } else {
      column_ = reference.empty() ? column_ + 1 : column_of(reference);
      type_ = tag["t"];
      style_ = tag["s"].empty() ? 0 : index_of(tag["s"]);
    }
    if (std::pair(row_, column_) > before && row_ <= sheet_rows_max && column_ <= sheet_columns_max) return {};
    return codec::corrupt_file(
        fmt::format("the cell or row `{}` is out of order or beyond the limits of a sheet", reference));
  }

  Result<void> measure_cell(std::string_view value) {
    if (type_ == "e" || (has_formula_ && value.empty() && type_ != "str")) ++errors_;
    if (value.empty()) return {};
    if (row_ == 0 || column_ == 0 || (type_ == "s" && index_of(value) >= book_.strings.size()))
      return codec::corrupt_file(fmt::format("invalid cell in row {}, column {}", row_, column_));
    first_column_ = std::min(first_column_, column_);
    last_column_ = std::max(last_column_, column_);
    return {};
  }

  Result<void> write_cell(std::string_view value) {
    if (value.empty() || type_ == "e") return {};
    if (row_ > written_row_) move_to_row(row_);
    text_.append(column_ - std::exchange(written_column_, column_), ',');
    const std::string text = cell_text(value);
    // Unquoted, a title that begins with # would pass for a commented header.
    if (text.starts_with('#') && text.find('"') == std::string::npos) text_ += fmt::format(R"("{}")", text);
    else if (!text.empty()) codec::append_csv_cell(text_, text);
    return {};
  }

  void move_to_row(std::size_t row) {
    text_.append(last_column_ - std::exchange(written_column_, first_column_), ',');
    text_.append(row - std::exchange(written_row_, row), '\n');
  }

  [[nodiscard]] std::string cell_text(std::string_view value) const {
    if (type_ == "s") return book_.strings[index_of(value)];
    if (type_ == "b") return value == "0" || value == "false" ? "false" : "true";
    if (!type_.empty() && type_ != "n") return std::string(value);
    const CellStyle style = style_ < book_.styles.size() ? book_.styles[style_] : CellStyle::number;
    const std::optional<codec::Number> days = style == CellStyle::number ? std::nullopt : codec::loose_number(value);
    if (!days) return with_point(value);
    return serial_date_text(days->is_integer ? static_cast<double>(days->as_integer()) : days->as_real(), style,
                            book_.counts_from_1904)
        .value_or(with_point(value));
  }

  codec::RandomAccessPtr file_;
  Workbook book_;
  std::optional<XmlPart> part_;
  std::size_t first_column_ = sheet_columns_max, last_column_ = 0, errors_ = 0;
  // The cell being parsed.
  std::size_t row_ = 0, column_ = 0, style_ = 0;
  std::string type_;
  bool has_formula_ = false;
  // The output.
  std::size_t written_row_ = 1, written_column_ = 0, done_ = 0;
  std::string text_;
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

Result<std::unique_ptr<codec::ByteSource>> sheet_as_csv(codec::RandomAccessPtr file, std::string_view sheet,
                                                        std::string& note) {
  VARPULIS_TRY(Workbook book, read_workbook(file));
  VARPULIS_TRY(const std::string part, choose_sheet(book.sheets, sheet, note));
  auto source = std::make_unique<SheetSource>(std::move(file), std::move(book));
  VARPULIS_CHECK(source->open(part));
  if (source->errors() > 0)
    note = fmt::format(
        "cells with an error such as #N/A, or with a formula that was never calculated, are read as null ({} "
        "found){}{}",
        source->errors(), note.empty() ? "" : "; ", note);
  return std::unique_ptr<codec::ByteSource>(std::move(source));
}

}  // namespace varpulis::formats::xlsx
