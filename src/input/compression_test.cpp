// Compressed inputs in forms that other programs write.
#include <gtest/gtest.h>
#include <zlib.h>
#include <zstd.h>

#include "codec/byte_source.h"
#include "formats/testing/check_decompression.h"
#include "input/compression.h"

namespace varpulis::codec {
namespace {

std::string zstd(const std::string& bytes) {
  std::string out(ZSTD_compressBound(bytes.size()), '\0');
  out.resize(ZSTD_compress(out.data(), out.size(), bytes.data(), bytes.size(), 3));
  return out;
}

std::string gzip(std::string bytes) {
  z_stream stream{};
  deflateInit2(&stream, Z_DEFAULT_COMPRESSION, Z_DEFLATED, MAX_WBITS + 16, 8, Z_DEFAULT_STRATEGY);
  std::string out(deflateBound(&stream, bytes.size()), '\0');
  stream.next_in = reinterpret_cast<Bytef*>(bytes.data());
  stream.avail_in = static_cast<uInt>(bytes.size());
  stream.next_out = reinterpret_cast<Bytef*>(out.data());
  stream.avail_out = static_cast<uInt>(out.size());
  deflate(&stream, Z_FINISH);
  out.resize(stream.total_out);
  deflateEnd(&stream);
  return out;
}

std::string some_text(std::size_t bytes) {
  std::string text;
  while (text.size() < bytes) text += fmt::format("line {}\n", text.size() * 7919 % 1009);
  text.resize(bytes);
  return text;
}

/// What comes out when reads ask for `read_bytes` each; an error as its message.
std::string read_all(std::string packed, std::size_t read_bytes) {
  auto source = decompressed(memory_source(std::move(packed)));
  if (!source) return source.error().message();
  std::string text, buffer(read_bytes, '\0');
  for (;;) {
    const auto count = (*source)->read(buffer.data(), buffer.size());
    if (!count) return count.error().message();
    if (*count == 0) return text;
    text.append(buffer, 0, *count);
  }
}

TEST(Compression, ends_where_a_read_ends) {
  for (const std::size_t size : {65'535U, 65'536U, 65'537U, 131'072U}) {
    const std::string text = some_text(size);
    EXPECT_EQ(read_all(zstd(text), 65'536), text) << size;
    EXPECT_EQ(read_all(gzip(text), 65'536), text) << size;
    EXPECT_EQ(read_all(zstd(text) + zstd(text), 65'536), text + text) << size;
  }
}

TEST(Compression, passes_over_zstd_frames_without_text) {
  const std::string text = some_text(1000);
  for (const char kind : {'\x50', '\x5f'}) {
    const std::string skippable = kind + std::string("\x2a\x4d\x18\x04\0\0\0size", 11);
    EXPECT_EQ(read_all(skippable + zstd(text), 100), text);
    EXPECT_EQ(read_all(skippable + skippable + zstd(text) + skippable, 100), text);
    EXPECT_EQ(read_all(skippable, 100), "");
  }
  for (const char* const plain : {"P", "P*", "P*M", "Point { x: 1 }\n"}) EXPECT_EQ(read_all(plain, 100), plain);
}

TEST(Compression, takes_gzip_data_filled_up_with_zeros) {
  const std::string text = some_text(1000);
  for (const std::size_t zeros : {1U, 512U, 300'000U}) {
    EXPECT_EQ(read_all(gzip(text) + std::string(zeros, '\0'), 100), text) << zeros;
    EXPECT_EQ(read_all(gzip(text) + std::string(zeros, '\0') + gzip("more"), 100), text + "more") << zeros;
  }
  EXPECT_EQ(read_all(gzip(text) + "garbage", 100), "corrupt gzip data. Hint: replace the file with an intact copy");
}

TEST(Compression, gzip_libraries_agree_at_every_split_and_truncation) {
  const std::string text = some_text(700);
  std::string named = gzip(text);
  named[3] = 0x0c;  // an extra field and a name
  named.insert(10, "\2\0xyname\0", 9);
  const std::string packed = named + gzip("") + gzip("short") + named, expected = text + "short" + text;
  for (std::size_t at = 0; at <= packed.size(); ++at) {
    for (const GzipLibrary library : {GzipLibrary::zlib, fastest_gzip_library()})
      ASSERT_EQ(testing::gunzip(packed, library, at, 1 + at % 97), (testing::Gunzipped{expected, ""})) << at;
    const auto fast = testing::gunzip(packed.substr(0, at), fastest_gzip_library(), 0, 100);
    const auto reference = testing::gunzip(packed.substr(0, at), GzipLibrary::zlib, 0, 100);
    ASSERT_EQ(fast.error, reference.error) << at;
    ASSERT_EQ(fast.text, reference.text) << at;
  }
}

TEST(Compression, gzip_libraries_detect_the_same_corruption) {
  const std::string intact = gzip(some_text(700));
  for (std::size_t bit = 0; bit < 8 * intact.size(); ++bit) {
    std::string packed = intact;
    packed[bit / 8] = static_cast<char>(packed[bit / 8] ^ 1 << bit % 8);
    EXPECT_EQ(testing::gunzip(packed, fastest_gzip_library(), 0, 4096).error,
              testing::gunzip(packed, GzipLibrary::zlib, 0, 4096).error)
        << bit;
  }
}

}  // namespace
}  // namespace varpulis::codec
