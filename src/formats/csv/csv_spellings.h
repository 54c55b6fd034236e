#pragma once
// A second look at the sample of a CSV, for numbers that the types of its columns (csv_types.h) do not show: decimal commas in quotes where
// commas separate the cells, and amounts.
#include <span>
#include <vector>

#include "formats/csv/csv_types.h"

namespace varpulis::codec {

class CsvSpellings {
 public:
  /// `decimal`: what the user has said.
  CsvSpellings(std::size_t columns, char delimiter, DecimalMark decimal);
  void add(std::span<const CsvCell> cells, std::uint64_t line);
  /// After the last record. `shown`: the mark of the file's numbers, where they agree.
  void finish(DecimalMark shown);

  struct Outcome {
    bool is_changed = false;           // what there was to say of the column's first type is void
    CsvTypeGuess::NotedCell doubtful;  // a number that is another one with the other mark
    bool is_usual = false;             // it is read as it most likely is meant: worth a note, no warning
  };
  /// Corrects the type of a column. One that `is_given` stays, and only learns how its numbers are written.
  [[nodiscard]] Outcome settle(std::size_t column, bool is_given, CsvColumnType& type) const;

 private:
  struct Column {
    CsvTypeGuess with_commas{true};  // of the cells, where a comma separates them
    CsvTypeGuess of_amounts{true};   // of their numbers
    bool shows_comma = false;        // by a number such as `40,25`
    bool has_others = false;         // a cell is no amount, or has another unit
    bool has_signs = false;          // a cell is more than a number
    bool may_be_code = false;
    std::optional<std::string> unit;

    void add_amount(std::string_view text, std::uint64_t line);
    [[nodiscard]] bool has_amounts() const;
  };
  [[nodiscard]] Outcome settle_numbers(const CsvTypeGuess& guess, bool is_given, CsvColumnType& type) const;
  [[nodiscard]] Outcome settle_amounts(const Column& column, CsvColumnType& type) const;

  std::vector<Column> columns_;
  char delimiter_;
  DecimalMark decimal_;
  DecimalMark shown_ = DecimalMark::open;
  bool has_quoted_commas_ = false;  // they are decimal
  bool has_points_ = false;         // a column shows that they are
};

/// Makes a column one of amounts like this cell, if that is one: for a column of which the sample said nothing.
[[nodiscard]] bool begin_amounts(std::string_view cell, CsvColumnType& type);

/// What there is to note of a column of amounts.
[[nodiscard]] std::string note_of_amounts(std::string_view column, const CsvColumnType::Amounts& amounts,
                                          std::string_view example);

}  // namespace varpulis::codec
