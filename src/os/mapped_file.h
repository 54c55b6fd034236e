#pragma once
#include <functional>
#include <memory>
#include <string_view>

#include "base/result.h"
#include "os/file.h"

namespace varpulis::os {

/// The bytes of a file that is never written again, without a copy in memory. They stay when it is removed or replaced.
class MappedFile {
 public:
  /// Errors name the path; `not_found`: there is no such file.
  [[nodiscard]] static Result<MappedFile> open(const std::string& path);
  /// `path` is for messages.
  [[nodiscard]] static Result<MappedFile> of(File&& file, const std::string& path);
  /// Calls `read`, which passes over the bytes once, and keeps the pages that it touches out of the resident size.
  void scan(const std::function<void()>& read) const;
  [[nodiscard]] std::string_view bytes() const { return {static_cast<const char*>(begin_.get()), size_}; }

 private:
  [[nodiscard]] static Error failure(const std::string& path, std::error_code cause);
  /// The bytes stay readable.
  void release_pages() const;

  std::shared_ptr<void> begin_;  // null: it is empty
  std::size_t size_ = 0;
};

}  // namespace varpulis::os
