#pragma once
#include <string>
#include <utility>

#include <unistd.h>

namespace varpulis::connect {

/// As ::open(), with O_CLOEXEC; what is made others may read. Without `follows_links` it fails where any part of the path is a symbolic link.
[[nodiscard]] int open_file(const std::string& path, int flags, bool follows_links);

/// Why that failed, by errno.
[[nodiscard]] std::string why_not_open(int error, bool follows_links);

/// An open file that is closed when it is no longer needed.
class OpenFile {
 public:
  explicit OpenFile(int descriptor) : descriptor_(descriptor) {}
  OpenFile(OpenFile&& other) noexcept : descriptor_(std::exchange(other.descriptor_, -1)) {}
  OpenFile& operator=(OpenFile&& other) noexcept {
    std::swap(descriptor_, other.descriptor_);
    return *this;
  }
  ~OpenFile() {
    if (descriptor_ >= 0) ::close(descriptor_);
  }
  [[nodiscard]] int get() const { return descriptor_; }

 private:
  int descriptor_;
};

}  // namespace varpulis::connect
