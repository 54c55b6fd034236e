#pragma once
// Compression of whole blocks, as binary formats use it. byte_source.h decompresses streams.
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "base/result.h"

namespace varpulis::codec {

/// `deflate` has no header, `snappy` and `lz4_block` have no framing.
enum class BlockCodec : std::uint8_t { none, snappy, deflate, gzip, zstd, lz4_block, lz4_frame, brotli };

/// Limits of one uncompressed block. The ratio applies above block_ratio_bytes_min, since small blocks of equal values
/// legitimately exceed any ratio.
inline constexpr std::size_t block_bytes_max = 1U << 30U;
inline constexpr std::size_t block_ratio_max = 2000;
inline constexpr std::size_t block_ratio_bytes_min = 64U << 20U;

/// Checks a declared size against these limits. Call it before allocating that size.
[[nodiscard]] Result<void> check_block_size(std::uint64_t compressed_bytes, std::uint64_t declared_bytes);

/// Fills `out`. Errors: the block is corrupt or has another size.
[[nodiscard]] Result<void> decompress_block(BlockCodec codec, std::string_view block, std::span<char> out);
/// For a block of unknown size. Errors: it is corrupt, or exceeds `bytes_max` or the limits above.
[[nodiscard]] Result<std::string> decompress_block(BlockCodec codec, std::string_view block, std::size_t bytes_max);

/// Deterministic. Requires at most block_bytes_max bytes, and a codec other than brotli, whose encoder is not linked.
[[nodiscard]] std::string compress_block(BlockCodec codec, std::string_view bytes);

}  // namespace varpulis::codec
