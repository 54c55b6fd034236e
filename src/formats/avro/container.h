#pragma once
// Avro object container files.
#include "formats/shared/schema/row_source.h"
#include "formats/shared/table/table_writer.h"

namespace varpulis::avro {

inline constexpr std::string_view container_magic = "Obj\x01";
inline constexpr std::size_t sync_marker_bytes = 16;

/// Holds one block in memory. A corrupt block ends the input with an error.
[[nodiscard]] Result<std::unique_ptr<schema::RowSource>> open_container(std::unique_ptr<codec::ByteSource> file);
/// Writes deflate blocks with a derived schema. Equal rows give equal files.
[[nodiscard]] std::unique_ptr<codec::TableWriter> make_container_writer();

}  // namespace varpulis::avro
