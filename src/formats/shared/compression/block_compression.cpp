#include "formats/shared/compression/block_compression.h"

#include <brotli/decode.h>
#include <lz4.h>
#include <lz4frame.h>
#include <snappy-c.h>
#include <zlib.h>
#include <zstd.h>
#include <zstd_errors.h>

#include <algorithm>
#include <optional>

#include "base/assert.h"
#include "base/out_of_memory.h"
#include "formats/shared/compression/compressed_text.h"

namespace varpulis::codec {
namespace {

/// The bytes written. None: the block is corrupt. More than the output holds: the output is too small.
using ExpandedSize = std::optional<std::size_t>;

ExpandedSize expand_snappy(std::string_view block, std::span<char> out) {
  std::size_t size = 0;
  if (snappy_uncompressed_length(block.data(), block.size(), &size) != SNAPPY_OK) return std::nullopt;
  if (size > out.size()) return size;
  return snappy_uncompress(block.data(), block.size(), out.data(), &size) == SNAPPY_OK ? size : ExpandedSize();
}

ExpandedSize expand_deflate(std::string_view block, std::span<char> out, bool has_header) {
  constexpr int any_header = 32;
  z_stream stream{};
  const int initialized = inflateInit2(&stream, has_header ? MAX_WBITS + any_header : -MAX_WBITS);
  if (initialized == Z_MEM_ERROR) allocation_failed();
  VARPULIS_ASSERT(initialized == Z_OK);
  // NOLINTNEXTLINE(cppcoreguidelines-pro-type-const-cast): zlib only reads it
  stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(block.data()));
  stream.avail_in = static_cast<uInt>(block.size());
  stream.next_out = reinterpret_cast<Bytef*>(out.data());
  stream.avail_out = static_cast<uInt>(out.size());
  int status = inflate(&stream, Z_FINISH);
  while (has_header && status == Z_STREAM_END && stream.avail_in > 0 && inflateReset(&stream) == Z_OK)
    status = inflate(&stream, Z_FINISH);  // concatenated members
  inflateEnd(&stream);
  if (status == Z_MEM_ERROR) allocation_failed();
  if (status == Z_STREAM_END) return out.size() - stream.avail_out;
  return status == Z_BUF_ERROR && stream.avail_out == 0 ? out.size() + 1 : ExpandedSize();
}

ExpandedSize expand_zstd(std::string_view block, std::span<char> out) {
  const std::size_t size = ZSTD_decompress(out.data(), out.size(), block.data(), block.size());
  if (ZSTD_isError(size) == 0) return size;
  if (ZSTD_getErrorCode(size) == ZSTD_error_memory_allocation) allocation_failed();
  return ZSTD_getErrorCode(size) == ZSTD_error_dstSize_tooSmall ? out.size() + 1 : ExpandedSize();
}

ExpandedSize expand_lz4_block(std::string_view block, std::span<char> out) {
  const int bytes = static_cast<int>(block.size()), room = static_cast<int>(out.size());
  const char* const input = block.data();
  const int size = LZ4_decompress_safe(input, out.data(), bytes, room);
  if (size >= 0) return static_cast<std::size_t>(size);
  const bool is_full = LZ4_decompress_safe_partial(input, out.data(), bytes, room, room) == room;
  return is_full ? out.size() + 1 : ExpandedSize();
}

/// Compares the name, because a shared liblz4 does not export its error codes.
void check_lz4_allocation(std::size_t status) {
  if (std::string_view(LZ4F_getErrorName(status)) == "ERROR_allocation_failed") allocation_failed();
}

ExpandedSize expand_lz4_frame(std::string_view block, std::span<char> out) {
  LZ4F_dctx* context = nullptr;
  if (LZ4F_isError(LZ4F_createDecompressionContext(&context, LZ4F_VERSION)) != 0) allocation_failed();
  std::size_t written = out.size(), read = block.size();
  const std::size_t status = LZ4F_decompress(context, out.data(), &written, block.data(), &read, nullptr);
  LZ4F_freeDecompressionContext(context);
  check_lz4_allocation(status);
  if (status == 0) return written;
  return LZ4F_isError(status) == 0 && written == out.size() ? out.size() + 1 : ExpandedSize();
}

ExpandedSize expand_brotli(std::string_view block, std::span<char> out) {
  BrotliDecoderState* const state = BrotliDecoderCreateInstance(nullptr, nullptr, nullptr);
  if (state == nullptr) allocation_failed();
  std::size_t left = block.size(), room = out.size();
  const auto* from = reinterpret_cast<const std::uint8_t*>(block.data());
  auto* to = reinterpret_cast<std::uint8_t*>(out.data());
  const BrotliDecoderResult status = BrotliDecoderDecompressStream(state, &left, &from, &room, &to, nullptr);
  const BrotliDecoderErrorCode code = BrotliDecoderGetErrorCode(state);
  BrotliDecoderDestroyInstance(state);
  if (code >= BROTLI_DECODER_ERROR_ALLOC_BLOCK_TYPE_TREES && code <= BROTLI_DECODER_ERROR_ALLOC_CONTEXT_MODES)
    allocation_failed();
  if (status == BROTLI_DECODER_RESULT_SUCCESS) return out.size() - room;
  return status == BROTLI_DECODER_RESULT_NEEDS_MORE_OUTPUT ? out.size() + 1 : ExpandedSize();
}

ExpandedSize expand_block(BlockCodec codec, std::string_view block, std::span<char> out) {
  switch (codec) {
    case BlockCodec::none: break;
    case BlockCodec::snappy: return expand_snappy(block, out);
    case BlockCodec::deflate: return expand_deflate(block, out, false);
    case BlockCodec::gzip: return expand_deflate(block, out, true);
    case BlockCodec::zstd: return expand_zstd(block, out);
    case BlockCodec::lz4_block: return expand_lz4_block(block, out);
    case BlockCodec::lz4_frame: return expand_lz4_frame(block, out);
    case BlockCodec::brotli: return expand_brotli(block, out);
  }
  block.copy(out.data(), out.size());
  return block.size();
}

Error corrupt_block(std::string_view block) {
  return Error(
      ErrorCode::invalid_data,
      fmt::format("a compressed block of {} bytes is corrupt. Hint: copy or export the data again", block.size()));
}

std::size_t expanded_bytes_max(std::uint64_t compressed_bytes) {
  if (compressed_bytes >= block_bytes_max / block_ratio_max) return block_bytes_max;
  return std::max<std::size_t>(compressed_bytes * block_ratio_max, block_ratio_bytes_min);
}

Error oversized_block(std::uint64_t compressed_bytes, std::size_t bytes_max) {
  return Error(
      ErrorCode::limit_exceeded,
      fmt::format("a block of {} bytes expands beyond the limit of {} bytes. Hint: write the data with smaller "
                  "pages or blocks",
                  compressed_bytes, bytes_max));
}

}  // namespace

Result<void> check_block_size(std::uint64_t compressed_bytes, std::uint64_t declared_bytes) {
  const std::size_t bytes_max = expanded_bytes_max(compressed_bytes);
  if (std::max(compressed_bytes, declared_bytes) > bytes_max) return oversized_block(compressed_bytes, bytes_max);
  return {};
}

Result<void> decompress_block(BlockCodec codec, std::string_view block, std::span<char> out) {
  VARPULIS_CHECK(check_block_size(block.size(), out.size()));
  if (!out.empty() && expand_block(codec, block, out) != out.size()) return corrupt_block(block);
  return {};
}

Result<std::string> decompress_block(BlockCodec codec, std::string_view block, std::size_t bytes_max) {
  VARPULIS_CHECK(check_block_size(block.size(), 0));
  bytes_max = std::min(bytes_max, expanded_bytes_max(block.size()));
  std::string out(std::min(bytes_max, 8 * block.size() + 256), '\0');
  for (;;) {
    const ExpandedSize size = expand_block(codec, block, out);
    if (!size) return corrupt_block(block);
    if (*size > bytes_max) return oversized_block(block.size(), bytes_max);
    const bool fits = *size <= out.size();
    out.resize(fits ? *size : std::min(bytes_max, std::max(*size, 4 * out.size())));
    if (fits) return out;
  }
}

std::string compress_block(BlockCodec codec, std::string_view bytes) {
  VARPULIS_ASSERT(codec != BlockCodec::brotli && bytes.size() <= block_bytes_max);
  if (codec == BlockCodec::none) return std::string(bytes);
  if (codec == BlockCodec::zstd) return zstd_of(bytes);
  if (codec == BlockCodec::gzip) return gzip_of(bytes);
  if (codec == BlockCodec::deflate) {
    constexpr std::size_t gzip_header_bytes = 10, gzip_trailer_bytes = 8;
    const std::string gzip = gzip_of(bytes);
    return gzip.substr(gzip_header_bytes, gzip.size() - gzip_header_bytes - gzip_trailer_bytes);
  }
  std::size_t size =
      std::max(snappy_max_compressed_length(bytes.size()), LZ4F_compressFrameBound(bytes.size(), nullptr));
  std::string out(size, '\0');
  if (codec == BlockCodec::snappy) {
    VARPULIS_ASSERT(snappy_compress(bytes.data(), bytes.size(), out.data(), &size) == SNAPPY_OK);
  } else if (codec == BlockCodec::lz4_frame) {
    size = LZ4F_compressFrame(out.data(), size, bytes.data(), bytes.size(), nullptr);
    check_lz4_allocation(size);
  } else {
    size = static_cast<std::size_t>(
        LZ4_compress_default(bytes.data(), out.data(), static_cast<int>(bytes.size()), static_cast<int>(size)));
  }
  VARPULIS_ASSERT(size > 0 && size <= out.size());
  out.resize(size);
  return out;
}

}  // namespace varpulis::codec
