#pragma once
// The records of a CSV input one after the other, taken apart, without what stands above and between them.
#include <string>
#include <vector>

#include "formats/csv/csv_index.h"
#include "formats/csv/csv_layout.h"
#include "formats/csv/csv_record.h"
#include "formats/shared/text/character_set.h"

namespace varpulis::codec {

/// A record as it stands in the chunk.
struct CsvSpan {
  const char* begin = nullptr;
  const char* end = nullptr;
  [[nodiscard]] std::string_view view() const { return {begin, static_cast<std::size_t>(end - begin)}; }
};

/// Where one is in the input.
struct CsvPlace {
  std::uint64_t line = 0, offset = 0;  // of the current record
  std::uint64_t next_line = 1, next_offset = 0;
  bool discards = false;      // the rest of an overlong line is to come
  bool is_new_table = false;  // comments came: a header is next

  /// Goes past `bytes`, which are next.
  void pass(std::string_view bytes);
  /// Goes back to the beginning of the current record.
  void put_back() {
    next_offset = offset;
    next_line = line;
  }
};

class CsvRecords {
 public:
  /// `options` and `faults` outlive it.
  CsvRecords(const DecodeOptions& options, Faults& faults) : options_(options), faults_(faults), characters_(options, faults) {}

  void set_layout(const CsvLayout& layout);
  /// What stands in the first line of the table; where it comes again it is no record. Empty: it is to come.
  void set_header(std::string header) { header_ = std::move(header); }
  [[nodiscard]] const std::string& header() const { return header_; }
  /// While records are only looked at, to judge by them, nothing is said of bad ones.
  void set_sampling(bool is_sampling) { is_sampling_ = is_sampling; }

  /// For SplittableDecoder, once the layout and the header are known.
  [[nodiscard]] std::string context() const { return characters_.context(); }
  void copy_context(const CsvRecords& other) {
    set_layout(other.layout_);
    header_ = other.header_;
    characters_.copy_context(other.characters_);
  }

  /// The record at `used`, behind what is none. False: there is no whole one in the chunk.
  [[nodiscard]] bool next(const Chunk& chunk, std::size_t& used, CsvPlace& place, CsvSpan& record);
  /// Takes the next record from the index if it is valid and has `cells` cells. False: use next() and split().
  [[nodiscard]] bool next_indexed(const Chunk& chunk, std::size_t& used, CsvPlace& place, std::size_t cells,
                                  CsvSpan& record);
  /// Fills cells(). False: it is bad, for this cause.
  [[nodiscard]] bool split(CsvSpan record, std::uint64_t line, std::string_view& cause);
  void report(const CsvPlace& place, std::string_view cause, CsvSpan raw) {
    if (!is_sampling_) faults_.bad(place.line, place.offset, cause, raw.view());
  }

  /// Whether the current record came from next_indexed().
  [[nodiscard]] bool is_indexed() const { return is_indexed_; }
  /// Requires is_indexed().
  [[nodiscard]] std::string_view raw_cell(std::size_t i) const { return indexed_.raw_cell(i); }
  /// A cell of the current record. The cells of an indexed record cost nothing until they are requested.
  [[nodiscard, gnu::always_inline]] CsvCell cell(std::size_t i) {
    return is_indexed_ ? splitter_.cell_of(raw_cell(i)) : cells()[i];
  }
  /// The result of split().
  [[nodiscard]] std::vector<CsvCell>& cells() { return splitter_.cells(); }
  [[nodiscard]] const std::vector<CsvCell>& cells() const { return splitter_.cells(); }
  [[nodiscard]] std::uint64_t texts_cut() const { return splitter_.texts_cut(); }

 private:
  void trim_end(CsvSpan& record) const;
  [[nodiscard]] bool may_be_beside_table(const CsvPlace& place, CsvSpan record) const;
  [[nodiscard]] bool has_only_delimiters(CsvSpan record) const;
  [[nodiscard]] bool has_expected_encoding(CsvSpan record) const;
  bool is_beside_table(CsvPlace& place, CsvSpan record);

  const DecodeOptions& options_;
  Faults& faults_;
  CharacterSet characters_;
  CsvSplitter splitter_;
  CsvIndex index_;
  IndexedCsvRecord indexed_;
  bool is_indexed_ = false;
  CsvLayout layout_;
  std::string header_;
  bool is_sampling_ = false;
};

}  // namespace varpulis::codec
