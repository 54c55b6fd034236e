// Gzip and zstd: a ByteSource that decompresses another one.
#include "input/compression.h"

#include <zstd.h>
#include <zstd_errors.h>

#include "base/out_of_memory.h"
#include "codec/byte_source.h"
#include "input/gzip_source.h"

namespace varpulis::codec {
namespace {

constexpr std::size_t compressed_chunk_bytes = 256u << 10;

class ZstdSource final : public ByteSource {
 public:
  explicit ZstdSource(std::unique_ptr<ByteSource> source)
      : source_(std::move(source)),
        buffer_(compressed_chunk_bytes, '\0'),
        stream_(ZSTD_createDStream(), &ZSTD_freeDStream) {
    if (stream_ == nullptr) allocation_failed();
  }
  Result<std::size_t> read(char* to, std::size_t size) override {
    ZSTD_outBuffer out{.dst = to, .size = size, .pos = 0};
    while (out.pos == 0) {
      if (in_.pos == in_.size && !pending_) {
        VARPULIS_TRY(const std::size_t count, source_->read(buffer_.data(), buffer_.size()));
        if (count == 0) {
          if (in_frame_)
            return Error(ErrorCode::invalid_data,
                         "truncated zstd data. Hint: check that the file was written or copied completely");
          return std::size_t{0};
        }
        in_ = {.src = buffer_.data(), .size = count, .pos = 0};
      }
      const std::size_t status = ZSTD_decompressStream(stream_.get(), &out, &in_);
      if (ZSTD_getErrorCode(status) == ZSTD_error_memory_allocation) allocation_failed();
      if (ZSTD_isError(status) != 0)
        return Error(ErrorCode::invalid_data,
                     fmt::format("corrupt zstd data: {}. Hint: replace the file with an intact copy",
                                 ZSTD_getErrorName(status)));
      in_frame_ = status != 0;
      pending_ = in_frame_ && out.pos == out.size;  // there may be more output without more input
    }
    return out.pos;
  }
  bool ready(int wait_ms) override { return in_.pos < in_.size || pending_ || source_->ready(wait_ms); }

 private:
  std::unique_ptr<ByteSource> source_;
  std::string buffer_;
  ZSTD_inBuffer in_{.src = nullptr, .size = 0, .pos = 0};
  std::unique_ptr<ZSTD_DStream, decltype(&ZSTD_freeDStream)> stream_;
  bool in_frame_ = true;
  bool pending_ = false;
};

constexpr std::string_view zstd_magic = "\x28\xb5\x2f\xfd";

/// Whether zstd data may begin so: with a frame, or with one to be passed over (RFC 8878, 3.1.2), as parallel compressors
/// write them. `head` has at most as many bytes as the magic number.
bool begins_like_zstd(std::string_view head) {
  static constexpr std::string_view rest_of_skippable_magic = "\x2a\x4d\x18";  // behind 0x50 to 0x5f
  if (zstd_magic.starts_with(head)) return true;
  return (static_cast<unsigned char>(head.front()) & 0xf0U) == 0x50U && rest_of_skippable_magic.starts_with(head.substr(1));
}

}  // namespace

Result<std::unique_ptr<ByteSource>> decompressed(std::unique_ptr<ByteSource> source) {
  static constexpr std::string_view gzip_magic = "\x1f\x8b";
  std::string head;
  // Reads on only while the bytes so far could be the beginning of a magic number: a live input must not wait for more.
  while (head.size() < zstd_magic.size() && (gzip_magic.starts_with(head) || begins_like_zstd(head))) {
    if (head == gzip_magic) break;
    char byte = 0;
    VARPULIS_TRY(const std::size_t count, source->read(&byte, 1));
    if (count == 0) break;
    head += byte;
  }
  const bool is_gzip = head == gzip_magic, is_zstd = head.size() == zstd_magic.size() && begins_like_zstd(head);
  std::unique_ptr<ByteSource> whole = prefixed(std::move(head), std::move(source));
  if (is_gzip) return gzip_source(std::move(whole), fastest_gzip_library());
  if (is_zstd) return std::unique_ptr<ByteSource>(std::make_unique<ZstdSource>(std::move(whole)));
  return whole;
}

}  // namespace varpulis::codec
