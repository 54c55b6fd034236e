#pragma once
// Pieces of bytes in a stream that leaves the machine: a state on its way to another server, a backup.
//
//   frame: kind (1 byte), size (4), CRC-32C (4), the bytes
//
// The checksum is of kind, size and bytes of this frame and of all before it, so a frame that is missing is noticed, too.
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"

namespace varpulis::journal {

struct Frame {
  static constexpr std::size_t bytes_max = std::size_t{1} << 30U;

  std::uint8_t kind = 0;
  std::string_view bytes;
};

class FrameWriter {
 public:
  /// Errors: it has more than Frame::bytes_max.
  [[nodiscard]] Result<void> append(std::string& to, const Frame& frame);

 private:
  std::uint32_t checksum_ = 0;
};

/// Takes a stream however it was cut.
class FrameReader {
 public:
  void add(std::string_view bytes);
  /// None: more has to come first. The bytes live until the next add(). Errors: the stream is damaged.
  [[nodiscard]] Result<std::optional<Frame>> next();
  /// Whether all that was added belongs to frames that next() has given.
  [[nodiscard]] bool is_at_end() const { return at_ == bytes_.size(); }

 private:
  std::string bytes_;
  std::size_t at_ = 0;
  std::uint64_t before_ = 0;  // bytes of the stream
  std::uint32_t checksum_ = 0;
};

}  // namespace varpulis::journal
