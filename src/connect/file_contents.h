#pragma once
// Inspects the existing contents of a `file` sink's output, before it is continued or rolled back.
#include <cstdint>
#include <optional>
#include <string>

#include "base/result.h"
#include "os/file.h"

namespace varpulis::connect {

inline constexpr std::uint64_t csv_header_bytes_max = 1U << 20U;

/// Up to `size` bytes at `offset`; fewer at the end of the file.
[[nodiscard]] Result<std::string> bytes_at(const os::File& file, std::uint64_t offset, std::uint64_t size);

/// The hash of FilePosition.
[[nodiscard]] Result<std::uint64_t> hash_before(const os::File& file, std::uint64_t length);

/// The day of the last row before `length`, or `no_day`.
[[nodiscard]] std::int64_t last_day_of_json(const os::File& file, std::uint64_t length);
[[nodiscard]] std::int64_t last_day_of_csv(const os::File& file, std::uint64_t length);

/// The start of the first line from `begin` on that no sink can have written. The last line may be incomplete.
[[nodiscard]] Result<std::optional<std::string>> foreign_json_line(const os::File& file, std::uint64_t begin);
/// In CSV, that is a header without the column `_more`, or a row that differs from the header in its number of cells.
[[nodiscard]] Result<std::optional<std::string>> foreign_csv_line(const os::File& file, std::uint64_t begin);

}  // namespace varpulis::connect
