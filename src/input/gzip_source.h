#pragma once
#include "codec/byte_source.h"

namespace varpulis::codec {

enum class GzipLibrary : std::uint8_t { zlib, isal };

/// ISA-L if it is installed (docs/adr/0043-gzip-decompression.md).
[[nodiscard]] GzipLibrary fastest_gzip_library();

/// Decompresses any number of gzip members in constant memory. `library` is zlib or fastest_gzip_library().
[[nodiscard]] std::unique_ptr<ByteSource> gzip_source(std::unique_ptr<ByteSource> source, GzipLibrary library);

}  // namespace varpulis::codec
