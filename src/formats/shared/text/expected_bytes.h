#pragma once
#include <algorithm>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>

#include "codec/byte_block.h"

namespace varpulis::codec {

/// Bytes that are expected in a line. The first 16 are compared at once.
class ExpectedBytes {
 public:
  ExpectedBytes() = default;
  explicit ExpectedBytes(std::string_view bytes) : size_(static_cast<std::uint32_t>(bytes.size())), rest_(bytes.substr(std::min(bytes.size(), sizeof front_))) {
    const std::size_t front_size = std::min(bytes.size(), sizeof front_);
    std::memcpy(front_, bytes.data(), front_size);
#if VARPULIS_HAS_BLOCKS
    other_ = ~block::before(front_size);
#endif
  }
  [[nodiscard]] std::uint32_t size() const { return size_; }
  /// Whether they begin at `at`, behind which as many can be read, and 15 more.
  [[nodiscard]] bool are_at(const char* at) const {
#if VARPULIS_HAS_BLOCKS
    if (~(block::places(block::equal(block::load(at), block::load(front_))) | other_) != 0) return false;
#else
    if (std::memcmp(at, front_, std::min<std::size_t>(size_, sizeof front_)) != 0) return false;
#endif
    return size_ <= sizeof front_ || rest_is_at(at + sizeof front_);
  }

 private:
  [[gnu::noinline]] [[nodiscard]] bool rest_is_at(const char* at) const { return std::memcmp(at, rest_.data(), rest_.size()) == 0; }

  alignas(16) char front_[16]{};
#if VARPULIS_HAS_BLOCKS
  block::Places other_ = ~block::Places{0};  // the bytes of front_ that are not among them
#endif
  std::uint32_t size_ = 0;
  std::string rest_;  // behind front_
};

}  // namespace varpulis::codec
