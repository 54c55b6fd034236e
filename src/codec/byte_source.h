#pragma once
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "base/result.h"

namespace varpulis::codec {

/// Reads at any offset of a stream, from several threads at once.
class PositionedReader {
 public:
  virtual ~PositionedReader() = default;
  /// Reads 1 to `size` bytes; 0 at the end.
  [[nodiscard]] virtual Result<std::size_t> read_at(std::uint64_t offset, char* to, std::size_t size) const = 0;
};

/// A stream of bytes: a file, standard input, memory, or what a decompressor makes of one of them.
class ByteSource {
 public:
  virtual ~ByteSource() = default;
  /// Reads 1 to `size` bytes to `to`, waiting for the first if need be; 0 at the end.
  [[nodiscard]] virtual Result<std::size_t> read(char* to, std::size_t size) = 0;
  /// Whether read() has something (or the end) within `wait_ms`; negative: waits. Files and memory are always ready.
  [[nodiscard]] virtual bool ready(int wait_ms) = 0;
  /// How many bytes there are in all, where that is known beforehand.
  [[nodiscard]] virtual std::optional<std::uint64_t> size() const { return std::nullopt; }
  /// Replaces the first bytes as what a later run recognizes the input by. It may grow with read().
  [[nodiscard]] virtual const std::string* identity() const { return nullptr; }
  /// Null: the bytes can only be read in sequence.
  [[nodiscard]] virtual const PositionedReader* positioned() const { return nullptr; }
};

[[nodiscard]] Result<std::unique_ptr<ByteSource>> open_file(const std::string& path);
/// For a regular file. It holds no descriptor between reads, which fail once the path names another file.
[[nodiscard]] Result<std::unique_ptr<ByteSource>> open_file_for_each_read(const std::string& path);
[[nodiscard]] std::unique_ptr<ByteSource> standard_input();
[[nodiscard]] std::unique_ptr<ByteSource> memory_source(std::string bytes);
/// The bytes, which were read from `rest` before, and then the rest.
[[nodiscard]] std::unique_ptr<ByteSource> prefixed(std::string bytes, std::unique_ptr<ByteSource> rest);

}  // namespace varpulis::codec
