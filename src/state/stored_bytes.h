#pragma once
// Access to stored data in bounded memory. A mapping would add the whole file to the resident size of the process.
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace varpulis::state {

/// Returns the next block, and an empty one at the end.
using BlockSource = std::function<Result<std::string>()>;
inline constexpr std::size_t source_block_bytes = std::size_t{256} << 10U;

/// Passes all blocks to `take`, until either side fails.
[[nodiscard]] Result<void> for_each_block(const BlockSource& source,
                                          const std::function<Result<void>(std::string_view)>& take);

/// Immutable bytes in a file or in memory.
struct StoredBytes {
  std::uint64_t size = 0;
  /// Fills `into`. The range must lie within `size`.
  std::function<Result<void>(std::uint64_t offset, std::span<char> into)> read = nullptr;

  /// `bytes` must outlive the result.
  [[nodiscard]] static StoredBytes of(std::string_view bytes);
  /// Clipped to `size`.
  [[nodiscard]] Result<std::string> slice(std::uint64_t offset, std::uint64_t count) const;
  [[nodiscard]] BlockSource blocks() const;
};

/// A page cache for many small reads.
class PagedBytes {
 public:
  static constexpr std::size_t page_bytes = 8192;

  explicit PagedBytes(StoredBytes bytes) : bytes_(std::move(bytes)), pages_(page_count) {}
  /// From `offset` to the end of its page, valid until the next call. Empty past the end and after a read error.
  [[nodiscard]] std::string_view at(std::uint64_t offset);
  [[nodiscard]] const Result<void>& status() const { return status_; }

 private:
  static constexpr std::size_t page_count = 64;
  struct Page {
    std::uint64_t number = UINT64_MAX;
    std::string bytes;
  };
  StoredBytes bytes_;
  std::vector<Page> pages_;
  Result<void> status_;
};

}  // namespace varpulis::state
