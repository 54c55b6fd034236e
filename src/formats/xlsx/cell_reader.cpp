#include "formats/xlsx/cell_reader.h"

#include "codec/number.h"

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

std::size_t row_of(std::string_view reference) {
  return index_of(reference.substr(std::min(reference.find_first_of("0123456789"), reference.size())));
}

}  // namespace

std::optional<CellRange> CellRange::parse(std::string_view reference) {
  const std::string_view first = reference.substr(0, reference.find(':')),
                         last = reference.substr(reference.find(':') + 1);
  const CellRange range{row_of(first), row_of(last), column_of(first), column_of(last)};
  const bool is_valid = range.first_row <= range.last_row && range.last_row <= sheet_rows_max &&
                        range.first_column <= range.last_column && range.last_column <= sheet_columns_max;
  return is_valid ? std::optional(range) : std::nullopt;
}

std::optional<double> SheetCell::days() const {
  if (type != Type::number || style == CellStyle::number || style == CellStyle::elapsed) return std::nullopt;
  const std::optional<codec::Number> number = codec::loose_number(value);
  if (!number) return std::nullopt;
  return number->is_integer ? static_cast<double>(number->as_integer()) : number->as_real();
}

CellReader::CellReader(std::unique_ptr<codec::ByteSource> bytes, const Workbook& book, Handlers handlers)
    : book_(book),
      handlers_(std::move(handlers)),
      part_(std::move(bytes), {.start = [this](const XmlTag& tag) { return start(tag); },
                               .value = [this](std::string_view text) { return finish_cell(text); }}) {}

Result<void> CellReader::start(const XmlTag& tag) {
  has_formula_ = tag.name == "f" || (has_formula_ && tag.name != "c");
  if (tag.name != "row" && tag.name != "c") return handlers_.other_tag ? handlers_.other_tag(tag) : Result<void>();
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

SheetCell::Type CellReader::type_of(std::string_view value) const {
  using Type = SheetCell::Type;
  if (type_ == "e" || (has_formula_ && value.empty() && type_ != "str")) return Type::error;
  if (value.empty()) return Type::empty;
  if (type_.empty() || type_ == "n") return Type::number;
  return type_ == "b" ? Type::boolean : type_ == "d" ? Type::iso_date : Type::text;
}

Result<void> CellReader::finish_cell(std::string_view value) {
  SheetCell cell{.row = row_,
                 .column = column_,
                 .type = type_of(value),
                 .value = value,
                 .style = style_ < book_.styles.size() ? book_.styles[style_] : CellStyle::number,
                 .has_formula = has_formula_};
  if (!value.empty()) {
    if (row_ == 0 || column_ == 0 || (type_ == "s" && index_of(value) >= book_.strings.size()))
      return codec::corrupt_file(fmt::format("invalid cell in row {}, column {}", row_, column_));
    if (type_ == "s") cell.value = book_.strings[index_of(value)];
  }
  if (cell.type != SheetCell::Type::empty) handlers_.cell(cell);
  return {};
}

}  // namespace varpulis::formats::xlsx
