#pragma once
#include <bit>
#include <cstdint>
#include <cstring>
#include <string_view>

namespace varpulis::formats::windows {

/// The caller has checked the bounds.
template <typename Number = std::uint32_t>
[[nodiscard]] Number evtx_number(std::string_view bytes, std::size_t offset = 0) {
  static_assert(std::endian::native == std::endian::little);
  Number value{};
  std::memcpy(&value, bytes.data() + offset, sizeof value);
  return value;
}

/// Reads part of a chunk. After a failure, every read gives zero or no bytes, so one check at the end is enough.
class EvtxCursor {
 public:
  explicit EvtxCursor(std::string_view bytes) : rest_(bytes) {}

  std::string_view take(std::size_t size) {
    if (size > rest_.size()) {
      fail();
      return rest_;
    }
    const std::string_view taken = rest_.substr(0, size);
    rest_.remove_prefix(size);
    return taken;
  }
  template <typename Number>
  [[nodiscard]] std::size_t number() {
    const std::string_view bytes = take(sizeof(Number));
    return bytes.empty() ? 0 : std::size_t{evtx_number<Number>(bytes)};
  }
  /// Reads an offset in `chunk`, and the definition there with `read`. The first use of a name or template contains
  /// its definition, which is then consumed.
  template <typename Read>
  [[nodiscard]] std::string_view follow(std::string_view chunk, Read read) {
    EvtxCursor target(chunk);
    target.take(number<std::uint32_t>());
    const bool is_here = target.rest_.data() == rest_.data();
    const std::string_view definition = read(is_here ? *this : target);
    if (!target.ok()) fail();
    return definition;
  }
  void fail() {
    rest_.remove_prefix(rest_.size());
    is_ok_ = false;
  }
  [[nodiscard]] bool ok() const { return is_ok_; }
  [[nodiscard]] std::string_view rest() const { return rest_; }

 private:
  std::string_view rest_;  // owned by the caller
  bool is_ok_ = true;
};

}  // namespace varpulis::formats::windows
