#pragma once
// Finds the records and cells of CSV text and validates its quoting and encoding, in one pass over 64-byte blocks.
#include <cstdint>
#include <string_view>
#include <vector>

namespace varpulis::codec {

/// A record with valid quoting. It points into the text and into the index.
struct IndexedCsvRecord {
  const char* base = nullptr;
  const std::uint16_t* starts = nullptr;  // of each cell and of the next record, relative to `base`
  std::size_t cells = 0, lines = 0;

  /// With its blanks and quotes.
  [[nodiscard]] std::string_view raw_cell(std::size_t i) const { return {base + starts[i], base + starts[i + 1] - 1}; }
  /// Without the final line feed.
  [[nodiscard]] std::string_view text() const { return {base + starts[0], base + starts[cells] - 1}; }
};

/// Indexes a few kilobytes ahead. Entries are kept by input offset, so they stay valid when the text moves.
class CsvIndex {
 public:
  enum class Kernel : std::uint8_t { best, portable };
  enum class Encoding : std::uint8_t { ascii, utf8, unknown };
  static constexpr std::size_t bytes_max = 32U << 10U;

  explicit CsvIndex(char delimiter = ',', Kernel kernel = Kernel::best) : delimiter_(delimiter), kernel_(kernel) {}

  /// Finds the record at the start of `text`, which is at `offset` of the input and is padded like a Chunk.
  /// False: it does not end within the text or within bytes_max, or has text after a closing quote.
  [[nodiscard]] bool find(std::string_view text, std::uint64_t offset, IndexedCsvRecord& record) {
    const bool is_indexed = next_ + 1 < boundaries_.size() && offset == offset_ + starts_[boundaries_[next_].cell];
    if (!is_indexed && !seek(text, offset)) return false;
    const Boundary begin = boundaries_[next_], end = boundaries_[next_ + 1];
    ++next_;
    record.base = text.data() - starts_[begin.cell];
    record.starts = &starts_[begin.cell];
    record.cells = std::size_t{end.cell} - begin.cell;
    record.lines = std::size_t{end.line} - begin.line;
    return record.text().size() < text.size();
  }
  /// Of the last record found and its neighbors.
  [[nodiscard]] Encoding encoding() const { return encoding_; }

 private:
  /// The numbers of cells and lines that precede a record.
  struct Boundary {
    std::uint16_t cell, line;
  };
  struct Builder;

  bool seek(std::string_view text, std::uint64_t offset);

  char delimiter_;
  Kernel kernel_;
  Encoding encoding_ = Encoding::unknown;
  std::uint64_t offset_ = 0;  // of the indexed text in the input
  std::vector<std::uint16_t> starts_;
  std::vector<Boundary> boundaries_;
  std::size_t next_ = 0;  // in boundaries_
};

}  // namespace varpulis::codec
