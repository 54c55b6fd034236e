#pragma once
// One column of a CSV: the type that its first cells give it, and what users are told of it once a program reads it.
#include <string>
#include <string_view>

#include "codec/bad_record.h"
#include "formats/csv/csv_spellings.h"
#include "formats/csv/csv_types.h"

namespace varpulis::codec {

struct CsvColumn {
  std::string name;
  CsvColumnType type;
  bool is_given = false;
  bool is_nameless = false;
  bool is_spare = false;          // without name and, so far, without values: no field
  bool is_watched = false;        // is_spare, of an open type, or there is something to tell about it
  CsvTypeGuess::NotedCell noted;  // what there is to tell, once a program reads the column
  std::string remark;
  bool is_usual = false;  // the remark is a note
  bool is_told = false;   // that it has amounts

  /// What the whole table says of numbers.
  struct Table {
    char delimiter = ',';
    DecimalMark told = DecimalMark::open;   // by the user
    DecimalMark shown = DecimalMark::open;  // by the columns that leave no choice
    std::string_view event_type;
  };
  void judge(const CsvTypeGuess& guess, const Table& table);
  /// Takes what amounts and quoted commas have changed of that.
  void follow(const CsvSpellings::Outcome& outcome);
  /// To be called whenever the type has changed.
  void watch();
  /// A program reads a cell of a column that is watched.
  void look_at(const CsvCell& cell, Faults& faults);
  void tell_amounts(const CsvCell& cell, Faults& faults);
  void report_unfit(const CsvCell& cell, std::uint64_t line, Faults& faults) const;
  /// Appends what later cells can still change, for SplittableDecoder::context().
  void append_context(std::string& context) const;
  [[nodiscard]] std::string ambiguity(const std::string& text) const;
};

}  // namespace varpulis::codec
