#pragma once
#include <memory>

#include "codec/byte_source.h"

namespace varpulis::codec {

/// The same bytes, decompressed when they begin like gzip or zstd data (also several members or frames in a row).
[[nodiscard]] Result<std::unique_ptr<ByteSource>> decompressed(std::unique_ptr<ByteSource> source);

}  // namespace varpulis::codec
