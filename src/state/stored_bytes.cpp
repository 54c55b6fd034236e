#include "state/stored_bytes.h"

#include <algorithm>

namespace varpulis::state {

Result<void> for_each_block(const BlockSource& source, const std::function<Result<void>(std::string_view)>& take) {
  for (;;) {
    VARPULIS_TRY(const std::string block, source());
    if (block.empty()) return {};
    VARPULIS_CHECK(take(block));
  }
}

StoredBytes StoredBytes::of(std::string_view bytes) {
  const auto copy = [bytes](std::uint64_t offset, std::span<char> into) {
    bytes.copy(into.data(), into.size(), offset);
    return Result<void>();
  };
  return {.size = bytes.size(), .read = copy};
}

Result<std::string> StoredBytes::slice(std::uint64_t offset, std::uint64_t count) const {
  std::string bytes(std::min(count, size - std::min(size, offset)), '\0');
  if (!bytes.empty()) VARPULIS_CHECK(read(offset, bytes));
  return bytes;
}

BlockSource StoredBytes::blocks() const {
  return [all = *this, next = std::uint64_t{0}]() mutable {
    return all.slice(next++ * source_block_bytes, source_block_bytes);
  };
}

std::string_view PagedBytes::at(std::uint64_t offset) {
  if (offset >= bytes_.size || !status_) return {};
  const std::uint64_t number = offset / page_bytes;
  Page& page = pages_[number % page_count];
  if (page.number != number) {
    page.number = number;
    page.bytes.resize(std::min<std::uint64_t>(page_bytes, bytes_.size - number * page_bytes));
    status_ = bytes_.read(number * page_bytes, page.bytes);
    if (!status_) return {};
  }
  return std::string_view(page.bytes).substr(offset % page_bytes);
}

}  // namespace varpulis::state
