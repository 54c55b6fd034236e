#pragma once
// The records of a CSV text and their cells (RFC 4180), without what they mean.
#include <cstdint>
#include <deque>
#include <string>
#include <string_view>
#include <vector>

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
  /// Cells of more than `cell_bytes_max` bytes are cut. `is_verbatim`: quotes and blanks have no special meaning.
  explicit CsvSplitter(char delimiter = ',', std::size_t cell_bytes_max = SIZE_MAX, bool is_verbatim = false)
      : delimiter_(delimiter), is_verbatim_(is_verbatim), cell_bytes_max_(cell_bytes_max) {}
  [[nodiscard]] char delimiter() const { return delimiter_; }

  /// False: text stands behind a closing quote.
  bool split(std::string_view record);
  /// Invalidates the cells of the previous record.
  void begin_record() {
    if (!decoded_.empty()) decoded_.clear();
    texts_cut_ = 0;
  }
  /// Removes the blanks and quotes of a cell that CsvIndex has validated. Does not truncate it.
  [[nodiscard, gnu::always_inline]] CsvCell cell_of(std::string_view raw) {
    const auto is_ordinary = [](char c) { return static_cast<unsigned char>(c) > '"'; };
    if (raw.empty() || (is_ordinary(raw.front()) && is_ordinary(raw.back()))) return {.text = raw};
    return unwrapped(raw);
  }
  [[nodiscard]] const std::vector<CsvCell>& cells() const { return cells_; }
  [[nodiscard]] std::vector<CsvCell>& cells() { return cells_; }
  [[nodiscard]] std::uint64_t texts_cut() const { return texts_cut_; }

 private:
  void split_verbatim(std::string_view record);
  void add(CsvCell cell);
  CsvCell unwrapped(std::string_view raw);
  bool quoted_cell(const char*& at, const char* end, CsvCell& cell);

  char delimiter_;
  bool is_verbatim_;
  std::size_t cell_bytes_max_;
  std::vector<CsvCell> cells_;       // of the last record
  std::deque<std::string> decoded_;  // texts of cells with doubled quotes
  std::uint64_t texts_cut_ = 0;
};

}  // namespace varpulis::codec
