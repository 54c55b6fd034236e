#pragma once
#include "input/plain_text.h"
#include "input/reader.h"

namespace varpulis::codec {

/// An input, decompressed and converted to what its decoder reads.
struct OpenedInput {
  PlainText text;                            // of a table: its identity, by which a later run recognizes it
  const FormatDescriptor* format = nullptr;  // of the text; null: neither its name nor its first bytes tell
  bool is_table = false;                     // by the format of the file, which may be another
  std::shared_ptr<TableFile> table = {};
  schema::RowSource* rows = nullptr;                 // the source of `text`, if it is one
  const FormatDescriptor* converted_from = nullptr;  // the format of the file, if it is another
  std::string note = {};                             // for the user
  std::set<std::size_t> elapsed_columns = {};        // of a sheet
};

/// Reads `source` or `file` if one is given, else what the options name.
[[nodiscard]] Result<OpenedInput> open_input_bytes(const ReaderOptions& options, std::unique_ptr<ByteSource> source,
                                                   std::shared_ptr<RandomAccessFile> file);

/// The table format whose magic number the bytes begin with, or null.
[[nodiscard]] const FormatDescriptor* detect_table(const FormatRegistry& formats, std::string_view front);

}  // namespace varpulis::codec
