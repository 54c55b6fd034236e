#pragma once
#include <cstring>
#include <type_traits>

#include "base/assert.h"
#include "data/compare.h"
#include "formats/shared/table/random_access_file.h"
#include "formats/shared/table/table_cursor.h"

namespace varpulis::codec::testing {

/// Both paths give the same error, or the same rows and counters.
inline void check_column_paths(const TableInput& input, std::size_t column) {
  static_assert(std::has_unique_object_representations_v<ReadCounts>);
  const DecodeOptions fast{}, general{.fast_paths = false};
  TableCursor first(input, fast, {column}, 0), second(input, general, {column}, 0);
  ReadCounts first_counts, second_counts;
  for (int blocks = 0; blocks < 20; ++blocks) {
    const Result<TableBlock> a = first.next(13, first_counts, {}), b = second.next(13, second_counts, {});
    VARPULIS_ASSERT(a.ok() == b.ok());
    if (!a) {
      VARPULIS_ASSERT(a.error().message() == b.error().message());
      return;
    }
    VARPULIS_ASSERT(a->rows == b->rows && std::memcmp(&first_counts, &second_counts, sizeof(ReadCounts)) == 0);
    if (a->rows == 0) return;
    for (std::size_t row = 0; row < a->rows; ++row) {
      const data::Value x = a->columns[column]->value(row), y = b->columns[column]->value(row);
      VARPULIS_ASSERT(x.kind() == y.kind() && data::equal(x, y));
    }
  }
}

/// Any bytes give rows or an error, and the bulk conversions agree with the general one.
template <typename Open>
void fuzz_table(const std::uint8_t* bytes, std::size_t size, Open open) {
  const Result<std::shared_ptr<TableFile>> file =
      open(random_access_to_memory({reinterpret_cast<const char*>(bytes), size}));
  const Result<TableInput> input = file ? TableInput::of(*file, {}) : file.error();
  for (std::size_t column = 0; input && column < input->schema.size(); ++column) {
    if (input->file->group_count() > 0) static_cast<void>(input->statistics(0, column));
    check_column_paths(*input, column);
  }
}

}  // namespace varpulis::codec::testing
