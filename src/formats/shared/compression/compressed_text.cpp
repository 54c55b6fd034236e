#include "formats/shared/compression/compressed_text.h"

#include <zlib.h>
#include <zstd.h>
#include <zstd_errors.h>

#include "base/assert.h"
#include "base/out_of_memory.h"

namespace varpulis::codec {

std::string gzip_of(std::string_view bytes) {
  constexpr int gzip_wrapper = 16, memory_level = 8;
  z_stream stream{};
  const int initialized = deflateInit2(&stream, Z_DEFAULT_COMPRESSION, Z_DEFLATED, MAX_WBITS + gzip_wrapper,
                                       memory_level, Z_DEFAULT_STRATEGY);
  if (initialized == Z_MEM_ERROR) allocation_failed();
  VARPULIS_ASSERT(initialized == Z_OK);
  std::string result(deflateBound(&stream, static_cast<uLong>(bytes.size())), '\0');
  stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(bytes.data()));  // zlib only reads it
  stream.avail_in = static_cast<uInt>(bytes.size());
  stream.next_out = reinterpret_cast<Bytef*>(result.data());
  stream.avail_out = static_cast<uInt>(result.size());
  VARPULIS_ASSERT(deflate(&stream, Z_FINISH) == Z_STREAM_END);
  result.resize(stream.total_out);
  deflateEnd(&stream);
  return result;
}

std::string zstd_of(std::string_view bytes) {
  constexpr int level = 3;
  std::string result(ZSTD_compressBound(bytes.size()), '\0');
  const std::size_t size = ZSTD_compress(result.data(), result.size(), bytes.data(), bytes.size(), level);
  if (ZSTD_getErrorCode(size) == ZSTD_error_memory_allocation) allocation_failed();
  VARPULIS_ASSERT(ZSTD_isError(size) == 0);
  result.resize(size);
  return result;
}

}  // namespace varpulis::codec
