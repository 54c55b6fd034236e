#pragma once
// The position of a `file` sink, as a checkpoint stores it.
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "connect/rotation.h"

namespace varpulis::connect {

struct FilePosition {
  std::uint64_t length = 0;
  std::uint64_t hash = 0;  // of the last bytes before `length`; detects a replaced file
  bool is_shared = false;  // the file has other writers
  bool is_rotated = false;
  // With rotation only:
  std::int64_t day = no_day;            // of the last row
  std::optional<PutAside> newest = {};  // the most recently rotated file

  /// `1 LENGTH HASH[ shared]`, preceded by `2 DAY NEWEST ` with rotation.
  [[nodiscard]] std::string text() const;
  /// Nothing: the text is invalid, or a later release wrote it.
  [[nodiscard]] static std::optional<FilePosition> read(std::string_view text);
};

}  // namespace varpulis::connect
