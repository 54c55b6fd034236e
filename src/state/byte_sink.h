#pragma once
#include <string_view>

namespace varpulis::state {

/// Receives a saved state sequentially. A sink remembers its own failure, which its owner checks after the last block.
class ByteSink {
 public:
  virtual ~ByteSink() = default;
  /// `block` is valid only during the call. Block boundaries have no meaning.
  virtual void write(std::string_view block) = 0;
};

}  // namespace varpulis::state
