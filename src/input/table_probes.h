#pragma once
// Reads a file ahead of a SQL program, to see what it has of a table. Errors are left to the reader, which meets them again.
#include "input/reader.h"

namespace varpulis::codec {

struct TypeSearch {
  bool may_have_type = true;    // a row has it, or the input cannot tell
  std::string other_type = {};  // the first one that a row names
};

/// Ends at the first row of the table's type, or at the header of a file without a type column. JSON without type
/// members costs a search of its bytes, and any other file one pass that decodes no field.
[[nodiscard]] TypeSearch search_type(const ReaderOptions& file, const QueriedTable& table);

/// Whether the file has rows of `column.event`, and the first of them, up to a thousand, lack the column. `source` replaces the
/// path, unless it is null.
[[nodiscard]] bool lacks_time_column(const ReaderOptions& file, const TimeWords& column,
                                     std::unique_ptr<ByteSource> source);

}  // namespace varpulis::codec
