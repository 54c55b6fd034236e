#include "formats/shared/compression/block_compression.h"

#include <gtest/gtest.h>

namespace varpulis::codec {
namespace {

TEST(BlockCompression, round_trips_and_checks_sizes) {
  using enum BlockCodec;
  const std::string text = std::string(100'000, 'a') + "end";
  for (const BlockCodec codec : {none, snappy, deflate, gzip, zstd, lz4_block, lz4_frame}) {
    SCOPED_TRACE(static_cast<int>(codec));
    const std::string block = compress_block(codec, text);
    const Result<std::string> whole = decompress_block(codec, block, text.size());
    EXPECT_TRUE(whole && *whole == text);
    const Result<std::string> limited = decompress_block(codec, block, std::size_t{1000});
    EXPECT_TRUE(!limited && limited.error().code() == ErrorCode::limit_exceeded);
    std::string out(text.size(), '\0');
    EXPECT_FALSE(decompress_block(codec, block.substr(0, block.size() / 2), out));
    out += ' ';
    EXPECT_FALSE(decompress_block(codec, block, out));
  }
}

}  // namespace
}  // namespace varpulis::codec
