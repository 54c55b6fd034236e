#pragma once
#include "codec/table/random_access_file.h"
#include "codec/table/table_cursor.h"
#include "data/compare.h"

namespace varpulis::codec::testing {

/// Any bytes give rows or an error, and the bulk conversions agree with the general one.
template <typename Open>
void fuzz_table(const std::uint8_t* bytes, std::size_t size, Open open) {
  const Result<std::shared_ptr<TableFile>> file =
      open(random_access_to_memory({reinterpret_cast<const char*>(bytes), size}));
  const Result<TableInput> input = file ? TableInput::of(*file, {}) : file.error();
  const DecodeOptions fast{}, general{.fast_paths = false};
  ReadCounts counts;
  for (std::size_t column = 0; input && column < input->schema.size(); ++column) {
    if (input->file->group_count() > 0) static_cast<void>(input->statistics(0, column));
    TableCursor first(*input, fast, {column}, 0), second(*input, general, {column}, 0);
    for (int blocks = 0; blocks < 20; ++blocks) {
      const Result<TableBlock> a = first.next(13, counts, {}), b = second.next(13, counts, {});
      if (!a || !b || a->rows == 0) break;
      for (std::size_t row = 0; row < a->rows; ++row)
        VARPULIS_ASSERT(data::equal(a->columns[column]->value(row), b->columns[column]->value(row)));
    }
  }
}

}  // namespace varpulis::codec::testing
