#pragma once
// The records of a CSV text and their cells (RFC 4180), without what they mean.
#include <cstdint>
#include <deque>
#include <string>
#include <string_view>
#include <vector>

#include "codec/line_marks.h"

namespace varpulis::codec {

struct CsvCell {
  std::string_view text;
  bool is_quoted = false;
  bool in_input = true;  // the text is a view into the chunk
  [[nodiscard]] bool is_null() const { return text.empty() && !is_quoted; }
};

[[nodiscard]] inline bool is_csv_blank(char c) { return c == ' ' || c == '\t' || c == '\r'; }

/// The line end, outside quotes, of the record at the front of [begin, end), or null when it is not there; `is_open` tells whether a
/// quoted cell goes on at `end`. A quote opens a cell only at its beginning.
[[nodiscard]] const char* csv_record_end(const char* begin, const char* end, char delimiter, bool& is_open);

/// Takes records apart. Cells without quotes are trimmed.
class CsvSplitter {
 public:
  /// Cells of more than `cell_bytes_max` bytes are cut.
  explicit CsvSplitter(char delimiter = ',', std::size_t cell_bytes_max = SIZE_MAX)
      : delimiter_(delimiter), cell_bytes_max_(cell_bytes_max), marks_(delimiter) {}
  [[nodiscard]] char delimiter() const { return delimiter_; }

  /// False: text stands behind a closing quote.
  bool split(std::string_view record);
  /// Takes the record at the front of `text`, which is at `offset` of the input, apart without a look at each byte. Returns its end, behind the line
  /// feed; null: it has another number of cells, or some that are too long or in quotes with more than plain ASCII in them.
  const char* split_plain(std::string_view text, std::uint64_t offset, std::size_t cells);
  [[nodiscard]] const std::vector<CsvCell>& cells() const { return cells_; }
  [[nodiscard]] std::vector<CsvCell>& cells() { return cells_; }
  [[nodiscard]] std::uint64_t texts_cut() const { return texts_cut_; }

 private:
  bool quoted_cell(const char*& at, const char* end, CsvCell& cell);

  char delimiter_;
  std::size_t cell_bytes_max_;
  std::vector<CsvCell> cells_;       // of the last record
  std::deque<std::string> decoded_;  // texts of cells with doubled quotes
  std::uint64_t texts_cut_ = 0;
  LineMarks marks_;
};

}  // namespace varpulis::codec
