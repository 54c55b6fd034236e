#pragma once
#include "formats/xlsx/workbook.h"
#include "formats/xlsx/xml_part.h"

namespace varpulis::formats::xlsx {

/// Rows and columns count from 1.
struct CellRange {
  /// Of a reference such as `A2:C7`. None: it is malformed or beyond the limits of a sheet.
  [[nodiscard]] static std::optional<CellRange> parse(std::string_view reference);

  std::size_t first_row = 0, last_row = 0, first_column = 0, last_column = 0;
};

struct SheetCell {
  enum class Type : std::uint8_t { empty, error, text, boolean, number, iso_date };

  /// The serial number, if the cell is a number that is formatted as a date or time.
  [[nodiscard]] std::optional<double> days() const;

  std::size_t row = 0, column = 0;
  Type type = Type::empty;
  std::string_view value;  // valid during the call that receives the cell
  CellStyle style = CellStyle::number;
  bool has_formula = false;
};

/// Reads the cells of a sheet in order, a piece of its XML at a time.
class CellReader {
 public:
  struct Handlers {
    std::function<void(const SheetCell& cell)> cell;
    std::function<Result<void>(const XmlTag& tag)> other_tag = {};
  };
  /// `book` outlives it.
  CellReader(std::unique_ptr<codec::ByteSource> bytes, const Workbook& book, Handlers handlers);

  [[nodiscard]] bool at_end() const { return part_.at_end(); }
  [[nodiscard]] Result<void> parse_piece() { return part_.parse_piece(); }

 private:
  [[nodiscard]] Result<void> start(const XmlTag& tag);
  [[nodiscard]] Result<void> finish_cell(std::string_view value);
  [[nodiscard]] SheetCell::Type type_of(std::string_view value) const;

  const Workbook& book_;
  Handlers handlers_;
  XmlPart part_;
  std::size_t row_ = 0, column_ = 0, style_ = 0;
  std::string type_;
  bool has_formula_ = false;
};

}  // namespace varpulis::formats::xlsx
