#pragma once
#include <string_view>

namespace varpulis::state {

/// The greatest size of a block that a SavedStateWriter passes on.
inline constexpr std::size_t block_bytes_max = std::size_t{1} << 16U;

/// Receives a saved state sequentially. A sink remembers its own failure, which its owner checks after the last block.
class ByteSink {
 public:
  virtual ~ByteSink() = default;
  /// `block` is valid only during the call. Block boundaries have no meaning.
  virtual void write(std::string_view block) = 0;
};

}  // namespace varpulis::state
