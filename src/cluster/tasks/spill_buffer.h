#pragma once
#include <functional>
#include <string>

#include "os/file.h"

namespace varpulis::cluster {

/// Append-only bytes that move to an unnamed file as they grow. After the last append(), any thread may read them.
class SpillBuffer {
 public:
  struct Options {
    std::uint64_t memory_bytes_max = 0;
    std::string directory;  // empty: everything stays in memory
    /// Spilling has failed, and further bytes stay in memory.
    std::function<void(std::error_code cause)> on_failure;
  };
  explicit SpillBuffer(Options options) : options_(std::move(options)) {}

  void append(std::string_view bytes);
  [[nodiscard]] std::uint64_t size() const { return file_bytes_ + tail_.size(); }
  [[nodiscard]] Result<std::string> read(std::uint64_t offset, std::size_t size) const;
  [[nodiscard]] Result<std::string> read_all() const { return read(0, size()); }

 private:
  [[nodiscard]] std::error_code spill(std::string_view bytes);

  Options options_;
  os::File file_;
  std::uint64_t file_bytes_ = 0;
  std::string tail_;  // follows the file
  bool can_spill_ = !options_.directory.empty();
};

}  // namespace varpulis::cluster
