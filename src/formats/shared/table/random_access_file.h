#pragma once
#include <cstring>
#include <span>

#include "codec/byte_source.h"
#include "os/file.h"

namespace varpulis::codec {

/// Bytes that do not change and can be read in any order.
class RandomAccessFile {
 public:
  virtual ~RandomAccessFile() = default;
  [[nodiscard]] std::uint64_t size() const { return size_; }
  /// Fails if the range exceeds the file. Call it before allocating a size that the file declares.
  [[nodiscard]] Result<void> check_range(std::uint64_t offset, std::uint64_t bytes) const;
  [[nodiscard]] Result<void> read(std::uint64_t offset, std::span<char> into) const;
  [[nodiscard]] Result<std::string> read(std::uint64_t offset, std::uint64_t bytes) const;
  /// A hash of the size and of both ends, by which a later run recognizes the file.
  [[nodiscard]] Result<std::string> identity() const;

 protected:
  explicit RandomAccessFile(std::uint64_t size) : size_(size) {}

 private:
  [[nodiscard]] virtual Result<void> read_range(std::uint64_t offset, std::span<char> into) const = 0;

  std::uint64_t size_;
};
using RandomAccessPtr = std::shared_ptr<RandomAccessFile>;

/// Opens the path for each read, so that thousands of inputs need no descriptors. Reads fail once the file changes.
[[nodiscard]] RandomAccessPtr random_access_to_path(std::string path);
/// `file` outlives the result.
[[nodiscard]] RandomAccessPtr random_access_to_file(const os::File& file);
[[nodiscard]] RandomAccessPtr random_access_to_memory(std::string bytes);
/// Reads `source` to its end, into memory or, if it is large, into a temporary file.
[[nodiscard]] Result<RandomAccessPtr> random_access_to_copy(ByteSource& source, const std::string& temporary_directory);
[[nodiscard]] std::unique_ptr<ByteSource> sequential_source(RandomAccessPtr file);

/// Element `index` of an unaligned little-endian array.
template <typename T>
[[nodiscard]] T load_element(const void* array, std::size_t index = 0) {
  T value;
  std::memcpy(&value, static_cast<const char*>(array) + index * sizeof(T), sizeof(T));
  return value;
}

/// "the file is corrupt: <fault>", with a hint.
[[nodiscard]] Error corrupt_file(std::string_view fault);

}  // namespace varpulis::codec
