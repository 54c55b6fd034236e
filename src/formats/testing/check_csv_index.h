#pragma once
// Compares both kernels of CsvIndex with the scalar parser, for tests and fuzzing.
#include "codec/padding.h"
#include "codec/utf8.h"
#include "formats/csv/csv_index.h"
#include "formats/csv/csv_record.h"

namespace varpulis::codec::testing {

inline bool matches_scalar_record(const IndexedCsvRecord& record, CsvIndex::Encoding encoding, std::string_view text,
                                  const CsvSplitter& scalar) {
  if (record.text() != text || record.cells != scalar.cells().size()) return false;
  if (record.lines != 1 + static_cast<std::size_t>(std::ranges::count(text, '\n'))) return false;
  CsvSplitter lazy(scalar.delimiter());
  for (std::size_t i = 0; i < record.cells; ++i) {
    const CsvCell cell = lazy.cell_of(record.raw_cell(i));
    if (cell.text != scalar.cells()[i].text || cell.is_quoted != scalar.cells()[i].is_quoted) return false;
  }
  return encoding == CsvIndex::Encoding::ascii ? is_ascii(text)
                                               : encoding == CsvIndex::Encoding::unknown || is_utf8(text);
}

/// Describes the first record that the index misses, misreads or wrongly accepts. Empty if there is none.
inline std::string csv_index_difference(std::string text, char delimiter) {
  const std::size_t size = text.size();
  pad(text);
  for (const auto kernel : {CsvIndex::Kernel::best, CsvIndex::Kernel::portable}) {
    CsvIndex index(delimiter, kernel);
    CsvSplitter scalar(delimiter);
    for (std::size_t at = 0; at < size;) {
      const char* const begin = text.data() + at;
      bool is_open = false;
      const char* const end = csv_record_end(begin, text.data() + size, delimiter, is_open);
      const std::string_view expected(begin, end != nullptr ? end : text.data() + size);
      const bool is_valid = end != nullptr && expected.size() < CsvIndex::bytes_max && scalar.split(expected);
      IndexedCsvRecord record;
      if (index.find({begin, size - at}, at, record) != is_valid ||
          (is_valid && !matches_scalar_record(record, index.encoding(), expected, scalar)))
        return fmt::format("kernel {}, offset {}: {}", static_cast<int>(kernel), at, expected);
      at += expected.size() + 1;
    }
  }
  return {};
}

}  // namespace varpulis::codec::testing
