#pragma once
// https://parquet.apache.org/docs/file-format/data-pages/encodings/. All input lies in a PageBuffer.
#include <span>

#include "base/result.h"
#include "data/buffer.h"
#include "formats/parquet/metadata.h"

namespace varpulis::formats::parquet {

/// Bytes with padding behind them, so that decoders can load whole words.
class PageBuffer {
 public:
  explicit PageBuffer(std::size_t size) : bytes_(size + padding) { std::memset(data() + size, 0, padding); }
  [[nodiscard]] char* data() { return bytes_.data(); }
  [[nodiscard]] std::size_t size() const { return bytes_.size() - padding; }
  [[nodiscard]] std::string_view view() const { return {bytes_.data(), size()}; }

 private:
  static constexpr std::size_t padding = 16;
  data::Buffer<char> bytes_;
};
using PagePtr = std::shared_ptr<PageBuffer>;

/// The hybrid of run-length encoding and bit packing, for values of up to 32 bits.
class RleDecoder {
 public:
  RleDecoder() = default;
  RleDecoder(std::string_view bytes, unsigned bits) : bytes_(bytes), bits_(bits) {}
  /// For std::uint8_t and std::uint32_t. False: the input ends too early.
  template <typename T>
  [[nodiscard]] bool read(T* out, std::size_t count);

 private:
  bool begin_run();

  ByteCursor bytes_;
  unsigned bits_ = 0;
  std::uint64_t left_ = 0;        // values of the run
  std::uint32_t value_ = 0;       // of a repeated run
  const char* packed_ = nullptr;  // of a bit-packed run
  std::size_t bit_ = 0;
};

/// Rewrites `count` values in the plain encoding, with a byte for each bool. `width` is the size of a fixed value.
[[nodiscard]] Result<PagePtr> to_plain(std::string_view bytes, Encoding encoding, PhysicalType type, std::size_t width,
                                       std::size_t count);

[[nodiscard]] Error malformed_page();

}  // namespace varpulis::formats::parquet
