#pragma once
#include "base/mutex.h"
#include "codec/byte_source.h"

namespace varpulis::codec {

/// Bytes of an input, terminated and padded like a Chunk.
struct InputBlock {
  std::uint64_t offset = 0;  // of bytes
  std::string_view bytes;
  std::size_t overlap = 0;  // bytes at the front that repeat the end of the previous block
  std::shared_ptr<const void> owner;
  bool is_last = false;
  std::optional<Error> error = std::nullopt;  // follows the bytes

  void consume(std::size_t count) {
    bytes.remove_prefix(count);
    offset += count;
  }
  /// `next`, the following block, beginning with these bytes.
  [[nodiscard]] InputBlock continued_by(InputBlock next) const;
};

/// Cuts an input into overlapping blocks of a fixed size. Those of a plain file are read concurrently; those of a
/// decompressor are read in order, by whichever thread needs one.
class BlockReader {
 public:
  struct Request;

  /// `source` outlives the reader, and has delivered `offset` bytes.
  BlockReader(ByteSource& source, std::uint64_t offset, std::size_t block_bytes)
      : source_(source), positioned_(source.positioned()), next_offset_(offset), block_bytes_(block_bytes) {}

  /// Names the next block, without reading it. Its overlap may turn out smaller.
  [[nodiscard]] std::shared_ptr<Request> request(std::size_t overlap);
  /// Thread-safe for different requests. The result lives as long as the request.
  [[nodiscard]] const InputBlock& read(Request& request);

 private:
  void fill(Request& request);

  ByteSource& source_;
  const PositionedReader* positioned_;
  std::uint64_t next_offset_;
  std::size_t block_bytes_;
  std::shared_ptr<Request> latest_;  // without positioned_
  Mutex sequence_;                   // likewise: guards the source and the blocks of all requests
};

}  // namespace varpulis::codec
