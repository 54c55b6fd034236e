#pragma once
// The types of CSV columns: what a cell is by itself, what a column's cells have in common, and what a cell is in a column.
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "codec/time_text.h"
#include "data/column_builder.h"
#include "formats/csv/csv_number.h"
#include "formats/csv/csv_record.h"

namespace varpulis::codec {

/// `open`: no cell has had a value yet; the first one will decide.
enum class CsvType : std::uint8_t { text, integer, real, boolean, timestamp, open };

/// `str`, `int`, `float`, `bool`, `timestamp`.
[[nodiscard]] std::optional<CsvType> csv_type(std::string_view name);
[[nodiscard]] std::string_view csv_type_name(CsvType type);

/// What people and programs write where there is no value: nothing, `NA`, `N/A`, `n/a`, `null`, `NULL`, `NaN`, `-` or a dash. In a column of
/// texts these are texts.
[[nodiscard]] bool is_no_value(std::string_view text);

/// The result of a failed formula, as spreadsheets export it: `#DIV/0!`, `#N/A`, `Err:502`.
[[nodiscard]] bool is_formula_error(std::string_view text);

/// A number in any of the spellings that the mark allows; none where two marks give two numbers.
[[nodiscard]] std::optional<Number> cell_number(std::string_view text, DecimalMark mark);

struct CsvColumnType {
  /// What the cells of a column of amounts (csv_amount.h) have in common.
  struct Amounts {
    std::string unit;
    bool is_real = false;
    bool may_be_code = false;
  };
  CsvType type = CsvType::text;
  DecimalMark mark = DecimalMark::point;
  std::optional<Amounts> amounts = {};
};

/// What the cells of a column have in common: ints and floats together are floats, any other mixture is text. Cells without value do not
/// count. The decimal mark is the one with which all numbers can be read.
class CsvTypeGuess {
 public:
  struct NotedCell {
    std::string text;
    std::uint64_t line = 0;  // 0: there is none
  };

  /// With `allows_comma` a comma may be the decimal mark.
  explicit CsvTypeGuess(bool allows_comma) : allows_comma_(allows_comma), fits_comma_(allows_comma) {}
  void add(const CsvCell& cell, std::uint64_t line);

  /// The type if `mark` is the decimal mark.
  [[nodiscard]] CsvType type(DecimalMark mark) const;
  /// The mark that the cells show; `open`: either would do.
  [[nodiscard]] DecimalMark mark() const;
  /// The first cell that is another number with the other mark, where either would do: `1,234`.
  [[nodiscard]] NotedCell doubtful() const { return mark() == DecimalMark::open ? doubtful_ : NotedCell(); }
  /// All numbers are written as programs write them: `1234.5`.
  [[nodiscard]] bool is_plain() const { return is_plain_; }
  /// No further cell can change the type.
  [[nodiscard]] bool is_text() const { return kind_ == Kind::text; }
  [[nodiscard]] bool has_fractions() const { return has_plain_reals_; }
  /// The cell because of which a column is text although at least half of its cells are something else.
  [[nodiscard]] NotedCell odd_cell() const;
  /// The column is text, but at least half of its cells are numbers.
  [[nodiscard]] bool is_mostly_numbers() const { return is_text() && numbers_ * 2 >= texts_ + others_; }

 private:
  enum class Kind : std::uint8_t { none, boolean, number, text };
  Kind kind_of(const CsvCell& cell, std::uint64_t line);
  /// `12e4` and the like, and no number with a fraction.
  [[nodiscard]] bool has_names_like_numbers() const {
    return kind_ == Kind::number && bare_exponents_ > 0 && !has_plain_reals_;
  }

  Kind kind_ = Kind::none;
  bool allows_comma_;
  bool fits_point_ = true, fits_comma_;
  bool is_whole_by_point_ = true, is_whole_by_comma_ = true;  // all numbers, read with that mark
  bool is_plain_ = true;
  bool has_plain_reals_ = false;
  NotedCell odd_cell_, doubtful_, bare_exponent_;
  std::size_t texts_ = 0, others_ = 0, numbers_ = 0, bare_exponents_ = 0;  // cells
};

/// Writes a cell to a column of some type. A cell that is not of the type keeps its own; false then.
class CsvCellWriter {
 public:
  /// `times` outlives the writer.
  CsvCellWriter(TimeSpelling spelling, InputTimes& times) : time_reader_(std::move(spelling), times) {}
  bool write(const CsvCell& cell, const CsvColumnType& type, data::ColumnBuilder& column, std::size_t row,
             const std::shared_ptr<const void>& owner);
  /// The event time that a cell gives.
  [[nodiscard]] std::optional<EventTime> time(const CsvCell& cell);

 private:
  static bool write_text(const CsvCell& cell, data::ColumnBuilder& column, std::size_t row,
                         const std::shared_ptr<const void>& owner);
  static bool write_amount(const CsvCell& cell, const CsvColumnType& type, data::ColumnBuilder& column, std::size_t row,
                           const std::shared_ptr<const void>& owner);
  bool write_odd(const CsvCell& cell, const CsvColumnType& type, data::ColumnBuilder& column, std::size_t row,
                 const std::shared_ptr<const void>& owner);

  TimeReader time_reader_;
};

}  // namespace varpulis::codec
