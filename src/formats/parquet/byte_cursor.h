#pragma once
#include <cstdint>
#include <string_view>
#include <utility>

namespace varpulis::formats::parquet {

/// Reads untrusted bytes. After a failure every read gives zero or nothing, so callers check once at the end.
class ByteCursor {
 public:
  explicit ByteCursor(std::string_view bytes = {}) : rest_(bytes) {}

  [[nodiscard]] bool ok() const { return is_ok_; }
  [[nodiscard]] std::string_view rest() const { return rest_; }
  void fail() {
    is_ok_ = false;
    rest_ = {};
  }
  std::string_view take(std::uint64_t size) {
    if (size <= rest_.size()) return std::exchange(rest_, rest_.substr(size)).substr(0, size);
    fail();
    return {};
  }
  /// A little-endian number of up to 4 bytes.
  std::uint32_t fixed(std::size_t size) {
    std::uint32_t value = 0;
    take(size).copy(reinterpret_cast<char*>(&value), size);
    return value;
  }
  std::uint64_t varint() {
    std::uint64_t value = 0;
    for (unsigned shift = 0; shift < 64 && !rest_.empty(); shift += 7) {
      const std::uint64_t byte = static_cast<unsigned char>(rest_.front());
      rest_.remove_prefix(1);
      value |= (byte & 0x7fU) << shift;
      if (byte < 0x80) return value;
    }
    fail();
    return 0;
  }
  /// A signed number, in two's complement. Negative sizes thus fail every upper limit.
  std::uint64_t zigzag() {
    const std::uint64_t value = varint();
    return value >> 1U ^ (0 - (value & 1U));
  }

 private:
  std::string_view rest_;
  bool is_ok_ = true;
};

}  // namespace varpulis::formats::parquet
